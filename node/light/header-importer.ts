// Stores headers and adds them to the chain of a light node, one at a time. The syncer has already checked them and
// verified their signatures.
import {
  type Chain,
  type Equivocation,
  encodeHeader,
  type Hash,
  type Reorg,
  type SignedHeader,
} from '../chain/index.ts'
import type { Store } from '../store/store.ts'
import type { ImportOutcome } from '../validation/importer.ts'

export interface HeaderImporterParts {
  readonly chain: Chain
  readonly store: Store
  /** The header is stored and part of the tree. */
  readonly onHeader: (hash: Hash) => void
  readonly onHead: (change: Reorg) => void
  readonly onEquivocation: (evidence: Equivocation) => void
}

export class HeaderImporter {
  readonly #parts: HeaderImporterParts
  /** A light node has no orphans, because headers arrive in order. */
  readonly orphans = 0
  #tail: Promise<unknown> = Promise.resolve()

  constructor(parts: HeaderImporterParts) {
    this.#parts = parts
  }

  /** Calls may overlap; headers enter in the order of the calls, each once it is on disk. */
  import(header: SignedHeader, hash: Hash): Promise<ImportOutcome> {
    const { store } = this.#parts
    const kept = store.putBlock({ hash, height: header.message.height, header: encodeHeader(header) })
    kept.catch(() => undefined)
    return this.exclusive(async () => {
      await kept
      return this.#insert(header, hash)
    })
  }

  /** Runs a change of the chain (a certificate) in turn with the headers. */
  exclusive<T>(change: () => Promise<T>): Promise<T> {
    const turn = this.#tail.then(change)
    this.#tail = turn.catch(() => undefined)
    return turn
  }

  /** Resolves when all headers given so far are in the chain. */
  async settled(): Promise<void> {
    await this.#tail
  }

  /**
   * Stores the new main chain and reports the head, after a header or a certificate has moved it. Call it only from
   * inside `exclusive` or an import.
   */
  async headMoved(change: Reorg): Promise<void> {
    const { store, onHead } = this.#parts
    const { ancestor, applied, reverted } = change
    const blocks = applied.map(hash => ({ hash, transactions: [] }))
    await store.setMain(ancestor.height + 1, blocks, ancestor.height + reverted.length)
    onHead(change)
  }

  async #insert(header: SignedHeader, hash: Hash): Promise<ImportOutcome> {
    const { chain, store, onHeader, onEquivocation } = this.#parts
    const result = chain.insertStored(header)
    switch (result.kind) {
      case 'known':
        return { kind: 'known' }
      case 'unknown-parent':
        return { kind: 'orphan', parent: result.parent }
      case 'invalid':
        await store.removeBlock(hash, header.message.height)
        return result
    }
    if (result.equivocation) onEquivocation(result.equivocation)
    if (result.head) await this.headMoved(result.head)
    onHeader(hash)
    return { kind: 'imported' }
  }
}
