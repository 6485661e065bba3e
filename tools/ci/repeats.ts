// A test is repeated for one reason only: an overloaded machine. test/support/overload.ts decides when that applies.

/** A failed test is repeated if the message of its error begins with this text. */
export const OVERLOADED_RUN = 'only an overloaded machine made the run inconclusive'

/** This is the value for Vitest's option `retry`. */
export const retryOnOverload = { count: 1, condition: new RegExp(`^${OVERLOADED_RUN}`) }
