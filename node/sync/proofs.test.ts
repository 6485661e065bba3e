import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { hashNetwork, nextBlock, signTransaction } from '../../test/fixtures/node/chain.ts'
import {
  Chain,
  DecodeError,
  fromHex,
  proveAccount,
  proveTransaction,
  transactionId,
  verifyAccountProof,
  verifyTransactionProof,
} from '../chain/index.ts'
import {
  decodeAccountProof,
  decodeInclusion,
  decodeProofRequest,
  encodeAccountProof,
  encodeInclusion,
  encodeProofRequest,
  MAX_PROOF_BYTES,
  type ProofRequest,
} from './proofs.ts'

const network = hashNetwork(2, 40)
const chain = new Chain(network.genesis)
const transactions = network.accounts.slice(0, 21).map(key => signTransaction(key, chain.domain, { amount: 7 }))
const block = nextBlock(chain, network.validators, { candidates: transactions })
chain.insert(block)
const { stateRoot, bodyRoot } = block.header.message
const absent = fromHex('ab'.repeat(32))

/** The bytes with one bit flipped. */
const flipped = (bytes: Uint8Array, bit: number): Uint8Array => {
  const copy = bytes.slice()
  copy[(bit >> 3) % bytes.length]! ^= 1 << (bit & 7)
  return copy
}
/** Undefined for bytes that do not decode, which a light node ignores. */
const orNothing = <T>(read: () => T): T | undefined => {
  try {
    return read()
  } catch (error) {
    expect(error).toBeInstanceOf(DecodeError)
    return undefined
  }
}

test('proves accounts and their absence; a changed bit proves nothing', async () => {
  const state = chain.stateAt(chain.head.hash)!
  const places = [...network.accounts.map(({ publicKey }) => publicKey), absent]
  await fc.assert(
    fc.property(fc.constantFrom(...places), fc.nat(), (address, bit) => {
      const bytes = encodeAccountProof(proveAccount(state, address))
      expect(bytes.length).toBeLessThanOrEqual(MAX_PROOF_BYTES)
      expect(verifyAccountProof(stateRoot, address, decodeAccountProof(bytes))).toEqual(chain.account(address))
      const lie = orNothing(() => verifyAccountProof(stateRoot, address, decodeAccountProof(flipped(bytes, bit))))
      expect(lie).toBeUndefined()
    }),
    { numRuns: 500 },
  )
})

test('proves a transaction in its block; a changed bit, another id or another block proves nothing', async () => {
  const other = nextBlock(chain, network.validators).header.message.bodyRoot
  await fc.assert(
    fc.property(fc.nat(block.transactions.length - 1), fc.nat(), (index, bit) => {
      const id = transactionId(block.transactions[index]!, chain.domain)
      const proof = proveTransaction(block.transactions, id, chain.domain)!
      const bytes = encodeInclusion({ block: chain.head.hash, proof })
      expect(bytes.length).toBeLessThanOrEqual(MAX_PROOF_BYTES)
      const found = decodeInclusion(bytes)
      expect(found.block).toBe(chain.head.hash)
      expect(verifyTransactionProof(bodyRoot, fromHex(id), found.proof)).toBe(true)
      expect(verifyTransactionProof(other, fromHex(id), found.proof)).toBe(false)
      expect(verifyTransactionProof(bodyRoot, absent, found.proof)).toBe(false)
      const lie = orNothing(() => decodeInclusion(flipped(bytes, bit)))
      const holds = lie?.block === chain.head.hash && verifyTransactionProof(bodyRoot, fromHex(id), lie.proof)
      expect(holds).toBe(false)
    }),
    { numRuns: 500 },
  )
  expect(proveTransaction(block.transactions, 'ab'.repeat(32), chain.domain)).toBeUndefined()
})

test('requests survive encoding; other bytes are refused', () => {
  const a = '0a'.repeat(32)
  const b = 'b0'.repeat(32)
  const requests: ProofRequest[] = [
    { kind: 'account', address: a, block: b },
    { kind: 'transaction', id: a },
  ]
  for (const request of requests) expect(decodeProofRequest(encodeProofRequest(request))).toEqual(request)
  for (const bytes of [new Uint8Array(0), Uint8Array.of(2), new Uint8Array(32), new Uint8Array(66)])
    expect(() => decodeProofRequest(bytes)).toThrow(DecodeError)
})
