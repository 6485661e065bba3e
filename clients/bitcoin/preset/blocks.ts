// Blocks and transactions of the testnets of Bitcoin's rules (simnet, regtest): at first half of all hashes are enough work. Pure.
import { Block, crypto, opcodes, script, Transaction } from 'bitcoinjs-lib'
import type { ApplicationAccount } from '../../../api/access.ts'
import { CANARY_ACCOUNTS } from '../../../api/testnet.ts'
import { accountScripts, bitcoinAccounts } from './accounts.ts'
import { SIMNET_GENESIS } from './simnet.ts'

const GENESIS_SECONDS = 1_401_292_357
const BITS = 0x207f_ffff
const VERSION = 0x2000_0000
/** A coin of a new block can be spent when this many blocks are above it. */
const MATURITY = 100

/** Outputs for canary transactions, in the first block. Each run of an experiment gets CANARY_ACCOUNTS of them. */
const CANARY_OUTPUTS = 8_192
/** Runs that began in different spans of this length have different outputs, for 21 minutes. */
const RUN_SPAN_MS = 10_000
const CANARY_VALUE = 600_000n
/** The fee in satoshi; many times the least that nodes relay. */
const FEE = 10_000n

/** The second block has the other coins that can be spent from the start: 10 BTC for applications, and 40 BTC for the load. */
const ACCOUNT_VALUE = 100_000_000n
export const LOAD_COINS = 512
const LOAD_VALUE = 7_800_000n
/** The fee for 85 bytes. A coin lasts for about 78,000 transactions. */
const LOAD_FEE = 100n
/** Nodes do not relay a transaction with a tiny output. */
const LEAST_VALUE = 10_000n

const KEY_BYTES = 32
const MARK_BYTES = KEY_BYTES + 8

/** Pays to the script `1`, which anybody can spend. */
const redeem = Uint8Array.of(opcodes.OP_1!)
const toAnybody = script.compile([opcodes.OP_HASH160!, crypto.hash160(redeem), opcodes.OP_EQUAL!])

/** What a new block builds on and contains. */
export interface BlockTemplate {
  /** Hash of the block below. */
  readonly previous: string
  readonly height: number
  readonly version: number
  /** Difficulty, in the compact form of headers. */
  readonly bits: number
  /** Time of the header, seconds since the epoch. */
  readonly seconds: number
  readonly transactions: readonly Transaction[]
  /** Output script that commits to the witnesses; undefined without any. */
  readonly commitment?: Uint8Array | undefined
}

/** Who made a block, and when: its coinbase says so, because headers only have seconds and no producer. */
export interface Mark {
  /** Public key of the validator, 64 hex digits. */
  readonly producer: string
  /** Milliseconds since the epoch. */
  readonly madeAt: number
}

function markBytes({ producer, madeAt }: Mark): Buffer {
  const mark = Buffer.alloc(MARK_BYTES)
  mark.write(producer, 'hex')
  mark.writeBigUInt64BE(BigInt(madeAt), KEY_BYTES)
  return mark
}

export const makeBlock = (template: BlockTemplate, mark: Mark): Block =>
  solved(template, markBytes(mark), [{ script: script.compile([opcodes.OP_RETURN!]), value: 0n }])

/** Undefined for a block that no sidecar made. */
export function markOf({ transactions }: Block): Mark | undefined {
  const { ins, outs } = transactions![0]!
  const mark = [ins[0]!, outs[0]!]
    .map(part => script.decompile(part.script)?.[1])
    .find((data): data is Uint8Array => data instanceof Uint8Array && data.length === MARK_BYTES)
  if (!mark) return undefined
  const bytes = Buffer.from(mark)
  return { producer: bytes.toString('hex', 0, KEY_BYTES), madeAt: Number(bytes.readBigUInt64BE(KEY_BYTES)) }
}

/** Every node begins with so many blocks after the genesis: they make the coins of canaries spendable. */
export const STARTING_HEIGHT = MATURITY + 1

/** Its coinbase is the same on all chains. `previous`: the hash of the block below. */
export function startingBlock(height: number, previous: string): Block {
  const seconds = GENESIS_SECONDS + 600 * height
  return solved(
    { previous, height, version: VERSION, bits: BITS, seconds, transactions: [] },
    Buffer.from('trellis'),
    startingOutputs(height),
  )
}

