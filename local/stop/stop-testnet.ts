// Stops a testnet from outside its testnet supervisor, also if that has died. The data are kept.

import { sep } from 'node:path'
import { pause } from '../../foundation/async/pause.ts'
import { killDaemons } from '../../runtime/supervisor/daemons.ts'
import { STOP_GRACE_MS } from '../../runtime/supervisor/restart-policy.ts'
import { LocalError } from '../errors.ts'
import { continueNode, findByArgument, isAlive, signalGroup, signalProcess } from '../state/process-identity.ts'
import {
  hasAttachedNodes,
  type ProcessRef,
  readRecord,
  stopGraceMs,
  type TestnetRecord,
  writeRecord,
} from '../state/record.ts'
import { nodeFolder } from '../state/state-folder.ts'
import type { LocalTestnet } from '../state/testnets.ts'
import { askStop } from '../supervisor/control-client.ts'
import { emptyTargets } from '../supervisor/targets-file.ts'

/**
 * Returns how long a testnet supervisor may take to end: the grace period of its nodes plus a margin, which is larger
 * with containers.
 */
export const supervisorGraceMs = (record: TestnetRecord | undefined): number =>
  stopGraceMs(record?.nodes) + (record?.engine ? 60_000 : 5_000)
const POLL_MS = 25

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
  if (record) leaveStopped(folder, record)
  return orphans
}

/**
 * Records that the testnet is stopped and its data kept. Never throws: on a full disk the old record stays, and `up`
 * can resume from that too.
 */
export function leaveStopped(folder: string, record: TestnetRecord): void {
  emptyTargets(folder)
  const nodes = record.nodes.map(node => ({ ...node, state: 'stopped' as const, process: null }))
  try {
    writeRecord(folder, { ...record, phase: 'stopped', supervisor: null, nodes })
  } catch {
    // The old record stays, from which `up` can resume too.
  }
}

/**
 * Returns the live node processes of a testnet: those in its record, and those whose configuration is in its folder.
 */
export function liveNodes(testnet: LocalTestnet): ProcessRef[] {
  const recorded = (testnet.record?.nodes ?? []).flatMap(node => (isAlive(node.process) ? [node.process] : []))
  const prefix = `${nodeFolder(testnet.folder, '')}${sep}`
  const byArgument = findByArgument(argument => argument.startsWith(prefix))
  const known = new Set(recorded.map(ref => ref.pid))
  return [...recorded, ...byArgument.filter(ref => !known.has(ref.pid))]
}

/**
 * Ends the node processes whose testnet supervisor is gone, and resolves with their number.
 * @throws LocalError if one survives SIGKILL.
 */
export async function endOrphans(testnet: LocalTestnet, progress: (text: string) => void): Promise<number> {
  const orphans = liveNodes(testnet)
  if (orphans.length > 0) progress(`ending node processes without a supervisor: ${orphans.length}`)
  for (const ref of orphans) {
    signalProcess(ref, 'SIGTERM')
    continueNode(ref)
  }
  if (!(await areGone(orphans, stopGraceMs(testnet.record?.nodes)))) {
    for (const ref of orphans) signalGroup(ref, 'SIGKILL')
    if (!(await areGone(orphans, STOP_GRACE_MS))) {
      const left = orphans.filter(isAlive).map(ref => ref.pid)
      throw new LocalError(
        'node-failed',
        `node processes still run after SIGKILL: ${left.join(', ')}`,
        'see what blocks them, such as a debugger or a failed disk, and run it again',
      )
    }
  }
  if (testnet.record?.nodes.some(({ address }) => address.client)) killDaemons(testnet.folder)
  return orphans.length
}

/** Waits until the processes have ended. Returns false if one still lives after the timeout. */
async function areGone(refs: readonly ProcessRef[], timeoutMs: number): Promise<boolean> {
  const deadline = Date.now() + timeoutMs
  while (refs.some(ref => isAlive(ref))) {
    if (Date.now() >= deadline) return false
    await pause(POLL_MS)
  }
  return true
}
