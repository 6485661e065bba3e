// Announces a jump of the time to every node and service of all testnets of a run (ADR 19).

import { mergeJumps, type TimeJump } from '../../../api/control/time-jumps.ts'
import type { FaultWindow } from '../../journal/record.ts'
import { reasonOf } from '../../target/reason.ts'
import type { Session } from '../session.ts'

/** Records the jump, and gives it to each supervisor. Resolves with the nodes that may not have it. */
export async function announceJump(sessions: readonly Session[], jump: TimeJump): Promise<FaultWindow['failures']> {
  for (const { recorder, record } of sessions) recorder.set({ timeJumps: mergeJumps(record.timeJumps, [jump]) })
  // The jump is stored in the journal before any node gets it. If the runner died in between, the journal could
  // otherwise show clocks that are days ahead, without the jump that explains them.
  await sessions[0]?.flush()
  const announced = sessions.flatMap(({ target, record, recorder }) =>
    target.nodes.map(async ({ name: node }) => {
      try {
        await target.act(node, 'store-jumps', { jumps: record.timeJumps })
        return []
      } catch (error) {
        // A node that joins later may not exist yet. In a cluster it has no pod, and gets the jumps from the operator.
        if (recorder.newcomers.isAwaited(node)) return []
        return [{ node, message: `did not get the jump of the time: ${reasonOf(error)}` }]
      }
    }),
  )
  return (await Promise.all(announced)).flat()
}
