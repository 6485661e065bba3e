// `exec.api`, and the requests of `exec.submit` and the like: how Trellis talks to a client over HTTP
// (docs/guides/json-apis.md).

import { z } from 'zod'
import { namesIn, standardApiSpecs } from '../../clients/families/specs.ts'

/** The APIs for which Trellis has a reader. */
export const standardApis = namesIn(standardApiSpecs)
export type StandardApi = (typeof standardApis)[number]

const text = z.string().min(1).max(4_096)
const expression = (description: string) => text.optional().describe(description)

export const requestFields = {
  rpc: text.optional().describe('The JSON-RPC method to call at `api.url`. The answer is its `result`.'),
  params: z
    .unknown()
    .optional()
    .describe(
      'The parameters of `rpc`. Here and in `get`, `post` and `body`, a text that begins with `$` is a JSONata expression.',
    ),
  get: text.optional().describe('The path of a GET request.'),
  post: text.optional().describe('The path of a POST request.'),
  body: z.unknown().optional().describe('The body of `post`, which is sent as JSON. A text is sent as it is.'),
}
export type ApiRequest = z.infer<z.ZodObject<typeof requestFields>>
export const requestFieldNames = Object.keys(requestFields)

/** Returns whether a mapping has any field of a request. */
export const hasRequest = (mapping: object): boolean => requestFieldNames.some(name => name in mapping)

const headFields = {
  height: expression('The height of the head. Default: `height`.'),
  hash: expression('The hash of the head. Default: that of the block at this height.'),
  finalized: expression('The height of the newest final block, or an object with its `height` and `hash`.'),
  peers: expression('The names, ids or addresses of the peers. Default: the open TCP connections.'),
  version: expression('The version of the client.'),
  chainId: expression('The id of the chain, for applications.'),
  stateRoot: expression('A text that identifies the state after the head.'),
  validators: expression('An object with the weight of each validator.'),
  consensus: expression(
    'An object with the `round` of the next block, and optionally its `height`, the `step`, and the validators whose votes are `missing`.',
  ),
  now: expression("The time by the client's clock. Default: the `Date` header of the answer."),
  problem: expression('Why the client does not work although it answers, or `null`.'),
}
const blockFields = {
  height: expression('The height of the block. Default: `$height` in `block`, and `height` in `blocks`.'),
  hash: expression('The hash of the block. Default: `hash`.'),
  parent: expression('The hash of the parent block. Default: `parent`.'),
  time: expression(
    'The time of the block, in seconds, milliseconds or nanoseconds since the epoch, or as text. Default: `time`.',
  ),
  producer: expression('The name or public key of the validator that produced the block.'),
  transactions: expression(
    'The ids of the transactions in the block, which `exec.submit` needs. An item may also be an object with `id`. It then has `failure` if it failed, or the `key` and `value` that it wrote.',
  ),
  signers: expression('The validators that signed the block.'),
  doubleSigners: expression('The validators against which the block contains a proof of double signing.'),
  nextProposer: expression('The validator whose turn is next.'),
}
export const headFieldNames = Object.keys(headFields) as (keyof typeof headFields)[]
export const blockFieldNames = Object.keys(blockFields) as (keyof typeof blockFields)[]

const absent = expression(
  'A JSONata expression that is true for an answer which says that there is no such block, because its height was skipped or pruned. Default: HTTP 404, or `null`.',
)

const file = (description: string) =>
  text
    // Messages about a missing file would repeat a pasted key.
    .regex(/^[^-][^\n]*$/, 'expected the path of a file, not its content')
    .optional()
    .describe(
      `${description} The path is relative to the node's folder. If it begins with \`./\`, or the node is attached, it is relative to this file.`,
    )

const tlsSettings = z.strictObject({
  ca: file("The PEM file with the issuer of the server's certificate, or with that certificate if it is self-signed."),
  cert: file('The PEM file with the client certificate that Trellis presents.'),
  key: file('The PEM file with the key of `cert`, unless that file contains it.'),
  serverName: text
    .optional()
    .describe("The name in the server's certificate. Default: the host of an attached node, and otherwise any name."),
  verify: z
    .boolean()
    .optional()
    .describe("Whether Trellis verifies the server's certificate. Default: only with `ca`, and for attached nodes."),
})

const MAX_COMPARED = 32
const comparedRequest = z.strictObject({
  ...requestFields,
  value: expression('What is compared, if the answer has fields that may differ. Default: the whole answer.'),
  kept: z
    .boolean()
    .optional()
    .describe(
      'Set `false` if a node drops this answer earlier than the block, as with a past state. Its errors then do not fail a run. Default: `true`.',
    ),
})

