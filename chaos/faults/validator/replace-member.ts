// Makes a node leave the validator set of a chain such as a Raft cluster, where a removed member cannot keep running.
// The node is killed, removed by the others, and started again as a new node.

import type { ChangeRequest } from '../../../api/experiment/validator-changes.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { POLL_MS } from '../../history/constants.ts'
import { ALLOWANCE_MS, LONGEST_OBSERVE_MS } from '../../model/run-length.ts'
import { reasonOf } from '../../target/reason.ts'
import type { FaultRun } from '../fault-run.ts'

/**
 * Keeps the node down while `remove` asks the others to remove it, and then starts it without any data. Both this
 * function and `remove` resolve with their problem, if there is one. After a problem the node may no longer be a member
 * and would exit at each start, so it stays down until the run is over.
 */
export async function replaceMember(
  request: ChangeRequest,
  remove: () => Promise<string | undefined>,
  deadline: number,
  { net, processes, report, now, signal, onLasting }: FaultRun,
): Promise<string | undefined> {
  const { node } = request
  // A kill is identified by the time at which it ends by itself, so `revive` and `prolong` need this value again.
  const until = deadline + ALLOWANCE_MS
  // An ordinary wipe may keep some files. This tells the node's sidecar that the coming wipe must keep none.
  const announce = () => net.clientOf(node).changeValidator({ ...request, wipesAllWithinMs: until - now() }, { signal })
  try {
    // Another fault may have stopped the node, so wait until it is back.
    while (net.isStopped(node) && now() < deadline && !signal.aborted) await pause(POLL_MS, signal)
    await announce()
    const hit = { node, at: now(), until: null }
    report({ hits: [hit] })
    const { at = hit.at, pid } = await processes.kill(node, until)
    report({ hits: [{ ...hit, at, pid }] })
    const problem = await remove()
    if (problem !== undefined) {
      const end = now() + LONGEST_OBSERVE_MS
      onLasting(() => processes.revive(node, end))
      await processes.prolong(node, 'kill', until, end)
      return problem
    }
    // A second kill wipes the data. Its end is 1 ms later only to tell it from the first, and both must be lifted
    // before the node starts.
    await processes.kill(node, until + 1, { wipe: true })
    await processes.revive(node, until)
    await processes.revive(node, until + 1)
    report({ hits: [{ node, at, pid, until: now() }] })
    return undefined
  } catch (error) {
    return reasonOf(error)
  }
}
