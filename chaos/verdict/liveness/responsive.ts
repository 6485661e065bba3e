// The finding `responsive`: no healthy node hangs, even if it recovers later. A node must answer its observer and the
// workload, and must take the blocks that its peers have. A spell is a time in which it does not, and short spells add
// up.

import { hasRotation, mayHaveLeader } from '../../../api/testnet/promises.ts'
import { median } from '../../../foundation/math/statistics.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { keptBlocks } from '../../history/chain/blocks.ts'
import { holdsQuorum, validatorsAt } from '../../history/chain/validator-sets.ts'
import { DEEP_BLOCKS, POLL_MS, SPELL_MS } from '../../history/constants.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import { followsWithinMs, healOf, respondsWithinMs, usualPeers } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { forgivenMs, lateMs, slowdownOf } from '../../history/lateness.ts'
import { whySilent } from '../../history/nodes/process-lines.ts'
import { type NodeTimeline, timelinesOf } from '../../history/nodes/timeline.ts'
import { oncePerHistory } from '../../history/once.ts'
import { type RunRound, usualRoundMs } from '../../history/rounds.ts'
import {
  isWithin,
  lastIndexUpTo,
  mayAddUp,
  overruns,
  partsInside,
  type Spell,
  totalMs,
  unionOf,
} from '../../history/spans.ts'
import { moment } from '../../history/wording.ts'
import { nodesBehind } from '../../model/chain/convergence.ts'
import type { Reachability, TimeSpan } from '../../model/network/connectivity.ts'
import {
  type Answer,
  type CheckResult,
  doubts,
  excusedBy,
  fails,
  missedLimit,
  orPasses,
  passes,
  type Statement,
} from '../answer.ts'
import { serviceWaitsOf } from '../excuses.ts'
import { answersOwed, healthOf } from '../health.ts'
import { blockOwedWithinMs } from './halt.ts'
import { findHungRequests } from './hung-requests.ts'

interface Hang extends Spell {
  /** The only evidence is one request without an answer, which may never have reached the node. */
  readonly mayBeLostRequest?: boolean
}

export function checkResponsive(history: RunHistory): CheckResult {
  const { record, faults } = history
  if (!faults) return { answers: [] }
  const answerMs = respondsWithinMs(record.testnet)
  const followMs = followsWithinMs(record.testnet)
  const answers = [...timelinesOf(history).values()].flatMap(timeline => [
    ...judgeSpells(history, timeline.name, hangsOf(history, timeline), answerMs, 'hung: it gave no answer'),
    ...judgeSpells(
      history,
      timeline.name,
      stallsOf(history, timeline),
      followMs,
      'hung: it was behind and took no block',
    ),
    ...[...findHungRequests(history, timeline.name)].flatMap(([request, spells]) =>
      judgeSpells(history, timeline.name, spells, answerMs, `hung: it answered no ${request}`),
    ),
    ...lateReturns(history, timeline),
  ])
  return {
    answers: orPasses(
      answers.sort((a, b) => (a.at ?? 0) - (b.at ?? 0)),
      'no node hung',
    ),
    checked: { count: [...answersOwed(history).values()].filter(times => times.length > 0).length, unit: 'node' },
    // A node without known peers is never judged as stuck behind, so the title then claims only that none was silent.
    passTitle:
      history.after
        .at(-1)
        ?.digests.values()
        .some(({ peers }) => !peers) === true && 'No silent node',
    limit: `no node silent for ${span(answerMs)} or stuck behind for ${span(followMs)}; shorter spells add up`,
  }
}

/**
 * Returns a missed time limit if a node that restarts by itself for an upgrade was not back in the declared time. A
 * node that a fault stopped or slowed meanwhile is not judged.
 */
function lateReturns(history: RunHistory, { name: node, answers, stops, slowed }: NodeTimeline): Answer[] {
  return history.halts.flatMap(({ from, to: dueAt, height, ...halt }) => {
    if (halt.node !== node || !halt.restartsItself) return []
    const to = answers.find(({ at, chain }) => at >= dueAt && chain.height >= height)?.at ?? history.lastRoundAt
    if (to - dueAt <= SPELL_MS || [...stops, ...slowed].some(it => it.from <= to && from <= it.to)) return []
    const text = `${node} halted at height ${height}, and was not back for ${span(to - from)}`
    const limit = `\`upgrade.backWithin\` allows ${span(dueAt - from)}`
    return missedLimit(history, { from, to, node, missedMs: to - dueAt }, { text, limit })
  })
}

