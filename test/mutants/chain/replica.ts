// A node of the test chain, with what all styles of consensus share: the main chain, the mempool, the state, the disk
// and the sync. Nodes trust each other, so nothing is signed.
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { type Block, firstBlock, type Genesis, seal } from './block.ts'

/** A node that cannot attach a branch requests so many more blocks. */
const SYNC_STEP = 32

const idSets = new WeakMap<readonly string[], Set<string>>()
const idsOf = ({ transactions }: Block): Set<string> => idSets.getOrInsertComputed(transactions, ids => new Set(ids))

export interface Message {
  readonly from: string
  /** Consecutive blocks up to the head of the sender. */
  readonly blocks: readonly Block[]
  readonly pool: readonly string[]
  /** Requests the blocks from this height on. */
  readonly wanted?: number
  /** The votes of the sender, as its style defines them. */
  readonly votes?: unknown
}

export abstract class Replica {
  readonly name: string
  readonly genesis: Genesis
  /** The main chain is indexed by height. */
  chain: readonly Block[] = [firstBlock]
  pool = new Set<string>()
  /** The state: each block pays its producer one coin, and one more for each transaction. */
  balances: Record<string, number> = {}
  /** All values of each key, the newest last. The id of a transaction that writes one is `key=value`. */
  readonly writes = new Map<string, string[]>()
  /** The height of each transaction. */
  readonly index = new Map<string, number>()
  isRestart = false
  /** network.ts replaces this function with one that sends to all peers. */
  broadcast: (message: Message) => void = () => {}

  constructor(name: string, genesis: Genesis) {
    this.name = name
    this.genesis = genesis
  }

  /** Produces and votes when that is due. */
  abstract tick(now: number): void

  get head(): Block {
    return this.chain.at(-1)!
  }

  start(): void {
    this.isRestart = this.load('started') !== undefined
    this.save('started', true)
    this.chain = this.loadChain()
    for (const block of this.chain.slice(1)) this.execute(block, 1)
  }

  /** Runs before an orderly exit. */
  stop(): void {}

  load<Value>(file: string): Value | undefined {
    return existsSync(`${file}.json`) ? JSON.parse(readFileSync(`${file}.json`, 'utf8')) : undefined
  }

  save(file: string, value: unknown): void {
    writeFileSync(`${file}.tmp`, JSON.stringify(value))
    this.sync(`${file}.tmp`)
    renameSync(`${file}.tmp`, `${file}.json`)
    this.sync('.')
  }

  loadChain(): readonly Block[] {
    return this.load<Block[]>('chain') ?? this.chain
  }

  storeChain(_added: readonly Block[]): void {
    this.save('chain', this.chain)
  }

  sync(path: string): void {
    const descriptor = openSync(path, 'r')
    fsyncSync(descriptor)
    closeSync(descriptor)
  }

  weights(): Record<string, number> {
    return Object.fromEntries(this.genesis.validators.map(({ name, weight }) => [name, weight]))
  }

  shareOf(names: readonly string[]): number {
    const weights = Object.entries(this.weights())
    const sum = (some: typeof weights): number => some.reduce((total, [, weight]) => total + weight, 0)
    return sum(weights.filter(([name]) => names.includes(name))) / sum(weights)
  }

  isQuorum(names: readonly string[]): boolean {
    return this.shareOf(names) > 2 / 3
  }

  finalHeight(): number {
    return 0
  }

  prefers(chain: readonly Block[]): boolean {
    return chain.length > this.chain.length
  }

  /** Applies the block to the state, or undoes it if `direction` is -1. */
  execute({ producer, transactions, height }: Block, direction: 1 | -1): void {
    this.balances[producer] = (this.balances[producer] ?? 0) + direction * (1 + transactions.length)
    for (const id of transactions) {
      const [key, value] = id.split('=')
      if (value === undefined) continue
      const values = this.writes.getOrInsert(key!, [])
      if (direction === 1) {
        values.push(value)
        this.index.set(id, height)
      } else {
        values.pop()
        this.index.delete(id)
      }
    }
  }

