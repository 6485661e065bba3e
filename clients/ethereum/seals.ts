// Reads from the header of a block who has sealed it, and who the validators are. Pure.
// Sources: EIP-225 (Clique), EIP-650 (IBFT), and the QBFT specification of the Enterprise Ethereum Alliance.

import { secp256k1 } from '@noble/curves/secp256k1.js'
import { RLP, type RLPInput } from 'micro-eth-signer/core/rlp.js'
import { z } from 'zod'
import { keccak } from './wallet/trie-root.ts'

const VANITY_BYTES = 32
const ADDRESS_BYTES = 20
const SEAL_BYTES = 65
/** This bounds `extraData`. Even a thousand validators with their signatures take less. */
const MAX_EXTRA_BYTES = 256 * 1_024
/** IBFT and QBFT have this `mixHash`, which is the end of the words "practical byzantine fault tolerance". */
const ISTANBUL_DIGEST = '0x63746963616c2062797a616e74696e65206661756c7420746f6c6572616e6365'
const POLYBFT_DIGEST = '0xadce6e5230abe012342a44e4e9b6d05997d6f015387ae0e59be924afc7ec70c1'

const bytes = z
  .string()
  .max(2 * MAX_EXTRA_BYTES)
  .regex(/^0x([0-9a-f]{2})*$/i)
  .transform(text => Uint8Array.fromHex(text.slice(2)))
const quantity = z
  .string()
  .regex(/^0x[0-9a-f]{1,64}$/i)
  .transform(BigInt)

/** The fields after `hash` are in the order in which they are signed. */
const headerSchema = z.object({
  hash: bytes,
  parentHash: bytes,
  sha3Uncles: bytes,
  miner: bytes,
  stateRoot: bytes,
  transactionsRoot: bytes,
  receiptsRoot: bytes,
  logsBloom: bytes,
  difficulty: quantity,
  number: quantity,
  gasLimit: quantity,
  gasUsed: quantity,
  timestamp: quantity,
  extraData: bytes,
  mixHash: bytes,
  nonce: bytes,
  baseFeePerGas: quantity.nullish(),
})
type Header = z.infer<typeof headerSchema>

/** All addresses are in lower case, with their `0x`. */
export interface BlockSeal {
  readonly consensus: 'Clique' | 'IBFT' | 'IBFT 2.0' | 'QBFT' | 'PolyBFT'
  /** The genesis has no producer. */
  readonly producer: string | undefined
  /**
   * The list is empty where the header has none, as between the checkpoints of Clique, or when a contract keeps the
   * list.
   */
  readonly validators: readonly string[]
}

/** Returns whether a block is one of IBFT, QBFT or PolyBFT, whose `extraData` has the signatures of its validators. */
export const hasCommitSeals = (block: unknown): boolean =>
  [ISTANBUL_DIGEST, POLYBFT_DIGEST].includes(Object(block).mixHash)

/**
 * Returns the seal of a block of IBFT, QBFT or PolyBFT, as `eth_getBlockByNumber` gives it; undefined for any other.
 */
export function readBftSeal(block: unknown): BlockSeal | undefined {
  const header = hasCommitSeals(block) && headerSchema.safeParse(block).data
  if (!header) return undefined
  const miner = header.number > 0n ? addressText(header.miner) : undefined
  if (`0x${header.mixHash.toHex()}` === POLYBFT_DIGEST) return { consensus: 'PolyBFT', producer: miner, validators: [] }
  const [vanity, validators, , round] = decodeList(header.extraData)
  if (!(vanity instanceof Uint8Array && Array.isArray(validators))) return readIstanbulSeal(header)
  // IBFT 2.0 of Besu has the same list, but writes the round with four bytes.
  return { consensus: round?.length === 4 ? 'IBFT 2.0' : 'QBFT', producer: miner, validators: addressesIn(validators) }
}

/** Reads the first form of IBFT. Its `miner` is zero or a vote, so only the signature names the producer. */
function readIstanbulSeal(header: Header): BlockSeal | undefined {
  const [listed, seal] = decodeList(header.extraData.subarray(VANITY_BYTES))
  if (!(Array.isArray(listed) && seal instanceof Uint8Array)) return undefined
  const validators = addressesIn(listed)
  const signerOf = (hash: Uint8Array) => validators.find(isSameAs(recoverSigner(seal, keccak(hash))))
  const unsealed = Buffer.concat([header.extraData.subarray(0, VANITY_BYTES), RLP.encode([listed, null, []])])
  // Polygon Edge signs the hash of the block, and GoQuorum that of the header without its seals.
  const producer = signerOf(header.hash) ?? signerOf(hashOf({ ...header, extraData: unsealed }))
  return { consensus: 'IBFT', producer, validators }
}

