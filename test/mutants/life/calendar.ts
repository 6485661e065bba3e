// The periods of the chain. Epochs count blocks, and all other periods follow the times of blocks.
export const EPOCH_BLOCKS = 20
/** Validators contribute to the seed of the next epoch by signing one of the first blocks of this one. */
export const CEREMONY_BLOCKS = 5
/** The state keeps the validator sets of so many past epochs. */
export const KEPT_EPOCHS = 12

export const DAY_MS = 24 * 60 * 60 * 1_000
export const UNBONDING_MS = 3 * DAY_MS

/** Epoch 0 has the blocks 1 to 20. */
export const epochOf = (height: number): number => Math.floor((height - 1) / EPOCH_BLOCKS)

/** Returns the place of a block in its epoch, from 1 to 20. */
export const positionOf = (height: number): number => height - epochOf(height) * EPOCH_BLOCKS

export const closesEpoch = (height: number): boolean => positionOf(height) === EPOCH_BLOCKS

/** Days begin at midnight UTC. */
export const dayOf = (timeMs: number): number => Math.floor(timeMs / DAY_MS)