/**
 * Returns at most one answer on a node's spells of one kind. They fail if they add up to more than `limitMs`, and are a
 * doubt if a late machine, a lost request or a wait for a service can explain that. `what` describes a spell, after
 * the node's name.
 */
function judgeSpells(
  history: RunHistory,
  node: string,
  found: readonly Hang[],
  limitMs: number,
  what: string,
): Answer[] {
  const { lastRoundAt } = history
  const spells = found.map(spell => ({ ...spell, ms: Math.max(0, spell.ms - forgivenMs(history, spell, node)) }))
  const limit = limitText(history, limitMs)
  const describe = (group: readonly Spell[], but = ''): Statement => {
    const { from } = required(group[0], 'the first spell of node', node)
    const { to } = required(group.at(-1), 'the last spell of node', node)
    // A spell is counted from the last good answer, which may be a poll older than the fault that caused it.
    const at = Math.max(from, Math.min(faultSpanOf(history).from, from + POLL_MS))
    const times = group.length > 1 ? ` in ${group.length} spells within ${span(to - from)}` : ''
    const text = `${node} ${what} for ${span(totalMs(group))}${times}, beginning ${moment(history, at)}${but}`
    return { text, at, nodes: [node], limit, evidence: [whySilent(history, node, at) ?? []].flat() }
  }
  const tooLong = overruns(spells, limitMs, 'certainMs')
  const waits = serviceWaitsOf(history, node)
  const waitsIn = (group: readonly Spell[]) => group.flatMap(spell => partsInside(waits, spell))
  const unexcused = spells.map(spell => ({
    ...spell,
    certainMs: Math.max(0, spell.certainMs - totalMs(unionOf(waitsIn([spell])))),
  }))
  const certain = overruns(unexcused, limitMs, 'certainMs').find(group => group.some(it => !it.mayBeLostRequest))
  if (certain) return [fails('promise', describe(certain))]
  const isOpen = mayAddUp(spells, limitMs, lastRoundAt)
  const [possible] = overruns(spells, limitMs, 'ms')
  const last = spells.at(-1)
  const isSilent = last !== undefined && last.to >= lastRoundAt
  const [wait] = waitsIn(tooLong[0] ?? [])
  if (tooLong[0] && wait) return [excusedBy(wait, describe(tooLong[0]), isOpen || isSilent)]
  if (tooLong[0])
    return [
      doubts('missing-data', describe(tooLong[0], ', but single requests may have been lost'), isOpen || isSilent),
    ]
  if (possible)
    return [doubts('late-machine', describe(possible, ', but the machine or the runner was late'), isOpen || isSilent)]
  if (isSilent) return [doubts('too-short', describe([last]))]
  return last && isOpen ? [passes(`no node hung for ${span(limitMs)}`, true)] : []
}

/** Says where a limit comes from. On a slow chain, a node may stay behind for longer than it may be silent. */
const limitText = ({ record }: RunHistory, limitMs: number): string =>
  limitMs > respondsWithinMs(record.testnet)
    ? `a node may stay behind for ${span(limitMs)}, which is the time of ${DEEP_BLOCKS} blocks`
    : `\`promises.respondsWithin\` allows ${span(limitMs)}`

const headsByNode = oncePerHistory(history => Map.groupBy(history.events('head'), ({ node }) => node))

/** Returns the times of one node from a table of health.ts, which has all nodes of the testnet. */
const timesOfNode = (table: ReadonlyMap<string, readonly TimeSpan[]>, node: string): readonly TimeSpan[] =>
  required(table.get(node), 'the health of node', node)

