// Finds the blocks with which the validator set changes, for a client that reports only its current set. Pure.
import type { ValidatorSet } from '../../api/observing/observation.ts'
import type { ClientBlock } from './chain-api.ts'

type Block = Pick<ClientBlock, 'height' | 'changesValidators'>

export class SetChanges {
  /** The first height of the last set that was seen. */
  #fromHeight: number | undefined
  /** Whether the previous block was already marked by its reader, so that the same change is not marked twice. */
  #wasAnnounced = false

  /**
   * Takes each new block in order, with the client's newest set. Returns the block, marked if it is the first to show
   * a change.
   */
  mark<Each extends Block>(block: Each, set: ValidatorSet | undefined): Each {
    const isNew = set !== undefined && set.fromHeight !== this.#fromHeight && block.height >= set.fromHeight
    const isChange = isNew && this.#fromHeight !== undefined && !this.#wasAnnounced
    if (isNew) this.#fromHeight = set.fromHeight
    this.#wasAnnounced = block.changesValidators === true
    return isChange ? { ...block, changesValidators: true } : block
  }
}
