// What a Cosmos SDK chain with an EVM needs. The files that its `init` writes show that it has one. Pure.

import { valueAt } from '../../../api/parsing/explain.ts'
import { type ConfigLayer, mergeLayers } from '../../../api/testnet/config-layers.ts'
import type { CosmosGenesis } from './genesis.ts'

/** The decimals of ether, which Ethereum's tools assume. */
const DECIMALS = 18
export const EVM_COIN = 10n ** BigInt(DECIMALS)

/** Returns the coin of the chain's EVM; undefined if the program's app.toml has no section for Ethereum's JSON-RPC. */
export function evmDenomOf({ app_state: state }: CosmosGenesis, appConfig: string): string | undefined {
  if (!/^\[json-rpc\]/m.test(appConfig)) return undefined
  return String(valueAt(state, ['evm', 'params', 'evm_denom']) ?? state.staking.params.bond_denom)
}

/** Returns the genesis with metadata for the coin, unless it has some. The EVM reads its decimals there, and `init` may write none. */
export function withCoinMetadata(genesis: CosmosGenesis, base: string): CosmosGenesis {
  const listed = genesis.app_state.bank.denom_metadata ?? []
  if (listed.some(each => each.base === base)) return genesis
  const display = `whole-${base}`
  const denom_units = [{ denom: base }, { denom: display, exponent: DECIMALS }]
  const metadata = { base, display, name: base, symbol: base.toUpperCase(), denom_units }
  return mergeLayers(genesis, { app_state: { bank: { denom_metadata: [...listed, metadata] } } }) as CosmosGenesis
}

/** Returns the changes to the program's app.toml and config.toml, whose texts these are. */
export function evmSettings(appConfig: string, cometConfig: string): { app: ConfigLayer; comet: ConfigLayer } {
  // Where CometBFT can leave the pool to the application, an EVM with a pool refuses to start without that.
  const hasOwnPool = /^\[evm\.mempool\]/m.test(appConfig) && /^#.*"app"/m.test(cometConfig)
  return {
    app: { 'json-rpc': { enable: true } },
    comet: hasOwnPool ? { mempool: { type: 'app' } } : {},
  }
}
