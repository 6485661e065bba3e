// Asks one node what a wallet would ask: the transactions of its blocks by their ids, the values of keys, and events. A
// visit is one round of such queries, and reader.ts decides when it happens.
//
// A *lookup* asks for a transaction by its id. An *execution* is a transaction with its outcome in a block. A *miss* is
// a query that failed or disagreed with the block, and is repeated.

import { hashKey } from '../../api/values/hash.ts'
import { type BlockResults, type OperationOf, type QueryResult, unknownAfter } from '../../api/workload/operations.ts'
import type { WalletQuery } from '../../api/workload/wallet.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { type Rng, sample, sampleInOrder, shuffled } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'
import { heightAtDepth } from '../model/chain/convergence.ts'
import { reasonOf } from '../target/reason.ts'
import { type BlockReader, type FollowedBlock, hasBlock, type ReadNode } from './block-reader.ts'
import type { OperationLog } from './operation-log.ts'

/**
 * One visit handles at most this many blocks, calls with new lookups, and calls with repeated lookups. If more lookups
 * are due, it takes a sample.
 */
const VISIT = { blocks: 64, calls: 512, retries: 64 }
/** Unused lookups are saved up for this many seconds, for the full blocks after a heal. */
const SAVED_SECONDS = 20
/** A crash endangers the newest blocks, so this many are checked again as soon as the node is back. */
const ENDANGERED_BLOCKS = 8
/** Each visit asks about `perVisit` blocks that the node no longer has, from `among` the last checked blocks. */
const LOST_BLOCKS = { perVisit: 2, among: 256 }
/**
 * At the end, this many blocks from before a restart are checked again. Other blocks are checked again until one of the
 * two limits is reached.
 */
const REVIEW = { blocks: 256, executions: 2_000 }
/**
 * A query that fails, or a lookup that disagrees with the block, is repeated after this time, which doubles with
 * each try.
 */
const RETRY_MS = 500
const MAX_TRIES = 8
const MAX_MISSES = 1_000
/** A transaction that waits is looked up at its node after this time, and again whenever its wait has doubled. */
const WAITING = { ms: 6_000, perVisit: 32, most: 10_000 }
/** The results of a block are read at further nodes until they have returned about this many executions. */
const COMPARED_EXECUTIONS = 200
const MAX_COMPARING_NODES = 8
/** Each visit reads this many keys that were just written. */
const WRITTEN_KEYS = 3
/** The first visits after a restart read more keys, because the next write may repair a wrong value. */
const AFTER_RESTART = { visits: 3, keys: 48 }
/** Events are read in every few visits, in ranges of this size. */
const EVENTS = { everyVisits: 4, ranges: 32, blocks: 16, executions: 500 }

type Answer = OperationOf<QueryResult['kind']>

interface BlockLookup {
  readonly block: FollowedBlock
  readonly execution: BlockResults['transactions'][number]
}

/** A query that is to be repeated. */
interface Miss {
  readonly query: WalletQuery
  /** For a lookup, what it must find. */
  readonly expected?: BlockLookup
  tries: number
  dueAt: number
}

export interface NodeReaderParts {
  readonly blocks: BlockReader
  readonly log: OperationLog
  readonly now: () => number
  readonly rng: Rng
  /** Holds the last read of each node at a past height, until another node has been asked the same. */
  readonly pastReads: Map<string, { readonly kind: 'read'; readonly key: string; readonly height: number }>
  /** This many nodes are read. */
  readonly nodes: number
  readonly lookupsPerSecond: number
}

export class NodeVisitor {
  readonly #parts: NodeReaderParts
  readonly #seen = new Set<FollowedBlock>()
  readonly #due = new Set<FollowedBlock>()
  /** Maps each checked block to the start time of the process that answered. */
  readonly #checked = new Map<FollowedBlock, number>()
  /** The node has returned the events of these blocks. */
  readonly #withEvents = new Set<FollowedBlock>()
  readonly #misses = new Map<string, Miss>()
  /**
   * The node has accepted these transactions, and none of its blocks has them yet. The key is `hashKey`, and the oldest
   * comes first.
   */
  readonly #waiting = new Map<string, { readonly id: string; readonly since: number; waitMs: number }>()
  readonly #lookups = { due: 0, made: 0 }
  #startedAt: number | undefined
  /** The node's budget of lookups per second is used up until this time. */
  #usedUntil = 0
  #visits = 0
  #restartVisit = Number.NEGATIVE_INFINITY

