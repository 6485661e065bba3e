// The proposals and votes that a node of the style `rounds` knows for one height.
import type { Block } from './block.ts'

export const kinds = ['proposal', 'prevote', 'precommit'] as const
export type Kind = (typeof kinds)[number]

export interface Signed {
  readonly kind: Kind
  readonly height: number
  readonly round: number
  readonly validator: string
  /** Null in a vote for no block. */
  readonly hash: string | null
}

export interface Proposal extends Signed {
  readonly block: Block
  /** The round in which a quorum prevoted for this block, or -1 for a new block. */
  readonly validRound: number
}

/** A validator may sign only one message for each slot. */
export const slotOf = ({ kind, height, round, validator }: Signed): string => `${validator} ${height} ${round} ${kind}`

export class Tally {
  readonly #messages = new Map<string, Signed>()

  /** Returns false if the slot has a message already. */
  add(signed: Signed): boolean {
    if (this.#messages.has(slotOf(signed))) return false
    this.#messages.set(slotOf(signed), signed)
    return true
  }

  all(): Signed[] {
    return [...this.#messages.values()]
  }

  proposals(): Proposal[] {
    return this.all().filter((signed): signed is Proposal => signed.kind === 'proposal')
  }

  proposal(round: number): Proposal | undefined {
    return this.proposals().find(proposal => proposal.round === round)
  }

  /** Returns who has signed in a round. `kind` and `hash` narrow that down. */
  signers(round: number, kind?: Kind, hash?: string | null): string[] {
    return this.all()
      .filter(signed => signed.round === round && (kind === undefined || signed.kind === kind))
      .filter(signed => hash === undefined || signed.hash === hash)
      .map(({ validator }) => validator)
  }
}
