// The `Wallet` through which the workload sends payments to a Bitcoin node, looks them up, and reads its state. A key
// of that state is a coin, `TRANSACTION:OUTPUT`, and its value is in satoshi.
import { z } from 'zod'
import { hashKey } from '../../api/values/hash.ts'
import { type QueryResult, unknownAfter } from '../../api/workload/operations.ts'
import { preparationPaidBy, type Wallet, type WalletQuery } from '../../api/workload/wallet.ts'
import { admitForCommitmentCheck } from '../observer/commitment-budget.ts'
import { onWalletConnections } from '../observer/json-request.ts'
import { RpcError } from '../observer/json-rpc.ts'
import { CoinPayments } from './coin-payments.ts'
import { coinEffects } from './coins.ts'
import { type BitcoinDialect, bitcoinHash } from './dialect.ts'
import { nodePayments } from './node-payments.ts'
import { readCoin, readListedBlock, readRawBlock } from './queries.ts'
import { NODE_WALLETS } from './spec.ts'
import { submitInOrder } from './submission.ts'

/** A batch is small, because each of its items is a separate request. */
const BATCH = 64
/** Bitcoin Core refuses a longer chain of unconfirmed transactions. */
const MAX_CHAIN = 25
const NOT_FOUND = -5
/** No transaction has this id. The error of a lookup for it shows whether the node has an index of transactions. */
const ABSENT_ID = '1'.repeat(64)

const headerSchema = z.object({ height: z.int().min(0) })
const transactionSchema = z.object({ blockhash: bitcoinHash.optional(), confirmations: z.int().optional() })

/** Returns a wallet that spends these coins of the starting blocks. Without them, the node's own wallet pays. */
export function bitcoinWallet(rpc: BitcoinDialect, coins: readonly number[] | undefined, isReadOnly?: boolean): Wallet {
  const payments = coins ? new CoinPayments(rpc, coins) : nodePayments(rpc, isReadOnly)

  /** Finds a transaction by its id. `headers` lets the lookups of one call share their requests for heights. */
  async function lookUp(id: string, headers: Map<string, Promise<{ height: number }>>) {
    const answer = await rpc.ask(transactionSchema, 'getrawtransaction', hashKey(id), 1).catch(error => {
      // A node that has no index, or is still building it, cannot say whether the transaction exists.
      if (!(error instanceof RpcError) || error.code !== NOT_FOUND || error.message.includes('index')) throw error
    })
    const block = answer?.blockhash
    if (!answer) return { found: 'nowhere' } as const
    if (block === undefined) return { found: 'pool' } as const
    // Bitcoin Core's index keeps the transactions of reverted blocks, also those that did not return to the pool.
    if (answer.confirmations === 0) return { found: 'nowhere' } as const
    const { height } = await headers.getOrInsertComputed(block, () =>
      rpc.ask(headerSchema, 'getblockheader', block, true),
    )
    return { found: 'block', block, height, succeeded: true } as const
  }

  return {
    ...(!coins && { prepare: async request => preparationPaidBy([NODE_WALLETS], request) }),
    async terms() {
      const hasIndex = await lookUp(ABSENT_ID, new Map()).catch((error: Error) => {
        if (!(error instanceof RpcError) || error.code !== NOT_FOUND) throw error
        return !error.message.includes('txindex')
      })
      const queries = [...(hasIndex ? ['lookup' as const] : []), ...(coins ? ['read' as const] : [])]
      return { keys: [], queries, batch: BATCH, maxPending: MAX_CHAIN, ...(await payments.terms()) }
    },
    cursors: accounts => payments.cursors(accounts),
    // Bitcoin Core refuses more than 16 open requests, so the sends share the wallet's few connections. They cannot
    // block those for long, because a send never waits for a block.
    send: request => onWalletConnections(() => payments.send(request)),
    submit: raw => onWalletConnections(() => submitInOrder(rpc, raw)),
    query(queries) {
      const headers = new Map()
      async function answer(query: WalletQuery): Promise<QueryResult> {
        if (query.kind === 'lookup') return { ...query, outcome: 'ok', ...(await lookUp(query.id, headers)) }
        if (query.kind === 'events') throw new Error('this chain has no events')
        return { kind: 'read', key: query.key, outcome: 'ok', value: await readCoin(rpc, query.key) }
      }
      return Promise.all(
        queries.map(query =>
          answer(query).catch((error: Error): QueryResult => ({ ...query, ...unknownAfter(error) })),
        ),
      )
    },
    async results({ hash, height }) {
      try {
        const { parent, transactions, commitments } = await (coins ? readRawBlock : readListedBlock)(rpc, hash)
        const executed = transactions.map(each => (typeof each === 'string' ? { id: each } : coinEffects(each)))
        const results = { hash, parent, height, transactions: executed }
        return admitForCommitmentCheck(executed.length) ? { ...results, commitments: commitments() } : results
      } catch (error) {
        if (error instanceof RpcError) return null
        throw error
      }
    },
  }
}