  constructor(parts: NodeReaderParts) {
    this.#parts = parts
  }

  /**
   * Counts the transactions in the node's blocks, and those that were looked up. Both are 0 for a node without an
   * index.
   */
  countLookups(): { due: number; made: number } {
    const { due, made } = this.#lookups
    const waiting = this.#due.values().filter(block => made > 0 && !this.#checked.has(block))
    return { due: waiting.reduce((sum, { executions }) => sum + (executions?.length ?? 0), due), made }
  }

  /** Notes that the node has accepted a transaction, so that `checkWaiting` looks it up if no block has it for long. */
  noteAccepted(id: string): void {
    const { now, lookupsPerSecond } = this.#parts
    if (lookupsPerSecond > 0) this.#waiting.set(hashKey(id), { id, since: now(), waitMs: WAITING.ms })
    dropOldest(this.#waiting, WAITING.most)
  }

  /**
   * Looks up transactions that have waited long for a block. This shows if the node has dropped one while it was
   * running. Without that lookup, the judge would put the loss down to a later restart of the node.
   */
  async checkWaiting(node: ReadNode): Promise<void> {
    const now = this.#parts.now()
    const all = this.#waiting.values().filter(({ since, waitMs }) => now - since >= waitMs)
    const due = all.take(WAITING.perVisit).toArray()
    for (const waiting of due) waiting.waitMs = 2 * (now - waiting.since)
    const queries = due.map(({ id }): WalletQuery => ({ kind: 'lookup', id }))
    for (const answer of await this.ask(node, queries))
      if (answer.kind === 'lookup' && answer.found === 'block') this.#waiting.delete(hashKey(answer.id))
  }

  /**
   * Looks up transactions of blocks that are no longer on the node's chain, because its index may still point to them.
   * "Not found" is a right answer then, so only answers that name a block are recorded.
   */
  async checkLeftBlocks(node: ReadNode): Promise<void> {
    const { log, rng, lookupsPerSecond } = this.#parts
    if (lookupsPerSecond === 0) return
    const left = [...this.#checked.keys()].slice(-LOST_BLOCKS.among).filter(block => !hasBlock(node, block))
    const executions = sample(left, LOST_BLOCKS.perVisit, rng).flatMap(block => sample(executionsOf(block), 1, rng))
    const queries = executions.map(({ id }): WalletQuery => ({ kind: 'lookup', id }))
    for await (const answers of this.#answersTo(node, queries))
      for (const answer of answers) if (answer.kind === 'lookup' && answer.found === 'block') log.asked(answer)
  }

  /** Sends the queries that the node's wallet can make, and records the answers. */
  async ask(node: ReadNode, queries: readonly WalletQuery[]): Promise<Answer[]> {
    const answers: Answer[] = []
    for await (const batch of this.#answersTo(node, queries))
      for (const answer of batch) {
        this.#parts.log.asked(answer)
        for (const query of repetitionsOf(answer)) this.#noteMiss(query, answer)
        answers.push(answer)
      }
    return answers
  }

  /**
   * Reads some of the keys that were just sent or executed, one of the wallet's keys, one key at a past height, and
   * events.
   */
  async readState(node: ReadNode, written: readonly string[]): Promise<void> {
    const { rng, blocks } = this.#parts
    const own = new Set(node.terms.keys)
    const newest = blocks
      .blocksOf(node.chain)
      .take(ENDANGERED_BLOCKS)
      .find(block => block.executions?.length)
    const changed = sample(newest?.executions ?? [], WRITTEN_KEYS, rng).flatMap(({ changes = [] }) => changes)
    const fresh = [written, changed.flatMap(({ key }) => (own.has(key) ? key : []))]
    if ((this.#startedAt ?? node.startedAt) !== node.startedAt) this.#restartVisit = this.#visits
    const hasRestarted = this.#visits - this.#restartVisit < AFTER_RESTART.visits
    const others = sample([...own], hasRestarted ? AFTER_RESTART.keys : 1, rng)
    const keys = [...new Set([...fresh.flatMap(candidates => sample(candidates, WRITTEN_KEYS, rng)), ...others])]
    const queries = keys.map((key): WalletQuery => ({ kind: 'read', key }))
    queries.push(...this.#pastRead(node, keys[0]))
    await this.ask(node, queries)
    if (++this.#visits % EVENTS.everyVisits === 0) await this.readEvents(node)
  }

  /**
   * Returns a read at a past height. It repeats one that another node has just answered if it can, so that their whole
   * answers can be compared.
   */
  #pastRead({ name, chain }: ReadNode, key: string | undefined): WalletQuery[] {
    const { rng, blocks, pastReads } = this.#parts
    for (const [other, read] of pastReads) {
      if (other === name || read.height >= chain.height) continue
      pastReads.delete(other)
      if (read.height >= heightAtDepth(chain, ENDANGERED_BLOCKS)) return [read]
    }
    const height = heightAtDepth(chain, 1 + Math.floor(rng() * ENDANGERED_BLOCKS))
    if (key === undefined || height < blocks.fromHeight) return []
    const read = { kind: 'read', key, height } as const
    pastReads.set(name, read)
    return [read]
  }

  /** Reads the events of the node's newest blocks, and of all others that it was not asked about, as after a reorg. */
  async readEvents(node: ReadNode): Promise<void> {
    if (!node.terms.queries.includes('events')) return
    const ranges = groupsOf(this.#parts.blocks.blocksOf(node.chain), EVENTS)
      .filter((range, position) => position === 0 || range.some(block => !this.#withEvents.has(block)))
      .take(EVENTS.ranges)
    for (const range of ranges.toArray()) {
      const fromHeight = required(range.at(-1), 'the lowest block of a range').height
      const toHeight = required(range[0], 'the highest block of a range').height
      const query = { kind: 'events', fromHeight, toHeight } as const
      const [answer] = await this.ask(node, [query])
      if (answer?.outcome !== 'ok') return
      for (const block of range) this.#withEvents.add(block)
    }
  }

  /** Makes earlier blocks due again, above all those that the node was asked about before its last restart. */
  reviewBlocks({ startedAt }: ReadNode): void {
    const { rng } = this.#parts
    const { restarted = [], other = [] } = Object.groupBy(this.#checked.keys(), block =>
      this.#checked.get(block) === startedAt ? 'other' : 'restarted',
    )
    const [others = []] = groupsOf(shuffled(other, rng), REVIEW)
    for (const block of [...sample(restarted, REVIEW.blocks, rng), ...others]) this.#due.add(block)
    this.#withEvents.clear()
  }

  /** Looks up the transactions of the blocks that are due, and reads their results. Returns whether more are due. */
  async checkBlocks(node: ReadNode): Promise<boolean> {
    const { blocks, nodes, rng } = this.#parts
    const due = this.#findDue(node)
    // A block that is checked again is always read at this node. A new block is read by chance, so that about
    // `comparing` of all nodes read it besides its source. A block with 50 executions gets about 4 such readings.
    const isCompared = (block: FollowedBlock): boolean => {
      const comparing = Math.min(MAX_COMPARING_NODES, COMPARED_EXECUTIONS / executionsOf(block).length)
      return this.#checked.has(block) || (block.source !== node.name && rng() * nodes < comparing)
    }
    const compared = due.filter(isCompared)
    if (!(await this.#lookUp(node, due))) return false
    for (const block of due) {
      this.#due.delete(block)
      this.#checked.set(block, node.startedAt)
      if (this.#waiting.size > 0) for (const { id } of executionsOf(block)) this.#waiting.delete(hashKey(id))
    }
    for (const block of compared) await blocks.read(block, node)
    return due.length === VISIT.blocks
  }

  /**
   * Repeats the queries that failed or disagreed with their blocks, to distinguish a passing problem from a
   * lasting one.
   */
  async retryMisses(node: ReadNode, isClosing: boolean): Promise<void> {
    const now = this.#parts.now()
    const isDue = ({ tries, dueAt, expected }: Miss): boolean =>
      (!expected || hasBlock(node, expected.block)) && (isClosing || (tries < MAX_TRIES && dueAt <= now))
    const due = [...this.#misses.values()].filter(isDue).slice(0, VISIT.retries * node.terms.batch)
    const queries = due.map(({ query }) => query)
    for (const [position, answer] of (await this.ask(node, queries)).entries()) {
      const miss = required(due[position], 'the query of answer', position)
      miss.dueAt = now + RETRY_MS * 2 ** ++miss.tries
      const hasFailed = answer.outcome !== 'ok'
      const isSettled = miss.expected ? agrees(answer, miss.expected) : !hasFailed
      // A query that still fails after `MAX_TRIES` is kept for a last try at the end of the run. But if many are kept,
      // it is dropped, because a few errors are enough to show that they last.
      if (isSettled || (hasFailed && miss.tries >= MAX_TRIES && this.#misses.size > VISIT.retries))
        this.#misses.delete(JSON.stringify(miss.query))
    }
  }

  /**
   * Returns the blocks of the node's chain to check in this visit: the new ones, and after a restart the last ones that
   * were checked.
   */
  #findDue(node: ReadNode): FollowedBlock[] {
    if (this.#startedAt !== node.startedAt)
      for (const block of [...this.#checked.keys()].slice(-ENDANGERED_BLOCKS)) this.#due.add(block)
    this.#startedAt = node.startedAt
    const add = (block: FollowedBlock | undefined): void => {
      if (!block || this.#seen.has(block)) return
      this.#seen.add(block)
      this.#due.add(block)
    }
    add(this.#parts.blocks.blocksOf(node.chain).next().value)
    // This walks down from the head to the blocks that were seen before, because the loop also visits what it adds.
    for (const block of this.#due) {
      add(block.parent)
      const isReplaced = block.height <= node.chain.height && !hasBlock(node, block)
      if (isReplaced) this.#seen.delete(block)
      if (isReplaced || block.executions?.length === 0) this.#due.delete(block)
    }
    return [...this.#due].filter(block => block.executions && hasBlock(node, block)).slice(0, VISIT.blocks)
  }

  /**
   * Looks up the transactions of these blocks. Returns false if the node gave no answer, so that the blocks stay due.
   */
  async #lookUp(node: ReadNode, blocks: readonly FollowedBlock[]): Promise<boolean> {
    const { log, now, rng, lookupsPerSecond } = this.#parts
    if (lookupsPerSecond === 0 || !node.terms.queries.includes('lookup')) return true
    // The budget is counted in time: each lookup moves `#usedUntil` forward, and the time from there until now is what
    // is left. If that is too little, each block gets the same share of its lookups, and at least one.
    this.#usedUntil = Math.max(this.#usedUntil, now() - 1_000 * SAVED_SECONDS)
    const allowed = Math.min(VISIT.calls * node.terms.batch, ((now() - this.#usedUntil) * lookupsPerSecond) / 1_000)
    const share = allowed / blocks.reduce((sum, block) => sum + executionsOf(block).length, 0)
    const lookups = blocks.flatMap(block => {
      const count = Math.max(1, Math.floor(Math.min(1, share) * executionsOf(block).length))
      return sampleInOrder(executionsOf(block), count, rng).map(execution => ({ block, execution }))
    })
    let position = 0
    for await (const answers of this.#answersTo(node, lookups.map(queryFor))) {
      const agreed = new Map<FollowedBlock, number>()
      for (const answer of answers) {
        const lookup = required(lookups[position++], 'the lookup of an answer')
        if (agrees(answer, lookup)) agreed.set(lookup.block, (agreed.get(lookup.block) ?? 0) + 1)
        else {
          log.asked(answer)
          this.#noteMiss(queryFor(lookup), answer, lookup)
        }
      }
      const { start, end } = required(answers[0], 'the first answer of a call')
      for (const [{ hash, height }, count] of agreed)
        log.asked({ kind: 'lookups', outcome: 'ok', node: node.name, start, end, block: hash, height, count })
    }
    this.#usedUntil = Math.min(now(), this.#usedUntil + (1_000 * position) / lookupsPerSecond)
    if (position < lookups.length) return false
    for (const block of blocks) if (!this.#checked.has(block)) this.#lookups.due += executionsOf(block).length
    this.#lookups.made += lookups.filter(({ block }) => !this.#checked.has(block)).length
    return true
  }

  /** Schedules the query to be repeated. `expected` is what a lookup must find. */
  #noteMiss(query: WalletQuery, { end }: Answer, expected?: BlockLookup): void {
    const name = JSON.stringify(query)
    const miss = { query, tries: 0, dueAt: end + RETRY_MS }
    // A lookup begins anew, because its transaction may be in another block now.
    if (expected) this.#misses.set(name, { ...miss, expected })
    else this.#misses.getOrInsert(name, miss)
    // The newest takes the place of the oldest, which has had the most tries.
    dropOldest(this.#misses, MAX_MISSES)
  }

  /**
   * Yields the answers of one call after the other. It ends at a call that fails, and records that call's first query
   * as unknown.
   */
  async *#answersTo({ name, wallet, terms }: ReadNode, all: readonly WalletQuery[]): AsyncGenerator<Answer[]> {
    const { now, log } = this.#parts
    const queries = all.filter(({ kind }) => terms.queries.includes(kind))
    for (let from = 0; from < queries.length; from += terms.batch) {
      const start = now()
      try {
        const results = await wallet.query(queries.slice(from, from + terms.batch))
        const end = now()
        yield results.map(result => ({ ...result, node: name, start, end }))
      } catch (error) {
        return log.asked({
          ...required(queries[from], 'query', from),
          ...unknownAfter(error, reasonOf(error)),
          node: name,
          start,
          end: now(),
        })
      }
    }
  }
}

/** Splits the blocks into groups. Each ends with the block that reaches one of the limits. */
function* groupsOf(blocks: Iterable<FollowedBlock>, limits: Record<'blocks' | 'executions', number>) {
  const group: FollowedBlock[] = []
  let executions = 0
  for (const block of blocks) {
    executions += block.executions?.length ?? 0
    if (group.push(block) < limits.blocks && executions < limits.executions) continue
    executions = 0
    yield group.splice(0)
  }
  if (group.length > 0) yield group
}

/** Returns the executions of a block that has been read. Only such blocks are checked. */
const executionsOf = (block: FollowedBlock) => required(block.executions, 'the reading of block', block.hash)

const queryFor = ({ execution: { id } }: BlockLookup): WalletQuery => ({ kind: 'lookup', id })

/**
 * Returns the queries that repeat a failed read of events or of the newest state. A range of events is asked again as a
 * whole, and for its last block alone. A node may refuse a range as too long, but it must answer for one block.
 */
function repetitionsOf(answer: Answer): WalletQuery[] {
  if (answer.outcome === 'ok' || answer.kind === 'lookup') return []
  if (answer.kind === 'read') return answer.height === undefined ? [{ kind: 'read', key: answer.key }] : []
  const { fromHeight, toHeight } = answer
  return [fromHeight, toHeight].map(from => ({ kind: 'events', fromHeight: from, toHeight }))
}

/** Returns whether the answer to a lookup agrees with the results of the block, in the fields that it has. */
function agrees(answer: Answer, { block, execution }: BlockLookup): boolean {
  if (answer.kind !== 'lookup' || answer.outcome !== 'ok' || answer.found !== 'block') return false
  const { height = block.height, block: hash = block.hash, succeeded } = answer
  const isSameBlock = height === block.height && (hash === block.hash || hashKey(hash) === hashKey(block.hash))
  return isSameBlock && succeeded !== (execution.failure !== undefined)
}
