// The one reason for which a test is repeated. test/support/overload.ts decides when it applies.

/** How the message of the error begins. */
export const OVERLOADED_RUN = 'only an overloaded machine made the run inconclusive'

/** Vitest's option `retry`. */
export const retryOnOverload = { count: 1, condition: new RegExp(`^${OVERLOADED_RUN}`) }
