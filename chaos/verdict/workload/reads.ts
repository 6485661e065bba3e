// Finding: each read equals the replayed state at a block that its node can have had at that time (ADR 113).

import { type OperationOf, OWN_KEY_PREFIX } from '../../../api/operations.ts'
import { plural, span } from '../../../foundation/format.ts'
import { listed } from '../../../foundation/listed.ts'
import { blockTreeOf, sharedBlock } from '../../history/block-tree.ts'
import { DEEP_BLOCKS, NOTICED_WITHIN_MS, RESPONDS_WITHIN_MS } from '../../history/constants.ts'
import { type HeadRange, headRangesOf } from '../../history/head-ranges.ts'
import type { RunHistory } from '../../history/history.ts'
import { oncePerHistory } from '../../history/once.ts'
import { amountIn, type BaseValue, type KeyState, StateReplay } from '../../history/replay.ts'
import { lastIndexUpTo } from '../../history/spans.ts'
import { moment } from '../../history/wording.ts'
import { workloadOf } from '../../history/workload.ts'
import { type Answer, type CheckResult, fails } from '../answer.ts'
import { judgeEventErrors, judgeReadErrors } from './errors.ts'
import { judgeEvents } from './events.ts'
import { type KeyWrites, type Write, writesByKey } from './key-writes.ts'
import { AnswerTally, operationsByKind, withoutQueries } from './tally.ts'

type Read = OperationOf<'read'> & { readonly value: string | null }
/** Amounts are compared as numbers. */
type Value = string | bigint | null

export function checkReads(history: RunHistory): CheckResult {
  const { read: all = [], events = [] } = operationsByKind(history)
  const { readLag = 1, freshReads, receiptsShowFees = true } = history.record.testnet
  if (all.length + events.length === 0)
    return withoutQueries(history, 'read', freshReads || history.record.workload?.queries.includes('read'))
  const honest = new Set(history.full)
  const reads = all.filter((it): it is Read => it.outcome === 'ok' && it.value !== undefined && honest.has(it.node))
  const tally = new AnswerTally(history)
  tally.counts.cannotTell += all.length - reads.length
  const judge = new ReadJudge(history, new Set(reads.map(({ key }) => key)), tally)
  for (const read of reads) if (isOwn(read)) judge.next(read)
  const isOwnUntested = tally.counts.right === 0 && all.some(isOwn)
  for (const read of reads) if (!isOwn(read)) judge.next(read)
  const fields = '(`promises.readLag`, `promises.receiptsShowFees`)'
  const limit = `the state of a block at most ${plural(readLag, 'block')} behind the node's head ${fields}`
  // Right events say nothing about the values of keys.
  const gaps = all.length > 0 ? [...tally.result('read', limit, all).gaps!] : []
  if (isOwnUntested && tally.counts.right > 0)
    gaps.push({
      reason: 'no read of your workload could be judged',
      fix: 'let it print the `id` and the effects of each send',
    })
  for (const query of events) judgeEvents(history, query, tally)
  if (freshReads && !judge.hasTestedFreshness)
    gaps.push({ reason: 'no read followed an acknowledged write', fix: 'report the `height` of each executed write' })
  const remarks = receiptsShowFees ? [] : ['what senders paid was not checked (`promises.receiptsShowFees`)']
  const { unchecked } = history.record.workload ?? {}
  if (unchecked && all.length > 0) {
    const why = `the journal had no room for ${plural(unchecked, 'transaction')}; lower \`spec.load.rate\``
    remarks.push(`reads ended ${moment(history, all.at(-1)!.end)}: ${why}`)
  }
  const passTitle = Boolean(unchecked) && 'Right reads until the journal was full'
  const result = tally.result('read', limit, events)
  const hasEventGaps = all.length === 0 || tally.counts.right > 0
  const errors = [...judgeReadErrors(history, all), ...judgeEventErrors(history, events)]
  return {
    ...result,
    answers: [...result.answers, ...errors],
    remarks,
    passTitle,
    gaps: hasEventGaps ? [...gaps, ...result.gaps!] : gaps,
  }
}

const isOwn = ({ key }: OperationOf<'read'>): boolean => key.startsWith(OWN_KEY_PREFIX)

/** Returns the lowest height with a transaction that the team's workload may have had no time to report. */
const unreportedFrom = oncePerHistory(history => {
  const { log } = workloadOf(history)
  const own = operationsByKind(history).read!.filter(isOwn)
  const since = Math.max(own[0]!.start, own.at(-1)!.end - NOTICED_WITHIN_MS)
  return log.blocks
    .values()
    .filter(
      ({ readings, transactions }) =>
        readings[0]!.end >= since && transactions.some(({ id }) => log.find(id)!.sends.length === 0),
    )
    .reduce((lowest, { height }) => Math.min(lowest, height), Infinity)
})

