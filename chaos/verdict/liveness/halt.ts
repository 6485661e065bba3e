// The finding `halt`: the chain did not halt. Healthy nodes that hold the quorum must make blocks before, during and
// after the faults. health.ts says when a node is healthy. Blocks are *owed* while that is required. A *core* is a time
// in which the same nodes were healthy and owed blocks, and a *pause* is a wait for the next block.

import { hasRotation } from '../../../api/testnet/promises.ts'
import { milliseconds } from '../../../api/values/units.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { shapeOf } from '../../faults/transactions/action.ts'
import { longestMeasuredMs } from '../../history/chain/block-interval.ts'
import { recordedRoundLines } from '../../history/chain/consensus-rounds.ts'
import {
  holdsQuorum,
  validatorSetsIn,
  validatorsAt,
  validatorsWithoutNode,
} from '../../history/chain/validator-sets.ts'
import { BLOCK_WITHIN_INTERVALS, BLOCK_WITHIN_MS, CHANCE_INTERVALS, POLL_MS } from '../../history/constants.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import { healOf } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { forgivenMs } from '../../history/lateness.ts'
import { oncePerHistory } from '../../history/once.ts'
import { heightAt } from '../../history/rounds.ts'
import { inFlightMs, isWithin, partsInside, totalMs, unionOf } from '../../history/spans.ts'
import { moment, withoutUpgradeText } from '../../history/wording.ts'
import { highestHead } from '../../model/chain/convergence.ts'
import { votingPower, type Weights, weightIn, weightsOf } from '../../model/chain/quorum.ts'
import { Reachability, type TimeSpan } from '../../model/network/connectivity.ts'
import { burstPeriodMs } from '../../model/shapes.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { type Answer, type CheckResult, doubts, type Miss, missedLimit, passes } from '../answer.ts'
import { disturbancesOf } from '../effects.ts'
import { blocksOwed, healthOf, startedUpAt } from '../health.ts'
import { lackOfQuorumText, lostQuorumOf, validatorCountText } from './lost-quorum.ts'
import { stateOf } from './network-state.ts'

/**
 * A time in which healthy nodes answered, and none of them had a new head. `nextAt` is when a node had one, or Infinity
 * if none did.
 */
interface Pause extends TimeSpan {
  readonly nextAt: number
  readonly height: number
}

/**
 * Fails if the chain paused for too long while it owed blocks, crawled during the faults, or never resumed after them.
 */
export function checkHalt(history: RunHistory): CheckResult {
  const { faults } = history
  if (!faults) return { answers: [] }
  const cores = coresOf(history, blocksOwed(history))
  const all = pausesOf(history)
  const pauses = unionOf(cores).flatMap(owed => partsInside(all, owed))
  const longestMs = Math.round(pauses.reduce((most, { from, to }) => Math.max(most, to - from), 0))
  // This is the longest pause that ended during the faults while no fault was lifted, so the chain ended it by itself.
  const overcomeMs = pauses
    .filter(
      ({ from, nextAt }) =>
        history.injecting < nextAt &&
        nextAt < faults.to &&
        disturbancesOf(history).every(({ to }) => to <= from || to >= nextAt),
    )
    .reduce((most, { from, to, nextAt }) => Math.max(most, Math.min(nextAt, to + POLL_MS) - from), 0)
  const sinceFaults = all.filter(({ nextAt }) => history.injecting < nextAt)
  const lost = lostQuorumOf(history)
  const answers = [
    ...pauses.flatMap(pause => judgePause(history, pause, partsInside(cores, pause), overcomeMs)),
    ...coresOf(history).flatMap(core => judgeCrawl(history, core, partsInside(sinceFaults, core))),
    ...(lost ? [lost.answer] : neverResumed(history)),
  ]
  const during = pauses.filter(({ nextAt }) => history.injecting < nextAt && nextAt < faults.to)
  const resumed = history.blocksBetween(heightAfterFaults(history, faults), heightAt(history.rounds, Infinity))
  const usualMs = inFlightMs(history.record.testnet.blockIntervalMs)
  // If the run ends in an unusually long pause, a halt may just have begun, so the runner keeps observing.
  const isWaiting = pauses.some(({ from, to, nextAt }) => nextAt === Infinity && to - from > usualMs)
  return {
    answers:
      answers.length > 0 ? answers : [passes(`healthy nodes waited at most ${span(longestMs)} for a block`, isWaiting)],
    limit: `a block within ${span(blockWithinMs(history.record.testnet))} while healthy nodes hold the quorum`,
    checked: { count: during.length + Math.max(0, resumed), unit: 'block' },
    passTitle: history.windows.some(({ from, to }) => !isWithin(cores, (from + to) / 2)) && 'No halt while healthy',
    figures: { longestMs },
    remarks: lost ? [] : waitsForQuorum(history, all),
  }
}