function startingOutputs(height: number): Transaction['outs'] {
  const free = (length: number, value: bigint) => Array.from({ length }, () => ({ script: toAnybody, value }))
  if (height === 1) return free(CANARY_OUTPUTS, CANARY_VALUE)
  if (height > 2) return free(1, 0n)
  return [...accountScripts().map(script => ({ script, value: ACCOUNT_VALUE })), ...free(LOAD_COINS, LOAD_VALUE)]
}

/** Returns the starting blocks of simnet. */
export function startingBlocks(): Block[] {
  const blocks: Block[] = []
  while (blocks.length < STARTING_HEIGHT)
    blocks.push(startingBlock(blocks.length + 1, blocks.at(-1)?.getId() ?? SIMNET_GENESIS))
  return blocks
}

/** `runAt`: when the run began, milliseconds since the epoch. */
export function canaryTransaction(runAt: number, index: number): Uint8Array {
  const output = (Math.floor(runAt / RUN_SPAN_MS) * CANARY_ACCOUNTS + (index % CANARY_ACCOUNTS)) % CANARY_OUTPUTS
  const transaction = new Transaction()
  transaction.addInput(startingCoinbase(1).hash, output, undefined, script.compile([redeem]))
  transaction.addOutput(toAnybody, CANARY_VALUE - FEE)
  transaction.addOutput(script.compile([opcodes.OP_RETURN!, Buffer.from(`trellis-${runAt}-${index}`)]), 0n)
  return transaction.toBuffer()
}

export const fundedAccounts = (chain: 'simnet' | 'regtest'): ApplicationAccount[] =>
  bitcoinAccounts(chain, startingCoinbase(2).id)

/** An output that anybody can spend. `id`: of its transaction. `value`: in satoshi. */
export interface LoadCoin {
  readonly id: string
  readonly output: number
  readonly value: bigint
}

/** Returns one of the LOAD_COINS as it is at the start. */
export function loadCoin(index: number): LoadCoin {
  const { id, outputs } = startingCoinbase(2)
  return { id, output: outputs - LOAD_COINS + index, value: LOAD_VALUE }
}

/** Returns the one transaction that spends the coin, and what is left of it; undefined when the coin is used up. */
export function spendLoadCoin({ id, output, value }: LoadCoin) {
  const left = value - LOAD_FEE
  if (left < LEAST_VALUE) return undefined
  const transaction = new Transaction()
  transaction.addInput(hashBytes(id), output, undefined, script.compile([redeem]))
  transaction.addOutput(toAnybody, left)
  return { transaction: transaction.toBuffer(), change: { id: transaction.getId(), output: 0, value: left } }
}

const coinbases = new Map<number, { readonly id: string; readonly hash: Uint8Array; readonly outputs: number }>()
const startingCoinbase = (height: number) =>
  coinbases.getOrInsertComputed(height, () => {
    const coinbase = startingBlock(height, SIMNET_GENESIS).transactions![0]!
    return { id: coinbase.getId(), hash: coinbase.getHash(), outputs: coinbase.outs.length }
  })

/** The bytes of a hash, as blocks and transactions contain it. */
const hashBytes = (hash: string): Uint8Array => Buffer.from(hash, 'hex').reverse()

function solved(template: BlockTemplate, extra: Uint8Array, outputs: Transaction['outs']): Block {
  const { previous, height, version, bits, seconds, transactions, commitment } = template
  const coinbase = new Transaction()
  coinbase.addInput(new Uint8Array(32), 0xffff_ffff, undefined, script.compile([script.number.encode(height), extra]))
  for (const { script, value } of outputs) coinbase.addOutput(script, value)
  if (commitment) {
    coinbase.addOutput(commitment, 0n)
    coinbase.setWitness(0, [new Uint8Array(32)])
  }
  const block = new Block()
  block.version = version
  block.prevHash = hashBytes(previous)
  block.timestamp = seconds
  block.bits = bits
  block.transactions = [coinbase, ...transactions]
  block.merkleRoot = Block.calculateMerkleRoot(block.transactions)
  while (!block.checkProofOfWork()) block.nonce++
  return block
}