class ReadJudge {
  hasTestedFreshness = false
  readonly #history: RunHistory
  readonly #tally: AnswerTally
  readonly #replay: StateReplay
  readonly #writes: ReadonlyMap<string, KeyWrites>
  /** What each unknown base can be, and the reads that have narrowed it down. */
  readonly #learned = new Map<BaseValue, { readonly values: readonly Value[]; readonly reads: readonly Read[] }>()

  constructor(history: RunHistory, keys: ReadonlySet<string>, tally: AnswerTally) {
    this.#history = history
    this.#tally = tally
    this.#replay = new StateReplay(history, keys)
    this.#writes = writesByKey(history, keys)
  }

  next(read: Read): void {
    const range = headRangesOf(this.#history)(read.node, read.start, read.end)
    if (isOwn(read) && range.high >= unreportedFrom(this.#history)) return void this.#tally.counts.cannotTell++
    const outcome = this.#compare(read, range)
    const isWrong = outcome === 'wrong' || (outcome === 'suspect' && this.#wasNeverWritten(read, range))
    const missed = isWrong ? undefined : this.#findMissedWrite(read, range)
    if (isWrong) this.#tally.wrong(read, 'value', () => this.#describe(read, range))
    else if (missed) this.#tally.wrong(read, 'stale', () => staleRead(this.#history, read, missed))
    else if (outcome === 'suspect') this.#tally.suspect(read)
    else this.#tally.counts[outcome]++
  }

  #statesOf({ key, height }: Read, { low, high, isCertain }: HeadRange): Iterable<KeyState> {
    if (height === undefined) return this.#replay.statesBetween(key, low, high)
    const blocks = blockTreeOf(this.#history).at(height, isCertain ? low : 0)
    return blocks.map(block => this.#replay.stateAt(key, block))
  }

  #parse(key: string, value: string | null): Value {
    return this.#replay.amounts.has(key) ? (amountIn(value) ?? value) : value
  }

  /** Returns what a base can be; undefined for anything. */
  #valuesOf(key: string, base: BaseValue): readonly Value[] | undefined {
    return base.value === undefined ? this.#learned.get(base)?.values : [this.#parse(key, base.value)]
  }

  /** Compares a read with the states of a range. If it fits only one unknown base, later reads must agree with it. */
  #compare(read: Read, range: HeadRange): 'right' | 'wrong' | 'suspect' | 'cannotTell' {
    const seen = this.#parse(read.key, read.value)
    const fitting: [BaseValue, Value][] = []
    let hasDiffered = false
    for (const { base, added } of this.#statesOf(read, range)) {
      const values = this.#valuesOf(read.key, base)
      const needed = plus(seen, -added)
      if (values && !values.includes(needed)) hasDiffered = true
      else if (values?.length === 1) return 'right'
      else fitting.push([base, needed])
    }
    const [base] = fitting[0] ?? []
    const isConclusive = range.isCertain && fitting.every(([it]) => it === base) && !this.#mayBeUnrecorded(read, range)
    if (!isConclusive || !base) return hasDiffered ? (isConclusive ? 'wrong' : 'suspect') : 'cannotTell'
    const before = this.#learned.get(base)
    const values = [...new Set(fitting.map(([, value]) => value))]
    if (before?.values.length !== values.length)
      this.#learned.set(base, { values, reads: [...(before?.reads ?? []), read] })
    if (before) return 'right'
    return hasDiffered ? 'suspect' : 'cannotTell'
  }

  /** Tells whether the value may come from a write without an id, or from a block that nobody saw. */
  #mayBeUnrecorded(read: Read, range: HeadRange): boolean {
    const { key, value, end, height = Infinity } = read
    const writes = this.#writes.get(key)!
    if (writes.mayBeUntraced(value, end)) return true
    if (!range.mayHaveUnseen || height <= range.low) return false
    const tree = blockTreeOf(this.#history)
    const head = tree.find(workloadOf(this.#history).chain.at(-1)!.hash)
    const settled = Math.min(range.low, sharedBlock(range.floor, head)?.height ?? 0)
    // Pending transfers and their fees can add up to many balances, so they count only where forks are likely.
    const isForking =
      this.#history.record.testnet.blocks === 'lottery' ||
      tree.between(range.low - DEEP_BLOCKS, range.high + DEEP_BLOCKS).some(({ blocks }) => blocks.length > 1)
    const addition = isForking && writes.additions[lastIndexUpTo(writes.additions, ({ sentAt }) => sentAt, end)]
    const isOpen = (write: Write | false | undefined) => write && write.sentAt <= end && write.height > settled
    return Boolean(isOpen(writes.values.get(value)) || (isOpen(addition) && this.#isWithinReach(read, range, settled)))
  }

  /** Tells whether the transactions above the settled height can take an amount from a recorded state to the value that was read. */
  #isWithinReach(read: Read, range: HeadRange, settled: number): boolean {
    const { key, value, end } = read
    const seen = this.#parse(key, value)
    const recorded = [...this.#statesOf(read, range)].flatMap(
      ({ base, added }) => this.#valuesOf(key, base)?.map(each => plus(each, added)) ?? [null],
    )
    const amounts = recorded.filter(each => typeof each === 'bigint')
    if (typeof seen !== 'bigint' || amounts.length === 0 || amounts.length < recorded.length) return true
    const { up, down } = this.#writes.get(key)!.reachOf(end, settled)
    return amounts.some(amount => seen <= amount + up && (down === undefined || seen >= amount - down))
  }

  /** Tells whether no block at all can have had the value, so that it is wrong wherever a restart has left the node. */
  #wasNeverWritten({ key, value, end }: Read, { high }: HeadRange): boolean {
    const { values, additions } = this.#writes.get(key)!
    if (value === null || values.has(value) || values.has(null) || values.size === 0 || additions.length > 0)
      return false
    if (end > this.#history.lastRoundAt - RESPONDS_WITHIN_MS) return false
    // A key that had a value at the beginning may have had others before.
    const first = blockTreeOf(this.#history).blocks.find(({ results }) => results)
    const isOther = ({ base }: KeyState) =>
      base.value === undefined ? this.#valuesOf(key, base)?.[0] === null : base.value !== value
    return first !== undefined && this.#replay.statesBetween(key, first.height - 1, high).every(isOther)
  }

  /** Returns the acknowledged write that a read has not seen although the chain promises that. */
  #findMissedWrite(read: Read, range: HeadRange): OperationOf<'send'> | undefined {
    if (!this.#history.record.testnet.freshReads || read.height !== undefined) return undefined
    const writes = this.#writes.get(read.key)!
    const write = writes.acknowledgedBefore(read.start)
    if (!write) return undefined
    this.hasTestedFreshness = true
    const low = write.height!
    // The heights of the writes need no blocks, and also hold while the node's head is unknown.
    const writtenAt = writes.values.get(read.value)?.height ?? (read.value === null ? -1 : Infinity)
    if (writtenAt < low && writes.additions.length === 0) return write
    return low > range.low && this.#compare(read, { ...range, low }) === 'wrong' ? write : undefined
  }

  #describe(read: Read, range: HeadRange): Answer {
    const { node, key, value, end, height } = read
    const states = [...this.#statesOf(read, range)]
    const expected = states.flatMap(({ base, added }) => this.#valuesOf(key, base)?.map(it => plus(it, added)) ?? [])
    const openings = [...new Set(states.flatMap(({ base }) => this.#learned.get(base)?.reads ?? []))]
    const { log } = workloadOf(this.#history)
    const sends = states.slice(0, 2).flatMap(({ by }) => (by === undefined ? [] : log.find(by)!.sends.slice(0, 1)))
    const blocks = height === undefined ? `the blocks ${range.low} to ${range.high} give` : `block ${height} gives`
    const seen = valueText(this.#parse(key, value))
    const right = listed([...new Set(expected.map(valueText))], 3)
    return fails('proof', {
      text: `${node} read ${seen} for ${key} ${moment(this.#history, end)}, but ${blocks} only ${right}`,
      at: end,
      nodes: [node],
      evidence: openings
        .slice(-1)
        .map(
          it => `the replay starts from ${valueText(it.value)}, which ${it.node} read ${moment(this.#history, it.end)}`,
        ),
      operations: [read, ...openings, ...sends],
      symptom: 'wrong-read',
    })
  }
}

const plus = (value: Value, amount: bigint): Value => (typeof value === 'bigint' ? value + amount : value)

const valueText = (value: Value): string => (typeof value === 'string' ? `"${value}"` : `${value ?? 'no value'}`)

function staleRead(history: RunHistory, read: Read, write: OperationOf<'send'>): Answer {
  const { node, key, value, start, end } = read
  const change = write.changes?.findLast(change => change.key === key)
  const written = change && 'set' in change ? `the write of ${valueText(change.set)}` : 'a newer write'
  const since = `${span(start - write.end)} after ${write.node} had acknowledged ${written} at height ${write.height}`
  return fails('proof', {
    text: `${node} gave a stale read of ${key} ${moment(history, end)}: ${valueText(value)}, ${since}`,
    limit: 'a read sees every acknowledged write (`promises.freshReads`)',
    at: end,
    nodes: [node],
    operations: [write, read],
    symptom: 'stale-read',
  })
}
