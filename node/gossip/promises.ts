// Compares what peers answer to announcements with what they do. A peer that calls an item new promises to relay it; a
// peer that calls it known will not fetch it. Source: CasperLabs' specification, "There are two forms of lying".
//
// A peer may fetch an item that it called new from another node, and often does. But a peer that relays announces items
// to most of its neighbours. So only a peer that neither fetches from us nor announces anything breaks its promises.
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { PeerId } from '../port/stack.ts'

/**
 * A peer counts as a liar after this many promises in a row without a sign that it keeps them. An honest peer announces
 * at least every tenth item to a neighbour.
 */
export const MAX_UNKEPT = 64
/** The most items that are remembered as called known by one peer. */
const MAX_DENIED = 256
const MAX_PEERS = 2_048

export type Lie = 'broken-promise' | 'false-denial'

interface PeerAnswers {
  unkept: number
  /** Items that the peer called known; the oldest are forgotten first. */
  readonly denied: Set<string>
}

export class Promises {
  readonly #answers = new Map<PeerId, PeerAnswers>()

  get size(): number {
    return this.#answers.size
  }

  /** Notes the peer's answer to our announcement of an item. Returns the lie if it has broken too many promises. */
  answered(peer: PeerId, item: string, isNew: boolean): Lie | undefined {
    const answers = this.#answersOf(peer)
    if (isNew) {
      if (++answers.unkept < MAX_UNKEPT) return undefined
      answers.unkept = 0
      return 'broken-promise'
    }
    answers.denied.add(item)
    dropOldest(answers.denied, MAX_DENIED)
    return undefined
  }

  /** Notes that the peer fetches an item from us. Returns the lie if it had called that item known. */
  fetched(peer: PeerId, item: string): Lie | undefined {
    const answers = this.#answers.get(peer)
    if (answers === undefined) return undefined
    answers.unkept = 0
    return answers.denied.delete(item) ? 'false-denial' : undefined
  }

  /** Notes that the peer announced an item to us, which shows that it relays. */
  relayed(peer: PeerId): void {
    const answers = this.#answers.get(peer)
    if (answers !== undefined) answers.unkept = 0
  }

  gone(peer: PeerId): void {
    this.#answers.delete(peer)
  }

  #answersOf(peer: PeerId): PeerAnswers {
    const known = this.#answers.get(peer)
    if (known !== undefined) return known
    dropOldest(this.#answers, MAX_PEERS - 1)
    const answers = { unkept: 0, denied: new Set<string>() }
    this.#answers.set(peer, answers)
    return answers
  }
}
