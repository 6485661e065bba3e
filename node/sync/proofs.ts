// The requests and answers of the method proofs: one proof, which the client checks against a header that it has, or
// one signed vote. The answer is one frame, or none when the peer has no proof.
import {
  ByteVectorType,
  ContainerType,
  ListCompositeType,
  UintNumberType,
  UnionType,
  VectorCompositeType,
} from '@chainsafe/ssz'
import { BODY_PROOF_SIBLINGS, type TransactionProof } from '../chain/body-proof.ts'
import { fromHex, toHex } from '../chain/hex.ts'
import { decode } from '../chain/ssz.ts'
import { type AccountProof, MAX_PROOF_SIBLINGS } from '../chain/state/account-proof.ts'
import type { Address, Hash } from '../chain/types.ts'
import { exact } from './messages.ts'

export type ProofRequest =
  /** The account in the state after a block. */
  | { readonly kind: 'account'; readonly address: Hash; readonly block: Hash }
  /** The transaction in whichever block of the main chain has it. */
  | { readonly kind: 'transaction'; readonly id: Hash }
  /** The validator's signed vote with the highest target, for a validator that has lost its data. */
  | { readonly kind: 'last-vote'; readonly validator: Address }

/** A transaction's proof with the block it is in. */
export interface Inclusion {
  readonly block: Hash
  readonly proof: TransactionProof
}

const bytes32 = new ByteVectorType(32)
const uint64 = new UintNumberType(8)
const requestType = new UnionType([
  new ContainerType({ address: bytes32, block: bytes32 }),
  bytes32,
  new ContainerType({ validator: bytes32 }),
])
const accountProofType = new ContainerType({
  siblings: new ListCompositeType(bytes32, MAX_PROOF_SIBLINGS),
  leaf: new ListCompositeType(new ContainerType({ address: bytes32, balance: uint64, nonce: uint64 }), 1),
})
const inclusionType = new ContainerType({
  block: bytes32,
  index: new UintNumberType(4),
  signature: new ByteVectorType(64),
  siblings: new VectorCompositeType(bytes32, BODY_PROOF_SIBLINGS),
})

const MAX_REQUEST_BYTES = 65
/** The largest proof has its offsets, all siblings and one leaf. */
export const MAX_PROOF_BYTES = 8 + 32 * MAX_PROOF_SIBLINGS + 48

export function encodeProofRequest(request: ProofRequest): Uint8Array {
  switch (request.kind) {
    case 'account':
      return requestType.serialize({
        selector: 0,
        value: { address: fromHex(request.address), block: fromHex(request.block) },
      })
    case 'transaction':
      return requestType.serialize({ selector: 1, value: fromHex(request.id) })
    case 'last-vote':
      return requestType.serialize({ selector: 2, value: { validator: fromHex(request.validator) } })
  }
}

/** Throws DecodeError. */
export function decodeProofRequest(bytes: Uint8Array): ProofRequest {
  const { value } = decode('proof request', requestType, MAX_REQUEST_BYTES, bytes)
  if (value instanceof Uint8Array) return { kind: 'transaction', id: toHex(value) }
  if ('validator' in value) return { kind: 'last-vote', validator: toHex(value.validator) }
  return { kind: 'account', address: toHex(value.address), block: toHex(value.block) }
}

export const encodeAccountProof = ({ siblings, leaf }: AccountProof): Uint8Array =>
  accountProofType.serialize({
    siblings: [...siblings],
    leaf: leaf ? [{ address: leaf.address, ...leaf.account }] : [],
  })

/** Throws DecodeError. */
export function decodeAccountProof(bytes: Uint8Array): AccountProof {
  const { siblings, leaf } = decode('account proof', accountProofType, MAX_PROOF_BYTES, bytes)
  const [found] = leaf
  if (!found) return { siblings }
  return {
    siblings,
    leaf: { address: found.address, account: { balance: exact(found.balance), nonce: exact(found.nonce) } },
  }
}

export const encodeInclusion = ({ block, proof }: Inclusion): Uint8Array =>
  inclusionType.serialize({ ...proof, block: fromHex(block), siblings: [...proof.siblings] })

/** Throws DecodeError. */
export function decodeInclusion(bytes: Uint8Array): Inclusion {
  const { block, ...proof } = decode('transaction proof', inclusionType, MAX_PROOF_BYTES, bytes)
  return { block: toHex(block), proof }
}
