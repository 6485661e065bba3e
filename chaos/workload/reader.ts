// Decides when the workload queries each node, and about what. The *opening* reads come before the first transaction,
// and the *closing* reads at the end of the run. In between each node gets regular *visits*, which are rounds of
// queries that node-visitor.ts makes. A *key* is an entry of the chain's state, such as a balance.

import { hashKey } from '../../api/values/hash.ts'
import type { Operation } from '../../api/workload/operations.ts'
import type { SentTransaction, WalletQuery } from '../../api/workload/wallet.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { sample } from '../../foundation/math/random.ts'
import type { NodeChain } from '../model/chain/convergence.ts'
import type { ReadNode } from './block-reader.ts'
import { type NodeReaderParts, NodeVisitor } from './node-visitor.ts'
import { KeyReadBack, type ReadBackParts } from './read-back.ts'

/**
 * The opening reads, before the first transaction, are made at `OPENING_NODES` nodes. The closing reads are made at
 * `CLOSING_NODES` nodes, and at all that have restarted.
 */
const OPENING_NODES = 2
const CLOSING_NODES = 16
/** At the end, the latest `MAX_WRITTEN` written keys are read. The latest `JUST_WRITTEN` count as just written. */
const MAX_WRITTEN = 2_000
const JUST_WRITTEN = 32
/** At the end, a node gets at most this many calls for keys, and as many for transactions that are in no block. */
const CLOSING_CALLS = 64
const MAX_MISSING = 2_000
/** In one step, at most this many reads follow an acknowledged write. */
const FRESH_READS = 8

/**
 * The opening reads may have seen a block that was reverted later. So they are repeated at their height, once that
 * height is this old and this deep.
 */
const SETTLED = { ms: 4_000, blocks: 6 }

interface VisitedNode {
  readonly reader: NodeVisitor
  readonly firstStart: number
  dueAt: number
  visit?: Promise<void> | undefined
  isReadingFresh?: boolean
  /** The process that answered the closing reads had started at this time. */
  closedStart?: number
  /** True if no transaction was pending at the closing reads. */
  wasDrained?: boolean
}

const readsOf = (keys: Iterable<string>): WalletQuery[] => Array.from(keys, key => ({ kind: 'read', key }))

export class WorkloadReader {
  readonly #parts: NodeReaderParts
  readonly #visited = new Map<string, VisitedNode>()
  readonly #readBack: KeyReadBack
  #ownKeys: ReadonlySet<string> = new Set()
  readonly #written = new Set<string>()
  #justWritten: string[] = []
  #nodes: readonly ReadNode[] = []
  #freshReads = 0
  /** This says when the opening reads were made. It is undefined once they have been repeated. */
  #opening: { readonly at: number; readonly height: number } | undefined

  constructor(parts: NodeReaderParts & ReadBackParts) {
    this.#parts = parts
    this.#readBack = new KeyReadBack(parts)
  }

