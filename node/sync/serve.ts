// Serves the sync requests of peers. It decodes a request, charges it to the peer's rate limits, reads the data, and
// yields the frames of the answer.
import { encodeCertificate, encodeHeaders, encodeTransaction } from '../chain/index.ts'
import { DecodeError } from '../chain/ssz.ts'
import type { Certificate, Hash, Millis, SignedHeader, SignedTransaction } from '../chain/types.ts'
import { isInFilter, isPoolFilter } from '../gossip/pool-filter.ts'
import { type PeerId, RequestRefused } from '../port/stack.ts'
import {
  HEADERS_PER_FRAME,
  MAX_BODIES_ANSWER_BYTES,
  MAX_CERTIFICATES_PER_ANSWER,
  MAX_POOL_ANSWER_BYTES,
  MAX_POOL_REQUEST,
} from './bounds.ts'
import type { LimitVerdict, RequestLimits, ServedMethod } from './limits.ts'
import {
  decodeBodiesRequest,
  decodeFinalityRequest,
  decodeHeadersRequest,
  decodePoolRequest,
  decodeStatus,
  encodeBodyFrame,
  encodeStatus,
  type Status,
} from './messages.ts'
import type { SyncOffence } from './offences.ts'
import { decodeProofRequest, type ProofRequest } from './proofs.ts'
import type { ReputationBudget } from './reputation-budget.ts'
import { decodeSnapshotRequest, type SnapshotRequest } from './snapshot/messages.ts'

type Eventually<T> = T | Promise<T>

/** What the server reads of the node. */
export interface ServeReaders {
  status(): Status
  /** Returns at most `max` headers after the first locator entry that is on our main chain, oldest first. */
  headersAfter(locator: readonly Hash[], max: number): Eventually<readonly SignedHeader[]>
  /** Returns the encoded body of any stored block. A light node lacks this method. */
  body?(hash: Hash): Eventually<Uint8Array | undefined>
  /** Certificates of checkpoints above the height, lowest first. */
  certificates(fromHeight: number, max: number): Eventually<readonly Certificate[]>
  /** Returns a transaction of the pool. */
  transaction(id: Hash): SignedTransaction | undefined
  /** Returns at most `max` of the pool's best transactions. */
  bestTransactions(max: number): Iterable<SignedTransaction>
  /** Returns the encoded proof, or undefined if we cannot give it. A light node lacks this method. */
  prove?(request: ProofRequest): Eventually<Uint8Array | undefined>
  /** Returns an encoded part of a snapshot, or undefined if we do not have it. A light node lacks this method. */
  snapshot?(request: SnapshotRequest): Eventually<Uint8Array | undefined>
}

export interface ServeContext {
  readonly readers: ServeReaders
  readonly limits: RequestLimits
  readonly reputation?: ReputationBudget | undefined
  readonly now: () => Millis
  punish(peer: PeerId, offence: SyncOffence): void
  /** Takes the peer's status; false when the peer is on another network. */
  onStatus(peer: PeerId, status: Status): boolean
}

/** Yields the frames of the answer. Every method is limited in items and bytes. @throws RequestRefused */
export async function* serve(
  context: ServeContext,
  method: ServedMethod,
  bytes: Uint8Array,
  from: PeerId,
): AsyncGenerator<Uint8Array> {
  for await (const frame of answer(context, method, bytes, from)) {
    context.limits.chargeBytes(from, frame.length, context.now())
    context.reputation?.sent(from, method, frame.length, context.now())
    yield frame
    const verdict = method === 'bodies' ? byReputation(context, from, method) : undefined
    if (verdict?.kind !== 'limited') continue
    // The client requests the remaining bodies again. It counts as a refusal, or a flood at the budget's pace would
    // never end.
    if (verdict.punish) context.punish(from, 'sync-rate-limited')
    return
  }
}

