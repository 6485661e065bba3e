// The wire and disk form of every object: SSZ, one canonical encoding each. Decoders check the length before anything
// is allocated, refuse non-canonical offsets, trailing bytes and integers above 2^53-1, and throw DecodeError only.
// Source: the SSZ specification (ethereum/consensus-specs, ssz/simple-serialize.md).
import {
  ByteListType,
  ByteVectorType,
  ContainerType,
  ListCompositeType,
  type Type,
  UintNumberType,
  type ValueOf,
} from '@chainsafe/ssz'
import { MAX_GENESIS_ACCOUNTS, MAX_VALIDATORS } from '../../api/testnet/genesis-limits.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import {
  MAX_BLOCK_BYTES,
  MAX_BODY_BYTES,
  MAX_CERTIFICATE_BYTES,
  MAX_CHAIN_ID_BYTES,
  MAX_HEADER_BYTES,
  MAX_HEADERS,
  MAX_HEADERS_BYTES,
  MAX_PARENTS,
  MAX_PAYLOAD_BYTES,
  MAX_TRANSACTION_BYTES,
  MAX_TRANSACTIONS_PER_BLOCK,
  VOTE_BYTES,
} from './bounds.ts'
import { fromHex, toHex } from './hex.ts'
import type { Block, Certificate, Checkpoint, SignedHeader, SignedTransaction, SignedVote, Vote } from './types.ts'

const bytes32 = new ByteVectorType(32)
const bytes64 = new ByteVectorType(64)
const uint64 = new UintNumberType(8)

export const transactionType = new ContainerType({
  sender: bytes32,
  recipient: bytes32,
  amount: uint64,
  fee: uint64,
  nonce: uint64,
  payload: new ByteListType(MAX_PAYLOAD_BYTES),
})
const signedTransactionType = new ContainerType({ message: transactionType, signature: bytes64 })

export const headerType = new ContainerType({
  parents: new ListCompositeType(bytes32, MAX_PARENTS),
  height: uint64,
  timestamp: uint64,
  producer: bytes32,
  difficulty: uint64,
  ticket: bytes64,
  stateRoot: bytes32,
  bodyRoot: bytes32,
})
const signedHeaderType = new ContainerType({ message: headerType, signature: bytes64 })
export const headersType = new ListCompositeType(signedHeaderType, MAX_HEADERS)
const bodyType = new ListCompositeType(signedTransactionType, MAX_TRANSACTIONS_PER_BLOCK)
const blockType = new ContainerType({ header: signedHeaderType, transactions: bodyType })
/** The body root's leaves: one root per signed transaction. */
export const bodyRootsType = new ListCompositeType(bytes32, MAX_TRANSACTIONS_PER_BLOCK)

const checkpointType = new ContainerType({ hash: bytes32, height: uint64 })
export const voteType = new ContainerType({ source: checkpointType, target: checkpointType })
const signedVoteType = new ContainerType({ message: voteType, validator: bytes32, signature: bytes64 })
const certificateType = new ContainerType({
  vote: voteType,
  signatures: new ListCompositeType(new ContainerType({ validator: bytes32, signature: bytes64 }), MAX_VALIDATORS),
})

export const genesisType = new ContainerType({
  rules: uint64,
  chainId: new ByteListType(MAX_CHAIN_ID_BYTES),
  time: uint64,
  blockIntervalMs: uint64,
  checkpointInterval: uint64,
  quorum: new ContainerType({ numerator: uint64, denominator: uint64 }),
  maxBlockBytes: uint64,
  validators: new ListCompositeType(new ContainerType({ publicKey: bytes32, weight: uint64 }), MAX_VALIDATORS),
  accounts: new ListCompositeType(new ContainerType({ address: bytes32, balance: uint64 }), MAX_GENESIS_ACCOUNTS),
})

/**
 * The genesis of a DAG, or of a chain with execution clients. A plain chain uses `genesisType` without the field
 * `variant`, so that its genesis hash is the same as before variants were added.
 */
export const variantGenesisType = new ContainerType({ variant: new ByteListType(32), configuration: genesisType })

