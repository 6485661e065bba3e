// The wallet of a node of a Cosmos SDK chain, which makes bank transfers between its accounts. The workload follows two
// kinds of keys: an address, whose value is its balance in the staking denomination, and the sequence of an address. A
// *cursor* says where an account's next transfer begins, as `account number/sequence`.

import { QueryAccountInfoRequest, QueryAccountInfoResponse } from 'cosmjs-types/cosmos/auth/v1beta1/query'
import { QueryBalanceRequest, QueryBalanceResponse } from 'cosmjs-types/cosmos/bank/v1beta1/query'
import type { BlockRef } from '../../api/observing/observation.ts'
import type { SendRequest, UnsentOrder, Wallet, WalletQuery, WalletTerms } from '../../api/workload/wallet.ts'
import { required } from '../../foundation/required.ts'
import type { CometbftCalls } from '../cometbft/calls.ts'
import { answerQueries, broadcast, cometbftExecution, readExecutedBlock } from '../cometbft/transactions.ts'
import { changesBalances, cosmosEffects, type FollowedBalances, SEQUENCE } from './effects.ts'
import { feeAtPrice, requiredFee, withFeeAdvice } from './fee.ts'
import type { ChainFacts } from './preset/accounts.ts'
import { type CosmosAccount, type TransferSigner, transferSigner } from './transfer.ts'

/** Amounts differ, so that two wrong executions seldom cancel each other. */
const MAX_AMOUNT = 97

const accountRequest = (address: string) => ({
  path: '/cosmos.auth.v1beta1.Query/AccountInfo',
  data: QueryAccountInfoRequest.encode({ address }).finish().toHex(),
})

/** Returns the parameters of the `abci_query` for a balance. */
export const balanceRequest = (address: string, denom: string) => ({
  path: '/cosmos.bank.v1beta1.Query/Balance',
  data: QueryBalanceRequest.encode({ address, denom }).finish().toHex(),
})

const sequenceIn = (answer: Uint8Array): string => String(QueryAccountInfoResponse.decode(answer).info?.sequence ?? 0)

/** Reads the amount in the answer to a `balanceRequest`. */
export const balanceIn = (answer: Uint8Array): string => QueryBalanceResponse.decode(answer).balance?.amount || '0'

interface CosmosWalletParts {
  readonly calls: CometbftCalls
  readonly genesisHash: string
  readonly facts: Pick<ChainFacts, 'chainId' | 'denoms' | 'gasPrice'>
  readonly accounts: readonly CosmosAccount[]
}

/** Returns the wallet, once it has derived the public keys. */
export const openCosmosWallet = async (parts: CosmosWalletParts): Promise<Wallet> =>
  new CosmosWallet(parts, await Promise.all(parts.accounts.map(transferSigner)))

class CosmosWallet implements Wallet {
  readonly #parts: CosmosWalletParts
  readonly #signers: readonly (TransferSigner | undefined)[]
  readonly #addresses: readonly string[]
  readonly #followed: FollowedBalances
  /** The fee is corrected from the node's refusals, because only they name the price that a fee module demands. */
  #fee: ReturnType<typeof feeAtPrice>

  constructor(parts: CosmosWalletParts, signers: readonly (TransferSigner | undefined)[]) {
    this.#parts = parts
    this.#signers = signers
    this.#addresses = parts.accounts.map(({ address }) => address)
    this.#followed = { addresses: new Set(this.#addresses), denom: parts.facts.denoms[0] }
    this.#fee = feeAtPrice(parts.facts.gasPrice ?? '')
  }

  #addressAt(account: number): string {
    return required(this.#addresses[account], 'the address of account', account)
  }

