// The wallet of a CometBFT node. It writes keys of the built-in applications. Another application gets the same
// transactions if it accepts them, but Trellis assumes nothing about its state.

import { hash } from 'node:crypto'
import type { StateChange } from '../../api/workload/operations.ts'
import type { Wallet } from '../../api/workload/wallet.ts'
import { required } from '../../foundation/required.ts'
import { RpcError } from '../observer/json-rpc.ts'
import { writtenKeys } from '../observer/workload/written-keys.ts'
import type { CometbftCalls } from './calls.ts'
import { askCometbft } from './rpc.ts'
import {
  answerQueries,
  applicationRefusal,
  broadcast,
  cometbftExecution,
  readExecutedBlock,
  type StateReader,
} from './transactions.ts'

/** The workload writes this many keys again and again. */
const KEYS = 31
const MAX_VALUE_BYTES = 32

interface Application {
  /** Whether it is one of the built-in stores of keys. */
  readonly isStore: boolean
  /** Whether a query shows its state between two blocks. */
  readonly isReadable: boolean
}

/** Returns a value as the journal has it: a long one as its beginning and a digest. */
const shortValue = (value: Buffer): string =>
  value.length > MAX_VALUE_BYTES
    ? `${value.toString('latin1', 0, 20)}#${hash('sha256', value).slice(0, 12)}`
    : value.toString('latin1')

/**
 * Reads a key of the built-in applications. It neither sends nor returns a height, because they ignore the height of a
 * request, and may answer with the state before the height that they name.
 */
const storeReader: StateReader = {
  request: ({ key }) => ({ data: Buffer.from(key).toHex() }),
  decode: ({ value }) => ({ value: value?.length ? shortValue(value) : null }),
}

/** Returns a wallet whose keys begin with `prefix`. */
export function keyValueWallet(calls: CometbftCalls, genesisHash: string, prefix: string, isLoad = false): Wallet {
  const { keys, keyOf, has } = writtenKeys(prefix, KEYS, isLoad)

  /** Returns the write of a `key=value` transaction, if its key is one of this wallet's. */
  function changesOf(transaction: Buffer): StateChange[] {
    const end = transaction.indexOf('=')
    const key = transaction.toString('latin1', 0, end)
    return has(key) ? [{ key, set: shortValue(transaction.subarray(end + 1)) }] : []
  }

  /**
   * This is what the application was when a run last asked for the terms. An upgrade can change it, but each start of a
   * client gets a new wallet.
   */
  let application: Application | undefined

  /** Recognizes kvstore and e2e by their answers. */
  async function readApplication(): Promise<Application> {
    const { data, version = '', app_version } = (await askCometbft(calls.target, 'abci_info')).response
    const isStore = app_version === '1' && (data ? /^\{"size":\d+\}$/.test(data) : await answersLikeE2e())
    // Before ABCI 2.0 a query can run between two transactions of a block.
    application = { isStore, isReadable: isStore && version.startsWith('2.') }
    return application
  }

  const knownApplication = async (): Promise<Application> => application ?? (await readApplication())

  /** Returns whether the application answers a query for an absent key as e2e does: with that key and no value. */
  async function answersLikeE2e(): Promise<boolean> {
    const asked = Buffer.from(prefix)
    const { code, log, key, value } = (await askCometbft(calls.target, 'abci_query', { data: asked.toHex() })).response
    return code === 0 && !log && !value?.length && key === asked.toBase64()
  }

  return {
    async prepare() {
      if ((await readApplication()).isStore) return { state: 'ready' }
      // The application only checks this write; it does not enter the mempool.
      const [answer] = await calls.each('check_tx', [{ tx: Buffer.from(`${prefix}-check=1`).toBase64() }])
      if (answer instanceof Error || !answer?.code) return { state: 'ready' }
      const fix = 'write `exec.submit`, or for the Cosmos SDK `exec.accounts`'
      return {
        state: 'unable',
        reason: `${fix}, because \`key=value\` is no transaction here (${applicationRefusal(answer)})`,
      }
    },
    async terms() {
      const { isReadable } = await readApplication()
      return {
        accounts: 0,
        keys: isReadable ? keys : [],
        queries: isReadable ? ['lookup', 'read'] : ['lookup'],
        batch: calls.batch,
      }
    },
    cursors: async accounts => accounts.map(() => null),
    async send({ run, orders, payloadBytes }) {
      // A write is `key=value`. kvstore would rewrite the other form, `key:value`, which would change the transaction's
      // hash.
      const writes = orders.map(({ serial }) =>
        Buffer.from(`${keyOf(serial)}=${`${run}-${serial}`.padEnd(payloadBytes, '.')}`),
      )
      return (await broadcast(calls, writes)).map((sent, index) => ({
        ...sent,
        changes: changesOf(required(writes[index], 'write', index)),
      }))
    },
    async query(queries) {
      const reads = queries.some(({ kind }) => kind === 'read') && (await knownApplication()).isReadable
      return await answerQueries(calls, queries, reads ? storeReader : undefined)
    },
    async results(wanted) {
      const executed = await readExecutedBlock(calls, wanted, genesisHash)
      if (!executed) return null
      const { block, transactions, results } = executed
      let each = (results instanceof Error ? undefined : results.txs_results) ?? []
      // A node may discard its results. In the built-in applications every transaction of a block succeeds.
      if (results instanceof RpcError && results.message.includes('not persisting'))
        each = (await knownApplication()).isStore ? transactions.map(() => ({ code: 0 })) : []
      if (each.length !== transactions.length) return null
      const executions = each.map((result, index) => {
        const transaction = required(transactions[index], 'transaction', index)
        return { ...cometbftExecution(transaction, result), changes: result.code === 0 ? changesOf(transaction) : [] }
      })
      return { ...block, transactions: executions }
    },
  }
}
