// The phases in the life of a client's process. Small programs import this, so it loads no schemas.

/**
 * `start` lasts until the node gets its peers back, and `catch-up` from then until a new block. `run` follows, and
 * `stop` is the shutdown. The phases are in the same order as in native/base/node.h.
 */
export const lifePhases = ['start', 'catch-up', 'run', 'stop'] as const
export type LifePhase = (typeof lifePhases)[number]
