// What a workload did and saw, in the same form for every chain. The *workload* is the transactions and reads that a
// run sends. Each such request with its answer is an *operation*. A *reading* is one node's answer about the results of
// a block. The state of a chain is a map from keys to texts. A key may stand for a balance, a nonce, a coin, a slot of
// a contract or a key of a store. A transaction changes some keys, and the chain publishes the order, so the judge can
// replay it.

import { z } from 'zod'
import { truncated } from '../../foundation/text/truncated.ts'
import { MAX_HASH_CHARS } from '../values/hash.ts'

export const MAX_OPERATIONS = 2_000_000
const MAX_BLOCK_TRANSACTIONS = 100_000
/**
 * The keys of the user's own workload begin with this prefix. No wallet knows these keys, so only the sends of that
 * workload say what changes them.
 */
export const OWN_KEY_PREFIX = 'own/'
const MAX_CHANGES = 256
const MAX_WORD_CHARS = 512

/** Hashes and ids are compared by their `hashKey`. */
const hash = z.string().max(MAX_HASH_CHARS)
const word = z.string().max(MAX_WORD_CHARS)
const reason = z.string().overwrite(all => truncated(all, MAX_WORD_CHARS))
const height = z.int().min(0)
/** An amount in the chain's smallest unit. */
const amount = word.regex(/^\d+$/)

/**
 * Adds a whole number to the value of a key, replaces the value, or may change it in a way that the transaction does
 * not show. Null means that the key does not exist.
 */
const changeSchema = z.union([
  z.object({ key: word, add: word.regex(/^-?\d+$/) }),
  z.object({ key: word, set: word.nullable() }),
  z.object({ key: word, isUnknown: z.literal(true) }),
])

/** What follows from the content of a transaction. It is never taken from the state that a node reports. */
const effects = {
  /**
   * What the transaction uses up, such as an account's nonce or a coin. Two transactions that spend the same thing are
   * in conflict.
   */
  spends: word.optional(),
  changes: z.array(changeSchema).max(MAX_CHANGES).optional(),
  /** The events that it emits, in order, each as a text. */
  events: z.array(word).max(MAX_CHANGES).optional(),
}

const outcome = {
  /**
   * `ok`: the node accepted the transaction, or answered the question. `failed`: it definitely refused this attempt.
   * `unknown`: anything else, such as a timeout, an error that has two meanings, or "cannot tell".
   */
  outcome: z.enum(['ok', 'failed', 'unknown']),
  reason: reason.optional(),
  /** No answer came within the time limit of the request. */
  hasTimedOut: z.literal(true).optional(),
}

/**
 * A transaction was sent. Its effects are those of a successful execution, for chains whose blocks do not show them.
 */
export const sendResultSchema = z.object({
  kind: z.literal('send'),
  ...outcome,
  /** The id is absent if only the node's answer would have given it. Two operations with one id sent the same bytes. */
  id: hash.optional(),
  ...effects,
  /** The most that it can cost, by what was signed. Only Trellis' own wallets give it. */
  cost: amount.optional(),
  /** The most that a unit of gas may cost, by what was signed. */
  price: amount.optional(),
  /** The node said that its mempool is full, or has just shown that in another way. */
  isPoolFull: z.literal(true).optional(),
  /**
   * The node has neither taken the transaction nor looked at it, whatever `outcome` says. It could not be reached, was
   * not ready, or lacked an earlier transaction of the account.
   */
  isUnjudged: z.literal(true).optional(),
  /** The answer says that it was executed at this height, and not only accepted. */
  height: height.optional(),
  /** The id of the transaction without which it cannot be executed. */
  follows: hash.optional(),
  /**
   * The transaction replaces one that was given up as lost. Unlike a deliberate conflict, it does not excuse that loss.
   */
  isReplacement: z.literal(true).optional(),
})

/**
 * The most funding transactions of a run. One step funds each account of a workload, and a chain may lose its funding
 * in a crash.
 */
export const MAX_FUNDING_SENDS = 2_048
/**
 * What Trellis has signed in a transaction that prepares a workload. Such a transaction is no operation, and may get
 * lost.
 */
export const fundingSendSchema = sendResultSchema.pick({ changes: true, cost: true, price: true }).extend({ id: hash })
export type FundingSend = z.infer<typeof fundingSendSchema>

/** A transaction was looked up by its id. */
const lookupResultSchema = z.object({
  kind: z.literal('lookup'),
  ...outcome,
  id: hash,
  found: z.enum(['nowhere', 'pool', 'block']).optional(),
  /** The transaction is in the pool, and offers less than the base fee of the newest block. */
  isUnderpriced: z.literal(true).optional(),
  height: height.optional(),
  block: hash.optional(),
  succeeded: z.boolean().optional(),
})

