// Makes the filler of a Cosmos SDK chain: transactions that only take room in blocks and mempools.
// In each, the generator's reserve account pays itself. A heavy payment is padded (ADR 22).
import { randomUUID } from 'node:crypto'
import { BinaryWriter } from 'cosmjs-types/binary'
import { MsgSend } from 'cosmjs-types/cosmos/bank/v1beta1/tx'
import { broadcast } from '../../cometbft/transactions.ts'
import { type Filler, HEAVY_PER_BLOCK } from '../../generator/filling.ts'
import { TRANSFER_GAS_LIMIT } from '../fee.ts'
import type { OwnAccounts } from './accounts.ts'
import type { Application } from './application.ts'
import { textAt } from './codec.ts'

/** With this much padding, a request stays well below the default of `rpc.max_body_bytes`. */
const MAX_PADDING_BYTES = 128 * 1_024
/**
 * The SDK skips an unknown field whose number has the bit of 1,024 (its ADR 20). The last three bits say that
 * bytes follow.
 */
const PADDING_TAG = (1_100 << 3) | 2
/** This is the default of the auth module. */
const USUAL_GAS_PER_BYTE = 10

export async function cosmosFiller(application: Application, accounts: OwnAccounts): Promise<Filler> {
  const signer = accounts.signerAt(0)
  const { accountNumber } = await accounts.stateOf(signer)
  const heavy = await readHeavyShare(application)
  const denom = accounts.view.holdings[0]?.[0]?.denom ?? accounts.view.denom
  const payment = { fromAddress: signer.address, toAddress: signer.address, amount: [{ denom, amount: '1' }] }
  const plain = MsgSend.encode(payment).finish()
  const padding = BinaryWriter.create().uint32(PADDING_TAG).bytes(new Uint8Array(heavy.bytes)).finish()
  const padded = Buffer.concat([plain, padding])
  // Without a random memo, a node would reject a transaction as a duplicate of one that an earlier run sent in vain.
  const memo = `filler ${randomUUID().slice(0, 8)}`
  /** This is the gas of the payments that were signed last. The fee that a refusal names is for this gas. */
  let gas = TRANSFER_GAS_LIMIT
  return {
    async read() {
      const { sequence } = await accounts.stateOf(signer)
      const { height } = await application.head()
      return { height, next: sequence }
    },
    async sign(sequence, isHeavy) {
      const messages = [{ typeUrl: MsgSend.typeUrl, value: isHeavy ? padded : plain }]
      gas = isHeavy ? heavy.gas : TRANSFER_GAS_LIMIT
      const envelope = { messages, gas, memo }
      return (await accounts.sign(signer, { accountNumber, sequence }, envelope)).toBase64()
    },
    async submit(raw) {
      const signed = raw.map(each => Uint8Array.fromBase64(each))
      const results = await broadcast(application.calls, signed)
      for (const { reason } of results) if (reason !== undefined) accounts.noteRefusal(reason, gas)
      return results
    },
  }
}

/** Returns the padding and the gas of a heavy payment. A block has a limit on bytes, and may have one on gas. */
async function readHeavyShare(application: Application): Promise<{ bytes: number; gas: number }> {
  const consensus = await application.askIfThere('cosmos.consensus.v1.Query.Params')
  const auth = await application.askIfThere('cosmos.auth.v1beta1.Query.Params')
  const gasPerByte = Number(textAt(auth, 'params.tx_size_cost_per_byte')) || USUAL_GAS_PER_BYTE
  const shareOf = (field: string): number => {
    const limit = Number(textAt(consensus, `params.block.${field}`))
    return limit > 0 ? Math.floor(limit / HEAVY_PER_BLOCK) : Infinity
  }
  const spareGas = Math.max(0, shareOf('max_gas') - TRANSFER_GAS_LIMIT)
  const bytes = Math.floor(Math.min(MAX_PADDING_BYTES, shareOf('max_bytes'), spareGas / gasPerByte))
  // A proposer counts the gas that a transaction asks for, and not what it uses. So if blocks limit gas, a heavy
  // payment asks for its whole share of that limit. Otherwise it asks for what its bytes cost.
  return { bytes, gas: TRANSFER_GAS_LIMIT + (Number.isFinite(spareGas) ? spareGas : bytes * gasPerByte) }
}
