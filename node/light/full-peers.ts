// Fetches from full peers what a light node does not keep, and accepts only what its headers prove. Peers are asked one
// after the other; one that lies is penalised.
import {
  type Account,
  type Block,
  type Chain,
  DecodeError,
  decodeBody,
  decodeHeader,
  fromHex,
  type Hash,
  type SignedHeader,
  verifyAccountProof,
  verifyTransactionProof,
} from '../chain/index.ts'
import type { Method, PeerId, Stack } from '../port/stack.ts'
import type { Store } from '../store/store.ts'
import { baseHeightOf, decodeBodyFrame, encodeBodiesRequest, type Status } from '../sync/messages.ts'
import type { SyncOffence } from '../sync/offences.ts'
import { decodeAccountProof, decodeInclusion, encodeProofRequest } from '../sync/proofs.ts'
import { isLight } from '../syncer/contacts.ts'

/** A request fails after this many peers were asked. */
const MAX_ASKED_FULL_PEERS = 8
/** A proof is one small frame; a body may take some of them. */
const TIMEOUT_MS = 3_000

/** The most requests in progress at one time. Further clients get the error `busy`. */
const MAX_QUESTIONS = 64

/** No peer gave an answer that could be checked. */
export class UnprovenError extends Error {
  constructor(message: string) {
    super(`${message}: try again in a moment`)
    this.name = 'Unproven'
  }
}

export interface FullPeersParts {
  readonly chain: Chain
  readonly store: Store
  readonly stack: Pick<Stack, 'request' | 'peers'>
  /** The newest status of a peer; null before the handshake. */
  readonly statusOf: (peer: PeerId) => Status | null
  readonly offended: (peer: PeerId, offence: SyncOffence) => void
}

/** `wrong`: the peer answered what its header refutes. `unknown`: it has no answer, or one that we cannot check. */
type Answer<T> = { readonly proved: T } | 'wrong' | 'unknown'

export interface BlockPosition {
  readonly hash: Hash
  readonly height: number
}

export class FullPeers {
  readonly #parts: FullPeersParts
  #questions = 0

  constructor(parts: FullPeersParts) {
    this.#parts = parts
  }

  /** Returns the account at the head, with the head that it was proved against. @throws UnprovenError */
  async account(address: Hash): Promise<{ readonly account: Account; readonly head: BlockPosition }> {
    const { chain } = this.#parts
    const found = await this.#ask(`account ${address}`, 'proofs', 'sync-wrong-proof', () => {
      // Each peer is asked about the head of that moment: it may have left the old one.
      const { hash, height, header } = chain.head
      return {
        request: encodeProofRequest({ kind: 'account', address, block: hash }),
        read: async frame => {
          const account = verifyAccountProof(header.message.stateRoot, fromHex(address), decodeAccountProof(frame))
          return account ? { proved: { account, head: { hash, height } } } : 'wrong'
        },
      }
    })
    if (!found) throw new UnprovenError(`no full peer proved account ${address}`)
    return found
  }

  /**
   * Finds the main-chain block with the transaction. Returns undefined if no peer knows of one.
   * @throws UnprovenError if no peer answers.
   */
  transaction(id: Hash): Promise<BlockPosition | undefined> {
    const request = encodeProofRequest({ kind: 'transaction', id })
    return this.#ask(`transaction ${id}`, 'proofs', 'sync-wrong-proof', () => ({
      request,
      read: async frame => {
        const { block, proof } = decodeInclusion(frame)
        const header = await this.#mainHeader(block)
        // The peer may be a block ahead, or on the other side of a fork.
        if (!header) return 'unknown'
        const { bodyRoot, height } = header.message
        return verifyTransactionProof(bodyRoot, fromHex(id), proof) ? { proved: { hash: block, height } } : 'wrong'
      },
    }))
  }

  /**
   * Fetches the body of a known header. Returns undefined if no peer has it. @throws UnprovenError if no peer answers.
   */
  body(hash: Hash, header: SignedHeader): Promise<Block['transactions'] | undefined> {
    const request = encodeBodiesRequest([hash])
    return this.#ask(`the body of ${hash}`, 'bodies', 'sync-wrong-body', () => ({
      request,
      read: async frame => {
        const bytes = decodeBodyFrame(frame)
        if (!bytes) return 'unknown'
        const transactions = decodeBody(bytes)
        return this.#parts.chain.checkBody({ header, transactions }).kind === 'ok' ? { proved: transactions } : 'wrong'
      },
    }))
  }

  /** Returns the stored header with this hash if it is on our main chain. */
  async #mainHeader(hash: Hash): Promise<SignedHeader | undefined> {
    const { store } = this.#parts
    const bytes = await store.header(hash)
    const header = bytes && decodeHeader(bytes)
    return header && (await store.mainAt(header.message.height)) === hash ? header : undefined
  }

  /**
   * Asks full peers in turn, and returns the first answer that is proved, or undefined if peers answered and none could
   * prove it. `question` makes the request for each peer, and a peer with a false answer is reported for `lie`.
   * @throws UnprovenError if no peer answers.
   */
  async #ask<T>(
    what: string,
    method: Method,
    lie: SyncOffence,
    question: () => { readonly request: Uint8Array; readonly read: (frame: Uint8Array) => Promise<Answer<T>> },
  ): Promise<T | undefined> {
    if (this.#questions >= MAX_QUESTIONS)
      throw new UnprovenError(`${MAX_QUESTIONS} requests to full peers are in progress`)
    this.#questions++
    let answered = false
    try {
      for (const peer of this.#candidates()) {
        const { request, read } = question()
        const answer = await this.#answer(peer, method, request, read)
        if (answer === 'wrong') this.#parts.offended(peer, lie)
        else if (answer === 'unknown') answered = true
        else if (answer !== 'silent') return answer.proved
      }
    } finally {
      this.#questions--
    }
    if (!answered) throw new UnprovenError(`no full peer proved ${what}`)
    return undefined
  }

  /** Sends the request to one peer, and checks its first frame with `read`. `silent` means that the request failed. */
  async #answer<T>(
    peer: PeerId,
    method: Method,
    request: Uint8Array,
    read: (frame: Uint8Array) => Promise<Answer<T>>,
  ): Promise<Answer<T> | 'silent'> {
    try {
      for await (const frame of this.#parts.stack.request(peer, method, request, { timeoutMs: TIMEOUT_MS }))
        return await read(frame)
      return 'unknown'
    } catch (error) {
      return error instanceof DecodeError ? 'wrong' : 'silent'
    }
  }

  /**
   * Lists the full peers to ask. They are ordered by whether they have our head, by their oldest block, and by latency.
   */
  #candidates(): PeerId[] {
    const { chain, stack, statusOf } = this.#parts
    const known = stack.peers().flatMap(({ id, latencyMs }) => {
      const status = statusOf(id)
      if (!status || isLight(status)) return []
      return [
        {
          id,
          behind: status.head.height < chain.head.height ? 1 : 0,
          base: baseHeightOf(status),
          latencyMs: latencyMs ?? 1_000,
        },
      ]
    })
    known.sort((a, b) => a.behind - b.behind || a.base - b.base || a.latencyMs - b.latencyMs)
    return known.slice(0, MAX_ASKED_FULL_PEERS).map(({ id }) => id)
  }
}
