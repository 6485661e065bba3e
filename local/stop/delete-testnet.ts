// The only place where data of a testnet is deleted. `npm run lint` allows only `trellis down`, the end of a ttl and the end of a
// temporary testnet to use it. A restore that fails is deleted too, because its file has the data. In all other cases in which
// a testnet ends or fails to start, its data is kept.

import { rmSync } from 'node:fs'
import { fromSystemError } from '../errors.ts'
import type { TestnetRecord } from '../state/record.ts'
import { removalOptions } from '../state/state-folder.ts'

/**
 * Deletes the testnet's folder. Its processes must have ended.
 * @throws LocalError if the folder cannot be deleted.
 */
export function deleteTestnet(folder: string): void {
  try {
    rmSync(folder, removalOptions)
  } catch (error) {
    throw fromSystemError(error, folder)
  }
}

/** Removes what Trellis has created for the testnet in a container engine, if it uses one. @throws LocalError */
export async function clearEngine(record: TestnetRecord | undefined, keepData = false): Promise<void> {
  if (record?.engine) await (await import('../containers/testnet-engine.ts')).removeFromEngine(record, keepData)
}
