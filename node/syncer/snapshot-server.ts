// Serves the parts of a snapshot from the chain and the store. Nothing is prepared: a state is immutable, and is cut
// on request.
import { RecentMap } from '../../foundation/bounded-map.ts'
import { finalizes } from '../chain/finality.ts'
import { type Chain, decodeHeader, encodeCertificate, encodeHeaders, type Hash, type State } from '../chain/index.ts'
import { stateChunkAt } from '../chain/state/state-chunks.ts'
import type { Store } from '../store/store.ts'
import { MAX_HEADERS_PER_ANSWER } from '../sync/bounds.ts'
import { encodeStateChunk, type SnapshotRequest } from '../sync/snapshot/messages.ts'

/** This many states stay in memory for downloads while the chain moves on. They share all unchanged accounts. */
const MAX_SERVED_STATES = 4

export class SnapshotServer {
  readonly #chain: Chain
  readonly #store: Store
  readonly #served = new RecentMap<Hash, State>(MAX_SERVED_STATES)

  constructor(chain: Chain, store: Store) {
    this.#chain = chain
    this.#store = store
  }

  /** Returns the encoded part, or undefined if this node does not have it. */
  async answer(request: SnapshotRequest): Promise<Uint8Array | undefined> {
    switch (request.kind) {
      case 'checkpoint':
        return this.#certificate()
      case 'headers':
        return await this.#headers(request.block)
      case 'state': {
        const state = this.#stateAt(request.block)
        const chunk = state && stateChunkAt(state, request.path)
        return chunk && encodeStateChunk(chunk)
      }
    }
  }

  #certificate(): Uint8Array | undefined {
    const { finalized, genesis } = this.#chain
    const certificate = this.#chain
      .certificates()
      .find(({ vote }) => vote.source.hash === finalized.hash && finalizes(vote, genesis))
    return certificate && this.#stateAt(finalized.hash) && encodeCertificate(certificate)
  }

  #stateAt(block: Hash): State | undefined {
    const state = this.#served.get(block) ?? this.#chain.stateAt(block)
    if (state) this.#served.set(block, state)
    return state
  }

  async #headers(block: Hash): Promise<Uint8Array | undefined> {
    const top = await this.#store.header(block)
    if (top === undefined) return undefined
    const { height } = decodeHeader(top).message
    const count = Math.min(height, MAX_HEADERS_PER_ANSWER)
    const hashes = await this.#store.mainRange(height - count + 1, count)
    if (hashes[count - 1] !== block) return undefined
    const headers = await Promise.all(hashes.toReversed().map(hash => this.#store.header(hash)))
    return headers.every(header => header !== undefined) ? encodeHeaders(headers.map(decodeHeader)) : undefined
  }
}
