// Implements `until` of the library, which waits until the nodes of a testnet have reached a given height.

import { z } from 'zod'
import { followsChain } from '../../api/testnet/roles.ts'
import { milliseconds } from '../../api/values/units.ts'
import { pause } from '../../foundation/async/pause.ts'
import { listed } from '../../foundation/text/listed.ts'
import { UsageError } from '../errors.ts'
import type { NodeRow } from '../model/node-rows.ts'
import { checkArguments, withinSchema } from './inputs.ts'

const POLL_MS = 250
const MAX_SHOWN_NODES = 16

const height = z.int().min(0).optional()
/** The schema is strict, because a misspelled goal would otherwise be reached immediately. */
const untilSchema = z.strictObject({
  goal: z.strictObject({ height, finalized: height, nodes: z.array(z.string()).min(1).optional() }),
  within: withinSchema.default('60s'),
})

/** Resolves when every node of the goal has reached it. @throws InputError, or UsageError with the code `timeout` */
export async function reachGoal(
  readNodes: () => Promise<readonly NodeRow[]>,
  request: unknown,
  signal: AbortSignal,
): Promise<void> {
  const { goal, within } = checkArguments('until', untilSchema, request)
  const deadline = performance.now() + milliseconds(within)
  for (;;) {
    const counted = (await readNodes()).filter(
      ({ name, state, role }) => goal.nodes?.includes(name) ?? (state !== 'not-joined' && followsChain({ role })),
    )
    const behind = counted.filter(
      node => (node.height ?? -1) < (goal.height ?? 0) || (node.finalized ?? 0) < (goal.finalized ?? 0),
    )
    if (counted.length > 0 && behind.length === 0) return
    if (performance.now() >= deadline)
      throw new UsageError(
        `${behind.length} of ${counted.length} nodes did not reach ${JSON.stringify(goal)} within ${within}: ${listed(behind.map(describeNode), MAX_SHOWN_NODES)}`,
        'read their logs, or raise `within`',
        'timeout',
      )
    await pause(POLL_MS, signal)
    signal.throwIfAborted()
  }
}

const describeNode = ({ name, state, reason, height, finalized }: NodeRow): string =>
  height === null
    ? `${name} (${state}${reason && `: ${reason}`})`
    : `${name} (height ${height}, finalized ${finalized ?? 'none'})`
