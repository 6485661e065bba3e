// Proposes the plan of an upgrade to the chain's governance, votes on it, and checks that it was applied. The sidecars
// of the nodes make the actual transactions and queries (clients/sidecar/governance.ts).

import pLimit from 'p-limit'
import { type ProposalState, REFUSED_FOR_NOW, type SentProposal } from '../../../api/control/governance.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { POLL_MS, REPEATS } from '../../history/constants.ts'
import type { FaultStart } from '../../journal/record.ts'
import { highestOf } from '../../model/chain/convergence.ts'
import { weightsOf } from '../../model/chain/quorum.ts'
import { reasonOf } from '../../target/reason.ts'
import type { NodeControls } from '../../target/target.ts'
import type { FaultRun, LiveTestnet } from '../fault-run.ts'
import type { UpgradeAction } from './action.ts'

/** Only this many votes are sent together, because each starts a process of the chain's program. */
const CONCURRENT_VOTES = 4
/**
 * This is the time limit for one transaction. The sidecar may have to run the program twice, if a refusal corrects the
 * fee.
 */
const SENDING_MS = 28_000

/** Proposes the plan and votes on it. Resolves when it has passed, or with the reason why it has not. */
export async function passProposal(
  net: LiveTestnet,
  { plan, height, vote = 'approve' }: UpgradeAction & { readonly plan: string },
  start: FaultStart,
  deadline: number,
): Promise<string | undefined> {
  const { signal, now, testnet } = net
  const sending = { signal, timeoutMs: SENDING_MS }
  // A proposal needs a deposit, and only the accounts of the validators in the genesis are sure to have the funds.
  const proposer = testnet.nodes.find(({ weight }) => weight > 0)?.name ?? ''
  let sent: SentProposal | undefined
  while (!sent) {
    try {
      const times = { blockIntervalMs: testnet.blockIntervalMs, withinMs: Math.max(0, deadline - now()) }
      sent = await leadingClient(net).proposeUpgrade({ plan, proposer, height, ...times }, sending)
    } catch (error) {
      // Only a temporary refusal is retried. After any other error the proposal may have been sent, so that a retry
      // would make a second one, or it can never be sent.
      if (!reasonOf(error).includes(REFUSED_FOR_NOW) || signal.aborted || now() >= deadline)
        return `the plan ${plan} could not be proposed: ${reasonOf(error)}`
      await pause(testnet.blockIntervalMs, signal)
    }
  }
  const { height: haltHeight, transaction } = sent
  net.reportStart(start.fault, { upgrade: { plan, height: haltHeight, transaction } })
  const proposal = `the proposal of the plan ${plan} at height ${haltHeight}`
  const voted = new Set<string>()
  let refusal = ''
  let lastState = 'it is in no block'
  // The loop also ends at the halt, because nodes that exit there may not report in time that the proposal has passed.
  while (!net.halts.some(halt => halt.height === haltHeight)) {
    if (signal.aborted || now() >= deadline)
      return `${proposal} was not decided within \`upgrade.within\`: ${lastState}`
    const found = await readProposal(net, sent).catch(error => {
      lastState = reasonOf(error)
    })
    if (found?.state === 'passed') return undefined
    if (found?.state === 'failed') return `${proposal} ${found.reason}${refusal}`
    if (found?.state === 'voting') lastState = 'its voting period goes on'
    // A vote is repeated after any error, which is safe because a second vote only replaces the first.
    const undecided = votersOf(net).filter(name => !voted.has(name))
    if (found?.state === 'voting' && undecided.length > 0) {
      refusal = ''
      const client = leadingClient(net)
      await pLimit(CONCURRENT_VOTES).map(undecided, async validator => {
        try {
          await client.vote(found.id, { validator, vote }, sending)
          voted.add(validator)
        } catch (error) {
          refusal ||= `; ${validator} could not vote: ${reasonOf(error)}`
        }
      })
    }
    await pause(POLL_MS / 2, signal)
  }
  return undefined
}

/** Returns the nodes in the set that the chain has now, which may have changed since the genesis. */
function votersOf({ sampler, testnet }: LiveTestnet): string[] {
  const weights = sampler.eras.at(-1)?.weights ?? weightsOf(testnet.nodes)
  return testnet.nodes.flatMap(({ name }) => (weights.has(name) ? name : []))
}

const readProposal = async (net: LiveTestnet, sent: SentProposal): Promise<ProposalState> =>
  await leadingClient(net).proposal(sent, { signal: net.signal })

const leadingClient = (net: LiveTestnet): NodeControls => net.clientOf(leadingView(net).name)

/** Returns the running node with the highest head, which is the most likely to reach the quorum. */
export function leadingView(net: LiveTestnet, isPreferred = (_node: string) => true) {
  const { views } = required(net.sampler.lastAnswered, 'a round of samples with an answer')
  const running = views.filter(({ name }) => !net.isStopped(name) && isPreferred(name))
  return highestOf(running.length > 0 ? running : views)
}

/** Records at which height the node has applied the plan, if it answers. */
export async function noteAppliedPlan({ net, report }: FaultRun, node: string, plan: string) {
  const { signal } = net
  for (let attempt = 0; attempt < REPEATS && !signal.aborted; attempt++) {
    if (attempt > 0) await pause(POLL_MS, signal)
    const height = await net
      .clientOf(node)
      .appliedHeight(plan, { signal })
      .catch(() => undefined)
    // The height 0 means that the plan is not applied. The node may be about to commit that block, so 0 counts only in
    // the last attempt.
    if (height === undefined || (height === 0 && attempt < REPEATS - 1)) continue
    report({ applied: [{ node, height }] })
    return
  }
}