/** Returns the silences in which a node owed answers. The usual time between two polls is subtracted from each. */
function hangsOf(history: RunHistory, { name, silences }: NodeTimeline): Hang[] {
  if (silences.length === 0) return []
  const usualMs = Math.max(POLL_MS, 2 * usualRoundMs(history.rounds))
  // The runner may miss some answers of a node that works. A new head in the node's events shows that it did work, and
  // so splits the silence in two, unless the silence lasts until the end of the run.
  const signs = (headsByNode(history).get(name) ?? []).map(({ event }) => event.at)
  const parts = silences.flatMap(({ from, to, isOpen }) => {
    const times = [from, ...signs.filter(at => !isOpen && at > from && at < to), to]
    const isSingle = isOneRequest(history, name, { from, to })
    return times.slice(1).map((end, before) => ({ from: required(times[before], 'time', before), to: end, isSingle }))
  })
  return timesOfNode(answersOwed(history), name)
    .flatMap(owed => partsInside(parts, owed))
    .filter(time => time.to - time.from > SPELL_MS && !isSharedSilence(history, name, time))
    .map(({ isSingle, ...time }) => {
      const ms = time.to - time.from - usualMs
      const lostMs = lateMs(history, time, name)
      // A busy machine also slows the queries themselves. That excuses as much as the other nodes' answers were delayed
      // at that time, but no more than the measured wait for a CPU can explain.
      const slowestMs = usualMs * slowdownOf(history, time, name)
      const queryMs = lostMs > 0 ? Math.min(slowestMs, othersGapMs(history, name, time)) - usualMs : 0
      const certainMs = isReliablyObserved(history, time) ? Math.max(0, ms - Math.max(lostMs, queryMs)) : 0
      return { ...time, ms, certainMs, mayBeLostRequest: isSingle && !hasBlockToReport(history, time) }
    })
}

/**
 * Returns whether the runner has missed only one answer in this silence, and the node's sidecar has reported nothing
 * wrong.
 */
function isOneRequest({ rounds, record }: RunHistory, node: string, { from, to }: TimeSpan): boolean {
  const missed = rounds.filter(({ at, silent }) => at > from && at <= to && silent.includes(node))
  return missed.length === 1 && !record.statusErrors?.some(it => it.node === node && it.at > from && it.at <= to)
}

/** Returns whether a block came so early in this time that a working node would have reported it before the end. */
const hasBlockToReport = ({ blocks }: RunHistory, { from, to }: TimeSpan): boolean =>
  blocks.known.values().some(({ seenAt }) => seenAt > from && seenAt < to - POLL_MS)

/**
 * Returns whether the node is silent together with all other nodes in the same situation, which may be by design. That
 * applies to one side of a cut. If answers may need a leader, it also applies to the healthy validators while a fault
 * hits another validator. The next leader then has `blockWithin` to take over.
 */
function isSharedSilence(history: RunHistory, node: string, { from, to }: TimeSpan): boolean {
  const middle = (from + to) / 2
  const isHealthy = (name: string): boolean => isWithin(timesOfNode(healthOf(history), name), middle)
  const isSilent = (name: string): boolean =>
    isWithin(required(timelinesOf(history).get(name), 'the timeline of node', name).silences, middle)
  if (!isHealthy(node)) return sideOf(history, node, middle).every(isSilent)
  if (!mayHaveLeader(history.record.testnet)) return false
  const validators = history.names.filter(name => validatorsAt(history, middle).has(name))
  const healthy = new Set(validators.filter(isHealthy))
  if (healthy.size === validators.length || !healthy.values().every(isSilent)) return false
  return !holdsQuorum(history, healthy, middle) || to - from <= blockOwedWithinMs(history, healthy, middle)
}

const knownSides = new WeakMap<Reachability, Map<string, readonly string[]>>()

/** Returns the nodes that are on the same side as this node, or none while it does not run. */
function sideOf({ connectivity }: RunHistory, node: string, at: number): readonly string[] {
  const byNode = (network: Reachability) => new Map(network.sides().flatMap(side => side.map(name => [name, side])))
  return knownSides.getOrInsertComputed(connectivity.at(at), byNode).get(node) ?? []
}

/** Returns the median of the other nodes' times between the two answers around the middle of this time. */
function othersGapMs(history: RunHistory, node: string, { from, to }: TimeSpan): number {
  const health = healthOf(history)
  const gaps: number[] = []
  for (const { name, answers } of timelinesOf(history).values()) {
    const index = lastIndexUpTo(answers, ({ at }) => at, (from + to) / 2)
    const before = answers[index]
    const after = answers[index + 1]
    if (name !== node && before && after && isWithin(timesOfNode(health, name), before.at))
      gaps.push(after.at - before.at)
  }
  return median(gaps) ?? 0
}

/**
 * Returns whether a silence cannot be due to a runner that has lost its own network. Such a runner hears from no node
 * and no sidecar. So it is ruled out if at least as many nodes answered as healthy ones were silent, if a sidecar
 * reported an error, or if the silence lasted longer than `heal.within`.
 */
