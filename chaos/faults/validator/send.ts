// Sends the request for one node's change of the validator set to the sidecars that can make it. Who sends it depends
// on the chain: the node `itself`, `another` validator, `all` nodes by their votes, or another `member` of a cluster
// such as etcd.

import { REFUSED_FOR_NOW } from '../../../api/control/governance.ts'
import { CHANGE_WITHIN_MS, type ChangeRequest, type ChangeSender } from '../../../api/experiment/validator-changes.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { POLL_MS } from '../../history/constants.ts'
import { highestOf } from '../../model/chain/convergence.ts'
import { reasonOf } from '../../target/reason.ts'
import type { FaultRun, LiveTestnet } from '../fault-run.ts'
import { replaceMember } from './replace-member.ts'

export interface Sending {
  readonly request: ChangeRequest
  readonly sender: ChangeSender
  readonly deadline: number
  /** Returns whether the chain's validator set shows the change by now. */
  readonly isShown: () => boolean
}

/** Resolves when there is nothing more to send, with the last error if the chain has not accepted the request. */
export function sendChange(sending: Sending, run: FaultRun): Promise<string | undefined> {
  const { request, sender, deadline } = sending
  if (sender === 'all') return vote(sending, run)
  if (sender !== 'member' || request.change !== 'leave') return sendThroughOneNode(sending, run)
  // A member that leaves is removed and then added again as a learner, which has no vote. The validator set already
  // shows the change after the first of these steps, so `isShown` must not end the sending.
  return replaceMember(request, () => sendThroughOneNode({ ...sending, isShown: () => false }, run), deadline, run)
}

const NO_SENDER = 'no node that could send the change was running'

/**
 * Returns whether to send a failed request again. A request that timed out may still take effect, and a second one
 * could then make the change twice. So it is repeated only after a temporary refusal, or if a second request does no
 * harm. That is so for the members of a cluster and for `unjail`, which a chain refuses until the time in jail is over.
 */
export const isWorthRepeating = ({ change }: ChangeRequest, sender: ChangeSender, problem: string): boolean =>
  sender === 'member' || change === 'unjail' || problem.includes(REFUSED_FOR_NOW)

/** Has one node send the request, and retries while that is safe. Resolves with the last problem, if there is one. */
async function sendThroughOneNode(
  { request, sender, deadline, isShown }: Sending,
  run: FaultRun,
): Promise<string | undefined> {
  const { net, signal, now } = run
  let problem: string | undefined = NO_SENDER
  for (; !isShown() && now() < deadline && !signal.aborted; await pause(POLL_MS, signal)) {
    const node = findSender(request.node, sender, net)
    if (node === undefined) continue
    problem = await ask(node, request, run, CHANGE_WITHIN_MS + POLL_MS)
    if (problem === undefined || !isWorthRepeating(request, sender, problem)) break
  }
  return problem
}

/**
 * Makes all nodes vote for the change. They get the request again and again, because a node forgets its votes in a
 * restart. The request is withdrawn in the end. Otherwise nodes that have voted a validator in would vote it in again
 * after a later fault has removed it.
 */
async function vote({ request, deadline, isShown }: Sending, run: FaultRun): Promise<string | undefined> {
  const { net, signal, now } = run
  const askAll = (sent: ChangeRequest, until = signal) =>
    Promise.all(runningSenders(net).map(({ name }) => ask(name, sent, { net, signal: until })))
  let problem: string | undefined = NO_SENDER
  for (; !isShown() && now() < deadline && !signal.aborted; await pause(POLL_MS, signal)) {
    const errors = await askAll(request)
    if (errors.length > 0) problem = errors.find(error => error !== undefined)
  }
  // The votes must also be withdrawn if the run was aborted. The usual time limit of a request bounds the wait.
  await askAll({ ...request, isWithdrawn: true }, new AbortController().signal)
  return problem
}

/** Sends the request to one node, and resolves with the error if there is one. */
const ask = (
  node: string,
  request: ChangeRequest,
  { net, signal }: Pick<FaultRun, 'net' | 'signal'>,
  timeoutMs?: number,
) =>
  net
    .clientOf(node)
    .changeValidator(request, { signal, timeoutMs })
    .then(() => undefined, problemOf)

/**
 * Describes the error. A refused connection counts as a temporary refusal, because a node that another fault has just
 * killed has not received the request.
 */
function problemOf(error: unknown): string {
  const reason = reasonOf(error)
  const hasAnswered = (error as Error).name === 'NodeRefused'
  return !hasAnswered && reason.includes('ECONNREFUSED') ? `${REFUSED_FOR_NOW}: ${reason}` : reason
}

/** Returns the nodes that can send changes, are running, and have answered in the last round. */
function runningSenders(net: LiveTestnet) {
  const able = new Set(net.testnet.nodes.flatMap(({ name, changes }) => (changes ? name : [])))
  return (net.sampler.rounds.at(-1)?.views ?? []).filter(({ name }) => able.has(name) && !net.isStopped(name))
}

/**
 * Chooses the node that sends the change of `node`, or returns undefined if none can now. Unless the sender is
 * `itself`, it prefers the other validator with the highest head, which is the least likely to be cut off from the
 * quorum. If no other validator runs, `node` sends its own change, except as a `member`.
 */
function findSender(node: string, sender: ChangeSender, net: LiveTestnet): string | undefined {
  const running = runningSenders(net)
  const set = net.sampler.eras.at(-1)
  const others = running.filter(({ name }) => name !== node && set?.weights.has(name))
  if (sender !== 'itself' && others.length > 0) return highestOf(others).name
  return sender === 'member' ? undefined : running.find(({ name }) => name === node)?.name
}
