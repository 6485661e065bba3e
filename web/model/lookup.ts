// Looks up a height, a hash or an address for the page's search field. It first lets the page's light node prove the
// item, and then asks full nodes. Each result says whether it was proven or only reported.
import * as z from 'zod/mini'
import type { NodeResponse } from '../../sdk/driver.ts'

const hex = z.string().check(z.maxLength(256))
const count = z.number()
/** The page shows these fields of the answers in runtime/http/view.ts. */
const itemSchema = z.union([
  z.object({
    kind: z.literal('block'),
    hash: hex,
    height: count,
    parents: z.readonly(z.array(hex)),
    timestamp: count,
    producer: hex,
    canonical: z.boolean(),
    finalized: z.boolean(),
    transactions: z.array(hex),
  }),
  z.object({ kind: z.literal('transaction'), id: hex, state: z.literal('pending') }),
  z.object({
    kind: z.literal('transaction'),
    id: hex,
    state: z.literal('included'),
    block: hex,
    height: count,
    finalized: z.boolean(),
    /** Only the light node adds it, from the body of the block. */
    transfer: z.optional(z.object({ sender: hex, recipient: hex, amount: count })),
  }),
  z.object({
    kind: z.literal('account'),
    address: hex,
    balance: count,
    nonce: count,
    head: z.object({ hash: hex, height: count }),
  }),
])
export type LookupItem = z.infer<typeof itemSchema>

export interface LookupResult {
  readonly item: LookupItem
  /** This node reported the item without a proof. It is null if the light node verified the item. */
  readonly reportedBy: string | null
}

export interface LookupParts {
  readonly nodes: readonly string[]
  readonly prove: (query: string | number) => Promise<LookupItem | undefined>
  readonly read: (node: string, path: string) => Promise<NodeResponse>
}

/**
 * Up to this many nodes are asked without proofs. One is not enough, because only those that were on an abandoned
 * branch have its blocks.
 */
const MAX_ASKED = 8

/**
 * Returns what was found for the text, which may be nothing. For a height, it returns the block of each chain.
 * @throws Error for bad input, or when no node answers
 */
export async function lookUp(text: string, parts: LookupParts): Promise<LookupResult[]> {
  const query = queryOf(text)
  const item = await parts.prove(query)
  const verified = item ? [{ item, reportedBy: null }] : []
  // Every unknown hash is also the address of an empty account.
  const isEmpty = item?.kind === 'account' && item.balance === 0 && item.nonce === 0
  if (typeof query === 'number') return distinct([...verified, ...(await reports(['block'], query, parts))])
  if (item && !isEmpty) return verified
  const reported = await reports(isEmpty ? ['block', 'transaction'] : ['block', 'transaction', 'account'], query, parts)
  return [...reported, ...verified].slice(0, 1)
}

function queryOf(text: string): string | number {
  const query = text.trim().toLowerCase()
  if (/^\d{1,15}$/.test(query)) return Number(query)
  if (/^(0x)?[0-9a-f]{64}$/.test(query)) return query.slice(-64)
  throw new Error('enter a height, or the 64 hex digits of a block, a transaction or an account')
}

/** Asks several nodes for an item of each kind, without proofs. @throws Error if no request succeeds */
async function reports(
  kinds: readonly LookupItem['kind'][],
  query: string | number,
  { nodes, read }: LookupParts,
): Promise<LookupResult[]> {
  const ask = async (node: string, kind: LookupItem['kind']): Promise<LookupResult[]> => {
    const { status, text } = await read(node, `/v1/${kind}s/${query}`)
    if (status === 404) return []
    const item = status === 200 && itemSchema.safeParse({ ...JSON.parse(text), kind }).data
    if (!item) throw new Error(`the answer of ${node} (status ${status}) is not a valid ${kind}`)
    return [{ item, reportedBy: node }]
  }
  const answers = await Promise.allSettled(
    kinds.flatMap(kind => nodes.slice(0, MAX_ASKED).map(node => ask(node, kind))),
  )
  if (answers.every(answer => answer.status === 'rejected')) throw answers[0]?.reason ?? new Error('no node is ready')
  return answers.flatMap(answer => (answer.status === 'fulfilled' ? answer.value : []))
}

/** Keeps the first result for each block. */
const distinct = (results: readonly LookupResult[]): LookupResult[] =>
  [...Map.groupBy(results, ({ item }) => item.kind === 'block' && item.hash).values()].flatMap(same => same.slice(0, 1))
