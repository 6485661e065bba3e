// Finds out for `trellis init` whether the application behind CometBFT's API is built with the Cosmos SDK, and which
// accounts can pay there.

import { Bech32PrefixResponse } from 'cosmjs-types/cosmos/auth/v1beta1/query'
import { QueryParamsResponse } from 'cosmjs-types/cosmos/staking/v1beta1/query'
import { DEVELOPER_MNEMONIC } from '../../api/access.ts'
import { askCometbft } from '../cometbft/rpc.ts'
import { apiTargetOf } from '../observer/api-target.ts'
import type { ObservedNode } from '../observer/observed-node.ts'
import type { ApiStudy, KnownSecret, Payer, SecretAccount } from '../observer/study/api-study.ts'
import { STAKING_PARAMETERS } from './given-accounts.ts'
import { accountsOfSecret } from './secret-accounts.ts'
import { balanceIn, balanceRequest } from './wallet.ts'

const PREFIX = { path: '/cosmos.auth.v1beta1.Query/Bech32Prefix' }
/** This query shows whether the chain has the module of cosmos/evm, whose type of key the wallet can sign with. */
const EVM_PARAMETERS = { path: '/cosmos.evm.vm.v1.Query/Params' }
/** Each account sends one transaction after the other, so a few make a better workload than one. */
const MAX_ACCOUNTS = 4

export const cosmosStudy: ApiStudy = {
  publicSecrets: [{ secret: DEVELOPER_MNEMONIC, origin: 'from the mnemonic that test tools use', isPublic: true }],
  findPayer,
}

/** Returns the funded accounts among those of the known secrets, or undefined if none is found. */
async function findPayer({ client }: ObservedNode, secrets: readonly KnownSecret[]): Promise<Payer | undefined> {
  async function query(request: object): Promise<Uint8Array | undefined> {
    const { code, value } = (await askCometbft(apiTargetOf(client), 'abci_query', request)).response
    return code === 0 && value?.length ? value : undefined
  }
  const [staking, auth, evm] = await Promise.all([STAKING_PARAMETERS, PREFIX, EVM_PARAMETERS].map(query))
  // Any other application gets the transactions `key=value`.
  if (!staking && !auth) return { kind: 'free' }
  if (!staking || !auth) return undefined
  const { bondDenom } = QueryParamsResponse.decode(staking).params
  const { bech32Prefix } = Bech32PrefixResponse.decode(auth)
  const funded = new Map<string, { account: SecretAccount; balance: bigint }>()
  for (const source of secrets) {
    if (funded.size >= MAX_ACCOUNTS) break
    for (const account of accountsOfSecret(source.secret, bech32Prefix, evm !== undefined)) {
      const answer = await query(balanceRequest(account.address, bondDenom))
      const balance = BigInt(answer ? balanceIn(answer) : 0)
      if (balance > 0n) funded.getOrInsert(account.address, { account: { ...account, source }, balance })
    }
  }
  const [first] = funded.values()
  const accounts = Array.from(funded.values(), ({ account }) => account)
  return first && { kind: 'accounts', accounts, balance: first.balance }
}
