// The interface between the workload and one node. The workload decides what is sent, where and when. A wallet knows
// how its chain encodes that, and what the node's answers mean.
//
// A wallet remembers nothing that it cannot read again, so the workload outlives it. All arguments and results are
// JSON, because the wallet of a client runs beside its observer. A call that rejects has an unknown outcome.

import { listed } from '../../foundation/text/listed.ts'
import type { SurveyRequest, SurveyResult } from '../observing/answers.ts'
import type { ExecutedBlock, ExecutedRequest } from '../observing/executed-block.ts'
import type { BlockRef } from '../observing/observation.ts'
import type { TransactionGenerator } from './generator.ts'
import type { BlockResults, QueryResult, SendResult } from './operations.ts'
import type { WalletPreparation } from './preparation.ts'

export type { WalletPreparation }

/** What a wallet can do. */
export interface WalletTerms {
  /** The number of funded accounts, or 0 if transactions need none. An index means the same account at every node. */
  readonly accounts: number
  /** The keys whose values are read before the first transaction, and again and again after it. */
  readonly keys: readonly string[]
  readonly queries: readonly WalletQuery['kind'][]
  /** The most orders or queries of one call. */
  readonly batch: number
  /** The most transactions of one account that may wait for a block. */
  readonly maxPending?: number | undefined
  /**
   * The default rate of the whole testnet, for a chain whose transactions are unusually costly. `spec.load` overrides
   * it.
   */
  readonly usualRate?: number | undefined
  /** Why the wallet cannot send, with the fix. It may still be able to read. */
  readonly whyNoSending?: string | undefined
}

/** One transaction to make. The wallet derives its recipient, amount and kind, or its key and value, from `serial`. */
export interface TransactionOrder {
  /** Counts the orders of a workload. With its `run`, it makes each transaction and each written value unique. */
  readonly serial: number
  /** This field is absent where there are no accounts. */
  readonly account?: number | undefined
  /**
   * What the transaction spends: a nonce, a sequence or a coin, in a notation that only wallets read. Two orders with
   * the same account and cursor are in conflict. Without it, the order follows the previous one of its account in
   * this call.
   */
  readonly cursor?: string | undefined
}

export interface SendRequest {
  /** A short word of letters and digits that no other workload on this chain has. */
  readonly run: string
  readonly orders: readonly TransactionOrder[]
  readonly payloadBytes: number
  /**
   * The most that these transactions may cost together, in the chain's smallest unit. Orders beyond it are not sent.
   */
  readonly budget?: string | undefined
}

export interface SentTransaction extends SendResult {
  /** The request or its answer does not fit the file, so waiting does not help. */
  readonly isMistake?: true | undefined
  /** The account's cursor once this transaction has been executed. */
  readonly next?: string | undefined
}

/** An order that never reached the node, and so is no operation. */
export interface UnsentOrder {
  readonly kind: 'unsent'
  readonly reason: string
}

export type WalletQuery =
  | { readonly kind: 'lookup'; readonly id: string }
  /** Reads the newest value, or that of `height` where the API can. */
  | { readonly kind: 'read'; readonly key: string; readonly height?: number | undefined }
  | { readonly kind: 'events'; readonly fromHeight: number; readonly toHeight: number }

export interface PreparationRequest extends Pick<SendRequest, 'budget'> {
  /**
   * The file does not let Trellis spend the user's funds. A wallet that needs them answers with `withoutPermission`.
   */
  readonly sparesUser?: boolean | undefined
}

/** Returns why a workload that these accounts would pay for is not sent, with the fix. */
export const whyNotPermitted = (payers: string): string =>
  `only \`spec.load\` lets it spend from ${payers}; allow that with \`load: { rate: 5 }\` in the Testnet`

/** Returns the preparation of a wallet that needs the user's funds, and may not spend them. */
export const withoutPermission = (payers: readonly string[]): WalletPreparation => ({
  state: 'unable',
  reason: whyNotPermitted(listed(payers)),
})

/** Returns the preparation of a wallet whose orders the user's accounts pay for directly. */
export const preparationPaidBy = (payers: readonly string[], { sparesUser }: PreparationRequest): WalletPreparation =>
  sparesUser ? withoutPermission(payers) : { state: 'ready', payers }

export interface Wallet {
  /**
   * Takes the next step to fund the accounts or to deploy a contract, for at most `budget`. It does not wait for a
   * block. Once one node is ready, the wallets of all nodes are.
   */
  prepare?(request: PreparationRequest): Promise<WalletPreparation>
  terms(): Promise<WalletTerms>
  /**
   * Returns the cursor of each account at the node's head, without its mempool. Returns null for an account that cannot
   * pay.
   */
  cursors(accounts: readonly number[]): Promise<readonly (string | null)[]>
  /** Signs and sends each order once, those of one account in their order. Returns one result for each. */
  send(request: SendRequest): Promise<readonly (SentTransaction | UnsentOrder)[]>
  /** Sends what a generator has signed, in order, and returns one result for each. */
  submit?(raw: readonly string[]): Promise<readonly SendResult[]>
  /** Returns the node's generator for the run with this name. Unlike the wallet, it remembers what it has learned. */
  generator?(run: string): TransactionGenerator
  /** Asks the node as an application would, never a cache. Returns one result for each query. */
  query(queries: readonly WalletQuery[]): Promise<readonly QueryResult[]>
  /** Reads a block and its receipts from the node. Returns null when the node lacks any part of them. */
  results(block: BlockRef): Promise<BlockResults | null>
  /** Asks the node about blocks, and returns its whole answers. Returns null where Trellis knows nothing to ask. */
  survey?(request: SurveyRequest): Promise<SurveyResult | null>
  /**
   * Returns the node's results for the blocks that it executed or refused at one height. The list is empty if there
   * are none, or if the node cannot tell.
   */
  executed?(request: ExecutedRequest): Promise<readonly ExecutedBlock[]>
}
