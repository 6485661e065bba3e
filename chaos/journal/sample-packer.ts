// Writes each long list of the samples into the journal only once. Most nodes report the same blocks and validators,
// and a new list of blocks mostly repeats the previous one. Without this, a journal would grow with the square of the
// number of nodes. Pure.

import { dropOldest } from '../../foundation/bounded-map.ts'
import type { JournalEntry, PackedSample } from './entries.ts'
import type { Sample } from './record.ts'

/** This many lists are remembered. A list that comes again after it was forgotten is written again. */
const MAX_KNOWN_LISTS = 256

interface NumberedChain {
  readonly number: number
  readonly hashes: readonly string[]
}

export class SamplePacker {
  readonly #append: (entry: JournalEntry) => void
  readonly #counts = { recent: 0, members: 0, missing: 0 }
  readonly #chainsByHead = new Map<string | undefined, NumberedChain>()
  readonly #chainsByNode = new Map<string, NumberedChain>()
  readonly #byIdentity = new WeakMap<object, number>()
  readonly #byText = new Map<string, number>()

  /** `append` receives each new list, before the sample that refers to it is returned. */
  constructor(append: (entry: JournalEntry) => void) {
    this.#append = append
  }

  /** Returns the sample with numbers in place of its lists of blocks, of validators and of missing voters. */
  pack({ at, node, status: whole }: Omit<Sample, 'round'>): PackedSample {
    if (!whole) return { at, node, status: null }
    const { recent, ...status } = whole
    const { validators, consensus } = status
    const lists: NonNullable<PackedSample['lists']> = {}
    if (recent) lists.recent = this.#numberChain(node, recent)
    if (validators?.members.length) {
      lists.members = this.#numberList(validators.members, { kind: 'members', members: validators.members })
      status.validators = { ...validators, members: [] }
    }
    if (consensus?.missing?.length) {
      lists.missing = this.#numberList(consensus.missing, { kind: 'missing', missing: consensus.missing })
      status.consensus = { ...consensus, missing: [] }
    }
    return { at, node, status, ...(Object.keys(lists).length > 0 && { lists }) }
  }

  /** Returns the number of a list of validators. If the list is new, it first appends the list's entry. */
  #numberList(list: object, entry: JournalEntry & { kind: 'members' | 'missing' }): number {
    dropOldest(this.#byText, MAX_KNOWN_LISTS)
    return this.#byIdentity.getOrInsertComputed(list, () =>
      this.#byText.getOrInsertComputed(JSON.stringify(entry), () => {
        this.#append(entry)
        return this.#counts[entry.kind]++
      }),
    )
  }

  /** Returns the number of a node's list of block hashes. If the list is new, it first appends an entry for it. */
  #numberChain(node: string, hashes: readonly string[]): number {
    let chain = this.#chainsByHead.get(hashes[0])
    if (chain?.hashes.length !== hashes.length || chain.hashes.some((hash, depth) => hash !== hashes[depth])) {
      this.#append(chainEntry(hashes, this.#chainsByNode.get(node)))
      chain = { number: this.#counts.recent++, hashes }
      dropOldest(this.#chainsByHead.set(hashes[0], chain), MAX_KNOWN_LISTS)
    }
    this.#chainsByNode.set(node, chain)
    return chain.number
  }
}

/** Returns the entry of a list of hashes, without those at its end that an earlier list has in the same order. */
function chainEntry(hashes: readonly string[], earlier: NumberedChain | undefined): JournalEntry {
  // If `earlier` is [c, b, a] and `hashes` is [d, c, b], the entry has [d] and refers to the positions 0 and 1. `to` is
  // the position after the oldest hash in `earlier`, and `shared` counts the equal hashes from there backwards.
  const to = (earlier?.hashes.lastIndexOf(hashes.at(-1) ?? '') ?? -1) + 1
  let shared = 0
  while (shared < to && earlier?.hashes[to - 1 - shared] === hashes.at(-1 - shared)) shared++
  const rest = earlier && shared > 0 && { rest: { list: earlier.number, from: to - shared, to } }
  return { kind: 'recent', recent: hashes.slice(0, hashes.length - shared), ...rest }
}
