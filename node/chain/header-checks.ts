// The cheap checks of headers against the blocks in memory, for a gossiped header and for a list during sync.
import { required } from '../../foundation/required.ts'
import { MAX_CLOCK_DRIFT_MS } from './bounds.ts'
import type { Finality } from './finality.ts'
import type { GenesisBlock } from './genesis.ts'
import { factsOf, headerFault, headerJobs, type ParentFacts } from './header-rules.ts'
import { toHex } from './hex.ts'
import type { MergeRules } from './merge.ts'
import { blockHash } from './roots.ts'
import { type BlockTree, mergedParents, selectedParent } from './tree.ts'
import type { Hash, HeaderTail, HeaderVerdict, Invalid, Millis, SignatureJob, SignedHeader } from './types.ts'

export type HeadersVerdict =
  /** `headers` are those that the chain does not have yet, oldest first, each with its cumulative work. */
  | {
      readonly kind: 'ok'
      readonly headers: readonly { readonly hash: Hash; readonly header: SignedHeader; readonly work: bigint }[]
      readonly tail: HeaderTail
      readonly jobs: readonly SignatureJob[]
    }
  | { readonly kind: 'unknown-parent'; readonly parent: Hash }
  /** Everything before `index` is fine; this one is too far ahead of our clock. */
  | { readonly kind: 'early'; readonly index: number; readonly at: Millis }
  | (Invalid & { readonly index: number })

/**
 * Where a new block goes: its selected (first) parent, and what it merges in the order of execution. `free` means that
 * the header passed the checks and is not in the tree yet.
 */
export type Placement = {
  readonly kind: 'free'
  readonly hash: Hash
  readonly parent: ParentFacts
  readonly merged: readonly Hash[]
}

export class HeaderChecks {
  readonly #tree: BlockTree
  readonly #finality: Finality
  readonly #genesis: GenesisBlock
  readonly #blockIntervalMs: number
  readonly #merges: MergeRules | undefined

  /** @param merges The rules for merging in a DAG, or undefined on a plain chain. */
  constructor(
    tree: BlockTree,
    finality: Finality,
    genesis: GenesisBlock,
    blockIntervalMs: number,
    merges: MergeRules | undefined,
  ) {
    this.#tree = tree
    this.#finality = finality
    this.#genesis = genesis
    this.#blockIntervalMs = blockIntervalMs
    this.#merges = merges
  }

  /** Checks a header against the blocks in memory, without its signatures and our clock. */
  place(header: SignedHeader): Placement | Exclude<HeaderVerdict, { kind: 'ok' | 'early' }> {
    const hash = blockHash(header.message)
    if (this.#tree.get(hash)) return { kind: 'known', hash }
    const shape = this.shapeFault(header)
    if (shape) return shape
    const parentHash = toHex(selectedParent(header.message))
    const parent = this.facts(parentHash)
    if (!parent) return { kind: 'unknown-parent', hash, parent: parentHash }
    const fault = this.fault(header, parent)
    if (fault) return fault
    const merges = this.#merges?.check(this.#tree.getKnown(parentHash), mergedParents(header.message))
    if (merges?.kind === 'invalid') return merges
    if (merges?.kind === 'unknown-parent') return { ...merges, hash }
    return { kind: 'free', hash, parent, merged: merges?.set ?? [] }
  }

  /** Runs the cheap checks of a gossiped header, which come before any signature. `now` is our clock. */
  check(header: SignedHeader, now: Millis): HeaderVerdict {
    const place = this.place(header)
    if (place.kind !== 'free') return place
    const { hash } = place
    const at = header.message.timestamp - MAX_CLOCK_DRIFT_MS
    if (at > now) return { kind: 'early', hash, at }
    return { kind: 'ok', hash, jobs: headerJobs(header, this.#genesis.root) }
  }

  /**
   * Checks a list that links to a held block (or to `after`) and to itself, without any body. What its blocks merge is
   * checked when they are inserted.
   */
  checkList(list: readonly SignedHeader[], now: Millis, after?: HeaderTail): HeadersVerdict {
    const first = list[0]
    if (!first) return { kind: 'invalid', code: 'malformed', message: 'no headers', index: 0 }
    const firstShape = this.shapeFault(first)
    if (firstShape) return { ...firstShape, index: 0 }
    const firstParent = toHex(selectedParent(first.message))
    const last = after && factsOf(after.header, after.work, this.#genesis)
    const start = last?.hash === firstParent ? last : this.facts(firstParent)
    if (!start) return { kind: 'unknown-parent', parent: firstParent }
    const headers: { hash: Hash; header: SignedHeader; work: bigint }[] = []
    const jobs: SignatureJob[] = []
    let tail = start
    for (const [index, header] of list.entries()) {
      const shape = this.shapeFault(header)
      if (shape) return { ...shape, index }
      if (tail.hash !== toHex(selectedParent(header.message))) {
        return {
          kind: 'invalid',
          code: 'not-linked',
          message: `header ${index} does not name the one before it as its parent`,
          index,
        }
      }
      const fault = this.fault(header, tail)
      if (fault) return { ...fault, index }
      const at = header.message.timestamp - MAX_CLOCK_DRIFT_MS
      if (at > now) return { kind: 'early', index, at }
      tail = factsOf(header, tail.work + BigInt(header.message.difficulty), this.#genesis)
      if (this.#tree.get(tail.hash)) continue
      headers.push({ hash: tail.hash, header, work: tail.work })
      jobs.push(...headerJobs(header, this.#genesis.root))
    }
    return { kind: 'ok', headers, tail: { header: required(list.at(-1), 'the last header'), work: tail.work }, jobs }
  }

  /** Returns what the rules need to know of a block as a parent, or undefined if it is not in memory. */
  facts(hash: Hash): ParentFacts | undefined {
    const record = this.#tree.get(hash)
    return record && factsOf(record.header, record.work, this.#genesis, hash)
  }

  /** Returns the rule that a header breaks regardless of its parent, if any. */
  shapeFault({ message }: SignedHeader): Invalid | undefined {
    const count = message.parents.length
    if (count === 0 || (count > 1 && !this.#merges)) {
      const wanted = this.#merges ? 'one or more' : 'one'
      return { kind: 'invalid', code: 'wrong-parent-count', message: `${count} parents instead of ${wanted}` }
    }
    // Finalized heights are decided: another block there, or a branch from below, can never matter.
    if (message.height <= this.#finality.finalized.height) {
      return {
        kind: 'invalid',
        code: 'below-finalized',
        message: `height ${message.height}, finalized ${this.#finality.finalized.height}`,
      }
    }
    return undefined
  }

  /** Returns the rule that a header breaks given its parent, if any. */
  fault(header: SignedHeader, parent: ParentFacts): Invalid | undefined {
    if (parent.height < this.#finality.finalized.height) {
      const message = `branches off at height ${parent.height}, finalized ${this.#finality.finalized.height}`
      return { kind: 'invalid', code: 'below-finalized', message }
    }
    const fault = headerFault(header, parent, this.#genesis, this.#blockIntervalMs)
    return fault && { kind: 'invalid', ...fault }
  }
}