/** Bytes that are not the canonical encoding of the expected object. */
export class DecodeError extends Error {
  readonly code: 'malformed' | 'oversized'
  constructor(code: DecodeError['code'], message: string) {
    super(message)
    this.name = 'DecodeError'
    this.code = code
  }
}

/** Decodes bytes after checking their length. @throws DecodeError */
export function decode<T>(name: string, type: Type<T>, maxBytes: number, bytes: Uint8Array): T {
  if (bytes.length > maxBytes) {
    throw new DecodeError('oversized', `${name}: ${bytes.length} bytes, at most ${maxBytes} allowed`)
  }
  try {
    return type.deserialize(bytes)
  } catch (error) {
    throw new DecodeError('malformed', `${name}: ${(error as Error).message}`)
  }
}

/** Throws a DecodeError unless a JavaScript number holds each of the values exactly. */
function checkIntegers(name: string, ...values: number[]): void {
  for (const value of values) {
    if (!Number.isSafeInteger(value)) throw new DecodeError('malformed', `${name}: integer above 2^53-1`)
  }
}

function checkTransactionIntegers({ message }: SignedTransaction): void {
  checkIntegers('transaction', message.amount, message.fee, message.nonce)
}

function checkHeaderIntegers({ message }: SignedHeader): void {
  checkIntegers('header', message.height, message.timestamp, message.difficulty)
}

type VoteValue = ValueOf<typeof voteType>

/** Converts a vote to its SSZ value, which has the hashes as bytes. */
export function voteValue(vote: Vote): VoteValue {
  const checkpoint = ({ hash, height }: Checkpoint) => ({ hash: fromHex(hash), height })
  return { source: checkpoint(vote.source), target: checkpoint(vote.target) }
}

function voteOf(value: VoteValue): Vote {
  checkIntegers('vote', value.source.height, value.target.height)
  return {
    source: { hash: toHex(value.source.hash), height: value.source.height },
    target: { hash: toHex(value.target.hash), height: value.target.height },
  }
}

// The value types of ssz are mutable; ours are read-only views of the same shape.
const writable = <T>(value: unknown): T => value as T

export const encodeTransaction = (signed: SignedTransaction): Uint8Array => signedTransactionType.serialize(signed)
/** Throws DecodeError. */
export function decodeTransaction(bytes: Uint8Array): SignedTransaction {
  const signed = decode('transaction', signedTransactionType, MAX_TRANSACTION_BYTES, bytes)
  checkTransactionIntegers(signed)
  return signed
}

export const encodeHeader = (header: SignedHeader): Uint8Array => signedHeaderType.serialize(writable(header))
/** Throws DecodeError. */
export function decodeHeader(bytes: Uint8Array): SignedHeader {
  const header = decode('header', signedHeaderType, MAX_HEADER_BYTES, bytes)
  checkHeaderIntegers(header)
  return header
}

export const encodeHeaders = (headers: readonly SignedHeader[]): Uint8Array => headersType.serialize(writable(headers))
/** Throws DecodeError. */
export function decodeHeaders(bytes: Uint8Array): readonly SignedHeader[] {
  const headers = decode('headers', headersType, MAX_HEADERS_BYTES, bytes)
  for (const header of headers) checkHeaderIntegers(header)
  return headers
}

/**
 * The bytes of bodies, which must not change. The encoding is canonical, so they are stored and forwarded as they are.
 */
const bodyBytes = new WeakMap<readonly SignedTransaction[], Uint8Array>()

export function encodeBody(body: readonly SignedTransaction[]): Uint8Array {
  let bytes = bodyBytes.get(body)
  if (!bytes) {
    bytes = bodyType.serialize(writable(body))
    bodyBytes.set(body, bytes)
  }
  return bytes
}

let lastBody: { readonly bytes: Uint8Array; readonly body: readonly SignedTransaction[] } | undefined

/** Encodes a message of transactions, and caches it for `decodeBody` as `encodeBlockForImport` does for a block. */
export function encodeBodyForImport(body: readonly SignedTransaction[]): Uint8Array {
  lastBody = { bytes: encodeBody(body), body }
  return lastBody.bytes
}

