// Reads a node of a Cosmos SDK chain through CometBFT's API, but only as far as the application has executed the
// blocks. Only the transactions that succeeded count as those of a block.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { MAX_PARAMETER_CHARS } from '../../api/observing/read-node.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { required } from '../../foundation/required.ts'
import { cometbftApi } from '../cometbft/api.ts'
import { CometbftCalls } from '../cometbft/calls.ts'
import { failedTransactions } from '../cometbft/rpc.ts'
import { apiTargetOf } from '../observer/api-target.ts'
import type { ChainApi, ChainApiParts, ClientBlock } from '../observer/chain-api.ts'
import { cosmosAnswers } from './answers.ts'
import { deferredWallet } from './deferred-wallet.ts'
import { bech32Address, type ChainFacts, cosmosPublicKey, FACTS_FILE, workloadKeys } from './preset/accounts.ts'
import { TRANSFERS_PER_REQUEST } from './preset/cosmos.ts'

/**
 * The failed transactions of this many blocks are cached, because the results of a full block are megabytes of events.
 */
const KEPT_RESULTS = 2_000

/**
 * Replaces the SDK's words for validators without power, which name a constant of its source, by the field that sets
 * their stake.
 */
const withStakeAdvice = (reason: string): string =>
  reason.replace(
    /validator set is empty after InitGenesis.*/,
    'no validator has enough tokens for one unit of power: raise `spec.chain.cosmos.stake`',
  )

/** Returns the reader of a Cosmos SDK chain that Trellis has set up. given-accounts.ts reads any other. */
export function cosmosApi(parts: ChainApiParts): ChainApi {
  const { client, dataDir, genesisHash } = parts.config
  const target = apiTargetOf(client)
  const comet = cometbftApi(parts)
  // The program's own commands need this folder, which has the operators' keys.
  const home = dataDir.length <= MAX_PARAMETER_CHARS && { nodeHome: dataDir }
  const failuresByHeight = new RecentMap<number, ReadonlySet<number>>(KEPT_RESULTS)
  // The facts are read late, because the setup has written the file only by the time that the client answers.
  let facts: ChainFacts | undefined
  const readFacts = (): ChainFacts => (facts ??= JSON.parse(readFileSync(join(dataDir, FACTS_FILE), 'utf8')))
  // CosmJS is large, so it is loaded only for a fault or a wallet.
  const governance = async () => (await import('./governance.ts')).cosmosGovernance(parts, target, readFacts())

  const accountsOf = (keys: readonly string[]) =>
    keys.map(privateKey => ({
      privateKey,
      address: bech32Address(cosmosPublicKey(Uint8Array.fromHex(privateKey)), readFacts().prefix),
    }))

  /** Returns the positions of the failed transactions in a block that has `count` transactions. */
  async function readFailures(height: number, count: number): Promise<ReadonlySet<number>> {
    const failures = failuresByHeight.get(height) ?? (await failedTransactions(target, height, count))
    failuresByHeight.set(height, failures)
    return failures
  }

  return {
    ...comet,
    withAdvice: withStakeAdvice,
    governance,
    async changeValidator(request) {
      const { CosmosValidators } = await import('./validator-changes.ts')
      await new CosmosValidators(parts, target, readFacts()).change(request)
    },
    surveys: [...required(comet.surveys, "the list of CometBFT's surveys"), cosmosAnswers(target)],
    executed: async request => (await import('./stores.ts')).readExecutedWithStores(target, request),
    async head() {
      const { finalized: _, hash: storedHash, ...stored } = await comet.head()
      const { prefix, denoms, gasPrice = `0${denoms[0]}`, evmDenom } = readFacts()
      const own = { prefix, denom: denoms[0], gasPrice, ...(evmDenom && { evmDenom }), ...home }
      const about = { ...stored, parameters: { ...stored.parameters, ...own } }
      if (!storedHash) return about
      // CometBFT stores a block before the application executes it. At a halt height it never does.
      const height = Math.min(stored.height, stored.state?.height ?? 0)
      const hash = height === stored.height ? storedHash : (await comet.blocks(height, height))[0]?.hash
      if (!hash && height > 0) throw new Error(`it does not serve its block ${height}, the last that it executed`)
      return { ...about, height, ...(hash && { hash, finalized: { hash, height } }) }
    },
    async blocks(from, to) {
      const blocks: ClientBlock[] = []
      for (const block of await comet.blocks(from, to)) {
        const failed = (await readFailures(block.height, block.transactionCount)).size
        blocks.push({ ...block, transactionCount: block.transactionCount - failed })
      }
      return blocks
    },
    async transactions(block) {
      const ids = await comet.transactions(block)
      const failures = await readFailures(block.height, ids.length)
      return ids.filter((_, index) => !failures.has(index))
    },
    wallet: load =>
      deferredWallet(async () => {
        const { openCosmosWallet } = await import('./wallet.ts')
        return openCosmosWallet({
          calls: new CometbftCalls(target, TRANSFERS_PER_REQUEST),
          genesisHash,
          facts: readFacts(),
          accounts: accountsOf(load?.accounts ?? workloadKeys()),
        })
      }),
    async generator() {
      const { CosmosGenerator } = await import('./generator/generator.ts')
      const { nodes, genesis } = parts.config
      const keys = new Set(genesis.validators.map(({ publicKey }) => publicKey))
      const voters = nodes.filter(({ validator = '' }) => keys.has(validator)).map(({ name }) => name)
      const { vote } = await governance()
      return new CosmosGenerator({
        calls: new CometbftCalls(target, TRANSFERS_PER_REQUEST),
        accounts: accountsOf(workloadKeys()),
        gasPrice: readFacts().gasPrice,
        voters: voters.map(validator => id => vote(id, { validator, vote: 'approve' })),
      })
    },
  }
}