  /** Reads the wallet's keys before the first transaction. Returns whether a node has answered for all of them. */
  async open(nodes: readonly ReadNode[]): Promise<boolean> {
    this.#opening = { at: this.#parts.now(), height: Math.max(...nodes.map(({ chain }) => chain.height)) }
    this.#ownKeys = new Set(nodes.flatMap(({ terms }) => terms.keys))
    const keysOf = ({ terms }: ReadNode) => new Set(terms.queries.includes('read') ? terms.keys : [])
    const chosen = sample(nodes, OPENING_NODES, this.#parts.rng)
    return (await Promise.all(chosen.map(node => this.#read(node, keysOf(node))))).includes(true)
  }

  /** Begins the visits that are due, and does not wait for them. */
  step(nodes: readonly ReadNode[], everyMs: number): void {
    const { log, now, rng } = this.#parts
    this.#nodes = nodes
    this.#freshReads = 0
    for (const node of log.takesQueries ? nodes : []) {
      const visited = this.#stateOf(node)
      if (visited.visit || now() < visited.dueAt) continue
      // Visits at a fixed interval would always meet the same moment of a block.
      visited.dueAt = now() + everyMs * (0.5 + rng())
      void this.#visit(node, async ({ reader }) => {
        if (this.#readsState) await reader.readState(node, this.#justWritten)
        await this.#repeatOpening(node, reader)
        await reader.retryMisses(node, false)
        await reader.checkBlocks(node)
        await reader.checkWaiting(node)
        await reader.checkLeftBlocks(node)
        if (this.#readsState && log.hasSpareRoom) await this.#readBack.visit(node, keys => this.#read(node, keys))
      })
    }
  }

  /**
   * Notes these transactions and their keys. If one is already executed, its key is read immediately at another node.
   */
  noteSent(sent: readonly SentTransaction[], source: string): void {
    const holder = this.#parts.log.unchecked === 0 ? this.#visited.get(source)?.reader : undefined
    for (const { id, outcome } of sent) if (outcome === 'ok' && id !== undefined) holder?.noteAccepted(id)
    const keysOf = (transactions: readonly SentTransaction[]) =>
      transactions.flatMap(({ changes = [] }) => changes.map(it => it.key))
    this.#readBack.noteSent(sent, this.#ownKeys)
    const keys = keysOf(sent)
    for (const key of keys) this.#written.add(key)
    dropOldest(this.#written, MAX_WRITTEN)
    this.#justWritten = [...this.#justWritten, ...keys].slice(-JUST_WRITTEN)
    const fresh = keysOf(sent.filter(({ height }) => height !== undefined)).slice(-1)
    if (fresh.length === 0 || !this.#readsState || !this.#parts.log.takesQueries) return
    const others = this.#nodes.filter(({ name }) => name !== source || this.#nodes.length === 1)
    const free = others.filter(node => !this.#stateOf(node).isReadingFresh)
    const [node] = sample(free, 1, this.#parts.rng)
    if (!node || this.#freshReads++ >= FRESH_READS) return
    const visited = Object.assign(this.#stateOf(node), { isReadingFresh: true })
    void visited.reader.ask(node, readsOf(fresh)).then(() => Object.assign(visited, { isReadingFresh: false }))
  }

  /**
   * Asks every node about its remaining blocks, and about the transactions that are in no block of this chain. Once for
   * each process, it also reads the wallet's keys and the newest written ones, and reviews earlier blocks.
   */
  async close(chain: NodeChain, operations: readonly Operation[]): Promise<void> {
    const missing = this.#findMissing(chain, operations)
    const closing = this.#nodes.map((node, position) =>
      this.#visit(node, async visited => {
        const { reader, firstStart, closedStart } = visited
        const isChosen = position < CLOSING_NODES || firstStart !== node.startedAt
        const most = CLOSING_CALLS * node.terms.batch
        const asked = missing.filter(sent => isChosen || sent.node === node.name).slice(0, most)
        const lookups = asked.map(({ id }): WalletQuery => ({ kind: 'lookup', id }))
        await reader.ask(node, lookups)
        await reader.retryMisses(node, true)
        while (await reader.checkBlocks(node));
        // The keys are read once for each process, and once more if the last pending transaction has reached a block
        // since then.
        const isNew = closedStart !== node.startedAt
        const isDrained = missing.length === 0
        if (!isChosen || !(isNew || (isDrained && !visited.wasDrained))) return
        Object.assign(visited, { closedStart: node.startedAt, wasDrained: isDrained })
        const keys = new Set([...node.terms.keys, ...[...this.#written].slice(-most)])
        if (this.#readsState) await reader.ask(node, readsOf(keys))
        if (isNew) reader.reviewBlocks(node)
        if (this.#readsState) await reader.readEvents(node)
        while (await reader.checkBlocks(node));
      }),
    )
    await Promise.all(closing)
  }

  /** Counts the transactions in the blocks of all nodes, and those of them that were looked up by their ids. */
  countLookups(): { due: number; made: number } {
    const counts = this.#visited.values().map(({ reader }) => reader.countLookups())
    return counts.reduce((a, b) => ({ due: a.due + b.due, made: a.made + b.made }), { due: 0, made: 0 })
  }

  /**
   * True while the journal has every sent transaction. Otherwise the judge could not check the values that are read.
   */
  get #readsState(): boolean {
    return this.#parts.log.unchecked === 0
  }

  /**
   * Reads the balances once more at the height of the opening, where the node keeps that state. The replay starts
   * from them.
   */
  async #repeatOpening(node: ReadNode, reader: NodeVisitor): Promise<void> {
    if (!this.#opening || node.terms.accounts === 0) return
    const { at, height } = this.#opening
    if (this.#parts.now() < at + SETTLED.ms || node.chain.height < height + SETTLED.blocks) return
    this.#opening = undefined
    const queries = node.terms.keys.map((key): WalletQuery => ({ kind: 'read', key, height }))
    const [first] = await reader.ask(node, queries.slice(0, 1))
    if (first?.outcome === 'ok') await reader.ask(node, queries.slice(1))
  }

  /** Reads these keys at a node. Returns whether it has answered for all of them. */
  async #read(node: ReadNode, keys: ReadonlySet<string>): Promise<boolean> {
    const answers = await this.#stateOf(node).reader.ask(node, readsOf(keys))
    return answers.filter(({ outcome }) => outcome === 'ok').length === keys.size
  }

  /** Returns the oldest accepted transactions that no block of the chain is known to have. */
  #findMissing(chain: NodeChain, operations: readonly Operation[]): { id: string; node: string }[] {
    const missing = new Map<string, { id: string; node: string }>()
    for (const sent of operations)
      if (sent.kind === 'send' && sent.outcome === 'ok' && sent.id !== undefined)
        missing.set(hashKey(sent.id), { id: sent.id, node: sent.node })
    for (const { executions = [] } of this.#parts.blocks.blocksOf(chain))
      for (const { id } of executions) missing.delete(hashKey(id))
    return missing.values().take(MAX_MISSING).toArray()
  }

  /** Runs the work after the node's present visit. */
  async #visit(node: ReadNode, work: (visited: VisitedNode) => Promise<void>): Promise<void> {
    const visited = this.#stateOf(node)
    while (visited.visit) await visited.visit
    visited.visit = work(visited).finally(() => {
      visited.visit = undefined
    })
    await visited.visit
  }

  /** Returns what is kept about the node between its visits. */
  #stateOf({ name, startedAt }: ReadNode): VisitedNode {
    return this.#visited.getOrInsertComputed(name, () => ({
      reader: new NodeVisitor(this.#parts),
      firstStart: startedAt,
      dueAt: 0,
    }))
  }
}
