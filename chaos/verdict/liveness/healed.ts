// The finding `healed`: all nodes were back on one growing chain within `heal.within`, and stayed on it. A *round* is
// one sample of every node.

import type { Verdict } from '../../../api/results/verdict.ts'
import { type JoinTime, joinText } from '../../../api/testnet/join-time.ts'
import { required } from '../../../foundation/required.ts'
import { plural, span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { twinnedSince } from '../../faults/twins/reactions.ts'
import { deepestReorgs } from '../../history/chain/reorgs.ts'
import { POLL_MS, SPELL_MS } from '../../history/constants.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import { followsWithinMs, type Heal, healOf, roundsOfHeal, sinceCalm } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { lateTimersMs, runnerStallsIn } from '../../history/lateness.ts'
import { JOIN_MS } from '../../history/nodes/newcomers.ts'
import { heightAt, problemTexts, type RunRound } from '../../history/rounds.ts'
import { mayAddUp, overruns, totalMs } from '../../history/spans.ts'
import { healLimitText, moment, timePhrasesOf, withoutUpgradeText } from '../../history/wording.ts'
import { highestHead, isOneHead } from '../../model/chain/convergence.ts'
import { observeMs, settleMs } from '../../model/run-length.ts'
import {
  type Answer,
  type CheckResult,
  doubts,
  type Miss,
  missedLimit,
  passes,
  proofsOf,
  type Statement,
} from '../answer.ts'
import { othersSuffice } from '../excuses.ts'
import { healSteps } from './heal-steps.ts'
import { lostQuorumOf } from './lost-quorum.ts'
import { haltedHeight, stateOf } from './network-state.ts'
import { whyPrunedAway } from './pruned.ts'

/** Judges the time of the heal, whether it lasted, the nodes that join later, and bans of honest peers. */
export function checkHealed(history: RunHistory): CheckResult {
  const { faults, record, after } = history
  if (!faults) return { answers: [] }
  const limit = `one head on all nodes within ${healLimitText(record.experiment)}, and from then on`
  const last = after.at(-1)
  if (!last)
    return { answers: [doubts('too-short', `there are no samples from ${timePhrasesOf(history).after}`)], limit }
  const timed = sinceCalm(history)
  const heal = healOf(timed)
  const timing = heal ? judgeHealTime(timed, heal) : notHealed(timed, last)
  const steps = healSteps(timed)
  const deepest = deepestReorgs(history, { from: faults.from, to: Infinity })
  const deepestBlocks = Math.max(0, ...deepest.values())
  const reverting = [...deepest.keys()].filter(node => deepest.get(node) === deepestBlocks)
  const reorg = `the deepest reorg reverted ${plural(deepestBlocks, 'block')}, on ${listed(reverting)}`
  return {
    answers: [...bans(history), timing, ...(heal ? stayed(history, timing, last) : []), ...joined(history)],
    limit,
    checked: { count: history.expected.length, unit: 'node' },
    figures: {
      ...(heal && { tookMs: heal.at - history.calm.from }),
      ...Object.fromEntries(steps.map(({ figure, ms }) => [figure, ms])),
      deepestBlocks,
    },
    evidence: steps.map(({ ms, what }) => `${span(ms)} ${timePhrasesOf(timed).afterLast}: ${what}`),
    remarks: [...(deepestBlocks > 0 ? [reorg] : []), ...raisedLimitRemark(timed, heal)],
  }
}

/** Returns a remark if the heal was in time only because Trellis has raised its limit. */
function raisedLimitRemark({ record: { experiment }, faults, deadline }: RunHistory, heal: Heal | undefined): string[] {
  const { askedMs = Infinity } = experiment.heal
  if (!heal || !faults || heal.at > deadline || heal.at - faults.to <= askedMs) return []
  return [`the heal took ${span(heal.at - faults.to)}, and its limit was ${healLimitText(experiment)}`]
}

/** Judges whether a network that has healed did so in time. */
function judgeHealTime(history: RunHistory, { first, last, at, splits }: Heal): Answer {
  const { deadline, after, record } = history
  const faults = faultSpanOf(history)
  const height = haltedHeight(history)
  const what =
    height === undefined ? 'all nodes were on one chain' : `the chain stood still at height ${height}, and resumed`
  const text = `${what} ${span(at - faults.to)} ${timePhrasesOf(history).afterLast}`
  const stalledMs = stalledWhileLiftingMs(history)
  if (at <= deadline && at + stalledMs > deadline)
    return doubts(
      'late-machine',
      `${text}, but the runner stood still for ${span(stalledMs)} when that fault was to end`,
    )
  if (at <= deadline) return passes(text + withoutUpgradeText(history))
  // The heal was seen too late. That proves a miss only if a sample from around the deadline or later shows that it had
  // not happened yet.
  const before = after.findLast(round => round.at < last.at)
  if (!before || before.at + POLL_MS <= deadline)
    return doubts('missing-data', `${text} at the latest: there are no samples from the end of \`heal.within\``)
  const miss = { from: faults.to, to: last.at, missedMs: Math.min(at, before.at + POLL_MS) - deadline }
  const apart = after.findLast(round => round.at > deadline && round.at < last.at && !isOneHead(round))
  const state = stateOf(history, apart ?? before)
  const late = `the network healed only ${moment(history, at)}: until then ${state.text}`
  if (last === first) return missedHeal(history, miss, { ...state, text: late })
  // The nodes had one head once, but then split again for too long, which is a *relapse*.
  const [firstRelapse] = overruns(splits, followsWithinMs(record.testnet), 'ms')
  const { from } = required(firstRelapse?.[0], 'the first split after the heal')
  const relapse = {
    ...state,
    text: `the network healed, but split again ${moment(history, from)}: ${state.text}`,
    at: from,
    evidence: [...state.evidence, `it split ${plural(splits.length, 'time')} more, until ${moment(history, at)}`],
  }
  const isCertain = overruns(splits, followsWithinMs(record.testnet), 'certainMs').some(
    group => required(group.at(-1), 'the last split of a group').to > deadline,
  )
  if (isCertain || first.at > deadline) return missedHeal(history, miss, relapse)
  return doubts(
    'late-machine',
    { ...relapse, text: `${relapse.text}, but the machine was late` },
    last === after.at(-1),
  )
}

/**
 * Returns for how long the runner stood still while it lifted the last fault. The heal counts from when the runner saw
 * that fault end, which may have been late by up to this time.
 */
function stalledWhileLiftingMs({ record, windows, faults }: RunHistory): number {
  const last = windows.filter(({ gone }) => gone === faults?.to)
  const liftings = last.map(window => ({ from: Math.min(window.record.plannedEnd, window.to), to: window.gone }))
  return Math.max(0, ...liftings.map(lifting => totalMs(runnerStallsIn(record, lifting))))
}

/**
 * Judges whether the network stayed healed. A pass needs evidence until the end: after the shortest observation, all
 * nodes must answer and agree in the last round.
 */
function stayed(history: RunHistory, timing: Answer, last: RunRound): Answer[] {
  const { record, lastRoundAt, deadline } = history
  // Unlike `timing`, this counts from the end of all faults. If a load of transactions has outlasted the other faults,
  // the observation begins only after it.
  const heal = healOf(history)
  if (!heal) return [notHealed(history, last)]
  const problems = problemTexts(last)
  if (!isOneHead(last) || problems.length > 0) return [doubts('too-short', `at the end ${stateOf(history, last).text}`)]
  const watchedMs = lastRoundAt - Math.min(deadline, heal.last.at)
  const owedMs = observeMs(record.experiment, record.testnet)
  // The runner ends the observation by its own clock, and the last samples may be a little older, hence the margin.
  if (watchedMs < owedMs - SPELL_MS)
    return [
      { ...doubts('too-short', `the healed network was observed for only ${span(watchedMs)}`), delaysStage: false },
    ]
  const lostMs = lateTimersMs(history, { from: lastRoundAt - watchedMs, to: lastRoundAt })
  // The run goes on to make up for the time that a late machine has lost, and while a recent split could still add up
  // with a new one to a relapse.
  const isOpen = watchedMs - lostMs < owedMs || mayAddUp(heal.splits, followsWithinMs(record.testnet), lastRoundAt)
  return isOpen ? [{ ...timing, isOpen }] : []
}

/** Returns the answer on a network that has not healed by its last round. */
function notHealed(history: RunHistory, last: RunRound): Answer {
  const { deadline, after, rounds } = history
  const faults = faultSpanOf(history)
  const state = stateOf(history, last)
  const said = { ...state, text: `the network had not healed ${moment(history, last.at)}: ${state.text}` }
  const lost = lostQuorumOf(history)
  const { testnet } = history.record
  // If the chain has lost its quorum, that explains the missing heal, provided that the nodes agree. Any recent round
  // may show that, because one answer can be missing by chance. A chain with a leader need not show it, because its
  // nodes may be unable to answer without one.
  const agree = (round: RunRound): boolean => round.at >= last.at - followsWithinMs(testnet) && isOneHead(round)
  if (lost && (testnet.blocks === 'leader' || after.some(agree))) return lost.answer
  // Nodes with one head have healed only once their chain grows. If they agreed in time, or no block has come since the
  // faults, this stays a doubt, and the finding `halt` judges the missing block.
  if (isOneHead(last)) {
    const candidates = roundsOfHeal(history)
    const since = candidates[candidates.findLastIndex(round => !isOneHead(round)) + 1]?.at
    const isHalted = highestHead(last) <= Math.max(heightAt(rounds, faults.to), highestHead(after[0]))
    if (isHalted || (since ?? Infinity) <= deadline + POLL_MS)
      return doubts('too-short', `all nodes stand at height ${highestHead(last)}`)
  }
  if (last.at <= deadline) return doubts('too-short', said)
  const pruned = whyPrunedAway(history, last)
  if (pruned) return doubts('pruned', { ...said, text: `${said.text}, but ${pruned}` })
  return missedHeal(history, { from: faults.to, to: history.lastRoundAt, missedMs: last.at - deadline }, said)
}

/**
 * Returns the answer on a late heal. An interruption, such as an eviction, usually excuses it. It does not if another
 * node stayed away for long from a chain that the remaining nodes kept working.
 */
function missedHeal(history: RunHistory, miss: Miss, said: Statement & { readonly nodes: readonly string[] }): Answer {
  const { nodes, expected, record } = history
  const canSpare: Miss['canSpare'] = (taken, part) =>
    // `taken` are the interrupted nodes, and `said.nodes` those that had not healed. A node may first have to wait
    // until its request to a taken node times out, and may need a bootstrap node to find the others.
    miss.missedMs > followsWithinMs(record.testnet) &&
    nodes.every(({ name, role }) => role !== 'bootstrap' || !taken.has(name)) &&
    said.nodes.some(node => !taken.has(node)) &&
    expected.some(node => !taken.has(node) && !said.nodes.includes(node)) &&
    othersSuffice(history, taken, part)
  return missedLimit(history, { ...miss, canSpare }, said)
}

/**
 * Judges the nodes that join later. Each must start when it is due, and must approach the chain until it follows it.
 */
function joined(history: RunHistory): Answer[] {
  const { newcomers, stopped, lastRoundAt: to, rounds, record, deadline } = history
  return [...newcomers].flatMap(([node, { joins, dueAt, answeredAt, grewAt, height, followsAt }]): Answer[] => {
    if (followsAt !== undefined)
      return answeredAt !== undefined && answeredAt > required(rounds[0], 'the first round').at
        ? [passes(`${node} joined, and had caught up after ${span(followsAt - answeredAt)}`)]
        : []
    // The node's time counts from its last progress, or from when it was due to start.
    const from = grewAt ?? dueAt
    if (stopped.has(node)) return []
    if (from === undefined) {
      const text = `${node} ${joinText(joins)}, and the run ended before that`
      return isWorthWaiting(history, joins) ? [{ ...doubts('too-short', text), delaysStage: false }] : []
    }
    const problem = rounds.at(-1)?.digests.get(node)?.problem
    const [limitMs, text] =
      answeredAt === undefined
        ? [JOIN_MS, `${node} ${joinText(joins)}, ${span(to - from)} before the end, and never answered`]
        : [
            record.experiment.heal.withinMs,
            `${node} joined ${span(to - answeredAt)} before the end, and is at height ${height} only${problem ? `: "${problem}"` : ''}`,
          ]
    const missedMs = to - Math.max(from + limitMs, deadline)
    if (missedMs > 0) return [missedLimit(history, { from, to, node, missedMs }, text)]
    // The next stage of faults may be meant to hit the node while it syncs, so it waits only if the node is stuck.
    return [{ ...doubts('too-short', text), delaysStage: to - from > followsWithinMs(record.testnet) }]
  })
}

/**
 * Returns whether a node that is not due yet will be due early enough to get all of `heal.within` before the run has to
 * end.
 */
function isWorthWaiting({ rounds, lastRoundAt, faults, record }: RunHistory, { height = 0, at }: JoinTime): boolean {
  const { experiment, testnet } = record
  const expectedAt = at ?? lastRoundAt + (height - heightAt(rounds, Infinity)) * testnet.blockIntervalMs
  return (
    faults !== null &&
    expectedAt + Math.max(experiment.heal.withinMs, JOIN_MS) <= faults.to + settleMs(experiment, testnet)
  )
}

/**
 * Names the nodes that join too late for this run. It names none if there was no steady state, because the length of
 * the run is then unknown.
 */
export const untestedNewcomers = (history: RunHistory): NonNullable<Verdict['untestedNodes']> =>
  [...history.newcomers].flatMap(([node, { joins, dueAt, answeredAt }]) =>
    !history.faults || (dueAt ?? answeredAt) !== undefined || isWorthWaiting(history, joins)
      ? []
      : {
          node,
          text: `${node} was not tested: it ${joinText(joins)}, after this run; lengthen \`heal.observe\` to wait for it`,
        },
  )

/**
 * Returns a failure for each ban of an honest peer. The network may heal around a ban, so no other finding may show it.
 * A validator whose twin has run did sign twice, and may be banned.
 */
function bans(history: RunHistory): Answer[] {
  const twinned = twinnedSince(history)
  return proofsOf(
    history.events('peer').flatMap(({ node, event: { at, peer, penalty, reason } }) => {
      const name = history.nodeOf(peer)?.name
      if (penalty !== 'ban' || at < history.countsFrom || name === undefined || twinned.has(name)) return []
      return {
        at,
        nodes: [node],
        suspects: [name],
        text: `${node} banned the honest peer ${name} ${moment(history, at)}: ${reason}`,
      }
    }),
  )
}
