// Builds a chain with one validator that exists only in the proofs of the generator. Each of its blocks has one key in
// its state, so it can prove whatever a handshake of IBC asks for. Sources: ICS 7, ICS 23, and "Data Structures" in
// CometBFT's specification. Pure.
import { hash } from 'node:crypto'
import { ed25519 } from '@noble/curves/ed25519.js'
import { merkleRoot } from '../../cometbft/commitments.ts'
import type { MessageFields, ProtoCodec, Typed } from './codec.ts'

const CLIENT = 'ibc.lightclients.tendermint.v1'
const CHAIN_ID = 'imaginary'
/**
 * The chain's times are fixed, so that a draft is still valid on another day. The light client trusts them for a
 * hundred years.
 */
const FIRST_TIME = Date.parse('2020-01-01T00:00:00Z')
const TRUSTED_SECONDS = 100 * 365 * 86_400
const BLOCK_PROTOCOL = '11'
/** A leaf is the hash of a zero, the key and the value, without their lengths. */
const LEAF = { hash: 'SHA256', prefix: '0x00' }
export const STORE = 'ibc'

const sha256 = (...parts: Uint8Array[]): Uint8Array => hash('sha256', Buffer.concat(parts), 'buffer')
const hex = (bytes: Uint8Array): string => `0x${bytes.toHex()}`
const timeOf = (height: number): string => new Date(FIRST_TIME + 1_000 * height).toISOString()
/** Encodes a message whose only field has the number 1 and fewer than 128 bytes. */
const wrapped = (bytes: Uint8Array): Uint8Array => Uint8Array.of(0x0a, bytes.length, ...bytes)

export class ImaginaryChain {
  readonly #codec: ProtoCodec
  readonly #privateKey = sha256(Buffer.from(CHAIN_ID))
  readonly #validator: MessageFields
  readonly #address: Uint8Array
  readonly #validatorsHash: Uint8Array
  #height = 1

  constructor(codec: ProtoCodec) {
    this.#codec = codec
    const publicKey = ed25519.getPublicKey(this.#privateKey)
    const member = { pub_key: { ed25519: hex(publicKey) }, voting_power: '1' }
    this.#address = sha256(publicKey).subarray(0, 20)
    this.#validator = { ...member, address: hex(this.#address) }
    this.#validatorsHash = merkleRoot([codec.encode('tendermint.types.SimpleValidator', member)])
  }

  /** Returns the fields with which a light client of this chain is created. */
  get firstState(): Record<'client_state' | 'consensus_state', Typed> {
    return {
      client_state: {
        '@type': `${CLIENT}.ClientState`,
        chain_id: CHAIN_ID,
        trust_level: { numerator: '1', denominator: '3' },
        trusting_period: `${TRUSTED_SECONDS}s`,
        unbonding_period: `${2 * TRUSTED_SECONDS}s`,
        max_clock_drift: '10s',
        latest_height: { revision_height: '1' },
        proof_specs: [{ leaf_spec: LEAF }, { leaf_spec: LEAF }],
      },
      consensus_state: {
        '@type': `${CLIENT}.ConsensusState`,
        timestamp: timeOf(1),
        root: { hash: hex(sha256()) },
        next_validators_hash: hex(this.#validatorsHash),
      },
    }
  }

  /** Makes a block in which the key has this value. Returns its header for the client, its height, and the proof. */
  commit(key: string, typeName: string, value: MessageFields): { header: Typed; height: MessageFields; proof: string } {
    const encoded = this.#codec.encode(typeName, value)
    const leafHash = (name: string, bytes: Uint8Array) => sha256(Uint8Array.of(0), Buffer.from(name), bytes)
    // A proof has two levels: the key in the IBC store, and that store in the root. Each tree has a single leaf.
    const storeRoot = leafHash(key, encoded)
    const proofs = [
      { exist: { key, value: hex(encoded), leaf: LEAF } },
      { exist: { key: STORE, value: hex(storeRoot), leaf: LEAF } },
    ]
    this.#height++
    const validators = { validators: [this.#validator], proposer: this.#validator }
    const header = {
      '@type': `${CLIENT}.Header`,
      signed_header: this.#signedHeader(leafHash(STORE, storeRoot)),
      validator_set: validators,
      trusted_height: { revision_height: '1' },
      trusted_validators: validators,
    }
    const proof = hex(this.#codec.encode('ibc.core.commitment.v1.MerkleProof', { proofs }))
    return { header, height: { revision_height: String(this.#height) }, proof }
  }

  /** Returns the header of the current height, with the commit of the only validator. */
  #signedHeader(appHash: Uint8Array): MessageFields {
    const encode = (typeName: string, fields: MessageFields) => this.#codec.encode(typeName, fields)
    const height = String(this.#height)
    const time = timeOf(this.#height)
    const version = { block: BLOCK_PROTOCOL }
    const none = new Uint8Array()
    const validators = wrapped(this.#validatorsHash)
    // The hash of a block is the Merkle root of the 14 fields of its header, in their order. `none` is an empty one.
    const blockHash = merkleRoot([
      encode('tendermint.version.Consensus', version),
      wrapped(Buffer.from(CHAIN_ID)),
      encode('google.protobuf.Int64Value', { value: height }),
      encode('google.protobuf.Timestamp', { seconds: String(Date.parse(time) / 1_000) }),
      encode('tendermint.types.BlockID', { part_set_header: {} }),
      none,
      none,
      validators,
      validators,
      none,
      wrapped(appHash),
      none,
      none,
      wrapped(this.#address),
    ])
    const block_id = { hash: hex(blockHash), part_set_header: { total: '1', hash: hex(blockHash) } }
    const vote = { type: 'SIGNED_MSG_TYPE_PRECOMMIT', height, block_id, timestamp: time, chain_id: CHAIN_ID }
    const signed = encode('tendermint.types.CanonicalVote', vote)
    const signature = hex(ed25519.sign(Uint8Array.of(signed.length, ...signed), this.#privateKey))
    const address = hex(this.#address)
    return {
      header: {
        version,
        chain_id: CHAIN_ID,
        height,
        time,
        validators_hash: hex(this.#validatorsHash),
        next_validators_hash: hex(this.#validatorsHash),
        app_hash: hex(appHash),
        proposer_address: address,
      },
      commit: {
        height,
        block_id,
        signatures: [{ block_id_flag: 'BLOCK_ID_FLAG_COMMIT', validator_address: address, timestamp: time, signature }],
      },
    }
  }
}