/**
 * Returns a remark for each long pause in which the healthy nodes lacked the quorum by the validator set that the chain
 * reports. By the weights in the Testnet's file they would have had it, so the user may have expected blocks.
 */
function waitsForQuorum(history: RunHistory, pauses: readonly Pause[]): string[] {
  const { testnet } = history.record
  return pauses.flatMap(({ from, to, height }) => {
    if (to - from <= blockWithinMs(testnet) / 2) return []
    const middle = (from + to) / 2
    const healthy = healthyAt(blocksOwed(history), middle)
    if (holdsQuorum(history, healthy, middle) || !votingPower(healthy, testnet).hasQuorum) return []
    return `the chain had no quorum for ${span(to - from)} at height ${height}: ${lackOfQuorumText(history, healthy, middle)}`
  })
}

/** Returns the height from which the chain went on. That is lower than before if all nodes have lost blocks. */
function heightAfterFaults({ rounds, after, expected }: RunHistory, faults: TimeSpan): number {
  const allBack = after.find(({ views, digests }) => views.length > 0 && expected.every(name => digests.has(name)))
  return Math.min(heightAt(rounds, faults.to), allBack ? highestHead(allBack) : Infinity)
}

/**
 * Returns `promises.blockWithin` in milliseconds, for a validator set of which only the `healthy` members work. By
 * default all validators of the file work. Each missing validator may cost a timeout, and blocks that come by chance
 * come less often.
 */
export function blockWithinMs(
  testnet: TestnetFacts,
  weights = weightsOf(testnet.nodes),
  healthy: ReadonlySet<string> = new Set(weights.keys()),
): number {
  const { blocks, finality, blockWithin, attackerWeight = 0 } = testnet
  const intervalMs = longestMeasuredMs(testnet)
  const promisedMs = blockWithin
    ? milliseconds(blockWithin)
    : Math.max(BLOCK_WITHIN_MS, BLOCK_WITHIN_INTERVALS * intervalMs)
  if (blocks === 'leader') return promisedMs
  const names = new Set(testnet.nodes.map(({ name }) => name))
  // A validator that has no node in the testnet counts as missing. But if all the testnet's nodes together lack the
  // quorum, the chain can only run with such validators, so they count as working.
  const working = votingPower(names, testnet, weights).hasQuorum
    ? healthy
    : healthy.union(new Set(weights.keys()).difference(names))
  const missing = new Set(weights.keys()).difference(working)
  const timeoutsMs = promisedMs * (blocks === 'turns' || finality === 'instant' ? Math.max(1, missing.size) : 1)
  const total = weightIn(weights) + attackerWeight
  // The total is 0 if the nodes are attached, and none of them is a validator.
  const share = total > 0 ? weightIn(weights, working) / total : 1
  return blocks === 'turns' ? timeoutsMs : Math.max(timeoutsMs, (CHANCE_INTERVALS * intervalMs) / share)
}

/** Returns the longest time that these nodes may need for a block, under any validator set of that time. */
export const blockOwedWithinMs = (history: RunHistory, healthy: ReadonlySet<string>, time: TimeSpan | number): number =>
  Math.max(
    ...validatorSetsIn(history, time).map(weights => {
      // Validators without a node count as working if they have made blocks. But an unhealthy node that is not in the
      // set may be one of them, under a key that Trellis does not know, and then none of them is relied on.
      const mayBeAway = history.names.some(name => !healthy.has(name) && !weights.has(name))
      const working = mayBeAway ? healthy : healthy.union(atWorkWithoutNode(history, weights, time))
      return blockWithinMs(history.record.testnet, weights, working)
    }),
  )

const blocksByProducer = oncePerHistory(history => Map.groupBy(history.events('block'), ({ event }) => event.producer))

/** Returns the validators without a node that have made blocks both before that time and after it. */
function atWorkWithoutNode(history: RunHistory, weights: Weights, time: TimeSpan | number): Set<string> {
  const { from, to } = typeof time === 'number' ? { from: time, to: time } : time
  const isAtWork = (key: string): boolean => {
    // A node that syncs reports old blocks, so the time of a report does not say when its block was made.
    const made = (blocksByProducer(history).get(key) ?? []).flatMap(it => history.blocks.known.get(it.event.hash) ?? [])
    return made.some(({ seenAt }) => seenAt < from) && made.some(({ madeAt }) => madeAt > to)
  }
  return new Set(validatorsWithoutNode(history, weights).keys().filter(isAtWork))
}

