// The messages of the network, with casper-node's names. They are encoded with SSZ like the chain's objects: each
// message has one encoding, and lengths are compared with the maximum in the type before memory is allocated.
import {
  BooleanType,
  ByteListType,
  ByteVectorType,
  ContainerType,
  ListBasicType,
  UintNumberType,
  type ValueOf,
} from '@chainsafe/ssz'
import { MAX_BLOCK_BYTES, MAX_CHAIN_ID_BYTES, MAX_TRANSACTIONS_PER_BLOCK } from '../../chain/index.ts'
import { MAX_ADDRESS_LENGTH } from '../../peers/exchange.ts'
import { ENDORSEMENT_BYTES } from '../../tls/endorsement.ts'
import { BLOCK_OVERHEAD_BYTES } from '../limits.ts'

const uint8 = new UintNumberType(1)
const uint16 = new UintNumberType(2)
const uint32 = new UintNumberType(4)
const hash = new ByteVectorType(32)
/** The largest frame of any answer; each method's own limit is checked once its request is known. */
const bytes = new ByteListType(MAX_BLOCK_BYTES + BLOCK_OVERHEAD_BYTES)
const item = { item: uint8, hash } as const

const types = {
  /** The first message of both ends, and the only one that the dialled end sends. */
  Handshake: new ContainerType({
    protocolVersion: uint16,
    /** The chain's name. */
    network: new ByteListType(MAX_CHAIN_ID_BYTES),
    genesis: hash,
    /** The address at which the sender listens. */
    address: new ByteListType(MAX_ADDRESS_LENGTH),
    peer: new ByteListType(128),
    /** The durable identity's signature over the certificate's key. */
    endorsement: new ByteVectorType(ENDORSEMENT_BYTES),
  }),
  Ping: new ContainerType({ nonce: uint32 }),
  Pong: new ContainerType({ nonce: uint32 }),
  /** Sent once to every peer, without confirmation. */
  Broadcast: new ContainerType({ item: uint8, content: bytes }),
  Gossip: new ContainerType(item),
  GossipResponse: new ContainerType({ ...item, isAlreadyHeld: new BooleanType() }),
  GetItem: new ContainerType(item),
  Item: new ContainerType({ ...item, content: bytes }),
  /** Requests transactions of a block by their indices. */
  GetTransactions: new ContainerType({
    request: uint32,
    block: hash,
    places: new ListBasicType(uint16, MAX_TRANSACTIONS_PER_BLOCK),
  }),
  Request: new ContainerType({ request: uint32, method: uint8, content: bytes }),
  /** A part of the answer to Request or GetTransactions; the last one says how it ended. */
  Answer: new ContainerType({ request: uint32, method: uint8, part: uint8, content: bytes }),
  /** The client has read this many bytes of the answer, and the server may send as many more. */
  Credit: new ContainerType({ request: uint32, bytes: uint32 }),
  Cancel: new ContainerType({ request: uint32 }),
} as const

type MessageKind = keyof typeof types
export type Message = { [Kind in MessageKind]: { readonly kind: Kind } & ValueOf<(typeof types)[Kind]> }[MessageKind]
export type MessageOf<Kind extends MessageKind> = Extract<Message, { kind: Kind }>

/** Length of the longest encoded Handshake. */
export const MAX_HANDSHAKE_BYTES = 1 + types.Handshake.maxSize

const kinds = Object.keys(types) as MessageKind[]

/** The bytes are not a valid message. */
export class MessageError extends Error {
  override readonly name = 'MessageError'
}

/** Returns the size of the encoded message in bytes. */
export function encodedLength(message: Message): number {
  const type: ContainerType<never> = types[message.kind] as never
  return 1 + type.value_serializedSize(message as never)
}

export function encodeMessage(message: Message): Uint8Array {
  const type: ContainerType<never> = types[message.kind] as never
  // There are many small messages: pooled buffers save the garbage collector more than copying costs.
  const bytes = Buffer.allocUnsafe(encodedLength(message))
  bytes[0] = kinds.indexOf(message.kind)
  const dataView = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  type.value_serializeToBytes({ uint8Array: bytes, dataView }, 1, message as never)
  return bytes
}

/** Throws MessageError. */
export function decodeMessage(encoded: Uint8Array): Message {
  const kind = kinds[encoded[0] ?? kinds.length]
  if (kind === undefined) throw new MessageError(`there is no message of kind ${encoded[0]}`)
  try {
    return { kind, ...types[kind].deserialize(encoded.subarray(1)) } as Message
  } catch (error) {
    throw new MessageError(`${kind}: ${(error as Error).message}`)
  }
}
