// Stops a testnet from outside its testnet supervisor, also if that has died. The data are kept.

import { STOP_GRACE_MS } from '../../runtime/supervisor/restart-policy.ts'
import { areGone, isAlive, signalProcess } from '../state/process-identity.ts'
import {
  hasAttachedNodes,
  readRecord,
  stopGraceMs,
  type TestnetRecord,
  withoutProcesses,
  writeRecord,
} from '../state/record.ts'
import { isStartedAgain, type LocalTestnet } from '../state/testnets.ts'
import { askStop } from '../supervisor/control-client.ts'
import { emptyTargets } from '../supervisor/targets-file.ts'
import { endOrphans } from './orphans.ts'

/**
 * Returns how long a testnet supervisor may take to end: the grace period of its nodes plus a margin, which is larger
 * with containers.
 */
export const supervisorGraceMs = (record: TestnetRecord | undefined): number =>
  stopGraceMs(record?.nodes) + (record?.engine ? 60_000 : 5_000)

/**
 * Stops the testnet, and resolves when none of its processes is left. Returns the number of nodes that had lost their
 * testnet supervisor.
 * @throws LocalError
 */
export async function stopTestnet(testnet: LocalTestnet, progress: (text: string) => void): Promise<number> {
  const { folder, name } = testnet
  const supervisor = testnet.record?.supervisor ?? null
  if (isAlive(supervisor)) {
    if (!hasAttachedNodes(testnet.record))
      progress(`stopping ${name}: its supervisor (process ${supervisor.pid}) ends the nodes`)
    try {
      await askStop(folder)
    } catch {
      signalProcess(supervisor, 'SIGTERM')
    }
    if (!(await areGone([supervisor], supervisorGraceMs(testnet.record)))) {
      progress(`the supervisor did not exit; killing it`)
      signalProcess(supervisor, 'SIGKILL')
      await areGone([supervisor], STOP_GRACE_MS)
    }
  }
  const orphans = await endOrphans(testnet, progress)
  const record = readRecord(folder)
  if (record && !isStartedAgain(testnet)) leaveStopped(folder, record)
  return orphans
}

/**
 * Records that the testnet is stopped and its data kept. Never throws: on a full disk the old record stays, and `up`
 * can resume from that too.
 */
export function leaveStopped(folder: string, record: TestnetRecord): void {
  emptyTargets(folder)
  try {
    writeRecord(folder, withoutProcesses(record))
  } catch {
    // The old record stays, from which `up` can resume too.
  }
}
