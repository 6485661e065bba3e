// Recognizes a chain whose own validator set leaves the running nodes without a quorum, as after validators were
// jailed. Such a chain has to stand still, so the checks of liveness neither fail nor pass.

import { isFinalByVotes } from '../../../api/testnet/promises.ts'
import { percentText } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import {
  holdsQuorum,
  validatorSetsIn,
  validatorsAt,
  validatorsWithoutNode,
} from '../../history/chain/validator-sets.ts'
import type { RunHistory } from '../../history/history.ts'
import { oncePerHistory } from '../../history/once.ts'
import { heightAt, highestFinalized } from '../../history/rounds.ts'
import { inFlightMs } from '../../history/spans.ts'
import { votingPower, type Weights } from '../../model/chain/quorum.ts'
import { type Answer, type CheckResult, doubts } from '../answer.ts'

/** Returns a text such as `3 of 5 validators`, with their share of the weight if the weights differ. */
export function validatorCountText(history: RunHistory, names: ReadonlySet<string>, weights: Weights): string {
  const count = `${names.intersection(weights).size} of ${weights.size} validators`
  const share = percentText(votingPower(names, history.record.testnet, weights).weight)
  return new Set(weights.values()).size > 1 ? `${count} (${share} of the weight)` : count
}

/**
 * Says which of these nodes could vote at a time at which they lacked the quorum, and names the validators without
 * a node.
 */
export function lackOfQuorumText(history: RunHistory, names: ReadonlySet<string>, at: number): string {
  const isLacking = (weights: Weights): boolean => !votingPower(names, history.record.testnet, weights).hasQuorum
  const weights = validatorSetsIn(history, at).findLast(isLacking) ?? validatorsAt(history, at)
  const keys = [...validatorsWithoutNode(history, weights).keys()]
  const others = keys.length > 0 ? `, and no node is known for ${listed(keys, 2)}` : ''
  return `only ${validatorCountText(history, names, weights)} could vote${others}`
}

/**
 * Returns since when the nodes that run to the end lack the quorum, with the answer that says so. Returns undefined if
 * they have the quorum, or if the chain went on anyway. It also does if they lack it even by the weights in the
 * Testnet's file, because the experiment itself is then the cause, and `plan` warns of that.
 */
export const lostQuorumOf = oncePerHistory((history): { at: number; answer: Answer } | undefined => {
  const { record, terms, rounds, faults, lastRoundAt, deadline } = history
  const { testnet } = record
  const running = new Set(history.expected)
  if (!faults || holdsQuorum(history, running, Infinity) || !votingPower(running, testnet).hasQuorum) return undefined
  const suffices = (weights: Weights): boolean => votingPower(running, testnet, weights).hasQuorum
  const changedAt = terms.findLast(term => validatorSetsIn(history, term).some(suffices))?.to ?? -Infinity
  // If all nodes together would still have the quorum, it is lost only because a fault keeps some of them down. Those
  // may have voted until the end of the faults.
  const at = holdsQuorum(history, new Set(history.names), Infinity) ? Math.max(changedAt, history.calm.from) : changedAt
  const progressAt = (time: number): number =>
    isFinalByVotes(testnet.finality) ? highestFinalized(rounds.filter(it => it.at <= time)) : heightAt(rounds, time)
  const settledAt = at + inFlightMs(testnet.blockIntervalMs)
  if (progressAt(Infinity) > progressAt(settledAt)) return undefined
  const text = `the chain's own validator set left it without a quorum at height ${heightAt(rounds, settledAt)}: ${lackOfQuorumText(history, running, Infinity)}`
  // Validators without a known node may yet turn out to vote.
  const isOpen = lastRoundAt < Math.max(deadline, at + record.experiment.heal.withinMs)
  return { at, answer: { ...doubts('no-quorum', { text, at }, isOpen), delaysStage: true } }
})

/**
 * Wraps a check so that it demands no progress of a chain that has lost its quorum. Its proofs, which are
 * contradictions in the record, still fail the run.
 */
export const whileQuorumLasts =
  (check: (history: RunHistory) => CheckResult) =>
  (history: RunHistory): CheckResult => {
    const result = check(history)
    const lost = lostQuorumOf(history)
    if (!lost) return result
    const needsProgress = ({ holds, cause }: Answer) => cause === 'too-short' || (holds === false && cause !== 'proof')
    // Without a quorum nothing more will happen, so no other answer keeps the run going.
    const answers = result.answers.map(answer => (needsProgress(answer) ? lost.answer : { ...answer, isOpen: false }))
    return { ...result, answers }
  }
