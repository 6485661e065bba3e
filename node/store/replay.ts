// Restores from the store what the chain no longer has in memory: states, by executing stored blocks again, and the
// bodies of merged blocks.
import {
  type Bodies,
  type Chain,
  decodeBody,
  decodeHeader,
  type Hash,
  type MissingBodies,
  type SignedTransaction,
  transactionId,
} from '../chain/index.ts'
import type { Store } from './store.ts'

/**
 * Computes the states that lead to a block from stored bodies. Returns undefined on success, and otherwise the first
 * block that is missing or breaks a rule.
 */
export async function replayTo(chain: Chain, store: Store, hash: Hash): Promise<Hash | undefined> {
  for (const missing of chain.missingStates(hash)) {
    const header = await store.header(missing)
    const body = await store.body(missing)
    if (header === undefined || body === undefined) return missing
    const checked = chain.checkBody({ header: decodeHeader(header), transactions: decodeBody(body) })
    if (checked.kind === 'invalid') return missing
    const result = await withBodies(store, bodies => chain.replay(checked.block, bodies))
    if (result.kind !== 'replayed') return missing
  }
  return undefined
}

/** Runs a step of the chain, and again with bodies from the store when it needs them. */
export async function withBodies<R extends { readonly kind: string }>(
  store: Store,
  step: (bodies?: Bodies) => R | MissingBodies,
): Promise<R | MissingBodies> {
  const first = step()
  if (first.kind !== 'missing-bodies') return first
  const bodies = new Map<Hash, readonly SignedTransaction[]>()
  for (const hash of (first as MissingBodies).bodies) {
    const body = await store.body(hash)
    if (body !== undefined) bodies.set(hash, decodeBody(body))
  }
  return step(bodies)
}

/**
 * Returns the transactions that a main-chain block executed: those of merged blocks that still applied, and then its
 * own.
 */
export async function executedBy(chain: Chain, store: Store, hash: Hash): Promise<readonly SignedTransaction[]> {
  const inBody = await bodyOf(store, hash)
  const record = chain.get(hash)
  if (record === undefined || record.merged.length === 0) return inBody
  await replayTo(chain, store, record.parent)
  const result = await withBodies(store, bodies => chain.absorbed(hash, bodies))
  if (result.kind !== 'absorbed')
    throw new Error(`the blocks that block ${hash} merged cannot be executed again: ${result.kind}`)
  return [...result.transactions, ...inBody]
}

/**
 * Works like `executedBy` for a block that has just left the main chain, which finality may have removed from memory.
 */
export async function revertedWith(store: Store, hash: Hash, domain: Uint8Array) {
  return (await storedExecutions(store, hash, domain, true)) ?? (await bodyOf(store, hash))
}

/**
 * Reads from the store the transactions that a block executed. `merges` says that the block may have merged side
 * blocks, as in a DAG. Returns undefined if a body is missing, or if such a block was never on the main chain.
 */
export async function storedExecutions(
  store: Store,
  hash: Hash,
  domain: Uint8Array,
  merges: boolean,
): Promise<readonly SignedTransaction[] | undefined> {
  if (!merges) return await store.body(hash).then(body => body && decodeBody(body))
  const ids = await store.executedBy(hash)
  if (ids === undefined) return undefined
  const found = new Map<Hash, SignedTransaction>()
  for (const block of [...(await store.mergedBy(hash)), hash])
    for (const signed of await bodyOf(store, block)) found.set(transactionId(signed, domain), signed)
  const executed = ids.map(id => found.get(id))
  return executed.every(signed => signed !== undefined) ? executed : undefined
}

async function bodyOf(store: Store, hash: Hash): Promise<readonly SignedTransaction[]> {
  const body = await store.body(hash)
  return body === undefined ? [] : decodeBody(body)
}
