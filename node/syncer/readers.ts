// What this node serves to synchronising peers: from memory first, older blocks from the store.
import {
  type Chain,
  type Checkpoint,
  decodeBody,
  decodeHeader,
  encodeVote,
  fromHex,
  type Hash,
  MAX_HEADERS,
  proveAccount,
  proveTransaction,
  type SignedHeader,
  selectedParent,
  toHex,
} from '../chain/index.ts'
import type { Pool } from '../chain/pool.ts'
import type { Store } from '../store/store.ts'
import { encodeAccountProof, encodeInclusion, type ProofRequest } from '../sync/proofs.ts'
import type { ServeReaders } from '../sync/serve.ts'
import { SnapshotServer } from './snapshot-server.ts'

export function serveReaders(chain: Chain, store: Store, pool: Pool): Omit<ServeReaders, 'status'> {
  const snapshots = new SnapshotServer(chain, store)
  return {
    ...serveHeaders(chain, store),
    body: hash => store.body(hash),
    transaction: id => pool.get(id),
    bestTransactions: max => pool.select(address => chain.account(address), chain.genesis.maxBlockBytes).take(max),
    snapshot: request => snapshots.answer(request),
    prove: request => {
      if (request.kind === 'account') return accountProof(chain, request)
      if (request.kind === 'transaction') return transactionProof(chain, store, request.id)
      const vote = chain.lastVoteOf(request.validator)
      return vote && encodeVote(vote)
    },
  }
}

/** Serves headers and certificates, which is all that a light node has. */
export function serveHeaders(chain: Chain, store: Store): Omit<ServeReaders, 'status'> {
  return {
    headersAfter: async (locator, max) => {
      const fromMemory = chain.headersAfter(locator, max)
      return fromMemory.length > 0 ? fromMemory : await storedHeadersAfter(chain, store, locator, max)
    },
    certificates: (fromHeight, max) =>
      chain
        .certificates()
        .filter(({ vote }) => vote.target.height > fromHeight)
        .slice(0, max),
    transaction: () => undefined,
    bestTransactions: () => [],
  }
}

function accountProof(chain: Chain, { address, block }: ProofRequest & { kind: 'account' }): Uint8Array | undefined {
  const state = chain.stateAt(block)
  return state && encodeAccountProof(proveAccount(state, fromHex(address)))
}

async function transactionProof(chain: Chain, store: Store, id: Hash): Promise<Uint8Array | undefined> {
  const block = await store.blockOf(id)
  const [header, body] = block === undefined ? [] : await Promise.all([store.header(block), store.body(block)])
  if (block === undefined || !header || !body) return undefined
  // The block may have left the main chain since.
  if ((await store.mainAt(decodeHeader(header).message.height)) !== block) return undefined
  const proof = proveTransaction(decodeBody(body), id, chain.domain)
  return proof && encodeInclusion({ block, proof })
}

/** Reads headers from the store, for a peer so far behind that the shared block is no longer in memory. */
async function storedHeadersAfter(
  chain: Chain,
  store: Store,
  locator: readonly Hash[],
  max: number,
): Promise<SignedHeader[]> {
  if (locator.includes(chain.head.hash)) return []
  const start = await sharedBlock(chain, store, locator)
  if (start === undefined) return []
  const hashes = await store.mainRange(start.height + 1, Math.min(max, MAX_HEADERS))
  const headers: SignedHeader[] = []
  let parent = start.hash
  for (const hash of hashes) {
    const bytes = await store.header(hash)
    const header = bytes && decodeHeader(bytes)
    // A reorg between two reads would make a list that does not link, which is an offence.
    if (header === undefined || toHex(selectedParent(header.message)) !== parent) break
    headers.push(header)
    parent = hash
  }
  return headers
}

async function sharedBlock(chain: Chain, store: Store, locator: readonly Hash[]): Promise<Checkpoint | undefined> {
  for (const hash of locator) {
    if (hash === chain.genesisHash) return { hash, height: 0 }
    const bytes = await store.header(hash)
    if (bytes === undefined) continue
    const { height } = decodeHeader(bytes).message
    if ((await store.mainAt(height)) === hash) return { hash, height }
  }
  return undefined
}