function answer(
  context: ServeContext,
  method: ServedMethod,
  bytes: Uint8Array,
  from: PeerId,
): AsyncIterable<Uint8Array> | Iterable<Uint8Array> {
  const { readers } = context
  const request = <T>(decode: (bytes: Uint8Array) => T, cost: (value: T) => number): T => {
    const value = decoded(context, from, bytes, decode)
    pay(context, from, method, cost(value))
    return value
  }
  switch (method) {
    case 'status': {
      const theirs = request(decodeStatus, () => 1)
      // Our own status is sent in either case, so that the other side finds the same reason.
      const frame = encodeStatus(readers.status())
      context.onStatus(from, theirs)
      return [frame]
    }
    case 'headers': {
      const { locator, max } = request(decodeHeadersRequest, value => value.max)
      return headerFrames(readers, locator, max)
    }
    case 'bodies': {
      const hashes = request(decodeBodiesRequest, value => value.length)
      const { body } = readers
      if (!body) throw new RequestRefused('unknown', 'a light node has no bodies: ask a full node')
      return bodyFrames(body, hashes)
    }
    case 'finality': {
      const height = request(decodeFinalityRequest, () => MAX_CERTIFICATES_PER_ANSWER)
      return certificateFrames(readers, height)
    }
    case 'pool': {
      if (isPoolFilter(bytes)) {
        pay(context, from, method, MAX_POOL_REQUEST)
        return transactionFrames(
          [...readers.bestTransactions(MAX_POOL_REQUEST)].filter(best => !isInFilter(bytes, best)),
        )
      }
      const ids = request(decodePoolRequest, value => value.length || MAX_POOL_REQUEST)
      return transactionFrames(
        ids.length === 0 ? readers.bestTransactions(MAX_POOL_REQUEST) : ids.map(id => readers.transaction(id)),
      )
    }
    case 'proofs': {
      const wanted = request(decodeProofRequest, () => 1)
      const { prove } = readers
      if (!prove) throw new RequestRefused('unknown', 'a light node serves no proofs: ask a full node')
      return frameIfAny(() => prove(wanted))
    }
    case 'snapshot': {
      const wanted = request(decodeSnapshotRequest, () => 1)
      const { snapshot } = readers
      if (!snapshot) throw new RequestRefused('unknown', 'a light node serves no snapshots: ask a full node')
      return frameIfAny(() => snapshot(wanted))
    }
  }
}

async function* headerFrames(readers: ServeReaders, locator: readonly Hash[], max: number): AsyncGenerator<Uint8Array> {
  const headers = (await readers.headersAfter(locator, max)).slice(0, max)
  for (let i = 0; i < headers.length; i += HEADERS_PER_FRAME)
    yield encodeHeaders(headers.slice(i, i + HEADERS_PER_FRAME))
}

async function* bodyFrames(
  bodyOf: NonNullable<ServeReaders['body']>,
  hashes: readonly Hash[],
): AsyncGenerator<Uint8Array> {
  let sent = 0
  for (const hash of hashes) {
    if (sent >= MAX_BODIES_ANSWER_BYTES) return
    const body = await bodyOf(hash)
    sent += body?.length ?? 0
    yield encodeBodyFrame(body)
  }
}

async function* certificateFrames(readers: ServeReaders, fromHeight: number): AsyncGenerator<Uint8Array> {
  const certificates = await readers.certificates(fromHeight, MAX_CERTIFICATES_PER_ANSWER)
  for (const certificate of certificates.slice(0, MAX_CERTIFICATES_PER_ANSWER)) yield encodeCertificate(certificate)
}

function* transactionFrames(found: Iterable<SignedTransaction | undefined>): Generator<Uint8Array> {
  let count = 0
  let sent = 0
  for (const transaction of found) {
    if (!transaction) continue
    if (count++ >= MAX_POOL_REQUEST || sent >= MAX_POOL_ANSWER_BYTES) return
    const frame = encodeTransaction(transaction)
    sent += frame.length
    yield frame
  }
}

async function* frameIfAny(read: () => Eventually<Uint8Array | undefined>): AsyncGenerator<Uint8Array> {
  const frame = await read()
  if (frame) yield frame
}

function decoded<T>(context: ServeContext, from: PeerId, bytes: Uint8Array, decode: (bytes: Uint8Array) => T): T {
  try {
    return decode(bytes)
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    context.punish(from, 'sync-malformed-request')
    throw new RequestRefused('malformed', error.message)
  }
}

/** Charges `cost` items to the peer's rate limit. @throws RequestRefused if that or the shared budget is used up */
function pay(context: ServeContext, from: PeerId, method: ServedMethod, cost: number): void {
  const verdict = byReputation(context, from, method) ?? context.limits.charge(from, method, cost, context.now())
  if (verdict.kind === 'allowed') return
  if (verdict.punish) context.punish(from, 'sync-rate-limited')
  throw new RequestRefused('rate-limited', `${method}: try again in ${verdict.retryAfterMs} ms`)
}

/**
 * Returns a refusal if the peer depends on the budget that peers with a bad reputation share, and that is used up.
 * Others may have spent it, so only a flooding peer is punished for asking again.
 */
function byReputation(
  { reputation, limits, now }: ServeContext,
  from: PeerId,
  method: ServedMethod,
): LimitVerdict | undefined {
  const waitMs = reputation?.waitMs(from, method, now())
  if (!reputation || !waitMs) return undefined
  return {
    kind: 'limited',
    retryAfterMs: Math.ceil(waitMs),
    punish: reputation.isFlooding(from) && limits.refused(from, now()),
  }
}
