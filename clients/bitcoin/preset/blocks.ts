// Builds blocks for Bitcoin's test chains (simnet and regtest), whose initial target every second hash meets.
// Every node begins with the same *starting blocks*, which hold the coins that Trellis spends. Pure.

import { Block, crypto, opcodes, script, Transaction } from 'bitcoinjs-lib'
import type { ApplicationAccount } from '../../../api/access.ts'
import { required } from '../../../foundation/required.ts'
import { accountScripts, bitcoinAccounts } from './accounts.ts'
import { SIMNET_GENESIS } from './simnet.ts'

const GENESIS_SECONDS = 1_401_292_357
const BITS = 0x207f_ffff
const VERSION = 0x2000_0000
/** The coins of a block can first be spent in the block that is this much higher. */
const MATURITY = 100

/**
 * The first block has this many outputs. The workload of a run moves the first RUN_COINS of them. Each is worth the
 * fees of about 3,900 payments.
 */
const SMALL_COINS = 8_192
const SMALL_VALUE = 600_000n
const RUN_COINS = 512
/** The remaining outputs of the first block are for generated payments. */
export const SPARE_COINS = SMALL_COINS - RUN_COINS

/**
 * The second block has the other coins that can be spent from the start: 10 BTC for applications, and 40 BTC for
 * the load.
 */
const ACCOUNT_VALUE = 100_000_000n
const LOAD_COINS = 512
const LOAD_VALUE = 7_800_000n
const LOAD_COINS_PER_NODE = 32

/** These bytes mark the output of a coinbase that commits to the witnesses (BIP 141). */
const COMMITMENT_HEADER = Buffer.from('aa21a9ed', 'hex')

const KEY_BYTES = 32
const MARK_BYTES = KEY_BYTES + 8

/** This is the script `1`, which anybody can satisfy. */
export const SPENT_BY_ANYBODY = Uint8Array.of(opcodes.OP_1)
/** Returns the output script that pays to the hash of a script (P2SH). */
export const payToScript = (redeem: Uint8Array): Uint8Array =>
  script.compile([opcodes.OP_HASH160, crypto.hash160(redeem), opcodes.OP_EQUAL])
const toAnybody = payToScript(SPENT_BY_ANYBODY)

const coinbaseOf = (block: Block): Transaction => required(block.transactions?.[0], 'the coinbase of a block')

/** What a new block builds on and contains. */
export interface BlockTemplate {
  /** The hash of the parent block. */
  readonly previous: string
  readonly height: number
  readonly version: number
  /** The difficulty, in the compact form of headers. */
  readonly bits: number
  /** The time of the header, in seconds since the epoch. */
  readonly seconds: number
  readonly transactions: readonly Transaction[]
  /** The hash that commits to the witnesses. It is undefined if there are none. */
  readonly commitment?: Uint8Array | undefined
}

/**
 * A mark says who made a block, and when. It is stored in the coinbase, because a header has only seconds and no
 * producer.
 */
export interface Mark {
  /** The public key of the validator, in 64 hex digits. */
  readonly producer: string
  /** The time in milliseconds since the epoch. */
  readonly madeAt: number
}

function markBytes({ producer, madeAt }: Mark): Buffer {
  const mark = Buffer.alloc(MARK_BYTES)
  mark.write(producer, 'hex')
  mark.writeBigUInt64BE(BigInt(madeAt), KEY_BYTES)
  return mark
}

/** Mines a block from a template, with the mark in its coinbase. */
export const makeBlock = (template: BlockTemplate, mark: Mark): Block =>
  mineBlock(template, markBytes(mark), [{ script: script.compile([opcodes.OP_RETURN]), value: 0n }])

