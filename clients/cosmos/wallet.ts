// The wallet of a node of a Cosmos SDK chain: bank transfers between its accounts. A key is an address, whose value is
// the balance in the staking denomination, or it names the sequence of an address. A cursor is `account number/sequence`.

import { QueryAccountInfoRequest, QueryAccountInfoResponse } from 'cosmjs-types/cosmos/auth/v1beta1/query'
import { QueryBalanceRequest, QueryBalanceResponse } from 'cosmjs-types/cosmos/bank/v1beta1/query'
import type { BlockRef } from '../../api/observing/observation.ts'
import type { SendRequest, UnsentOrder, Wallet, WalletQuery, WalletTerms } from '../../api/workload/wallet.ts'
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

export const balanceRequest = (address: string, denom: string) => ({
  path: '/cosmos.bank.v1beta1.Query/Balance',
  data: QueryBalanceRequest.encode({ address, denom }).finish().toHex(),
})

const sequenceIn = (answer: Uint8Array): string => String(QueryAccountInfoResponse.decode(answer).info?.sequence ?? 0)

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
  /** It follows the node's refusals, because only they name the price of a fee module. */
  #fee: ReturnType<typeof feeAtPrice>

  constructor(parts: CosmosWalletParts, signers: readonly (TransferSigner | undefined)[]) {
    this.#parts = parts
    this.#signers = signers
    this.#addresses = parts.accounts.map(({ address }) => address)
    this.#followed = { addresses: new Set(this.#addresses), denom: parts.facts.denoms[0] }
    this.#fee = feeAtPrice(parts.facts.gasPrice ?? '')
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
    const requests = accounts.map(index => accountRequest(this.#addresses[index]!))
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
      const result = { ...answer, ...signed[index]!.about }
      if (answer.outcome !== 'failed') return result
      const required = requiredFee(answer.reason!, this.#parts.facts.denoms)
      this.#fee = required ?? this.#fee
      return required ? result : { ...result, reason: withFeeAdvice(answer.reason!) }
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
    for (const { serial, account = 0, cursor = cursors.get(account)! } of orders) {
      const amount = BigInt(1 + (serial % MAX_AMOUNT))
      const cost = amount + BigInt(fee?.amount ?? 0)
      spent += cost
      if (budget !== undefined && spent > BigInt(budget)) break
      const [accountNumber, sequence] = cursor.split('/').map(BigInt) as [bigint, bigint]
      const next = `${accountNumber}/${sequence + 1n}`
      cursors.set(account, next)
      const message = {
        fromAddress: this.#addresses[account]!,
        toAddress: this.#addresses[(account + 1 + (serial % Math.max(1, count - 1))) % count]!,
        amount: [{ denom: this.#followed.denom, amount: String(amount) }],
      }
      // Without a memo, two equal transfers with one sequence would be one transaction.
      const memo = `${run}-${serial}`.padEnd(payloadBytes, '.')
      const bytes = await this.#signers[account]!({ chainId, accountNumber, sequence, message, fee, memo })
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
        height: height!,
      }),
    })
  }

  async results(wanted: BlockRef) {
    const executed = await readExecutedBlock(this.#parts.calls, wanted, this.#parts.genesisHash)
    if (!executed || executed.results instanceof Error) return null
    const { block, transactions } = executed
    const { txs_results: results, ...blockEvents } = executed.results
    if ((results?.length ?? 0) !== transactions.length) return null
    // No transaction explains a payment by the block itself, such as the end of an unbonding, so a replay must stop here.
    if (Object.values(blockEvents).some(events => changesBalances(events, this.#followed))) return null
    const executions = transactions.map((bytes, index) => ({
      ...cometbftExecution(bytes, results![index]!),
      ...cosmosEffects(bytes, results![index]!, this.#followed),
    }))
    return { ...block, transactions: executions }
  }
}
