// Bugs of a client that are known in public, so that they need not fail every run (ADR 110).

/** The narrow kinds of failure that checks can name. */
export const symptoms = ['index-lost-at-crash', 'stale-read'] as const
export type Symptom = (typeof symptoms)[number]
