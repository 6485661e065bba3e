// The finding `reads`: each read equals the replayed state at a block that its node can have had at that time (ADR 13).
// chaos/history/workload/replay.ts computes those states. The replay gives the state of a key as a *base* value plus
// the sum added since. A base is often unknown, as with an initial balance, and the first reads then reveal it. A
// *range* is the set of heads that the node can have had during a read.

import { type OperationOf, OWN_KEY_PREFIX } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { percentText, plural } from '../../../foundation/text/format.ts'
import { blockTreeOf, sharedBlock, type TreeBlock } from '../../history/chain/block-tree.ts'
import { indexRangeOf, mayHaveHad } from '../../history/chain/branches.ts'
import { type HeadRange, headRangesOf } from '../../history/chain/head-ranges.ts'
import { DEEP_BLOCKS, NOTICED_WITHIN_MS, RESPONDS_WITHIN_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { oncePerHistory } from '../../history/once.ts'
import { moment } from '../../history/wording.ts'
import { amountIn, type BaseValue, type KeyState, StateReplay } from '../../history/workload/replay.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import type { Answer, CheckResult } from '../answer.ts'
import { judgeEventErrors, judgeReadErrors } from './errors.ts'
import { hasEvents, judgeEvents } from './events.ts'
import { type KeyWrites, writesByKey } from './key-writes.ts'
import { countReadBack } from './read-back.ts'
import { AnswerTally, operationsByKind, withoutQueries } from './tally.ts'
import { type Read, readLagText, staleRead, type Value, wrongRead } from './wrong-reads.ts'

/** A `suspect` read looks wrong, but the record is too incomplete to prove that. */
type Outcome = 'right' | 'wrong' | 'suspect' | 'cannotTell'

/** The values that an unknown `BaseValue` can have, as far as reads have shown them. */
interface LearnedBase {
  values: readonly Value[]
  /** The reads that have narrowed it down. */
  readonly reads: Read[]
  /** Whether a read other than the first has agreed with these values. */
  isConfirmed: boolean
}

export const checkReads = oncePerHistory(judgeReads)

/**
 * Judges all reads and queries of events. `oddAroundRestarts` counts the reads that looked wrong while the head of
 * their node was unknown. They prove nothing.
 */
function judgeReads(history: RunHistory): CheckResult & { readonly oddAroundRestarts?: number } {
  const { read: all = [], events = [] } = operationsByKind(history)
  const { freshReads, receiptsShowFees = true } = history.record.testnet
  if (all.length + events.length === 0)
    return withoutQueries(history, 'read', freshReads || history.record.workload?.queries.includes('read'))
  const tally = new AnswerTally(history)
  tally.countErrors(all, hasValue)
  tally.countErrors(events, hasEvents)
  const full = new Set(history.full)
  // The head of a light node is unknown, so only a read that names its height can be compared.
  const { reads = [], blind = [] } = Object.groupBy(all.filter(hasValue), ({ node, height }) =>
    full.has(node) || height !== undefined ? 'reads' : 'blind',
  )
  for (const read of blind) tally.cannotTell(read, 'light')
  const judge = new ReadJudge(history, new Set(reads.map(({ key }) => key)), tally)
  judge.judgeAll(reads.filter(isOwn))
  const isOwnUntested = tally.counts.right === 0 && all.some(isOwn)
  judge.judgeAll(reads.filter(read => !isOwn(read)))
  const limit = readLagText(history)
  // The gap of the reads is taken before the events are counted, because right events must not make up for reads that
  // could not be judged.
  const gaps = all.length > 0 ? [...tally.result('read', limit, all).gaps] : []
  if (isOwnUntested && tally.counts.right > 0)
    gaps.push({
      reason: 'no read of your workload could be judged',
      fix: 'let it print the `id` and the effects of each send',
    })
  for (const query of events.filter(hasEvents)) judgeEvents(history, query, tally)
  if (freshReads && !judge.hasTestedFreshness)
    gaps.push({ reason: 'no read followed an acknowledged write', fix: 'report the `height` of each executed write' })
  const remarks = receiptsShowFees ? [] : ['what senders paid was not checked (`promises.receiptsShowFees`)']
  const { unchecked } = history.record.workload ?? {}
  const lastRead = all.at(-1)
  if (unchecked && lastRead) {
    const why = `the journal had no room for ${plural(unchecked, 'transaction')}; lower \`spec.load.rate\``
    remarks.push(`reads ended ${moment(history, lastRead.end)}: ${why}`)
  }
  const { written, read } = countReadBack(history, judge.shownUpTo)
  const share = read < written && `Right reads of ${percentText(Math.min(0.99, read / written))} of the written keys`
  const passTitle = unchecked ? `${share || 'Right reads'} until the journal was full` : share
  const result = tally.result('read', limit, events)
  // If nothing at all was right, the gap of the reads already says so.
  const hasEventGaps = all.length === 0 || tally.counts.right > 0
  const errors = [...judgeReadErrors(history, all), ...judgeEventErrors(history, events)]
  return {
    ...result,
    answers: [...result.answers, ...errors],
    remarks: [...result.remarks, ...remarks],
    passTitle,
    oddAroundRestarts: tally.suspects.get('restart') ?? 0,
    gaps: hasEventGaps ? [...gaps, ...result.gaps] : gaps,
  }
}

const hasValue = (read: OperationOf<'read'>): read is Read => read.outcome === 'ok' && read.value !== undefined

/** Returns whether the read comes from the user's own workload. */
const isOwn = ({ key }: OperationOf<'read'>): boolean => key.startsWith(OWN_KEY_PREFIX)

/**
 * Looks at the blocks from around the last read of the user's own workload and later, and returns the lowest height
 * that has a transaction without a recorded send. That workload may have sent the transaction, and ended before it
 * could report that. So its reads from this height on cannot be judged.
 */
const unreportedFrom = oncePerHistory(history => {
  const { log } = workloadOf(history)
  const ownReads = required(operationsByKind(history).read, 'the list of reads').filter(isOwn)
  const first = required(ownReads[0], 'the first read of the workload')
  const last = required(ownReads.at(-1), 'the last read of the workload')
  const since = Math.max(first.start, last.end - NOTICED_WITHIN_MS)
  return log.blocks
    .values()
    .filter(
      ({ readings, transactions }) =>
        readings[0].end >= since && transactions.some(({ id }) => log.get(id).sends.length === 0),
    )
    .reduce((lowest, { height }) => Math.min(lowest, height), Infinity)
})

/** Compares reads with the replay, learns unknown bases from them, and counts each outcome in the tally. */
class ReadJudge {
  hasTestedFreshness = false
  /** For each key, the highest block whose state a right read had to show. */
  readonly shownUpTo = new Map<string, number>()
  readonly #history: RunHistory
  readonly #tally: AnswerTally
  readonly #replay: StateReplay
  readonly #writes: ReadonlyMap<string, KeyWrites>
  readonly #learned = new Map<BaseValue, LearnedBase>()

  constructor(history: RunHistory, keys: ReadonlySet<string>, tally: AnswerTally) {
    this.#history = history
    this.#tally = tally
    this.#replay = new StateReplay(history, keys)
    this.#writes = writesByKey(history, keys)
  }

  /**
   * Judges the reads. A read that proves nothing at first is compared again, after the others have revealed the initial
   * values.
   */
  judgeAll(reads: readonly Read[]): void {
    const undecided: Read[] = []
    for (const read of reads) {
      const range = this.#rangeOf(read)
      if (isOwn(read) && range.high >= unreportedFrom(this.#history)) this.#tally.cannotTell(read, 'unread')
      else if (this.#compare(read, range) === 'right') this.#countOutcome(read, 'right')
      else undecided.push(read)
    }
    // A read that has revealed an initial value is right only if another read agrees, so it is judged last.
    const firsts = new Set(this.#learned.values().map(({ reads }) => reads[0]))
    for (const read of undecided.sort((a, b) => Number(firsts.has(a)) - Number(firsts.has(b))))
      this.#countOutcome(read, this.#compare(read, this.#rangeOf(read)))
  }

  #writesTo(key: string): KeyWrites {
    return required(this.#writes.get(key), 'the writes to key', key)
  }

  #rangeOf({ node, start, end }: Read): HeadRange {
    return headRangesOf(this.#history)(node, start, end)
  }

  /**
   * Counts a read in the tally by its outcome. A suspect read counts as wrong if its value was never written. A read
   * that has missed an acknowledged write counts as wrong whatever its outcome.
   */
  #countOutcome(read: Read, outcome: Outcome): void {
    const range = this.#rangeOf(read)
    const isWrong = outcome === 'wrong' || (outcome === 'suspect' && this.#wasNeverWritten(read, range))
    const missed = isWrong ? undefined : this.#findMissedWrite(read, range)
    if (isWrong) this.#tally.wrong(read, 'value', () => this.#describeWrongRead(read, range))
    else if (missed) this.#tally.wrong(read, 'stale', () => staleRead(this.#history, read, missed))
    else if (outcome === 'right') this.#countRight(read, range)
    else if (this.#hasHiddenFees(read)) return
    else if (outcome === 'suspect') this.#tally.suspect(read, range.isCertain ? 'unseen' : 'restart')
    else this.#tally.cannotTell(read, 'unread')
  }

  #countRight({ key, height }: Read, { low }: HeadRange): void {
    this.#tally.counts.right++
    this.shownUpTo.set(key, Math.max(height ?? low, this.shownUpTo.get(key) ?? 0))
  }

  /**
   * Tells whether the key pays fees that the chain does not promise to show. A remark says that those are not checked.
   */
  #hasHiddenFees({ key }: Read): boolean {
    const { receiptsShowFees = true } = this.#history.record.testnet
    return !receiptsShowFees && this.#writesTo(key).movements.some(({ feeLimit }) => feeLimit !== 0n)
  }

  /** Returns all states of the key that the node may have served for this read. */
  #statesOf(read: Read, { low, high, isCertain }: HeadRange): Iterable<KeyState> {
    const { key, height } = read
    const recent = indexRangeOf(this.#history, read)
    const isOnBranch = (block: TreeBlock): boolean => mayHaveHad(this.#history, recent, block)
    if (height === undefined) return this.#replay.statesBetween(key, low, high, isOnBranch)
    const blocks = blockTreeOf(this.#history).at(height, isCertain ? low : 0)
    return blocks.filter(isOnBranch).map(block => this.#replay.stateAt(key, block))
  }

  #parse(key: string, value: string | null): Value {
    return this.#replay.amounts.has(key) ? (amountIn(value) ?? value) : value
  }

  /** Returns the values that a base can have, or undefined if it can have any. */
  #valuesOf(key: string, base: BaseValue): readonly Value[] | undefined {
    return base.value === undefined ? this.#learned.get(base)?.values : [this.#parse(key, base.value)]
  }

  /**
   * Compares a read with the states of a range, and learns from it. For example, a balance has an unknown base, the
   * blocks have added 30, and the read shows 130. The base must then be 100, and later reads must agree with that.
   */
  #compare(read: Read, range: HeadRange): Outcome {
    const seen = this.#parse(read.key, read.value)
    const fitting: [BaseValue, Value][] = []
    let hasDiffered = false
    for (const { base, added } of this.#statesOf(read, range)) {
      const values = this.#valuesOf(read.key, base)
      const needed = plus(seen, -added)
      if (values && !values.includes(needed)) hasDiffered = true
      else if (values?.length === 1 && this.#agrees(read, base)) return 'right'
      else fitting.push([base, needed])
    }
    const [base] = fitting[0] ?? []
    // The read can prove something only if the node's heads are known, it fits at most one base, and no write or block
    // that the record lacks can explain it.
    const isConclusive = range.isCertain && fitting.every(([it]) => it === base) && !this.#mayBeUnrecorded(read, range)
    if (!base && !hasDiffered) return 'cannotTell'
    if (!base) return isConclusive ? 'wrong' : 'suspect'
    if (isConclusive) this.#narrowBase(read, base, [...new Set(fitting.map(([, value]) => value))])
    if (fitting.some(([it]) => this.#agrees(read, it))) return 'right'
    // A transaction of unknown effect ends the replay, but the key may still have its last recorded value.
    const { key, value, height } = read
    if (this.#writesTo(key).wasLastWritten(value, height ?? range.low, height ?? range.high)) return 'right'
    return hasDiffered && !isConclusive ? 'suspect' : 'cannotTell'
  }

  /** Notes that only these values of an unknown base fit the read. */
  #narrowBase(read: Read, base: BaseValue, values: readonly Value[]): void {
    const learned = this.#learned.getOrInsert(base, { values: [], reads: [], isConfirmed: false })
    // The new values are among the old ones, so the same number means that nothing was learned.
    if (learned.values.length === values.length) return
    learned.values = values
    learned.reads.push(read)
  }

  /** Notes that the read fits this base. Returns whether anything besides the read itself says what the base is. */
  #agrees(read: Read, base: BaseValue): boolean {
    const learned = this.#learned.get(base)
    if (!learned) return base.value !== undefined
    learned.isConfirmed ||= learned.reads[0] !== read
    return learned.isConfirmed
  }

  /** Tells whether the value may come from a write without an id, or from a block that nobody saw. */
  #mayBeUnrecorded(read: Read, range: HeadRange): boolean {
    const { key, value, end, height = Infinity } = read
    const writes = this.#writesTo(key)
    if (writes.mayBeUntraced(value, end)) return true
    if (!range.mayHaveUnseen || height <= range.low) return false
    const tree = blockTreeOf(this.#history)
    const head = tree.find(required(workloadOf(this.#history).chain.at(-1), 'the head of the final chain').hash)
    // Up to this height, the node was on the final chain throughout the read.
    const settled = Math.min(range.low, sharedBlock(range.floor, head)?.height ?? 0)
    // Pending transfers and their fees can explain almost any balance. So an unseen block excuses an amount only where
    // forks are likely: in a lottery, or near a recorded fork.
    const isForking =
      this.#history.record.testnet.blocks === 'lottery' ||
      tree.between(range.low - DEEP_BLOCKS, range.high + DEEP_BLOCKS).some(({ blocks }) => blocks.length > 1)
    const write = writes.values.get(value)
    if (write && write.sentAt <= end && write.height > settled) return true
    return isForking && writes.isUnsettled(end, settled) && this.#isWithinReach(read, range, settled)
  }

  /**
   * Tells whether the transactions above the settled height can take an amount from a recorded state to the value that
   * was read.
   */
  #isWithinReach(read: Read, range: HeadRange, settled: number): boolean {
    const { key, value, end } = read
    const seen = this.#parse(key, value)
    const recorded = [...this.#statesOf(read, range)].flatMap(
      ({ base, added }) => this.#valuesOf(key, base)?.map(each => plus(each, added)) ?? [null],
    )
    const amounts = recorded.filter(each => typeof each === 'bigint')
    if (typeof seen !== 'bigint' || amounts.length === 0 || amounts.length < recorded.length) return true
    const { up, down } = this.#writesTo(key).reachOf(end, settled)
    return amounts.some(amount => seen <= amount + up && (down === undefined || seen >= amount - down))
  }

  /** Tells whether no block at all can have had the value, so that it is wrong wherever a restart has left the node. */
  #wasNeverWritten({ node, key, value, end }: Read, { high }: HeadRange): boolean {
    const { values, movements } = this.#writesTo(key)
    if (value === null || values.has(value) || values.has(null) || values.size === 0 || movements.length > 0)
      return false
    if (end > this.#history.lastRoundAt - RESPONDS_WITHIN_MS || !this.#history.full.includes(node)) return false
    // A key that existed before the first recorded block may have had any value earlier. So an unknown base must have
    // been read as null.
    const first = blockTreeOf(this.#history).blocks.find(({ results }) => results)
    const isOther = ({ base }: KeyState) =>
      base.value === undefined ? this.#valuesOf(key, base)?.[0] === null : base.value !== value
    return first !== undefined && this.#replay.statesBetween(key, first.height - 1, high).every(isOther)
  }

  /** Returns the acknowledged write that a read has not seen although the chain promises that. */
  #findMissedWrite(read: Read, range: HeadRange): OperationOf<'send'> | undefined {
    if (!this.#history.record.testnet.freshReads || read.height !== undefined) return undefined
    const writes = this.#writesTo(read.key)
    const write = writes.acknowledgedBefore(read.start)
    if (!write) return undefined
    this.hasTestedFreshness = true
    const low = required(write.height, 'the height of a write')
    // The read is stale if its value is from an older write, or if it found no value. That needs only the heights of
    // the writes, so it also works while the node's head is unknown.
    const writtenAt = writes.values.get(read.value)?.height ?? (read.value === null ? -1 : Infinity)
    if (writtenAt < low && writes.movements.length === 0) return write
    // Otherwise it is stale if it fits no state from the height of the write on.
    return low > range.low && this.#compare(read, { ...range, low }) === 'wrong' ? write : undefined
  }

  #describeWrongRead(read: Read, range: HeadRange): Answer {
    const { key, value, height } = read
    const valuesIn = ({ base, added }: KeyState) => this.#valuesOf(key, base)?.map(it => plus(it, added)) ?? []
    const states = [...this.#statesOf(read, range)]
    const seen = this.#parse(key, value)
    const hasSeen = (block: TreeBlock): boolean => valuesIn(this.#replay.stateAt(key, block)).includes(seen)
    const older = blockTreeOf(this.#history).blocks.filter(block => block.height < (height ?? range.low))
    return wrongRead(this.#history, read, {
      range,
      seen,
      expected: [...new Set(states.flatMap(valuesIn))],
      heldAt: older.findLast(hasSeen)?.height,
      openings: [...new Set(states.flatMap(({ base }) => this.#learned.get(base)?.reads ?? []))],
      writers: states.flatMap(({ by }) => by ?? []),
    })
  }
}

const plus = (value: Value, amount: bigint): Value => (typeof value === 'bigint' ? value + amount : value)