function isReliablyObserved(history: RunHistory, time: TimeSpan): boolean {
  const { rounds, record } = history
  const inside = rounds.filter(({ at }) => at > time.from && at < time.to)
  return (
    inside.every(
      ({ at, views, silent }) =>
        views.length >= silent.length ||
        views.length >= silent.filter(name => isWithin(timesOfNode(healthOf(history), name), at)).length,
    ) ||
    (record.statusErrors ?? []).some(({ at }) => isWithin([time], at)) ||
    time.to - time.from > record.experiment.heal.withinMs
  )
}

/** Returns a function that gives, once for each round, the views of its healthy nodes and the nodes that are behind. */
const lagsOf = oncePerHistory(history => {
  const health = healthOf(history)
  const full = new Set(history.full)
  const derive = (round: RunRound) => {
    const healthy = round.views.filter(({ name, seenAt }) => isWithin(timesOfNode(health, name), seenAt - 1))
    return {
      healthy: new Map(healthy.map(view => [view.name, view])),
      behindAny: new Set(nodesBehind(round)),
      behindHealthy: new Set(nodesBehind({ ...round, views: healthy.filter(({ name }) => full.has(name)) })),
    }
  }
  const known = new Map<RunRound, ReturnType<typeof derive>>()
  return (round: RunRound) => known.getOrInsertComputed(round, derive)
})

/**
 * Returns the *stalls* of a node: the times in which it answered and had its peers, but did not take a block that
 * another node had shown. A stall counts only if the node fell behind in it. Time on a side branch does not count,
 * because leaving one may take longer. Until all nodes are back, only a node whose peers push blocks to it can stall,
 * because a request to a node that is gone must first time out.
 */
function stallsOf(history: RunHistory, { name, answers }: NodeTimeline): Spell[] {
  const { record, rounds, finalChain, stopped } = history
  const heal = healOf(history)
  const wholeAt = heal && stopped.size === 0 ? heal.first.at : Infinity
  const blocks = keptBlocks(history)
  const usual = Math.max(1, usualPeers(history, name))
  const { blocks: kind, finality } = record.testnet
  const { peers: neighbors, role } = required(history.nodeOf(name), 'node', name)
  // Where validators or a leader send each block to their peers, healthy nodes owe that during the faults too.
  const isSent = role !== 'light' && (hasRotation(record.testnet) || kind === 'leader' || finality === 'instant')
  // Until all nodes are back (`wholeAt`), the node must have all its usual peers except the unhealthy ones. It must
  // also be behind a healthy node, which has to be one of its neighbors if the Testnet lists those.
  const isLeftBehind = (now: RunRound, peers: number): boolean => {
    const { healthy, behindHealthy } = lagsOf(history)(now)
    if (!isSent || peers < Math.max(1, usual - (history.names.length - healthy.size))) return false
    if (!neighbors) return behindHealthy.has(name)
    return nodesBehind({ ...now, views: [name, ...neighbors].flatMap(each => healthy.get(each) ?? []) }).includes(name)
  }
  const stalls: { from: number; to: number; round: number; isBehind: boolean }[] = []
  for (const [index, { at, round, status }] of answers.entries()) {
    const { head, peers = 0 } = status
    // The node could have taken the next block of the final chain since another node first showed it.
    const owedAt = blocks[lastIndexUpTo(blocks, ({ height }) => height, head.height) + 1]?.seenAt ?? Infinity
    if (at <= owedAt || finalChain.get(head.height) !== head.hash) continue
    const runRound = required(rounds[round], 'round', round)
    if (at < wholeAt ? !isLeftBehind(runRound, peers) : peers < usual) continue
    const tookBlock = head.hash !== answers[index - 1]?.status.head.hash
    // A new stall begins after each new head, and after a round that did not count. Otherwise the last one goes on.
    if (tookBlock || stalls.at(-1)?.round !== round - 1) {
      const from = tookBlock ? at : Math.max(owedAt, answers[index - 1]?.at ?? at)
      stalls.push({ from, to: at, round, isBehind: false })
    }
    const last = required(stalls.at(-1), 'the last stall of node', name)
    Object.assign(last, {
      to: at,
      round,
      isBehind: last.isBehind || lagsOf(history)(runRound).behindAny.has(name),
    })
  }
  return stalls
    .filter(({ from, to, isBehind }) => isBehind && to - from > POLL_MS + (record.testnet.latencyMs ?? 0))
    .map(({ from, to }) => ({ from, to, ms: to - from, certainMs: to - from - lateMs(history, { from, to }, name) }))
}
