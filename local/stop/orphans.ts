// Ends the *orphans* of a testnet: its processes whose testnet supervisor is gone. A process belongs to the testnet
// only if the record has its identity, if its environment has the mark of a node, or if it descends from such a one.

import { pause } from '../../foundation/async/pause.ts'
import { processTree } from '../../foundation/process/process-usage.ts'
import { findDaemons } from '../../runtime/supervisor/daemons.ts'
import { STOP_GRACE_MS } from '../../runtime/supervisor/restart-policy.ts'
import { LocalError } from '../errors.ts'
import { hasSidecar, nativeTracer } from '../start/program.ts'
import { areGone, continueNode, isAlive, refOf, signalGroup, signalProcess } from '../state/process-identity.ts'
import { type ProcessRef, readRecord, stopGraceMs } from '../state/record.ts'
import { nodesFolder } from '../state/state-folder.ts'
import type { LocalTestnet } from '../state/testnets.ts'

const POLL_MS = 25

type Testnet = Pick<LocalTestnet, 'folder' | 'record'>

/** Returns the live node processes that the record of a testnet has. */
export const liveNodes = ({ record }: Testnet): ProcessRef[] =>
  (record?.nodes ?? []).flatMap(node => (isAlive(node.process) ? [node.process] : []))

/**
 * Lets the nodes shut down, and then kills all that is left. Resolves with the number of nodes that still ran.
 * @throws LocalError if a process survives SIGKILL.
 */
export async function endOrphans(testnet: Testnet, progress: (text: string) => void): Promise<number> {
  const nodes = liveNodes(testnet)
  if (nodes.length > 0) progress(`ending node processes without a supervisor: ${nodes.length}`)
  // The descendants of a process can be found only while it lives.
  let left = findOrphans(testnet.folder, nodes)
  for (const ref of nodesToSignal(testnet)) {
    signalProcess(ref, 'SIGTERM')
    continueNode(ref)
  }
  await areGone(nodes, stopGraceMs(testnet.record?.nodes))
  // A process may start another while it is killed.
  for (const deadline = Date.now() + STOP_GRACE_MS; left.length > 0; await pause(POLL_MS)) {
    left = findOrphans(testnet.folder, left.filter(isAlive))
    if (left.length > 0 && Date.now() > deadline)
      throw new LocalError(
        'node-failed',
        `node processes still run after SIGKILL: ${left.map(({ pid }) => pid).join(', ')}`,
        'see what blocks them, such as a debugger or a failed disk, and run it again',
      )
    for (const ref of left) signalGroup(ref, 'SIGKILL')
  }
  return nodes.length
}

/**
 * Returns the nodes that nothing else shuts down. A client ends with its tracer, which ends with the process of the
 * sidecars, and that stops its clients by itself. Many clients give up their shutdown at a second signal.
 */
function nodesToSignal({ record }: Testnet): (ProcessRef | null)[] {
  const nodes = record?.nodes.filter(node => !(hasSidecar(record, node) && 'program' in nativeTracer())) ?? []
  return nodes.map(node => node.process)
}

/** Returns the known processes and those with the testnet's mark, with all their descendants. */
function findOrphans(folder: string, known: readonly ProcessRef[]): ProcessRef[] {
  const marked = findDaemons(nodesFolder(folder))
  // Another `up` gives its nodes the same mark. It writes the record before it starts any, so this check comes second.
  const isStartedAgain = marked.length > 0 && hasOtherSupervisor(folder)
  const pids = new Set(processTree([...known.map(({ pid }) => pid), ...(isStartedAgain ? [] : marked)]))
  pids.delete(process.pid)
  return [...pids].flatMap(pid => refOf(pid) ?? [])
}

function hasOtherSupervisor(folder: string): boolean {
  const supervisor = readRecord(folder)?.supervisor ?? null
  return isAlive(supervisor) && supervisor.pid !== process.pid
}
