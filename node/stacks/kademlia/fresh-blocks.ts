// Adds blocks that are still being executed to the view of the node's chain. Once they have passed the checks of gossip they are relayed,
// and peers fetch them at once and build on them.
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { type Checkpoint, type Hash, headerOfBlock, type SignedHeader } from '../../chain/index.ts'
import type { StackView } from '../../port/stack.ts'

/** Far more than are executed at once. Older ones are in the chain, or were refused. */
const MAX_FRESH = 16

interface FreshBlock {
  readonly bytes: Uint8Array
  readonly header: SignedHeader
}

/** The view of the node's chain, and its fresh blocks. */
export class FreshView implements StackView {
  readonly #stackView: StackView
  readonly #fresh = new Map<Hash, FreshBlock>()

  constructor(stackView: StackView) {
    this.#stackView = stackView
  }

  /** Adds an encoded block that the node has accepted. */
  add(hash: Hash, bytes: Uint8Array): void {
    this.#fresh.set(hash, { bytes, header: headerOfBlock(bytes) })
    dropOldest(this.#fresh, MAX_FRESH)
  }

  hasBlock(hash: Hash): boolean {
    return this.#stackView.hasBlock(hash) || this.#fresh.has(hash)
  }

  header(hash: Hash): SignedHeader | undefined {
    return this.#stackView.header(hash) ?? this.#fresh.get(hash)?.header
  }

  async block(hash: Hash): Promise<Uint8Array | undefined> {
    return this.#fresh.get(hash)?.bytes ?? (await this.#stackView.block(hash))
  }

  isSigned(header: SignedHeader): Promise<boolean> {
    return this.#stackView.isSigned(header)
  }

  mainHeaders(from: number, count: number): Promise<readonly SignedHeader[]> {
    return this.#stackView.mainHeaders(from, count)
  }

  transaction(id: Hash): Uint8Array | undefined {
    return this.#stackView.transaction(id)
  }

  pooled() {
    return this.#stackView.pooled()
  }

  head(): Checkpoint {
    return this.#stackView.head()
  }

  locator(): readonly Hash[] {
    return this.#stackView.locator()
  }

  tips(): readonly Hash[] {
    return this.#stackView.tips()
  }

  finalized() {
    return this.#stackView.finalized()
  }

  base(): number {
    return this.#stackView.base()
  }

  /** Height of the chain's head. */
  get height(): number {
    return this.#stackView.head().height
  }
}
