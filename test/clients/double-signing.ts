// Makes validators of a beacon devnet sign twice, with the interop keys that `lodestar dev` gives them (consensus-specs, phase0).
import { bls12_381 } from '@noble/curves/bls12-381.js'
import { bytesToNumberLE, concatBytes, numberToBytesBE, numberToBytesLE } from '@noble/curves/utils.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { expect } from 'vitest'

const domains = { proposer: 0, attester: 1 }
const hex = (bytes: Uint8Array): string => `0x${bytes.toHex()}`
const bytesOf = (text: string): Uint8Array => Uint8Array.fromHex(text.slice(2))
const rootOf = (byte: number): string => hex(new Uint8Array(32).fill(byte))

/** Numbers, roots, and containers of them. */
type Value = string | { readonly [field: string]: Value }

function hashTreeRoot(value: Value): Uint8Array {
  if (typeof value === 'string')
    return value.startsWith('0x') ? bytesOf(value.padEnd(66, '0')) : numberToBytesLE(BigInt(value), 32)
  const leaves = Object.values(value).map(hashTreeRoot)
  const node = (from: number, width: number): Uint8Array =>
    width === 1
      ? (leaves[from] ?? new Uint8Array(32))
      : sha256(concatBytes(node(from, width / 2), node(from + width / 2, width / 2)))
  return node(0, 2 ** Math.ceil(Math.log2(leaves.length)))
}

/** Gives the beacon node at `api` proofs that one validator proposed two blocks for a slot, and that another voted twice. */
export async function proveDoubleSigning(api: string, proposer: number, attester: number): Promise<void> {
  const get = async (path: string) =>
    ((await (await fetch(`${api}/eth/v1/beacon/${path}`)).json()) as { data: Record<string, string> }).data
  const fork = hashTreeRoot({
    version: (await get('states/head/fork')).current_version!,
    validators: (await get('genesis')).genesis_validators_root!,
  })
  function sign(index: number, role: keyof typeof domains, message: Value): string {
    const key = bytesToNumberLE(sha256(numberToBytesLE(index, 32))) % bls12_381.fields.Fr.ORDER
    const domain = hex(concatBytes(numberToBytesLE(domains[role], 4), fork.subarray(0, 28)))
    const { hash, sign, Signature } = bls12_381.longSignatures
    const point = hash(hashTreeRoot({ message, domain }), 'BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_')
    return hex(Signature.toBytes(sign(point, numberToBytesBE(key, 32))))
  }
  const header = (body: number) => {
    const message = {
      slot: '1',
      proposer_index: `${proposer}`,
      parent_root: rootOf(0),
      state_root: rootOf(0),
      body_root: rootOf(body),
    }
    return { message, signature: sign(proposer, 'proposer', message) }
  }
  const vote = (block: number) => {
    const checkpoint = { epoch: '0', root: rootOf(0) }
    const data = { slot: '1', index: '0', beacon_block_root: rootOf(block), source: checkpoint, target: checkpoint }
    return { attesting_indices: [`${attester}`], data, signature: sign(attester, 'attester', data) }
  }
  const proofs = {
    proposer_slashings: { signed_header_1: header(1), signed_header_2: header(2) },
    attester_slashings: { attestation_1: vote(1), attestation_2: vote(2) },
  }
  for (const [pool, proof] of Object.entries(proofs)) {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(proof) }
    const answer = await fetch(`${api}/eth/v1/beacon/pool/${pool}`, request)
    expect(answer.ok, await answer.text()).toBe(true)
  }
}
