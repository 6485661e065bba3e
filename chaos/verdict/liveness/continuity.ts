// The finding `continuity`: each round of a soak test continues where the previous round ended. A soak test is a series
// of runs on one testnet, which are called its rounds. Processes that ended between two rounds are judged by the other
// checks.

import { can } from '../../../api/abilities.ts'
import { shortHash } from '../../../api/values/hash.ts'
import { span } from '../../../foundation/text/format.ts'
import { chainContains } from '../../history/chain/chains.ts'
import { RULED_OUT_PACE } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import type { PreviousRound, RunRecord } from '../../journal/record.ts'
import { highestHead } from '../../model/chain/convergence.ts'
import { type Answer, doubts, fails, missedLimit, type NamedResult, orPasses, unlessExcused } from '../answer.ts'
import { judgeBetweenRounds, longestBlockWaitMs } from './between-rounds.ts'
import { judgePunishment } from './jailing.ts'

/** Returns no finding unless the run is a later round of a soak test. */
export function checkContinuity(history: RunHistory): NamedResult[] {
  const { previous } = history.record
  if (!previous) return []
  const answers = [
    ...previous.nodes.flatMap(node => judgeNodeSinceLastRound(history, node, previous.endedAt)),
    ...judgeBetweenRounds(history),
    ...lostValidators(history, previous),
    ...lostSteadyState(history),
    ...lostLoad(history.record, previous),
  ].map(answer => unlessExcused(history, answer))
  const betweenMs = Math.round(history.began - previous.endedAt)
  const waitMs = longestBlockWaitMs(history)
  const wait = waitMs === undefined ? '' : `, and the chain waited at most ${span(waitMs)} for a block`
  return [
    {
      id: 'continuity',
      group: 'liveness',
      title: 'Same chain in each round',
      answers: orPasses(
        answers,
        `no node lost its process or a final block in the ${span(betweenMs)} between two rounds${wait}`,
      ),
      limit: 'each round of a soak finds the chain as the one before has left it',
      checked: { count: 1, unit: 'round' },
      figures: { betweenMs },
    },
  ]
}

/** Returns whether a node has accepted a transaction in this run. */
export const hadLoad = ({ operations = [] }: RunRecord): boolean =>
  operations.some(({ kind, outcome }) => kind === 'send' && outcome === 'ok')

/**
 * Returns an answer if the node got a new process without a recorded exit, or lost a final block, since the time
 * `from`.
 */
function judgeNodeSinceLastRound(history: RunHistory, before: PreviousRound['nodes'][number], from: number): Answer[] {
  const { node, startedAt, finalized } = before
  const [first] = timelineOf(history, node).answers
  if (!first) return []
  const { exits = [], testnet } = history.record
  const said = { at: first.at, nodes: [node], arose: { from, to: first.at } }
  if (first.status.startedAt !== startedAt) {
    if (exits.some(exit => exit.node === node && exit.at <= first.at)) return []
    const text = `${node} got a new process between two rounds, without a fault`
    return can(testnet, 'starts')
      ? [fails('proof', { ...said, text, premises: ['start'] })]
      : [doubts('interrupted', { ...said, text: `${text}; its log shows whether it crashed` })]
  }
  if (!finalized || chainContains(history, first.chain, finalized) !== false) return []
  const text = `${node} no longer has block ${shortHash(finalized.hash)} at height ${finalized.height}, which it had finalized in the round before`
  return [fails('proof', { ...said, text, premises: ['chain'] })]
}

/**
 * Returns the answers on validators that must stay in the set, but have left it. The finding `validators` cannot check
 * this, for two reasons. It sees only the changes after the steady state. And a round may allow validators to leave,
 * which is meant only for the *spare* node, the one that the soak's faults hit.
 */
function lostValidators(history: RunHistory, { validators = [], endedAt }: PreviousRound): Answer[] {
  const startHeight = highestHead(history.rounds.find(({ views }) => views.length > 0))
  // A node that syncs reports the sets of old heights, so those from before this round are left out.
  const eras = history.eras.filter(({ toHeight }) => toHeight >= startHeight)
  return validators.flatMap(name => {
    const without = eras.find(({ weights }) => !weights.has(name))
    if (!without) return []
    const { at, fromHeight: height } = without
    const text = `${name} left the validator set at height ${height}`
    const limit = 'only the spare node leaves the set, unless `heal.validators.leave` allows more'
    const failure = { text, limit, at, nodes: [name], arose: { from: endedAt, to: at } }
    return judgePunishment(history, { name, height, text, failure })
  })
}

/**
 * Returns a missed time limit if the round reached no steady state. In a first run that only makes the test invalid,
 * but this chain has had a steady state before. If the previous round had an excuse for ending before the heal, the
 * chain gets this round to recover.
 */
function lostSteadyState(history: RunHistory): Answer[] {
  const { record, began: from, lastRoundAt: to } = history
  if (record.steady || record.aborted !== null || record.previous?.wasHealing) return []
  const text = `the chain has not returned to its steady state in ${span(to - from)}: ${record.notes.at(-1)}`
  const limit = 'a steady state within `steadyState.within`, as in the first round'
  // `steadyState.within` is generous, so a busy machine is an excuse only if it has lost half of the time.
  return [missedLimit(history, { from, to, missedMs: (1 - RULED_OUT_PACE) * (to - from) }, { text, limit })]
}

/** Returns a doubt if nodes accepted transactions in earlier rounds, but none in this one. */
function lostLoad(record: RunRecord, previous: PreviousRound): Answer[] {
  if (!previous.hadLoad || !record.steady || hadLoad(record)) return []
  const why = record.workload?.whyNoSending ?? record.workload?.whyUnsent ?? 'no node accepted a transaction'
  return [doubts('missing-data', `the load has stopped: ${why}`)]
}