export const apiSettings = z.strictObject({
  standard: z
    .enum(standardApis)
    .optional()
    .describe(
      'The standard API that the client serves. Without it, `head` and one of `block` and `blocks` map its API. With it, they only replace single fields, but never `height`, `hash` or `parent`. Their expressions then read the block at `$height` and `$hash` (from `eth_getBlockByHash`, `getblock`, `block` or `/eth/v2/beacon/blocks`), unless they have a request of their own.',
    ),
  url: text
    .optional()
    .describe(
      'Where the client serves its API: an http or https URL, with a user and a password if it needs them. All requests keep the query of this URL. Default: `http://{host}:{port.api}`.',
    ),
  headers: z
    .record(z.string().regex(/^[\w-]{1,128}$/, 'expected the name of an HTTP header'), text)
    .optional()
    .describe('HTTP headers of every request.'),
  tls: tlsSettings.optional().describe('The certificates for an https URL.'),
  cookieFile: file('The file in which the client writes `user:password`. Trellis reads it for each request.'),
  startingBlocks: z
    .boolean()
    .optional()
    .describe(
      "With `standard: bitcoin` on regtest: Trellis gives every node the same 101 first blocks, and its transactions spend their coins. Default: the node's wallet pays.",
    ),
  notReady: expression(
    'A JSONata expression that is true for an answer which means that the client is not ready yet. It applies to every request. With `standard`, it tests only the answer to `eth_syncing`, `getblockchaininfo`, `status` or `/eth/v1/node/syncing`.',
  ),
  head: z
    .strictObject({ ...requestFields, ...headFields })
    .optional()
    .describe('The request for the head, and JSONata expressions that take its fields from the answer.'),
  block: z
    .strictObject({ ...requestFields, absent, ...blockFields })
    .optional()
    .describe('The request for the block of the main chain at `$height`, and expressions for its fields.'),
  blocks: z
    .strictObject({
      ...requestFields,
      absent,
      each: expression('The list of blocks in the answer. The other expressions get one block. Default: the answer.'),
      ...blockFields,
    })
    .optional()
    .describe('The request for the blocks from `$from` to `$to`, at most `$limit`, and expressions for their fields.'),
  compare: z
    .record(z.string().regex(/^[\w-]{1,63}$/, 'expected a name of letters, digits and dashes'), comparedRequest)
    .refine(all => Object.keys(all).length <= MAX_COMPARED, `may have at most ${MAX_COMPARED} requests`)
    .optional()
    .describe(
      'Requests about the block at `$height` with `$hash`, by names of your choice. Their whole answers must be the same on every node and at every time. With `standard`, they are sent besides the usual ones.',
    ),
})
export type ApiSettings = z.infer<typeof apiSettings>

export const submitRequest = z.strictObject({
  ...requestFields,
  id: expression(
    'The id of the transaction, as blocks list it. If it is computed from `$transaction` alone, it is also known after a timeout. Default: the answer.',
  ),
  refused: expression(
    'True for an answer which says that the transaction will never be executed. It also gets `$status` and the `$error` of JSON-RPC. Default: HTTP 400, 413, 422 or 429. After any other error the outcome is unknown.',
  ),
  full: expression(
    'True for an answer which says that the mempool is full. Default: an error with the words `pool is full`.',
  ),
  height: expression(
    'The height at which the transaction was executed, for a node that answers only then. `promises.freshReads` needs it.',
  ),
})
export type SubmitRequest = z.infer<typeof submitRequest>

export const lookupRequest = z.strictObject({
  ...requestFields,
  absent: expression(
    'True for an answer which says that the node does not know the transaction. Default: HTTP 404, or `null`.',
  ),
  height: expression('The height of its block, or `null` while it is pending. Default: `height`.'),
  hash: expression('The hash of its block.'),
  failed: expression('True if its execution failed, and false if it succeeded.'),
})
export type LookupRequest = z.infer<typeof lookupRequest>

export const readRequest = z.strictObject({
  ...requestFields,
  absent: expression('True for an answer which says that the key does not exist. Default: HTTP 404, or `null`.'),
  value: expression('The value as `exec.submit` got it in `$value`, or `null`. Default: the answer.'),
})
export type ReadRequest = z.infer<typeof readRequest>

export const produceRequest = z.strictObject({
  ...requestFields,
  when: expression('The request is sent only while this is true, for example while the node is the leader.'),
  hash: expression('The hash of the new block. Default: the answer, if that is a hash or a list with one.'),
})
export type ProduceRequest = z.infer<typeof produceRequest>

/** The values that each request gets, as `$name` in expressions and as `{name}` in other texts. */
export const requestVariables = {
  head: [],
  block: ['height'],
  blocks: ['from', 'to', 'limit'],
  compare: ['height', 'hash'],
  produce: ['height', 'mark'],
} as const

/**
 * Returns the values that the requests of the workload get. In these requests, `{id}` and `{key}` hide the node's
 * placeholders of the same names.
 */
export const walletVariables = ({ read }: { readonly read?: unknown }) => ({
  submit: ['transaction', ...(read ? ['key', 'value'] : [])],
  lookup: ['id'],
  read: ['key'],
})

/** Returns whether a text in a request is an expression. */
export const isExpression = (value: unknown): value is string => typeof value === 'string' && value.startsWith('$')

/** Returns `exec.api` in its long form. */
export const apiSettingsOf = (api: StandardApi | ApiSettings | undefined): ApiSettings =>
  typeof api === 'string' ? { standard: api } : (api ?? {})

/** Returns the settings with the path of each file replaced. */
export function mapApiFiles(api: ApiSettings, replace: (path: string) => string): ApiSettings {
  const tls = { ...api.tls }
  for (const field of ['ca', 'cert', 'key'] as const) if (tls[field]) tls[field] = replace(tls[field])
  return { ...api, ...(api.tls && { tls }), ...(api.cookieFile && { cookieFile: replace(api.cookieFile) }) }
}

/** Returns the URL of a request's path. `prefix` goes before an absolute path, and the query of `base` is kept. */
export function mappedUrl(base: string, prefix: string, path: string): string {
  const { origin, search } = new URL(base)
  const url = new URL(path.startsWith('/') ? `${prefix}${path}` : path, base)
  if (url.origin !== origin) return url.href
  const kept = search
    .slice(1)
    .split('&')
    .filter(pair => !url.searchParams.has(pair.replace(/=.*/, '')))
  if (path !== '') url.search = [...kept, url.search.slice(1)].filter(Boolean).join('&')
  return url.href
}
