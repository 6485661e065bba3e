// Runs the twins of a fault around its partition: starts them, waits until they follow the chain, and ends them
// afterwards. Each twin knows when it has to end, so none outlives its fault when the runner is
// gone (runtime/dormant.ts).
//
// A *twin* is a second node with a validator's signing key. Outside its fault it is *dormant*: its process only waits
// for the order to start.

import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { highestHead, MAX_LAG_BLOCKS } from '../../model/chain/convergence.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { ALLOWANCE_MS } from '../../model/run-length.ts'
import { reasonOf } from '../../target/reason.ts'
import type { FaultRun, LiveTestnet } from '../fault-run.ts'

const POLL_EVERY_MS = 250
const ANSWER_WITHIN_MS = 2_000
/**
 * A client that has synced needs a moment more until it signs, so a twin must first follow the chain for this many new
 * blocks.
 */
const FOLLOWED_BLOCKS = 3
/** A node takes at most this long to shut down. */
const STOP_WITHIN_MS = 10_000

/**
 * For each run, this resolves when its latest fault with twins has ended. The next such fault waits for it, because
 * twins make a fault longer than planned.
 */
const lastEnds = new WeakMap<LiveTestnet, Promise<void>>()

/** Calls `partition` while the twins run. Never rejects: what goes wrong is in the failures of the window. */
export async function withTwins(
  { fault: { action: terms, durationMs }, twinNodes }: CompiledFault<TwinsAction>,
  { net, window, report, signal }: FaultRun,
  partition: () => Promise<void>,
): Promise<void> {
  const before = lastEnds.get(net)
  const ended = Promise.withResolvers<void>()
  lastEnds.set(net, ended.promise)
  await before
  const onEach = (act: (node: string) => Promise<void>, what: string, isAtEnd?: true) =>
    Promise.all(
      [...required(twinNodes, 'the list of twins').keys()].map(node =>
        act(node).catch(error => report({ failures: [{ node, message: `${what}: ${reasonOf(error)}`, isAtEnd }] })),
      ),
    )
  const until = net.now() + terms.catchUpWithinMs + (durationMs ?? 0) + terms.togetherMs + ALLOWANCE_MS
  await onEach(node => startTwin(net, node, terms, until, signal), 'did not start')
  if (window.failures.length === 0 && !signal.aborted) await partition()
  // This wait ignores the fault's own signal. A script lifts the partition with that signal, and the two copies must
  // still meet afterwards.
  if (window.failures.length === 0 && window.liftedAt !== null)
    await pause(window.liftedAt + terms.togetherMs - net.now(), net.signal)
  await onEach(node => stopTwin(net, node), 'could not be ended', true)
  ended.resolve()
}

/** Ends the twins that an earlier run has left running. */
export async function stopAllTwins(net: LiveTestnet): Promise<void> {
  await Promise.all(net.testnet.nodes.map(({ twin }) => twin && stopTwin(net, twin.name))).catch(error => {
    throw new Error(`a twin of an earlier run cannot be ended: ${reasonOf(error)}`)
  })
}

/** Resolves when the twin follows the chain, or when the signal aborts. */
async function startTwin(
  net: LiveTestnet,
  node: string,
  { catchUpWithinMs }: TwinsAction,
  until: number,
  signal: AbortSignal,
): Promise<void> {
  const { sampler, now } = net
  const client = net.clientOf(node)
  const options = { signal, timeoutMs: ANSWER_WITHIN_MS }
  let state = ''
  let caughtUpAt = Number.POSITIVE_INFINITY
  for (const deadline = now() + catchUpWithinMs; !signal.aborted; await pause(POLL_EVERY_MS, signal)) {
    if (now() >= deadline)
      throw new Error(`${state} after ${span(catchUpWithinMs)}; see its log, or raise \`twins.catchUpWithin\``)
    try {
      const { height } = (await client.status(options)).head
      const highest = highestHead(sampler.lastAnswered)
      if (highest - height <= MAX_LAG_BLOCKS) caughtUpAt = Math.min(caughtUpAt, Math.max(height, highest))
      if (height >= caughtUpAt + FOLLOWED_BLOCKS) return
      state = `it was at height ${height} of ${highest}, and had not followed ${FOLLOWED_BLOCKS} new blocks`
    } catch {
      // A twin without a status is probably dormant, so it is woken. That fails while it is starting or its last
      // process is still ending, and the next turn tries again. `state` is only for the message at the deadline.
      state = await client.wakeTwin(Math.ceil(until), options).then(
        () => 'it did not stay up',
        error => `it gave no status (${reasonOf(error)})`,
      )
    }
  }
}

/** Ends a twin by restarting it, because its next process starts dormant. */
async function stopTwin(net: LiveTestnet, node: string): Promise<void> {
  const client = net.clientOf(node)
  // A dormant twin refuses this request. One that does not answer in time may be busy, and counts as running.
  const isRunning = (): Promise<boolean> =>
    client.faults({ signal: AbortSignal.timeout(ANSWER_WITHIN_MS) }).then(
      () => true,
      error => error.name === 'TimeoutError',
    )
  if (!(await isRunning())) return
  await net.processes.restart(node)
  for (const deadline = net.now() + STOP_WITHIN_MS; await isRunning(); await pause(POLL_EVERY_MS))
    if (net.now() >= deadline) throw new Error(`${node} still runs`)
}

export interface TwinsAction {
  readonly kind: 'twins'
  /** These groups and nodes are on the side of the twins. */
  readonly with?: readonly string[] | undefined
  readonly togetherMs: number
  readonly catchUpWithinMs: number
}
