// Defines and checks the answer in which a user's command or mapping describes the chain of a client that Trellis does
// not know (docs/guides/own-client.md).

import { z } from 'zod'
import { consensusRoundSchema } from '../../api/observing/read-node.ts'
import { didYouMean, valueAt } from '../../api/parsing/explain.ts'
import { fieldsAt } from '../../api/parsing/schema-walk.ts'
import { MAX_HASH_CHARS } from '../../api/values/hash.ts'
import { required } from '../../foundation/required.ts'
import { truncated } from '../../foundation/text/truncated.ts'
import { ContractError } from './contract-error.ts'

const MAX_VALIDATORS = 4_096
const MAX_PEERS = 5_000
const MAX_QUOTED_CHARS = 80
/** A smaller time must be in seconds: as milliseconds this number is in 1973, and as seconds in the year 5138. */
const LEAST_TIME_MS = 1e11
/** A larger time must be in microseconds or nanoseconds. */
const MOST_TIME_MS = 1e14

const height = z.int({ error: 'expected a whole number' }).min(0, 'expected a whole number')
const NO_HASH = `expected a text of 1 to ${MAX_HASH_CHARS} characters without spaces, or a whole number below 2^53`
/**
 * This parses the hash of a block or the id of a transaction. It stays as the client writes it, so that a user finds it
 * in the client's log.
 */
export const hashSchema = z
  .union([z.string(), z.int({ error: NO_HASH }).transform(String)], { error: NO_HASH })
  .pipe(z.string().regex(new RegExp(`^[!-~]{1,${MAX_HASH_CHARS}}$`), NO_HASH))
const NO_TIME = 'expected milliseconds since the epoch, or a text such as 2026-01-01T00:00:00Z'
const time = z.union(
  [
    z
      .number()
      .min(LEAST_TIME_MS, `${NO_TIME}; multiply seconds by 1000`)
      .max(MOST_TIME_MS, `${NO_TIME}; divide microseconds by 1000, and nanoseconds by 1000000`),
    z.iso.datetime({ offset: true, error: NO_TIME }).transform(text => Date.parse(text)),
  ],
  { error: NO_TIME },
)
/** A validator is given by its name or its public key. */
const validator = z.string().max(256)
const word = z.string().max(512)
/** A transaction is an id, or an object that also says why it failed or what it wrote. */
const transactionSchema = z.union(
  [
    hashSchema.transform(id => ({ id })),
    z
      .strictObject({ id: hashSchema, failure: z.string().nullish(), key: word.optional(), value: word.nullish() })
      .transform(({ id, failure, key, value }) =>
        failure
          ? { id, failure, changes: [] }
          : { id, ...(key && value !== undefined && { changes: [{ key, set: value }] }) },
      ),
  ],
  { error: `${NO_HASH}; or an object with such an \`id\`, and the texts \`failure\`, \`key\` and \`value\`` },
)
const blockSchema = z.strictObject({
  /** Heights rise along the chain, but may have gaps. */
  height,
  hash: hashSchema,
  parent: hashSchema,
  time: time.optional(),
  producer: validator.default(''),
  /** The validator whose turn it is after this block. */
  nextProposer: validator.optional(),
  transactions: z.array(transactionSchema).default([]),
  /** `signers` have signed the block, and it contains a proof of double signing against each of the `doubleSigners`. */
  signers: z.array(validator).max(MAX_VALIDATORS).optional(),
  doubleSigners: z.array(validator).max(MAX_VALIDATORS).default([]),
})
const answerSchema = z.strictObject({
  height,
  hash: hashSchema.optional(),
  version: z.string().max(256).default(''),
  /** This says why the client does not work. Null and an empty text mean that it works. */
  problem: z.string().nullish(),
  chainId: z.union([z.string().max(256), z.int().transform(String)]).optional(),
  finalized: z.strictObject({ height, hash: hashSchema }).optional(),
  /** The time by the client's own clock. */
  now: time.optional(),
  /** The root of the state after the block `hash`. */
  stateRoot: z.string().max(256).optional(),
  /** The weight of each validator of that block. */
  validators: z.record(validator, z.number().min(0)).optional(),
  /** This says how far the client has come with the next block. */
  consensus: z.strictObject({ ...consensusRoundSchema.shape, height: height.optional() }).optional(),
  /**
   * Peers are given by names, identities or addresses. Without this field, the connections that the sidecar sees count.
   */
  peers: z.array(z.string().max(256)).max(MAX_PEERS).optional(),
  /** The blocks of the main chain, lowest first. */
  blocks: z.array(blockSchema),
})
export type ClientAnswer = z.infer<typeof answerSchema>

/**
 * Checks an answer against the contract. `source` begins each message, for example "the command `status`".
 * @throws ContractError that names the field and the fix
 */
export function parseAnswer(json: unknown, source: string): ClientAnswer {
  const { success, data, error } = answerSchema.safeParse(json)
  if (!success) {
    // A misspelt field also causes a missing one, and explains it.
    const issue =
      error.issues.find(({ code }) => code === 'unrecognized_keys') ??
      required(error.issues[0], 'the first issue of an invalid answer')
    throw mistakeOf(issue, json, source)
  }
  for (const [index, { height }] of data.blocks.entries()) {
    const below = data.blocks[index - 1]
    if (below && below.height >= height)
      throw new ContractError(
        `${source} gave block ${height} after block ${below.height}: list \`blocks\` lowest first, each height once`,
        `blocks.${index}.height`,
      )
  }
  if (data.height > 0 && data.hash === undefined)
    throw new ContractError(`${source} gave a height without \`hash\`: add the hash of the head`, 'hash', {
      mayPass: true,
    })
  const newest = data.blocks.at(-1)
  // A reorg between two requests to the client causes this too.
  if (newest?.height === data.height && newest.hash !== data.hash)
    throw new ContractError(
      `${source} gave two hashes for height ${data.height}: write \`hash\` as in its block, ${newest.hash}`,
      'hash',
    )
  return data
}

/** Turns an issue of the schema into an error that names the field, quotes its value, and says what to write. */
function mistakeOf(issue: z.core.$ZodIssue, json: unknown, source: string): ContractError {
  const path = issue.path.map(part => (typeof part === 'number' ? part : String(part)))
  if (issue.code === 'unrecognized_keys') {
    const name = truncated(required(issue.keys[0], 'the first unknown field'), MAX_QUOTED_CHARS)
    const field = [...path, name].join('.')
    const known = fieldsAt(answerSchema, path)
    const fix = didYouMean(name, known) ?? `remove it, or write one of ${known.join(', ')}`
    return new ContractError(`${source} gave the unknown field \`${field}\`: ${fix}`, field)
  }
  const field = path.join('.')
  const value = valueAt(json, path)
  if (value === undefined || value === null || value === '') {
    const fix = 'give a value, or fail while the client is not ready'
    return new ContractError(`${source} gave no ${field ? `\`${field}\`` : 'answer'}: ${fix}`, field, { mayPass: true })
  }
  const given = truncated(JSON.stringify(value), MAX_QUOTED_CHARS)
  const isQuoted =
    typeof value === 'string' && /^\d+$/.test(value) && ['height', 'time', 'now'].includes(`${path.at(-1)}`)
  const expected = `${issue.message.replace(/^Invalid input: /, '')}${isQuoted ? '; write the number without quotes' : ''}`
  return new ContractError(`${source} gave ${given} as ${field ? `\`${field}\`` : 'its answer'}: ${expected}`, field)
}
