// The requests and answers of the method snapshot. An answer is one frame, or none when the peer does not have
// the part.
import {
  ByteListType,
  ByteVectorType,
  ContainerType,
  ListCompositeType,
  NoneType,
  UintNumberType,
  UnionType,
} from '@chainsafe/ssz'
import { fromHex, toHex } from '../../chain/hex.ts'
import { DecodeError, decode } from '../../chain/ssz.ts'
import { MAX_PROOF_SIBLINGS } from '../../chain/state/account-proof.ts'
import { MAX_CHUNK_ACCOUNTS, type StateChunk, type SubtreePath } from '../../chain/state/state-chunks.ts'
import type { Hash } from '../../chain/types.ts'
import { exact } from '../messages.ts'

export type SnapshotRequest =
  /** The certificate that finalized the peer's last checkpoint. */
  | { readonly kind: 'checkpoint' }
  /**
   * The header of a main-chain block and those below it, highest first: MAX_HEADERS_PER_ANSWER, or all down to
   * height 1.
   */
  | { readonly kind: 'headers'; readonly block: Hash }
  /** A chunk of the state after a block. */
  | { readonly kind: 'state'; readonly block: Hash; readonly path: SubtreePath }

const bytes32 = new ByteVectorType(32)
const uint64 = new UintNumberType(8)
const requestType = new UnionType([
  new NoneType(),
  bytes32,
  new ContainerType({ block: bytes32, path: new ByteListType(MAX_PROOF_SIBLINGS) }),
])
const chunkType = new UnionType([
  new ListCompositeType(new ContainerType({ address: bytes32, balance: uint64, nonce: uint64 }), MAX_CHUNK_ACCOUNTS),
  new ContainerType({ left: bytes32, right: bytes32 }),
])

export function encodeSnapshotRequest(request: SnapshotRequest): Uint8Array {
  switch (request.kind) {
    case 'checkpoint':
      return requestType.serialize({ selector: 0, value: null })
    case 'headers':
      return requestType.serialize({ selector: 1, value: fromHex(request.block) })
    case 'state': {
      const value = { block: fromHex(request.block), path: Uint8Array.from(request.path, Number) }
      return requestType.serialize({ selector: 2, value })
    }
  }
}

/** Throws DecodeError. */
export function decodeSnapshotRequest(bytes: Uint8Array): SnapshotRequest {
  const { value } = decode('snapshot request', requestType, requestType.maxSize, bytes)
  if (value === null) return { kind: 'checkpoint' }
  if (value instanceof Uint8Array) return { kind: 'headers', block: toHex(value) }
  if (value.path.some(side => side > 1)) throw new DecodeError('malformed', 'snapshot request: a path has only 0 and 1')
  return { kind: 'state', block: toHex(value.block), path: value.path.join('') }
}

export const encodeStateChunk = (chunk: StateChunk): Uint8Array =>
  chunkType.serialize(
    chunk.kind === 'accounts'
      ? { selector: 0, value: chunk.accounts.map(({ address, account }) => ({ address, ...account })) }
      : { selector: 1, value: chunk },
  )

/** Throws DecodeError. */
export function decodeStateChunk(bytes: Uint8Array): StateChunk {
  const { value } = decode('state chunk', chunkType, chunkType.maxSize, bytes)
  if (!Array.isArray(value)) return { kind: 'halves', ...value }
  const accounts = value.map(({ address, balance, nonce }) => ({
    address,
    account: { balance: exact(balance), nonce: exact(nonce) },
  }))
  return { kind: 'accounts', accounts }
}
