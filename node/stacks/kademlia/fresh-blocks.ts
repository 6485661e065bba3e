// Adds blocks that are still being executed to the node's holdings. Once they have passed the checks of gossip they are relayed,
// and peers fetch them at once and build on them.
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { type Checkpoint, type Hash, headerOfBlock, type SignedHeader } from '../../chain/index.ts'
import type { Holdings } from '../../port/stack.ts'

/** Far more than are executed at once. Older ones are in the chain, or were refused. */
const MAX_FRESH = 16

interface FreshBlock {
  readonly bytes: Uint8Array
  readonly header: SignedHeader
}

/** The node's holdings and its fresh blocks. */
export class FreshHoldings implements Holdings {
  readonly #holdings: Holdings
  readonly #fresh = new Map<Hash, FreshBlock>()

  constructor(holdings: Holdings) {
    this.#holdings = holdings
  }

  /** Adds an encoded block that the node has accepted. */
  add(hash: Hash, bytes: Uint8Array): void {
    this.#fresh.set(hash, { bytes, header: headerOfBlock(bytes) })
    dropOldest(this.#fresh, MAX_FRESH)
  }

  hasBlock(hash: Hash): boolean {
    return this.#holdings.hasBlock(hash) || this.#fresh.has(hash)
  }

  header(hash: Hash): SignedHeader | undefined {
    return this.#holdings.header(hash) ?? this.#fresh.get(hash)?.header
  }

  async block(hash: Hash): Promise<Uint8Array | undefined> {
    return this.#fresh.get(hash)?.bytes ?? (await this.#holdings.block(hash))
  }

  isSigned(header: SignedHeader): Promise<boolean> {
    return this.#holdings.isSigned(header)
  }

  mainHeaders(from: number, count: number): Promise<readonly SignedHeader[]> {
    return this.#holdings.mainHeaders(from, count)
  }

  transaction(id: Hash): Uint8Array | undefined {
    return this.#holdings.transaction(id)
  }

  pooled() {
    return this.#holdings.pooled()
  }

  head(): Checkpoint {
    return this.#holdings.head()
  }

  locator(): readonly Hash[] {
    return this.#holdings.locator()
  }

  tips(): readonly Hash[] {
    return this.#holdings.tips()
  }

  finalized() {
    return this.#holdings.finalized()
  }

  base(): number {
    return this.#holdings.base()
  }

  /** Height of the chain's head. */
  get height(): number {
    return this.#holdings.head().height
  }
}