/** Decodes a body. The bytes are cached, so they must not change afterwards. @throws DecodeError */
export function decodeBody(bytes: Uint8Array): readonly SignedTransaction[] {
  if (lastBody?.bytes === bytes) return lastBody.body
  const body = decode('body', bodyType, MAX_BODY_BYTES, bytes)
  for (const signed of body) checkTransactionIntegers(signed)
  bodyBytes.set(body, bytes)
  return body
}

export const encodeBlock = (block: Block): Uint8Array =>
  joinBlock(encodeHeader(block.header), encodeBody(block.transactions))

/**
 * The latest blocks, which compact relay reads again. They are few, because decoded transactions take four times
 * their bytes.
 */
const decodedBlocks = new Map<Uint8Array, Block>()
const MAX_DECODED_BLOCKS = 4

/** Caches a decoded block by its bytes, and the bytes of its body. */
function remember(bytes: Uint8Array, block: Block): void {
  bodyBytes.set(block.transactions, bytes.subarray(bodyOffset(bytes)))
  dropOldest(decodedBlocks.set(bytes, block), MAX_DECODED_BLOCKS)
}

/**
 * Encodes a block of pooled transactions that this node will decode next. `decodeBlock` then returns the same
 * transactions, which are already hashed. The bytes must not change afterwards.
 */
export function encodeBlockForImport(block: Block): Uint8Array {
  const bytes = encodeBlock(block)
  remember(bytes, block)
  return bytes
}

/** Decodes a block. The bytes are cached, so they must not change afterwards. @throws DecodeError */
export function decodeBlock(bytes: Uint8Array): Block {
  const cached = decodedBlocks.get(bytes)
  if (cached) return cached
  const block = decode('block', blockType, MAX_BLOCK_BYTES, bytes)
  checkHeaderIntegers(block.header)
  for (const signed of block.transactions) checkTransactionIntegers(signed)
  remember(bytes, block)
  return block
}

/** Returns what the decoder returns, or undefined when it refuses the bytes. */
export function tryDecode<T>(decoder: (bytes: Uint8Array) => T, bytes: Uint8Array): T | undefined {
  try {
    return decoder(bytes)
  } catch {
    return undefined
  }
}

/** Joins an encoded header and body, which the store keeps apart, into an encoded block. */
export function joinBlock(header: Uint8Array, body: Uint8Array): Uint8Array {
  const block = new Uint8Array(2 * OFFSET_BYTES + header.length + body.length)
  const offsets = new DataView(block.buffer)
  offsets.setUint32(0, 2 * OFFSET_BYTES, true)
  offsets.setUint32(OFFSET_BYTES, 2 * OFFSET_BYTES + header.length, true)
  block.set(header, 2 * OFFSET_BYTES)
  block.set(body, 2 * OFFSET_BYTES + header.length)
  return block
}

/** Decodes only the header of an encoded block. @throws DecodeError */
export function headerOfBlock(bytes: Uint8Array): SignedHeader {
  if (bytes.length < 2 * OFFSET_BYTES) throw new DecodeError('malformed', 'block: too short')
  return decodeHeader(bytes.subarray(2 * OFFSET_BYTES, bodyOffset(bytes)))
}

/** Reads where the body begins, which is the second offset of an encoded block. */
const bodyOffset = (bytes: Uint8Array): number =>
  new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(OFFSET_BYTES, true)
const OFFSET_BYTES = 4

export function encodeVote(signed: SignedVote): Uint8Array {
  const { validator, signature } = signed
  return signedVoteType.serialize({ message: voteValue(signed.message), validator, signature })
}
/** Throws DecodeError. */
export function decodeVote(bytes: Uint8Array): SignedVote {
  const { message, validator, signature } = decode('vote', signedVoteType, VOTE_BYTES, bytes)
  return { message: voteOf(message), validator, signature }
}

export function encodeCertificate(certificate: Certificate): Uint8Array {
  const signatures = writable<{ validator: Uint8Array; signature: Uint8Array }[]>(certificate.signatures)
  return certificateType.serialize({ vote: voteValue(certificate.vote), signatures })
}
/** Throws DecodeError. */
export function decodeCertificate(bytes: Uint8Array): Certificate {
  const { vote, signatures } = decode('certificate', certificateType, MAX_CERTIFICATE_BYTES, bytes)
  return { vote: voteOf(vote), signatures }
}