/** A time in which the same nodes were healthy, and had to make blocks. */
type Core = TimeSpan & { readonly healthy: ReadonlySet<string> }

const healthyAt = (health: ReadonlyMap<string, readonly TimeSpan[]>, at: number): Set<string> =>
  new Set([...health].flatMap(([name, spans]) => (isWithin(spans, at) ? name : [])))

/** Returns the times in which blocks were owed, with the nodes that were healthy in each. */
export function coresOf(history: RunHistory, health = healthOf(history)): Core[] {
  const { expected, terms } = history
  const fedFrom = steadyLoadFrom(history)
  const times = [...health.values()].flatMap(spans => spans.flatMap(({ from, to }) => [from, to]))
  const edges = [...new Set([...times, fedFrom])].sort((a, b) => a - b)
  const lostAt = lostQuorumOf(history)?.at ?? Infinity
  return edges.slice(1).flatMap((to, before) => {
    const from = required(edges[before], 'edge', before)
    const healthy = healthyAt(health, from)
    // Once the faults are over and all nodes are healthy, every chain owes blocks, even one that `owesBlocks` exempts.
    // That ends only if its validator set loses the quorum.
    const isHealed = from >= fedFrom && expected.every(name => healthy.has(name))
    const owed = partsInside(terms, { from, to }).filter(
      part => (isHealed && part.from < lostAt) || owesBlocks(history, healthy, part),
    )
    return unionOf(owed).map(time => ({ ...time, healthy }))
  })
}

/**
 * Returns the time from which the faults are over, and the chain gets transactions without long pauses. A chain without
 * empty blocks may stand still between two bursts of transactions. If that can take as long as `blockWithin`, the
 * bursts must be over too.
 */
function steadyLoadFrom({ calm, windows, record: { testnet } }: RunHistory): number {
  if (burstPeriodMs(testnet.blockIntervalMs) < blockWithinMs(testnet)) return calm.from
  return Math.max(calm.from, ...windows.flatMap(({ compiled, gone }) => (shapeOf(compiled) === 'bursts' ? gone : [])))
}

/** Returns whether these nodes must make blocks without the others in that time. */
export function owesBlocks(history: RunHistory, present: ReadonlySet<string>, time: TimeSpan | number): boolean {
  const { blocks, finality, emptyBlocks } = history.record.testnet
  // A chain without empty blocks waits for transactions, and these nodes may get none.
  if (!emptyBlocks) return false
  if (blocks !== 'unknown' || finality === 'instant') return holdsQuorum(history, present, time)
  // If it is unknown how blocks are made, any one validator may be making all of them, so all must be present.
  return validatorSetsIn(history, time).every(weights =>
    history.names.every(name => !weights.has(name) || present.has(name)),
  )
}

/**
 * Returns a test of whether the `present` nodes still owe blocks if the nodes `taken` are away, as in an interruption.
 * They owe none if a bootstrap node is taken, because they may need it to find each other.
 */
const goesOnWithout =
  (history: RunHistory, present: ReadonlySet<string>) =>
  (taken: ReadonlySet<string>, time: TimeSpan): boolean => {
    if (history.nodes.some(({ name, role }) => role === 'bootstrap' && taken.has(name))) return false
    const sides = new Reachability(history.nodes, [], taken.union(history.stopped)).sides()
    return sides.some(side => owesBlocks(history, present.intersection(new Set(side)), time))
  }

/**
 * Returns the waits from each new head of a healthy node to the next one, from the end of the testnet's start-up on.
 */
