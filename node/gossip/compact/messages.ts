// The three messages of compact block relay (BIP 152), as an SSZ union: a block with short ids in place of its
// transactions, a request for the transactions that the receiver lacks, and the answer. Each names the block by the id
// that the whole block has in gossip.
import {
  BitArray,
  BitListType,
  ByteListType,
  ByteVectorType,
  ContainerType,
  UintNumberType,
  UnionType,
  type ValueOf,
} from '@chainsafe/ssz'
import {
  DecodeError,
  decodeBody,
  decodeHeader,
  encodeBody,
  encodeHeader,
  fromHex,
  MAX_BLOCK_BYTES,
  MAX_BODY_BYTES,
  MAX_HEADER_BYTES,
  MAX_TRANSACTIONS_PER_BLOCK,
  type SignedHeader,
  type SignedTransaction,
  toHex,
} from '../../chain/index.ts'
import { decode } from '../../chain/ssz.ts'
import type { MessageId } from '../flood.ts'
import { MAX_KEYED_HASH_BYTES } from '../keyed-hash.ts'

export const MIN_SHORT_ID_BYTES = 3
/**
 * The limit for transactions that are sent whole with a compact block. More would not fit into the first window of a
 * connection, and so would save no round trip. BIP 152 advises the same.
 */
export const MAX_PREFILLED_BYTES = 10_240

export interface CompactBlock {
  readonly kind: 'block'
  readonly id: MessageId
  readonly header: SignedHeader
  /** The length of a short id in bytes. */
  readonly width: number
  /** The short ids of all transactions, the prefilled ones too, in the order of the block. */
  readonly shortIds: Uint8Array
  readonly prefilled: readonly SignedTransaction[]
}

export type RelayMessage =
  | CompactBlock
  /** `wanted` has an entry for each transaction of the block. */
  | { readonly kind: 'request'; readonly id: MessageId; readonly wanted: readonly boolean[] }
  /** `body`: the wanted transactions, which are decoded only if they were requested. */
  | { readonly kind: 'answer'; readonly id: MessageId; readonly body: Uint8Array }

const idType = new ByteVectorType(20)
const blockType = new ContainerType({
  id: idType,
  width: new UintNumberType(1),
  header: new ByteListType(MAX_HEADER_BYTES),
  shortIds: new ByteListType(MAX_KEYED_HASH_BYTES * MAX_TRANSACTIONS_PER_BLOCK),
  prefilled: new ByteListType(MAX_PREFILLED_BYTES),
})
const requestType = new ContainerType({ id: idType, wanted: new BitListType(MAX_TRANSACTIONS_PER_BLOCK) })
const answerType = new ContainerType({ id: idType, body: new ByteListType(MAX_BODY_BYTES) })
const messageType = new UnionType([blockType, requestType, answerType])

export function encodeRelayMessage(message: RelayMessage): Uint8Array {
  const id = fromHex(message.id)
  switch (message.kind) {
    case 'block': {
      const value = { ...message, id, header: encodeHeader(message.header), prefilled: encodeBody(message.prefilled) }
      return messageType.serialize({ selector: 0, value })
    }
    case 'request':
      return messageType.serialize({ selector: 1, value: { id, wanted: BitArray.fromBoolArray([...message.wanted]) } })
    case 'answer':
      return messageType.serialize({ selector: 2, value: { id, body: message.body } })
  }
}

/** Throws DecodeError. */
export function decodeRelayMessage(bytes: Uint8Array): RelayMessage {
  const union = decode('compact relay', messageType, MAX_BLOCK_BYTES, bytes)
  const value = union.value as ValueOf<typeof blockType> | ValueOf<typeof requestType> | ValueOf<typeof answerType>
  const id = toHex(value.id)
  if ('wanted' in value) return { kind: 'request', id, wanted: value.wanted.toBoolArray() }
  if ('body' in value) return { kind: 'answer', id, body: value.body }
  const { width, shortIds } = value
  const count = shortIds.length / width
  const isWidthAllowed = width >= MIN_SHORT_ID_BYTES && width <= MAX_KEYED_HASH_BYTES
  if (!isWidthAllowed || !Number.isInteger(count) || count > MAX_TRANSACTIONS_PER_BLOCK)
    throw new DecodeError('malformed', `compact block: ${count} short ids of ${width} bytes`)
  return {
    kind: 'block',
    id,
    width,
    shortIds,
    header: decodeHeader(value.header),
    prefilled: decodeBody(value.prefilled),
  }
}
