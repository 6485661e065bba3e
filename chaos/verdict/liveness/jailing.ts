// Decides whether a chain was right to jail a validator, which means to remove it from the set or reduce its weight
// (ADR 21). A chain with a *signing window*, as in Cosmos, jails a validator that has missed too many of the last
// blocks. The findings `validators` and `continuity` use this.

import { hasSignatureOf } from '../../../api/observing/signers.ts'
import { plural } from '../../../foundation/text/format.ts'
import { type BlockFacts, keptBlocks } from '../../history/chain/blocks.ts'
import { validatorsOfHeight } from '../../history/chain/validator-sets.ts'
import { REPEATS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { oncePerHistory } from '../../history/once.ts'
import { isWithin } from '../../history/spans.ts'
import { type DowntimeRule, downtimeRuleOf } from '../../model/calendar/windows.ts'
import { highestHead } from '../../model/chain/convergence.ts'
import { type Answer, doubts, fails, missedLimit, passes, type Statement } from '../answer.ts'
import { healthOf } from '../health.ts'

interface Punishment {
  readonly name: string
  /** The first height at which a node reported the punishment. */
  readonly height: number
  /** What happened, as the sentence of a pass. */
  readonly text: string
  /** What happened, as the statement of a failure. */
  readonly failure: Statement
}

/** The blocks of one window that a validator has missed. */
interface Misses {
  /** The missed blocks that came while a fault kept the validator away, or before it had recovered. */
  readonly away: number
  /** The missed blocks that came while it was healthy. */
  readonly healthy: readonly BlockFacts[]
  /** The blocks that came while it was healthy, and for which the nodes do not agree that they had its signature. */
  readonly unclear: number
  /** The missed blocks that came before the run, when an earlier run may have kept it away. */
  readonly beforeRun: number
  /** The heights before the run for which the record does not say whether it signed. */
  readonly unrecordedBeforeRun: number
  /** The other heights for which the record has no block. */
  readonly unrecordedInRun: number
}

/**
 * Returns the answer on a validator that the chain has punished. Without a signing window in the calendar, the
 * punishment is a failure, unless the experiment allows it for a disturbed validator.
 */
export function judgePunishment(history: RunHistory, punishment: Punishment): Answer {
  const { name, text, failure } = punishment
  const rule = downtimeRuleOf(history.record.testnet)
  if (!rule) {
    const { injecting, lastRoundAt, record } = history
    const until = failure.at ?? lastRoundAt
    const wasPresent = healthOf(history)
      .get(name)
      ?.some(({ from, to }) => from <= injecting && until <= to)
    return record.experiment.heal.mayJailAbsent && !wasPresent
      ? { ...passes(`${text}, after a fault had disturbed it`), nodes: [name] }
      : fails('promise', failure)
  }
  // A chain may punish double signing. The finding `signing` decides whether that was the validator's fault.
  const key = history.nodeOf(name)?.validator
  if (history.events('equivocation').some(({ event }) => event.producer === key && event.height < punishment.height))
    return passes(`${text}, after it had signed twice`)
  return judgeDowntime(history, punishment, rule)
}

/** Returns the answer on a punishment that only missed blocks can justify. */
function judgeDowntime(history: RunHistory, punishment: Punishment, rule: DowntimeRule): Answer {
  const { name, text } = punishment
  const { tolerated } = rule
  const windows = missesBefore(history, punishment, rule)
  const failure = failureWithMisses(punishment, windows, rule)
  const windowsWithFaults = windows.filter(({ away }) => away > 0)
  if (windowsWithFaults.some(misses => countExcused(misses) > tolerated))
    return { ...passes(`${text}, after a fault had kept it away for too much of the signing window`), nodes: [name] }
  if (windowsWithFaults.some(misses => countExcused(misses, countPossible(misses)) > tolerated))
    return doubts('missing-data', { ...failure, text: `${failure.text}, but the record lacks a part of that window` })
  const slowSigning = judgeMissesWhileHealthy(history, name, windows, rule, failure)
  if (slowSigning) return slowSigning
  // No fault of this run explains the punishment, so only misses from before the run can.
  if (windows.some(misses => countExcused(misses) > tolerated) && hasSignedInRun(history, name))
    return { ...passes(`${text}, after it had missed too much of the signing window before this run`), nodes: [name] }
  return windows.some(misses => countExcused(misses, misses.unrecordedBeforeRun) > tolerated)
    ? doubts('missing-data', { ...failure, text: `${failure.text}, but it may have been away before this run` })
    : fails('promise', failure)
}

/** Returns the punishment's failure, and adds to its text how many misses the faults explain at most. */
function failureWithMisses(
  { failure }: Punishment,
  windows: readonly Misses[],
  { window, tolerated }: DowntimeRule,
): Statement {
  const mostAway = Math.max(0, ...windows.map(({ away }) => away))
  const missed = `faults made it miss ${mostAway} of ${plural(window, 'block')}, and the chain tolerates ${tolerated}`
  return { ...failure, text: `${failure.text}; ${missed}` }
}

/**
 * Counts the misses of a window that are not the validator's fault. `assumedMisses` is a number of unrecorded heights
 * to count as such misses too. After an absence, up to `REPEATS` misses while healthy are added, because a node that
 * follows the chain again may need a few more blocks until it signs.
 */
function countExcused({ away, beforeRun, healthy }: Misses, assumedMisses = 0): number {
  const absent = away + beforeRun + assumedMisses
  return absent > 0 ? absent + Math.min(healthy.length, REPEATS) : 0
}

/** Counts the heights of a window that the record does not show as misses, but that would be excused if they were. */
const countPossible = ({ unrecordedBeforeRun, unrecordedInRun, unclear, healthy }: Misses): number =>
  unrecordedBeforeRun + unrecordedInRun + Math.min(unclear, Math.max(0, REPEATS - healthy.length))

/**
 * Returns the answer if the misses of a window exceed the tolerated number only together with those of the healthy
 * validator. Returns undefined if there is no such window.
 */
function judgeMissesWhileHealthy(
  history: RunHistory,
  name: string,
  windows: readonly Misses[],
  { tolerated }: DowntimeRule,
  failure: Statement,
): Answer | undefined {
  const misses = windows.find(
    each => countExcused(each) <= tolerated && each.away + each.beforeRun + each.healthy.length > tolerated,
  )
  const first = misses?.healthy[0]
  const last = misses?.healthy.at(-1)
  if (!misses || !first || !last) return undefined
  // The chain has followed its rule, and a late machine may be why the validator did not sign.
  const missedMs = (tolerated + 1 - countExcused(misses)) * history.record.testnet.blockIntervalMs
  const text = `${failure.text}; it missed ${plural(misses.healthy.length, 'block')} while it was healthy`
  return missedLimit(history, { from: first.notBefore, to: last.seenAt, node: name, missedMs }, { ...failure, text })
}

/**
 * Returns the misses in each window that can have caused the punishment. A chain may apply it up to a window later, as
 * at the end of an epoch, and it takes some blocks to change the set. Blocks from before the validator last joined the
 * set do not count.
 */
function missesBefore(history: RunHistory, { name, height }: Punishment, { window }: DowntimeRule): Misses[] {
  const earlierEras = history.eras.filter(({ fromHeight }) => fromHeight < height)
  const lowest = (earlierEras.findLast(({ weights }) => !weights.has(name))?.toHeight ?? 0) + 1
  // This is the last height of the earliest such window. The set may have changed at any height after the last one at
  // which a node reported the old set, so the search goes back from there.
  const firstEnd = Math.max(lowest, Math.min(height, earlierEras.at(-1)?.toHeight ?? height) - window - REPEATS)
  const from = Math.max(lowest, firstEnd - window + 1)
  const oldHeight = heightBeforeRun(history)
  const kept = keptBlocks(history).filter(block => block.height >= from && block.height < height)
  const blocks = kept.filter(block => block.height > oldHeight)
  const missed = missedAmong(history, name, blocks)
  // Up to this height, an earlier run may have kept the validator away. A soak test lists the validators that its
  // faults spare, and for them there is no such height.
  const lastExcusableHeight = history.record.previous?.validators?.includes(name) ? 0 : oldHeight
  const old = kept.filter(block => block.height <= lastExcusableHeight && signaturesOf(history, name, block).length > 0)
  const missedOld = old.filter(block => signaturesOf(history, name, block).includes(false))
  // Apart from the earliest window, only those that end with a miss are tried, because no other has more misses.
  const ends = [...missedOld, ...missed.away, ...missed.healthy].map(block => Math.max(block.height, firstEnd))
  return [...new Set([firstEnd, ...ends])].map(end => {
    const start = Math.max(lowest, end - window + 1)
    const inside = (candidates: readonly BlockFacts[]) =>
      candidates.filter(block => block.height >= start && block.height <= end)
    const oldHeights = Math.max(0, Math.min(end, lastExcusableHeight) - start + 1)
    return {
      away: inside(missed.away).length,
      healthy: inside(missed.healthy),
      unclear: inside(missed.unclear).length,
      beforeRun: inside(missedOld).length,
      unrecordedBeforeRun: oldHeights - inside(old).length,
      unrecordedInRun: end - start + 1 - oldHeights - inside(blocks).length,
    }
  })
}

const heightBeforeRun = ({ rounds }: RunHistory): number => highestHead(rounds.find(({ views }) => views.length > 0))

const reportsByHash = oncePerHistory(history => Map.groupBy(history.events('block'), ({ event }) => event.hash))

/** Returns, for each node that says so, whether it had the validator's signature of the block. */
function signaturesOf(history: RunHistory, name: string, { hash }: BlockFacts): boolean[] {
  const node = history.nodeOf(name)
  const reports = reportsByHash(history).get(hash) ?? []
  return node ? reports.flatMap(({ event }) => hasSignatureOf(event, node) ?? []) : []
}

/**
 * Returns whether the validator has signed any block in this run. One that has not may have been broken since before
 * the run.
 */
function hasSignedInRun(history: RunHistory, name: string): boolean {
  const oldHeight = heightBeforeRun(history)
  // Only blocks from its time in the set count. Later ones do not list it as missing, and so would look signed.
  const isOwed = ({ height }: BlockFacts) => height > oldHeight && validatorsOfHeight(history, height)?.has(name)
  return keptBlocks(history).some(block => isOwed(block) && signaturesOf(history, name, block).includes(true))
}

/**
 * Returns the blocks that the validator missed while it was away, and while it was healthy. The chain counts the
 * signatures that the next proposer had. So under a fault a block counts as missed if any node lacked the signature, or
 * if no node reports on it. Otherwise it counts only if no node had the signature, and is `unclear` if some lacked
 * it or none reports on it.
 */
function missedAmong(history: RunHistory, name: string, blocks: readonly BlockFacts[]) {
  const health = healthOf(history).get(name)
  if (!health) return { away: [], healthy: [], unclear: [] }
  const signed = (block: BlockFacts): boolean[] => signaturesOf(history, name, block)
  const isHealthy = ({ madeAt }: BlockFacts): boolean => isWithin(health, madeAt)
  const away = blocks.filter(
    block => !isHealthy(block) && (signed(block).includes(false) || !signed(block).includes(true)),
  )
  const isUnclear = (block: BlockFacts): boolean => signed(block).includes(true) === signed(block).includes(false)
  const reportsSignatures = blocks.some(block => signed(block).length > 0)
  return {
    unclear: reportsSignatures ? blocks.filter(block => isHealthy(block) && isUnclear(block)) : [],
    // A validator is not healthy while the testnet starts either. Those misses count only if there are also some since
    // the first fault.
    away: away.some(({ madeAt }) => madeAt >= history.injecting) ? away : [],
    healthy: blocks.filter(block => isHealthy(block) && signed(block).length > 0 && !signed(block).includes(true)),
  }
}