function pausesOf(history: RunHistory): Pause[] {
  // Nodes under an ordinary delay owe blocks too (`blocksOwed`), but are not healthy (`healthOf`). While the healthy
  // nodes owe blocks by themselves, only their heads count, so that a delayed node cannot hide their halt.
  const undisturbed = unionOf(coresOf(history))
  const since = startedUpAt(history)
  const first = history.before.findLast(({ at }) => at <= since)
  const seen = new Set<string | undefined>(first?.views.map(({ recent }) => recent[0]))
  const pauses = [{ from: since, to: since, nextAt: Infinity, height: highestHead(first) }]
  let newest: readonly string[] = []
  for (const { name, recent, height, seenAt } of history.rounds.flatMap(({ views }) => views)) {
    const health = isWithin(undisturbed, seenAt - 1) ? healthOf(history) : blocksOwed(history)
    if (!isWithin(required(health.get(name), 'the health of node', name), seenAt - 1)) continue
    const last = required(pauses.at(-1), 'the last pause')
    if (seen.has(recent[0])) last.to = Math.max(last.to, seenAt)
    else {
      seen.add(recent[0])
      last.nextAt = seenAt
      // A node that lags may show a head that no sample had, but that is an ancestor of the newest one. The pause that
      // begins then keeps the height of the newest head.
      const isOlder = newest.includes(recent[0] ?? '')
      if (!isOlder) newest = recent
      pauses.push({ from: seenAt, to: seenAt, nextAt: Infinity, height: isOlder ? last.height : height })
    }
  }
  // If the first fault came during an ordinary wait for a block, the time before the fault is not part of the halt that
  // it caused.
  const { injecting, record } = history
  const usualSince = injecting - inFlightMs(record.testnet.blockIntervalMs)
  return pauses.map(pause =>
    usualSince <= pause.from && pause.from < injecting && injecting < pause.nextAt
      ? { ...pause, from: injecting, to: Math.max(injecting, pause.to) }
      : pause,
  )
}

/**
 * Returns the answer on a pause, if it was suspiciously long. `overcomeMs` is the longest pause that the chain was seen
 * to end by itself during the faults.
 */
function judgePause(history: RunHistory, pause: Pause, cores: readonly Core[], overcomeMs: number): Answer[] {
  const { from, to, nextAt, height } = pause
  const middle = (from + to) / 2
  const healthy = cores.map(core => core.healthy).reduce((a, b) => (b.size < a.size ? b : a))
  const limitMs = blockOwedWithinMs(history, healthy, middle)
  // A pause within the limit still leaves a doubt if it ended only after a fault was lifted, because the chain might
  // have stood still for as long as that fault lasted. `lifted` is such a fault. The pause and the fault must both be
  // longer than `suspectMs`, and the fault must be longer than any pause that the chain has ended by itself.
  const leastMs = blockWithinMs(history.record.testnet) / 2
  const lifted = disturbancesOf(history).find(window => {
    // This is at most half of the limit. Many missing validators can raise the limit beyond the length of the fault, so
    // half of the fault is enough too, but no less than `leastMs`.
    const suspectMs = Math.min(limitMs / 2, Math.max(leastMs, (window.to - window.from) / 2))
    return to - from > suspectMs && window.to - from > Math.max(suspectMs, overcomeMs) && window.to < nextAt
  })
  if (to - from <= limitMs / 2 && !lifted) return []
  // The evidence quotes the consensus rounds from the middle of a pause that ended. Its last rounds show the recovery,
  // and not the cause.
  const waits = recordedRoundLines(history.record, nextAt === Infinity ? to : middle)
  const isCut = !history.connectivity
    .at(middle)
    .sides()
    .some(side => healthy.isSubsetOf(new Set(side)))
  const said = {
    text: isCut
      ? `the chain halted at height ${height} on all sides of the cut`
      : haltText(history, height, middle, healthy),
    at: from,
    evidence: [`it stood still for ${span(to - from)}, beginning ${moment(history, from)}`, ...waits],
    limit: `\`promises.blockWithin\` allows ${span(limitMs)}`,
  }
  const miss = { from, to: nextAt === Infinity ? history.lastRoundAt : to, missedMs: to - from - limitMs }
  // The limit already allows for the unhealthy nodes, so their interruption is no further excuse.
  const canSpare = goesOnWithout(history, healthy)
  if (miss.missedMs > 0)
    return miss.missedMs > forgivenMs(history, { from, to: nextAt })
      ? [missedLimit(history, { ...miss, canSpare }, said)]
      : []
  if (nextAt === Infinity) return [doubts('too-short', said)]
  if (!lifted) return []
  const limit = `make the fault longer than ${span(limitMs)}, or write a shorter \`promises.blockWithin\``
  return [doubts('too-short', { ...said, text: `${said.text}, until ${lifted.record.fault} ended`, limit }, false)]
}

/**
 * Returns a missed time limit if the chain *crawled* during the faults: no single pause was too long, but several
 * together were. Where validators take turns, only the turn of a missing validator costs a timeout. So the blocks
 * between two of its turns may together take only one `blockWithin` longer than usual.
 * The rule applies to at most one missing validator, because several can cost timeouts in consecutive blocks. After the
 * faults, the finding `pace` takes over.
 */
