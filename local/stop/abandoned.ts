// Cleans up after a process that was killed while it started a testnet, or while it owned a temporary one.

import { basename, dirname } from 'node:path'
import { removeDeadLock } from '../../foundation/exclusively.ts'
import type { NotedThing } from '../state/ledger.ts'
import { idOfFolder, isUnused } from '../state/own-folder.ts'
import { addressLock } from '../state/state-folder.ts'
import { findTestnet } from '../state/testnets.ts'
import { endOrphans } from './orphans.ts'
import { takeDown } from './take-down.ts'

const silent = (): void => {}

/**
 * Deletes the testnet if it was temporary, or if nobody starts it any more and it never had a chain of its own. Data
 * from before the killed start always stay, because their folder has another id.
 * @throws LocalError
 */
export async function clearAbandoned({ folder, id, isTemporary }: NotedThing & { kind: 'testnet' }): Promise<void> {
  const root = dirname(folder)
  await removeDeadLock(addressLock(root))
  const testnet = findTestnet(root, basename(folder))
  if (!testnet) return
  const isRunning = testnet.standing === 'running'
  const isUnwanted = isTemporary || (!isRunning && isUnused(folder))
  if (idOfFolder(folder) === id && isUnwanted) await takeDown(testnet, false, silent)
  else if (!isRunning) await endOrphans(testnet, silent)
}
