// Represents one chain for the IBC bridges of a run. They share its account, and the packets that were read from its
// blocks.

import { MsgTransfer } from 'cosmjs-types/ibc/applications/transfer/v1/tx'
import pLimit from 'p-limit'
import { type ChainVariables, MAX_BRIDGES, MAX_TRANSFERS } from '../../../api/testnet/bridge.ts'
import { askCometbft } from '../../cometbft/rpc.ts'
import { feeAtPrice, requiredFee, withFeeAdvice } from '../fee.ts'
import { type CosmosAccount, transferSigner } from '../transfer.ts'
import { type PacketStep, packetSteps } from './events.ts'
import { IbcState, TRANSFER_PORT } from './queries.ts'

/** This bounds the stored steps. A packet has two steps on its source and one on its destination. */
const MAX_STEPS = 3 * MAX_TRANSFERS * MAX_BRIDGES
/** A transfer is sent at most this often, because a node may correct first the sequence and then the fee. */
const MAX_ATTEMPTS = 3

/**
 * Returns the account that sends and receives the transfers of a run, which is the last of the accounts for
 * applications.
 * @throws Error if the testnet has no such account
 */
export function transferAccount(variables: ChainVariables): CosmosAccount {
  let last = 0
  while (variables[`TRELLIS_ACCOUNT_${last + 1}_PRIVATE_KEY`]) last++
  const field = (name: string) => variables[`TRELLIS_ACCOUNT_${last}_${name}`]
  const address = field('COSMOS_ADDRESS') ?? field('ADDRESS')
  const privateKey = field('PRIVATE_KEY')
  if (address && privateKey) return { address, privateKey }
  throw new Error(`\`ibc\` needs \`protocol: cosmos\` or \`client.exec.accounts\` in ${variables.TRELLIS_TESTNET}`)
}

export class IbcChain {
  readonly #steps: PacketStep[] = []
  readonly #reading = pLimit(1)
  readonly #sending = pLimit(1)
  #readHeight: number | undefined
  /** The account number and the sequence with which the next transfer is signed. */
  #next: Awaited<ReturnType<IbcState['account']>> | undefined
  #fee: ReturnType<typeof feeAtPrice>
  #denom: string | undefined

  /** Returns the staking denomination. Only a chain that Trellis has set up has it among its variables. */
  async denom(variables: ChainVariables): Promise<string> {
    this.#denom ??= variables.TRELLIS_CHAIN_DENOM ?? (await new IbcState(variables).stakingDenom())
    return this.#denom
  }

  /**
   * Returns the newest state, and the steps of packets in all blocks from the first call until that state. It reads the
   * blocks, because an index may lack some transactions.
   */
  read(variables: ChainVariables, signal: AbortSignal): Promise<{ state: IbcState; steps: readonly PacketStep[] }> {
    const { TRELLIS_RPC_URL: url = '' } = variables
    const node = { url }
    return this.#reading(async () => {
      const { last_block_height: executed } = (await askCometbft(node, 'abci_info')).response
      if (!executed) throw new Error(`${variables.TRELLIS_TESTNET} has no block yet`)
      for (this.#readHeight ??= executed; this.#readHeight < executed; this.#readHeight++) {
        signal.throwIfAborted()
        if (this.#steps.length > MAX_STEPS) throw new Error(`the chain has more than ${MAX_STEPS} events of packets`)
        const { txs_results: results } = await askCometbft(node, 'block_results', {
          height: String(this.#readHeight + 1),
        })
        this.#steps.push(...(results ?? []).flatMap(({ code, events }) => (code === 0 ? packetSteps(events) : [])))
      }
      return { state: new IbcState(variables, this.#readHeight), steps: [...this.#steps] }
    })
  }

  /**
   * Resolves when the node has taken a transfer of the staking denomination into its mempool. `timesOutAt` is in the
   * chain's time.
   */
  send(
    variables: ChainVariables,
    order: { channel: string; receiver: string; amount: number; timesOutAt: number },
  ): Promise<void> {
    const { TRELLIS_RPC_URL: url = '', TRELLIS_CHAIN_ID: chainId = '' } = variables
    return this.#sending(async () => {
      const account = transferAccount(variables)
      const denom = await this.denom(variables)
      const sign = await transferSigner(account)
      if (!sign) throw new Error(`write the key of ${account.address} as 64 hex digits in \`exec.accounts\``)
      const transfer = MsgTransfer.fromPartial({
        sourcePort: TRANSFER_PORT,
        sourceChannel: order.channel,
        sender: account.address,
        receiver: order.receiver,
        token: { denom, amount: String(order.amount) },
        timeoutTimestamp: BigInt(Math.round(order.timesOutAt)) * 1_000_000n,
      })
      const message = { typeUrl: MsgTransfer.typeUrl, value: MsgTransfer.encode(transfer).finish() }
      this.#next ??= await new IbcState(variables).account(account.address)
      this.#fee ??= feeAtPrice(variables.TRELLIS_CHAIN_GAS_PRICE ?? '')
      for (let attempt = 1; ; attempt++) {
        const fee = this.#fee?.amount === '0' ? undefined : this.#fee
        const tx = (await sign({ chainId, ...this.#next, message, fee, memo: '' })).toBase64()
        const { code, log } = await askCometbft({ url }, 'broadcast_tx_sync', { tx })
        if (code === 0) return void this.#next.sequence++
        // The counted sequence is wrong if the mempool has dropped an earlier transfer. A refusal names the sequence or
        // the fee that the node expects, and the next attempt uses it.
        const [, expected] = /sequence mismatch, expected (\d+)/.exec(log) ?? []
        if (expected) this.#next.sequence = BigInt(expected)
        this.#fee = requiredFee(log, [denom]) ?? this.#fee
        if (attempt === MAX_ATTEMPTS) throw new Error(withFeeAdvice(log))
      }
    })
  }
}