/** The value of a key was read. */
const readResultSchema = z.object({
  kind: z.literal('read'),
  ...outcome,
  key: word,
  value: word.nullable().optional(),
  /** This field is present only if the value must be that of exactly this height. */
  height: height.optional(),
})

/** The workload's events in a range of blocks were read. The range includes both ends. */
const eventsResultSchema = z.object({
  kind: z.literal('events'),
  ...outcome,
  fromHeight: height,
  toHeight: height,
  events: z
    .array(z.object({ id: hash, height, event: word }))
    .max(MAX_BLOCK_TRANSACTIONS)
    .optional(),
})

export const queryResultSchema = z.discriminatedUnion('kind', [
  lookupResultSchema,
  readResultSchema,
  eventsResultSchema,
])

/** Returns `isUnjudged` as a field if the error is a refused connection. */
export const unjudgedAfter = (error: unknown): Pick<SendResult, 'isUnjudged'> =>
  (error as NodeJS.ErrnoException).code === 'ECONNREFUSED' ? { isUnjudged: true } : {}

/** The node, and when the request began and ended, in milliseconds since the epoch on the runner's clock. */
const placed = { node: word, start: z.number(), end: z.number() }

/** `isReported` marks what the team's own workload has printed. Its node and its times may be guesses. */
const made = { ...placed, isReported: z.literal(true).optional() }

export const operationSchema = z.discriminatedUnion('kind', [
  sendResultSchema.extend(made),
  lookupResultSchema.extend(made),
  readResultSchema.extend(made),
  /** A verdict shows only the event that differs, and counts the others as `omitted`. */
  eventsResultSchema.extend({ ...made, omitted: z.int().min(0).optional() }),
  /**
   * Stands for `count` lookups whose answers agreed with the results of this block. Every other answer is a `lookup`.
   */
  z.object({ kind: z.literal('lookups'), ...outcome, ...placed, block: hash, height, count: z.int().min(1) }),
])

/** A transaction in a block. Its effects are those that took place, so a failed one may still have paid its fee. */
const executionSchema = z.object({
  id: hash,
  /** Why it failed. It is absent when it succeeded. */
  failure: reason.optional(),
  /** The rest of its receipt that all nodes must agree on, such as the gas used, or a digest of it. */
  receipt: word.optional(),
  /**
   * What its sender paid, as far as the `cost` of its send limits that. What a rollup charges besides is not part of
   * it.
   */
  fee: amount.optional(),
  /** What its sender paid for a unit of gas. */
  price: amount.optional(),
  /** The gas that it used. Only Ethereum's wallet gives it, for its own transactions. */
  gas: z.number().min(0).optional(),
  /** The transaction failed because it, or its block, had no gas left. */
  isOutOfGas: z.literal(true).optional(),
  /** How its receipt contradicts its content, such as a log that the call cannot have emitted. */
  contradiction: reason.optional(),
  ...effects,
})

/** Values by the name of their field in a header. */
const headerValues = z.record(word, word)

/** What a header says about the content of its block, and what the chain's standard makes of that content. */
const commitmentsSchema = z.object({
  /**
   * The format is equal for blocks that a chain must hash by the same rules, such as those with the same types of
   * transactions.
   */
  format: word,
  claimed: headerValues,
  /** What the header says about the block before it, such as the hash of its results. */
  claimedOfParent: headerValues.optional(),
  computed: headerValues,
})

/** All transactions that a block executed, in order, from any sender. */
export const blockResultsSchema = z.object({
  hash,
  parent: hash,
  height,
  transactions: z.array(executionSchema).max(MAX_BLOCK_TRANSACTIONS),
  commitments: commitmentsSchema.optional(),
})

/**
 * A node's answer for the results of a block. Without `transactions`, they equal those of the block's first reading.
 * It has `commitments` only if they were computed, and differ from the last that were recorded for the block.
 */
export const blockReadingSchema = blockResultsSchema.partial({ transactions: true }).extend(placed)

/** Returns the outcome of a request that has thrown this error. */
export const unknownAfter = (error: unknown, reason = (error as Error).message) =>
  ({
    outcome: 'unknown',
    reason,
    ...(Object(error).name === 'TimeoutError' && { hasTimedOut: true as const }),
  }) as const

export type StateChange = z.infer<typeof changeSchema>
export type SendResult = z.infer<typeof sendResultSchema>
export type QueryResult = z.infer<typeof queryResultSchema>
export type Operation = z.infer<typeof operationSchema>
export type OperationOf<Kind extends Operation['kind']> = Extract<Operation, { kind: Kind }>
export type Commitments = z.infer<typeof commitmentsSchema>
export type BlockResults = z.infer<typeof blockResultsSchema>
export type BlockReading = z.infer<typeof blockReadingSchema>
