// A node of the chain: the Tendermint consensus of the style `rounds`, with a ledger that decides who the validators are.
// The `name` of a node is its key.
import type { Block, Genesis } from '../chain/block.ts'
import type { Message } from '../chain/replica.ts'
import { Rounds, type Step } from '../chain/rounds.ts'
import type { Signed } from '../chain/tally.ts'
import { Ledger } from './ledger.ts'
import { genesisState, type LifeBlock, takeTurn, type Weights } from './state.ts'

export type Release = 'previous' | 'next'

const SYNC_BLOCKS = 200
/** The timeouts of `rounds` fit this block interval. A faster chain shortens them, down to the minimum share. */
const USUAL_INTERVAL_MS = 500
const MIN_TIMEOUT_SHARE = 0.25

export class LifeNode extends Rounds {
  readonly release: Release
  readonly ledger: Ledger

  constructor(key: string, genesis: Genesis, release: Release, haltHeight: number) {
    super(key, genesis)
    const validators = Object.fromEntries(genesis.validators.map(({ name, weight }) => [name, weight]))
    this.release = release
    this.ledger = new Ledger(genesisState(validators), haltHeight)
  }

  /** The previous release does not know protocol 2, so it stops after the last block of protocol 1. */
  get isHalted(): boolean {
    return this.release === 'previous' && this.ledger.state.height >= this.ledger.upgradeHeight
  }

  override start(): void {
    this.ledger.state = this.load('state') ?? this.ledger.state
    super.start()
    if (this.release === 'next') this.save('starts', (this.load<number>('starts') ?? 0) + 1)
  }

  /** The blocks reach the disk first, so a start can execute those that the stored state lacks. */
  override storeChain(added: readonly Block[]): void {
    super.storeChain(added)
    this.save('state', this.ledger.state)
  }

  override execute(block: Block): void {
    if (block.height > this.ledger.state.height) this.ledger.apply(block)
    for (const id of block.transactions) this.index.set(id, block.height)
  }

  override admit(ids: readonly string[]): void {
    for (const id of ids) if (!this.index.has(id)) this.pool.add(id)
  }

  override weights(): Weights {
    return this.ledger.state.validators
  }

  override proposerOf(round: number): string {
    const { seed } = this.ledger.state
    const priorities = { ...this.ledger.state.priorities }
    for (let skipped = 0; skipped < round; skipped++) takeTurn(priorities, this.weights(), seed)
    return takeTurn(priorities, this.weights(), seed)
  }

  override timeoutMs(step: Step): number {
    const share = Math.max(MIN_TIMEOUT_SHARE, Math.min(1, this.genesis.blockIntervalMs / USUAL_INTERVAL_MS))
    return super.timeoutMs(step) * (step === 'wait' ? 1 : share)
  }

  override build(time: number, more: Partial<Block> = {}): Block {
    const fields: Partial<LifeBlock> = { ...more, parentRoot: this.ledger.root, parentSigners: this.head.signers ?? [] }
    return super.build(time, fields)
  }

  override isValid(block: LifeBlock): boolean {
    return super.isValid(block) && block.parentRoot === this.ledger.root
  }

  override maySign(signed: Signed): boolean {
    return this.name in this.weights() && !this.isHalted && super.maySign(signed)
  }

  override record(signed: Signed): void {
    const isOutOfTurn = signed.kind === 'proposal' && signed.validator !== this.proposerOf(signed.round)
    if (!this.isHalted && !isOutOfTurn) super.record(signed)
  }

  override message(fromHeight?: number): Message {
    const message = super.message(fromHeight)
    return { ...message, blocks: message.blocks.slice(0, SYNC_BLOCKS) }
  }

  /** Executes the blocks one by one, because each may change the set that must have signed the next. */
  override attach(branch: readonly Block[]): number | undefined {
    const [first] = branch
    if (!first || this.isHalted) return undefined
    if (first.height > this.height) return this.height
    const added: Block[] = []
    for (const block of branch.slice(this.height - first.height)) {
      const parent = added.at(-1) ?? this.head
      if (this.isHalted || block.parent !== parent.hash || !this.isQuorum(block.signers ?? [])) break
      this.execute(block)
      added.push(block)
    }
    if (added.length > 0) this.adopt([...this.chain, ...added])
    return undefined
  }
}