  takesTransactions(): boolean {
    return true
  }

  /** Takes a transaction from a user. Returns false to refuse it for good. */
  accept(id: string): boolean {
    this.admit([id])
    return true
  }

  admit(ids: readonly string[]): void {
    const fresh = ids.filter(id => !this.pool.has(id))
    for (const id of fresh) if (!this.chain.some(block => idsOf(block).has(id))) this.pool.add(id)
  }

  select(): string[] {
    return [...this.pool]
  }

  build(time: number, more: Partial<Block> = {}): Block {
    const { height, hash: parent } = this.head
    return seal({ height: height + 1, parent, time, producer: this.name, transactions: this.select(), ...more })
  }

  /** Makes this the main chain, and announces it. */
  adopt(chain: readonly Block[]): void {
    const shared = this.chain.findLastIndex(({ hash }, height) => chain[height]?.hash === hash) + 1
    const reverted = this.chain.slice(shared)
    const added = chain.slice(shared)
    this.chain = chain
    if (reverted.length > 0) this.revert(reverted)
    for (const block of added) {
      this.execute(block, 1)
      for (const id of block.transactions) this.pool.delete(id)
    }
    this.storeChain(added)
    this.announce()
  }

  revert(blocks: readonly Block[]): void {
    for (const block of blocks) this.execute(block, -1)
    this.admit(blocks.flatMap(({ transactions }) => transactions))
  }

  votes(): unknown {
    return undefined
  }

  count(_from: string, _votes: unknown): void {}

  message(fromHeight = this.head.height): Message {
    const blocks = this.chain.slice(Math.max(1, fromHeight))
    return { from: this.name, blocks, pool: [...this.pool], votes: this.votes() }
  }

  announce(): void {
    this.broadcast(this.message())
  }

  /** Broadcasts the node's state again, for peers that have missed it. */
  heartbeat(): void {
    this.announce()
  }

  /** Returns the reply, if one is needed. */
  receive({ from, blocks, pool, wanted, votes }: Message): Message | undefined {
    this.admit(pool)
    const missing = this.attach(blocks)
    if (votes) this.count(from, votes)
    if (wanted !== undefined) return this.message(wanted)
    return missing === undefined ? undefined : { ...this.message(), wanted: missing }
  }

  /** Follows the branch if it is better. Returns the height from which blocks are needed to judge it. */
  attach(branch: readonly Block[]): number | undefined {
    const [first] = branch
    if (!first) return undefined
    if (this.chain[first.height - 1]?.hash !== first.parent)
      return Math.max(1, Math.min(first.height, this.chain.length) - SYNC_STEP)
    const chain = [...this.chain.slice(0, first.height), ...branch]
    const final = this.chain[this.finalHeight()]!
    if (chain[final.height]?.hash === final.hash && this.prefers(chain)) this.adopt(chain)
    return undefined
  }

  read(key: string): string | undefined {
    return this.writes.get(key)?.at(-1)
  }

  heightOf(id: string): number | undefined {
    return this.index.get(id)
  }

  /** Returns a transaction as the API lists it in a block. */
  resultOf(id: string): string | { readonly id: string; readonly failure: string } {
    return id
  }

  /** Answers a query of applications, which Trellis does not know. */
  balanceOf(account: string): number {
    return this.balances[account] ?? 0
  }

  /** Whether to dial a peer again whose connection has ended. */
  redials(_hasAnswered: boolean): boolean {
    return true
  }

  /** Whether the API has the block of this height. */
  serves(_height: number): boolean {
    return true
  }

  /** What the API shows. */
  view(): View {
    const stateRoot = this.genesis.validators.map(({ name }) => this.balances[name] ?? 0).join('-')
    return { chain: this.chain, finalHeight: this.finalHeight(), stateRoot, validators: this.weights() }
  }
}

export interface View {
  readonly chain: readonly Block[]
  readonly finalHeight: number
  readonly stateRoot: string
  readonly validators: Readonly<Record<string, number>>
}
