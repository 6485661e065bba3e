// The phases in the life of a client's process. Small programs import this, so it loads no schemas.

/** The phases are in the same order as in native/base/node.h. */
export const lifePhases = ['start', 'catch-up', 'run', 'stop'] as const
export type LifePhase = (typeof lifePhases)[number]
