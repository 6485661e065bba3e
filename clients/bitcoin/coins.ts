// Builds and recognizes the payments of the workload. Each moves one coin of the starting blocks (preset/blocks.ts) to
// another address, and pays its fee from that coin. A *cursor* is a text that names the output which holds a coin now.
// Pure.

import { opcodes, script, Transaction } from 'bitcoinjs-lib'
import type { BlockResults } from '../../api/workload/operations.ts'
import { required } from '../../foundation/required.ts'
import { hashBytes, payToScript, SPENT_BY_ANYBODY, startingCoin } from './preset/blocks.ts'

const ADDRESSES = 64
/**
 * The fee is in satoshi. Nodes relay a transaction that pays one satoshi per byte, and a payment has fewer bytes than
 * this.
 */
export const PAYMENT_FEE = 150
/** A coin must keep this value, because nodes do not relay a transaction with a tiny output. */
const LEAST_VALUE = 10_000
const MAX_RUN_CHARS = 16
const MAX_LISTED_INPUTS = 255
const NOTE = /^trellis (\d+) (\d+) \w+$/

/** Returns the script behind an address. Address 0 has the coins at the start. */
const scriptOf = (address: number): Uint8Array =>
  address === 0 ? SPENT_BY_ANYBODY : script.compile([script.number.encode(address), opcodes.OP_DROP, opcodes.OP_1])
const addresses = Array.from({ length: ADDRESSES }, (_, index) => ({
  lock: payToScript(scriptOf(index)),
  unlock: script.compile([scriptOf(index)]),
}))
const addressAt = (index: number) => required(addresses[index], 'address', index)

/** Splits a cursor, which is `TRANSACTION:OUTPUT:SATOSHI:ADDRESS`. Its first two parts are the key of the coin. */
export function parseCoin(cursor: string) {
  const [id = '', output, value, address] = cursor.split(':')
  return { id, output: Number(output), value: Number(value), address: Number(address) }
}

/** Returns the cursor of a coin that no payment has moved yet. */
export function firstCursor(coin: number): string {
  const { id, output, value } = startingCoin(coin)
  return `${id}:${output}:${value}:0`
}

/** Returns whether the coin is still large enough to be relayed after one more fee. */
export const canPayFee = (cursor: string): boolean => parseCoin(cursor).value - PAYMENT_FEE >= LEAST_VALUE

/** Makes a payment. A note in it names the coin, so that its cursor can be found in the blocks. */
export function makePayment(coin: number, cursor: string, run: string, serial: number): Transaction {
  const { id, output, value, address } = parseCoin(cursor)
  const note = Buffer.from(`trellis ${coin} ${serial} ${run.slice(-MAX_RUN_CHARS)}`)
  const payment = new Transaction()
  payment.addInput(hashBytes(id), output, undefined, addressAt(address).unlock)
  payment.addOutput(addressAt(recipientOf(serial)).lock, BigInt(value - PAYMENT_FEE))
  payment.addOutput(script.compile([opcodes.OP_RETURN, note]), 0n)
  return payment
}

/**
 * Returns the address that a payment goes to. When 512 coins take turns, the serials of one coin are 512 apart. The
 * divisor 63 does not divide that, so the coin still changes its address with each payment.
 */
const recipientOf = (serial: number): number => 1 + (serial % (ADDRESSES - 1))

/** Returns the coin that a payment has moved, with its new cursor; undefined for another transaction. */
export function movedCoin(transaction: Transaction, id?: string) {
  const [paid, note] = transaction.outs
  const [, coin, serial] = (note && NOTE.exec(Buffer.from(note.script).toString('latin1', 2))) ?? []
  if (!paid || coin === undefined) return undefined
  const cursor = `${id ?? transaction.getId()}:0:${paid.value}:${recipientOf(Number(serial))}`
  return { coin: Number(coin), cursor }
}

/** Returns what any transaction does to the coins that the workload reads, which are first outputs. */
export function coinEffects(transaction: Transaction): BlockResults['transactions'][number] {
  const id = transaction.getId()
  const spent = transaction.ins.map(({ hash, index }) => `${Buffer.from(hash).reverse().toString('hex')}:${index}`)
  if (spent.length > MAX_LISTED_INPUTS) return { id, spends: spent[0] }
  const [paid] = transaction.outs
  const made = paid && movedCoin(transaction, id) ? [{ key: `${id}:0`, set: String(paid.value) }] : []
  return { id, spends: spent[0], changes: [...made, ...spent.map(key => ({ key, set: null }))] }
}