/**
 * Returns the seal that a block has if its chain runs Clique; undefined if it has another form. Other chains have the
 * same form and sign other bytes, so the producer counts only if `isClique` holds.
 */
export function readCliqueSeal(block: unknown): BlockSeal | undefined {
  const header = hasCliqueForm(block) && headerSchema.safeParse(block).data
  if (!header) return undefined
  const signed = header.extraData.subarray(0, -SEAL_BYTES)
  const validators = Array.from({ length: (signed.length - VANITY_BYTES) / ADDRESS_BYTES }, (_, index) =>
    addressText(signed.subarray(VANITY_BYTES + index * ADDRESS_BYTES).subarray(0, ADDRESS_BYTES)),
  )
  // Some clients show the signer as the `miner`, in the place of the zeros that were signed.
  const miner = hashOf(header).toHex() === header.hash.toHex() ? header.miner : new Uint8Array(ADDRESS_BYTES)
  const producer = recoverSigner(
    header.extraData.subarray(-SEAL_BYTES),
    hashOf({ ...header, miner, extraData: signed }),
  )
  return { consensus: 'Clique', producer, validators }
}

/** Returns whether the `extraData` of a block has room for a vanity, whole addresses and a signature. */
export function hasCliqueForm(block: unknown): boolean {
  const listedBytes = (String(Object(block).extraData).length - '0x'.length) / 2 - VANITY_BYTES - SEAL_BYTES
  return listedBytes >= 0 && listedBytes % ADDRESS_BYTES === 0
}

/** Returns whether a signer of the genesis has sealed the first block as Clique does. */
export const isClique = (genesis: unknown, first: unknown): boolean =>
  readCliqueSeal(genesis)?.validators.some(isSameAs(readCliqueSeal(first)?.producer)) === true

/** Returns the address of a public key of 64 bytes. */
export const addressOfPublicKey = (key: Uint8Array): string => addressText(keccak(key).subarray(-ADDRESS_BYTES))

/** Returns the address of a text that is nothing but an address or a private key in hex; undefined for any other. */
export function addressInKeyFile(text: string): string | undefined {
  const [, hex] = /^(?:0x)?([0-9a-f]{40}|[0-9a-f]{64})$/i.exec(text.trim()) ?? []
  const key = Uint8Array.fromHex(hex ?? '')
  if (key.length === ADDRESS_BYTES) return addressText(key)
  if (!secp256k1.utils.isValidSecretKey(key)) return undefined
  return addressOfPublicKey(secp256k1.getPublicKey(key, false).subarray(1))
}

const addressText = (address: Uint8Array): string => `0x${address.toHex()}`
const isSameAs = (one: string | undefined) => (other: string) => one === other

/**
 * Returns the addresses in a list of validators. With BLS keys, Polygon Edge lists each validator as a pair of its
 * address and its key.
 */
const addressesIn = (validators: readonly Decoded[]): string[] =>
  validators.flatMap(each => {
    const address = Array.isArray(each) ? each[0] : each
    return address instanceof Uint8Array && address.length === ADDRESS_BYTES ? addressText(address) : []
  })

type Decoded = Uint8Array | Decoded[]

/** Decodes an RLP list. It returns no items for bytes that are not a list. */
function decodeList(encoded: Uint8Array): Decoded[] {
  try {
    const decoded = RLP.decode(encoded) as Decoded
    return Array.isArray(decoded) ? decoded : []
  } catch {
    return []
  }
}

function hashOf({ hash: _, ...fields }: Header): Uint8Array {
  const signed = Object.values(fields).filter(value => value !== undefined && value !== null)
  return keccak(RLP.encode(signed as RLPInput))
}

/**
 * Returns the address that has signed a digest. The seal has r, s and the recovery bit. Returns undefined if it is not
 * a signature, as in a genesis.
 */
function recoverSigner(seal: Uint8Array, digest: Uint8Array): string | undefined {
  try {
    const signature = secp256k1.Signature.fromBytes(
      Buffer.concat([seal.subarray(-1), seal.subarray(0, -1)]),
      'recovered',
    )
    return addressOfPublicKey(signature.recoverPublicKey(digest).toBytes(false).subarray(1))
  } catch {
    return undefined
  }
}