/** Returns the mark in a block's coinbase, or undefined for a block that no sidecar made. */
export function markOf(block: Block): Mark | undefined {
  const { ins, outs } = coinbaseOf(block)
  const mark = [...ins.slice(0, 1), ...outs.slice(0, 1)]
    .map(part => script.decompile(part.script)?.[1])
    .find((data): data is Uint8Array => data instanceof Uint8Array && data.length === MARK_BYTES)
  if (!mark) return undefined
  const bytes = Buffer.from(mark)
  return { producer: bytes.toString('hex', 0, KEY_BYTES), madeAt: Number(bytes.readBigUInt64BE(KEY_BYTES)) }
}

/** Every node begins with this many blocks after the genesis. They make the coins of the workload spendable. */
export const STARTING_HEIGHT = MATURITY + 1

/**
 * Builds the starting block of a height, whose coinbase is the same on all chains. `previous` is the hash of its
 * parent.
 */
export function startingBlock(height: number, previous: string): Block {
  const seconds = GENESIS_SECONDS + 600 * height
  return mineBlock(
    { previous, height, version: VERSION, bits: BITS, seconds, transactions: [] },
    Buffer.from('trellis'),
    startingOutputs(height),
  )
}

/** Returns the outputs of a starting block's coinbase. Only the first two blocks have coins of any value. */
function startingOutputs(height: number): Transaction['outs'] {
  const free = (length: number, value: bigint) => Array.from({ length }, () => ({ script: toAnybody, value }))
  if (height === 1) return free(SMALL_COINS, SMALL_VALUE)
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

/** Returns the accounts that the starting blocks fund for applications. */
export const fundedAccounts = (chain: 'simnet' | 'regtest'): ApplicationAccount[] =>
  bitcoinAccounts(chain, startingCoinbase(2).id)

/** Returns the numbers of the coins that a run moves, or those of one node's load between runs. */
export function coinsOf(load?: { readonly index: number; readonly accounts: readonly unknown[] }): number[] {
  if (!load) return Array.from({ length: RUN_COINS }, (_, index) => index)
  const first = RUN_COINS + ((load.index * LOAD_COINS_PER_NODE) % LOAD_COINS)
  return load.accounts.slice(0, LOAD_COINS_PER_NODE).map((_, index) => first + index)
}

/** Returns the output that holds a coin at the start, with its value in satoshi. */
export function startingCoin(coin: number) {
  if (coin < RUN_COINS) return { id: startingCoinbase(1).id, output: coin, value: SMALL_VALUE }
  const { id, outputs } = startingCoinbase(2)
  return { id, output: outputs - LOAD_COINS + coin - RUN_COINS, value: LOAD_VALUE }
}

/** Returns the output that holds one of the SPARE_COINS. */
export const spareCoin = (index: number) => ({ id: startingCoinbase(1).id, output: RUN_COINS + index })

const coinbases = new Map<number, { readonly id: string; readonly outputs: number }>()
const startingCoinbase = (height: number) =>
  coinbases.getOrInsertComputed(height, () => {
    const coinbase = coinbaseOf(startingBlock(height, SIMNET_GENESIS))
    return { id: coinbase.getId(), outputs: coinbase.outs.length }
  })

/** Returns the bytes of a hash in the order in which blocks and transactions contain them. */
export const hashBytes = (hash: string): Uint8Array => Buffer.from(hash, 'hex').reverse()

/** Builds a block, and finds its nonce. The coinbase has `extra` in its input script, and pays to `outputs`. */
function mineBlock(template: BlockTemplate, extra: Uint8Array, outputs: Transaction['outs']): Block {
  const { previous, height, version, bits, seconds, transactions, commitment } = template
  const coinbase = new Transaction()
  coinbase.addInput(new Uint8Array(32), 0xffff_ffff, undefined, script.compile([script.number.encode(height), extra]))
  for (const { script, value } of outputs) coinbase.addOutput(script, value)
  if (commitment) {
    coinbase.addOutput(script.compile([opcodes.OP_RETURN, Buffer.concat([COMMITMENT_HEADER, commitment])]), 0n)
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