  async terms(): Promise<WalletTerms> {
    const wrong = this.#signers.indexOf(undefined)
    return {
      accounts: this.#addresses.length,
      keys: [...this.#addresses, ...this.#addresses.map(address => `${SEQUENCE}${address}`)],
      queries: ['lookup', 'read'],
      batch: this.#parts.calls.batch,
      ...(wrong >= 0 && {
        whyNoSending: `write the key of ${this.#addresses[wrong]} as 64 hex digits in \`exec.accounts\``,
      }),
    }
  }

  async cursors(accounts: readonly number[]): Promise<(string | null)[]> {
    const requests = accounts.map(index => accountRequest(this.#addressAt(index)))
    return (await this.#parts.calls.each('abci_query', requests)).map(answer => {
      if (answer instanceof Error) throw answer
      const { code, log, value } = answer.response
      if (/account \S+ not found/.test(log)) return null
      const info = code === 0 && value && QueryAccountInfoResponse.decode(value).info
      if (!info) throw new Error(`an account cannot be read: ${log}`)
      return `${info.accountNumber}/${info.sequence}`
    })
  }

  async send(request: SendRequest) {
    const signed = await this.#sign(request)
    const transactions = signed.map(({ bytes }) => bytes)
    const sent = (await broadcast(this.#parts.calls, transactions)).map((answer, index) => {
      const result = { ...answer, ...required(signed[index], 'signed transfer', index).about }
      const { outcome, reason } = answer
      if (outcome !== 'failed' || reason === undefined) return result
      const demandedFee = requiredFee(reason, this.#parts.facts.denoms)
      this.#fee = demandedFee ?? this.#fee
      return demandedFee ? result : { ...result, reason: withFeeAdvice(reason) }
    })
    const unsent: UnsentOrder = { kind: 'unsent', reason: 'it would exceed the limit on spending' }
    return request.orders.map((_, index) => sent[index] ?? unsent)
  }

  submit(raw: readonly string[]) {
    return broadcast(
      this.#parts.calls,
      raw.map(each => Uint8Array.fromBase64(each)),
    )
  }

  /** Signs the orders from the first on, as far as the budget goes. */
  async #sign({ run, orders, payloadBytes, budget }: SendRequest) {
    const { chainId } = this.#parts.facts
    const fee = this.#fee
    const count = this.#addresses.length
    const cursors = new Map<number, string>()
    const signed = []
    let spent = 0n
    for (const { serial, account = 0, cursor = cursors.get(account) } of orders) {
      const amount = BigInt(1 + (serial % MAX_AMOUNT))
      const cost = amount + BigInt(fee?.amount ?? 0)
      spent += cost
      if (budget !== undefined && spent > BigInt(budget)) break
      const parts = required(cursor, 'the cursor of account', account).split('/')
      const [accountNumber, sequence] = parts.map(BigInt) as [bigint, bigint]
      const next = `${accountNumber}/${sequence + 1n}`
      cursors.set(account, next)
      const message = {
        fromAddress: this.#addressAt(account),
        // The recipient rotates through all other accounts.
        toAddress: this.#addressAt((account + 1 + (serial % Math.max(1, count - 1))) % count),
        amount: [{ denom: this.#followed.denom, amount: String(amount) }],
      }
      // The memo makes each transfer unique. Without it, a transfer that reuses the sequence of a lost one could have
      // the same bytes, and so the same id.
      const memo = `${run}-${serial}`.padEnd(payloadBytes, '.')
      const sign = required(this.#signers[account], 'the signer of account', account)
      const bytes = await sign({ chainId, accountNumber, sequence, message, fee, memo })
      const changes = [
        { key: message.fromAddress, add: String(-amount) },
        { key: message.toAddress, add: String(amount) },
        { key: `${SEQUENCE}${message.fromAddress}`, set: String(sequence + 1n) },
      ]
      const spends = `${message.fromAddress}/${sequence}`
      signed.push({ bytes, about: { spends, changes, next, cost: String(cost) } })
    }
    return signed
  }

  query(queries: readonly WalletQuery[]) {
    return answerQueries(this.#parts.calls, queries, {
      request: ({ key, height = 0 }) => ({
        ...(key.startsWith(SEQUENCE)
          ? accountRequest(key.slice(SEQUENCE.length))
          : balanceRequest(key, this.#followed.denom)),
        height: String(height),
      }),
      decode: ({ value, height }, { key }) => ({
        value: (key.startsWith(SEQUENCE) ? sequenceIn : balanceIn)(value ?? new Uint8Array()),
        height: required(height, 'the height of an answer'),
      }),
    })
  }

  async results(wanted: BlockRef) {
    const executed = await readExecutedBlock(this.#parts.calls, wanted, this.#parts.genesisHash)
    if (!executed || executed.results instanceof Error) return null
    const { block, transactions } = executed
    const { txs_results: results, ...blockEvents } = executed.results
    if ((results?.length ?? 0) !== transactions.length) return null
    // The block itself may change a followed balance, for example when an unbonding ends. The judge replays only
    // transactions, and would then expect a wrong balance, so such a block has no results.
    if (Object.values(blockEvents).some(events => changesBalances(events, this.#followed))) return null
    const executions = transactions.map((bytes, index) => {
      const result = required(results?.[index], 'the result of transaction', index)
      return { ...cometbftExecution(bytes, result), ...cosmosEffects(bytes, result, this.#followed) }
    })
    return { ...block, transactions: executions }
  }
}