function judgeCrawl(history: RunHistory, { from, to, healthy }: Core, pauses: readonly Pause[]): Answer[] {
  const { testnet } = history.record
  const weights = validatorsAt(history, from)
  const present = healthy.intersection(weights)
  // A change of the set may bring the turns of one validator close together.
  const isUnchanged = validatorSetsIn(history, { from: history.began, to }).length === 1
  const isKnown = hasRotation(testnet) && weights.size - present.size <= 1 && isUnchanged && !testnet.attackerWeight
  if (!isKnown || to > faultSpanOf(history).to) return []
  const presentWeight = weightIn(weights, present)
  // This many blocks in a row include at most one timeout. With four equal validators, the three present ones have a
  // turn each between two turns of the missing one. One is subtracted, because its absence may also cost the block
  // before its own, as in HotStuff.
  const blocks = Math.min(present.size, Math.floor(presentWeight / (weightIn(weights) - presentWeight))) - 1
  const limitMs = blockWithinMs(testnet, weights, healthy)
  const overMs = (waits: readonly Pause[]) => totalMs(waits) - waits.length * longestMeasuredMs(testnet) - limitMs
  const waits = pauses
    .map(({ height }, first) => pauses.slice(first, first + blocks).filter(pause => pause.height < height + blocks))
    .find(series => series.length > 1 && overMs(series) > 0)
  const first = waits?.[0]
  const last = waits?.at(-1)
  if (!waits || !first || !last) return []
  const canSpare = goesOnWithout(history, healthy)
  const miss = { from: first.from, to: last.to, missedMs: overMs(waits), canSpare }
  const text = `the chain crawled from height ${first.height}: ${present.size} healthy validators waited ${span(totalMs(waits))} for ${waits.length} blocks, beginning ${moment(history, miss.from)}`
  return [
    missedLimit(history, miss, { text, limit: `\`promises.blockWithin\` allows ${span(limitMs)} more than usual` }),
  ]
}

/**
 * Returns the sentence for a halt. `trouble` describes the nodes that do not count as connected, and replaces a count
 * of validators that is too low.
 */
function haltText(
  history: RunHistory,
  height: number,
  at: number,
  connected: ReadonlySet<string>,
  trouble?: string,
): string {
  const weights = validatorsAt(history, at)
  const count = connected.intersection(weights).size
  const isEnough = holdsQuorum(history, connected, at)
  const who = ` ${isEnough ? 'although' : 'while just'} ${validatorCountText(history, connected, weights)} were connected`
  const counted = count > 0 ? who : ''
  const why = trouble && !isEnough ? `: ${trouble}` : counted
  return `the chain halted at height ${height}${why}${withoutUpgradeText(history)}`
}

/**
 * Returns the answer on a chain that has not healed, and has stopped making blocks after the faults. Nodes that were
 * away do not count as healthy before their next block, so the pauses do not cover this case.
 */
function neverResumed(history: RunHistory): Answer[] {
  const { after, deadline, lastRoundAt: to, record, expected, rounds } = history
  const answered = after.filter(({ views }) => views.length > 0)
  if (answered.length === 0 || healOf(history)) return []
  const faultsEnd = faultSpanOf(history).to
  let height = Math.max(heightAt(rounds, faultsEnd), highestHead(answered[0]))
  let from = faultsEnd
  for (const round of answered)
    if (highestHead(round) > height) {
      height = highestHead(round)
      from = round.at
    }
  const hasGrown = from > faultsEnd
  // With instant finality, the first block after the faults is part of the heal, and is due within `heal.within`. Any
  // other block also gets the usual time for a block, if that ends later.
  const waitMs =
    hasGrown || record.testnet.finality !== 'instant' ? blockOwedWithinMs(history, new Set(expected), to) : 0
  const dueAt = Math.max(deadline, from + waitMs)
  const { text, troubled, evidence, limit } = stateOf(history, required(after.at(-1), 'the last round'))
  const said = {
    text: haltText(history, height, to, new Set(expected).difference(new Set(troubled)), troubled[0] && text),
    nodes: troubled,
    evidence: [`no node had a higher block ${moment(history, to)}`, ...evidence, ...recordedRoundLines(record, to)],
    limit,
  }
  if (to <= dueAt) return hasGrown ? [] : [doubts('too-short', said)]
  // An interruption is no excuse if the remaining nodes still owed a block, and the delay is longer than the timeouts
  // that the turns of the interrupted nodes may have cost them.
  const canSpare: Miss['canSpare'] = (taken, part) =>
    goesOnWithout(history, new Set(expected))(taken, part) &&
    to - dueAt > blockOwedWithinMs(history, new Set(expected).difference(taken), part)
  return [missedLimit(history, { from, to, missedMs: to - dueAt, canSpare }, said)]
}
