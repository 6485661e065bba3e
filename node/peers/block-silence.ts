// Notices that peers have stopped delivering blocks. A node's own blocks prove nothing: an eclipsed miner still
// makes them.
import type { Genesis } from '../../api/configs/node-config.ts'

/**
 * Silence is too long once the other validators should have made this many blocks. By chance, one gap in 3,000 is
 * longer.
 */
const MISSED_BLOCKS = 8
/** A busy machine can stall a fast chain for a few seconds. */
const MIN_SILENCE_MS = 8_000

type Lottery = Pick<Genesis, 'validators' | 'blockIntervalMs'>

/** Times are milliseconds of a clock that only runs forward. */
export class BlockSilence {
  readonly #lottery: Lottery
  #since: number
  #othersShare = 1

  constructor(lottery: Lottery, now: number) {
    this.#lottery = lottery
    this.#since = now
  }

  /** Notes that a peer has delivered a block. */
  received(now: number): void {
    this.#since = now
  }

  /**
   * Notes the public key with which this node produces blocks, so that its own weight is left out of the expected rate.
   */
  produced(producer: string): void {
    const { validators } = this.#lottery
    const ownWeight = validators.find(({ publicKey }) => publicKey === producer)?.weight ?? 0
    this.#othersShare = 1 - ownWeight / validators.reduce((sum, { weight }) => sum + weight, 0)
  }

  isTooLong(now: number): boolean {
    const silentMs = now - this.#since
    return silentMs >= MIN_SILENCE_MS && silentMs * this.#othersShare >= MISSED_BLOCKS * this.#lottery.blockIntervalMs
  }
}
