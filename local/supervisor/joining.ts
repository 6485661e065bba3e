// Starts the nodes of groups that join later. The heights of the other nodes are requested only while a group waits
// for one.
import { hasCome } from '../../api/testnet/join-time.ts'
import { pause } from '../../foundation/async/pause.ts'
import { greatestOf } from '../../testnet/state/convergence.ts'
import { askNodes } from './ask-nodes.ts'
import type { TestnetSupervisor } from './testnet-supervisor.ts'

const POLL_MS = 500
/** Each node adds this much to the interval, which limits the requests to 200 a second. */
const POLL_MS_A_NODE = 5

/** Resolves when all have joined or the signal aborts. */
export async function awaitJoins(
  supervisor: Pick<TestnetSupervisor, 'record' | 'join'>,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const { record } = supervisor
    const awaited = record.nodes.flatMap(({ name, joins }) => (joins ? [{ name, joins }] : []))
    if (awaited.length === 0) return
    const everyMs = POLL_MS + record.nodes.length * POLL_MS_A_NODE
    const byHeight = awaited.some(({ joins }) => joins.height !== undefined)
    const answers = byHeight
      ? [...(await askNodes(record, { states: ['ready', 'starting'], withinMs: everyMs })).nodes.values()]
      : []
    const height = greatestOf(
      answers.flatMap(status => status ?? []),
      ({ head }) => head.height,
    )
    for (const { name, joins } of awaited) if (hasCome(joins, height, Date.now())) supervisor.join(name)
    await pause(everyMs, signal)
  }
}
