// Restores the chain from the store at start, and saves the snapshots that make that fast.

import type { Genesis } from '../../api/configs/node-config.ts'
import { required } from '../../foundation/required.ts'
import {
  type BlockRecord,
  blockHash,
  Chain,
  DecodeError,
  decodeCertificate,
  decodeHeader,
  encodeCertificate,
  fromHex,
  GenesisError,
  type Hash,
  toHex,
  transactionId,
} from '../chain/index.ts'
import { executedBy, replayTo } from './replay.ts'
import type { MainBlock, Store } from './store.ts'

/** Without finality a snapshot is still taken once the last one is this far behind the head. */
const MAX_REPLAY_BLOCKS = 512
/** Such a snapshot lies this far below the head, which is deep enough to survive a usual reorg. */
const UNFINALIZED_DEPTH = 64

/**
 * Restores the stored chain. Headers were validated before they were stored, so only states are computed again: from
 * the last snapshots, or from genesis. Throws GenesisError, or StoreError when the store is damaged or unreadable.
 */
export function restoreChain(genesis: Genesis, store: Store): Promise<Chain> {
  return orStoreError(store, async () => {
    for (;;) {
      const chain = await readChain(genesis, store)
      const bad = await firstBad(chain, store)
      if (bad === undefined) {
        await indexMain(chain, store)
        return chain
      }
      // A crash between storing and executing left a block that breaks a rule: the chain is restored without it.
      await store.removeBlock(bad, required(chain.get(bad), 'block', bad).height)
    }
  })
}

/** Works like `restoreChain` for a node that keeps only headers, and so has no state to compute. */
export function restoreHeaders(genesis: Genesis, store: Store): Promise<Chain> {
  return orStoreError(store, async () => {
    const chain = await readChain(genesis, store)
    await indexMain(chain, store)
    return chain
  })
}

async function orStoreError<T>(store: Store, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    throw error instanceof GenesisError ? error : store.unreadable(error)
  }
}

/**
 * Replays the head, and returns the first block that fails. In a DAG it replays the other tips too, because the next
 * block merges them, and one may be what a crash left.
 */
async function firstBad(chain: Chain, store: Store): Promise<Hash | undefined> {
  const ends = chain.genesis.consensus === 'dag' ? chain.tips() : [chain.head.hash]
  for (const end of ends) {
    const bad = await replayTo(chain, store, end)
    if (bad !== undefined) return bad
  }
  return undefined
}

/** Builds the chain from the snapshot, the stored headers above it and the certificates. It executes no block. */
async function readChain(genesis: Genesis, store: Store): Promise<Chain> {
  const chain = await openChain(genesis, store)
  for await (const { hash, height } of store.blocksAbove(chain.finalized.height)) {
    const bytes = await store.header(hash)
    const header = bytes && decodeHeader(bytes)
    // LevelDB returns bytes that changed on disk as it finds them: such a header could pass for a head with any work.
    if (header && blockHash(header.message) !== hash) throw store.damaged(`the header of block ${hash} is another one`)
    const result = header && chain.insertStored(header)
    if (result?.kind === 'invalid' && result.code !== 'below-finalized') await store.removeBlock(hash, height)
  }
  const state = await store.slot('state')
  const block = await store.slot('state-block')
  if (state !== undefined && block !== undefined) chain.attachState(toHex(block), state)
  for (const certificate of decodeCertificates(await store.slot('certificates'))) chain.addCertificate(certificate)
  return chain
}

/**
 * Makes the store's index of the main chain match the chain. After a crash between storing a block and indexing it,
 * that height would be missing forever, and peers that sync from the store would stop there.
 */
async function indexMain(chain: Chain, store: Store): Promise<void> {
  const missing: MainBlock[] = []
  let at: BlockRecord | undefined = chain.head
  for (; at && at.height > 0 && (await store.mainAt(at.height)) !== at.hash; at = chain.get(at.parent)) {
    const transactions = await executedBy(chain, store, at.hash)
    missing.push({
      hash: at.hash,
      merged: at.merged,
      transactions: transactions.map(signed => transactionId(signed, chain.domain)),
    })
  }
  const oldHeight = await store.mainHeight()
  if (missing.length === 0 && oldHeight <= chain.head.height) return
  await store.setMain(chain.head.height - missing.length + 1, missing.reverse(), oldHeight)
}

async function openChain(genesis: Genesis, store: Store): Promise<Chain> {
  const snapshot = await store.slot('snapshot')
  try {
    return new Chain(genesis, {}, snapshot)
  } catch (error) {
    // For a node that has every block a snapshot only saves time: without it they are executed from genesis.
    if (snapshot === undefined || store.base > 0 || !(error instanceof DecodeError)) throw error
    return new Chain(genesis)
  }
}

/**
 * Saves what makes the next start fast: the finalized block, or a state deep below the head when finality lags far
 * behind.
 */
export class Snapshots {
  readonly #chain: Chain
  readonly #store: Store
  #height: number

  constructor(chain: Chain, store: Store) {
    this.#chain = chain
    this.#store = store
    this.#height = chain.finalized.height
  }

  /** Writes a snapshot if the chain has grown enough. Call it regularly. */
  async save(): Promise<void> {
    const { finalized, head } = this.#chain
    if (finalized.height > this.#height) {
      // Votes may finalize a block whose state has left the memory.
      if ((await replayTo(this.#chain, this.#store, finalized.hash)) !== undefined) return
      this.#height = finalized.height
      await this.#store.setSlots({ snapshot: this.#chain.snapshot() })
    } else if (head.height - this.#height >= MAX_REPLAY_BLOCKS) {
      const deep = this.#chain.mainAt(head.height - UNFINALIZED_DEPTH)
      const state = deep && this.#chain.encodeState(deep.hash)
      if (deep === undefined || state === undefined) return
      this.#height = deep.height
      await this.#store.setSlots({ state, 'state-block': fromHex(deep.hash) })
    }
  }
}

/**
 * Stores the certificates with a sync, which makes all earlier blocks durable too. Otherwise a node without peers could
 * forget what is final after a power loss.
 */
export async function saveCertificates(chain: Chain, store: Store): Promise<void> {
  const parts = chain.certificates().map(encodeCertificate)
  const bytes = new Uint8Array(parts.reduce((sum, part) => sum + 4 + part.length, 0))
  const view = new DataView(bytes.buffer)
  let offset = 0
  for (const part of parts) {
    view.setUint32(offset, part.length)
    bytes.set(part, offset + 4)
    offset += 4 + part.length
  }
  await store.setSlot('certificates', bytes, { sync: true })
}

function* decodeCertificates(bytes: Uint8Array | undefined): Generator<ReturnType<typeof decodeCertificate>> {
  if (bytes === undefined) return
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  for (let offset = 0; offset + 4 <= bytes.length;) {
    const length = view.getUint32(offset)
    yield decodeCertificate(new Uint8Array(bytes.subarray(offset + 4, offset + 4 + length)))
    offset += 4 + length
  }
}
