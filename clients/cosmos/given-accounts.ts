// Makes transfers on a Cosmos SDK chain that Trellis has not set up, between the accounts that the Testnet lists in
// `exec.accounts`.

import { QueryParamsResponse } from 'cosmjs-types/cosmos/staking/v1beta1/query'
import { preparationPaidBy } from '../../api/workload/wallet.ts'
import { required } from '../../foundation/required.ts'
import { cometbftApi } from '../cometbft/api.ts'
import { CometbftCalls } from '../cometbft/calls.ts'
import { askCometbft } from '../cometbft/rpc.ts'
import { apiTargetOf } from '../observer/api-target.ts'
import type { ChainApi, ChainApiParts } from '../observer/chain-api.ts'
import { withParts } from '../observer/workload/lasting-wallet.ts'
import { cosmosAnswers } from './answers.ts'
import { deferredWallet } from './deferred-wallet.ts'
import { openCosmosWallet } from './wallet.ts'

export const STAKING_PARAMETERS = { path: '/cosmos.staking.v1beta1.Query/Params' }

/** Returns CometBFT's reader, with a wallet that pays from `exec.accounts` if the application is one of the SDK. */
export function cometbftApiWithAccounts(parts: ChainApiParts): ChainApi {
  const { client, genesisHash } = parts.config
  const target = apiTargetOf(client)
  const comet = cometbftApi(parts)
  const fileAccounts = required(client.accounts, 'the list of accounts')
  return {
    ...comet,
    surveys: [...required(comet.surveys, "the list of CometBFT's surveys"), cosmosAnswers(target)],
    executed: async request => (await import('./stores.ts')).readExecutedWithStores(target, request),
    wallet: load =>
      deferredWallet(async () => {
        const { last_block_height: height } = (await askCometbft(target, 'abci_info')).response
        if (!height) throw new Error('the application has no state yet')
        const { code, value } = (await askCometbft(target, 'abci_query', STAKING_PARAMETERS)).response
        // An application that does not answer the staking query is not built with the SDK, so it has no bank transfers.
        if (code !== 0 || !value?.length) return required(comet.wallet, "CometBFT's wallet")(load)
        const { network: chainId } = (await askCometbft(target, 'status')).node_info
        const facts = { chainId, denoms: [QueryParamsResponse.decode(value).params.bondDenom] as const }
        // Load nodes that shared an account would compete for its sequence.
        const accounts = load
          ? [required(fileAccounts[load.index % fileAccounts.length], 'the account of load node', load.index)]
          : fileAccounts
        const wallet = await openCosmosWallet({ calls: new CometbftCalls(target), genesisHash, facts, accounts })
        const payers = accounts.map(({ address }) => address)
        return withParts(wallet, { prepare: async request => preparationPaidBy(payers, request) })
      }),
    async generator() {
      const { CosmosGenerator } = await import('./generator/generator.ts')
      return new CosmosGenerator({ calls: new CometbftCalls(target), accounts: fileAccounts, voters: [] })
    },
  }
}
