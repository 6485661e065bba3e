// Adapts the setup to a Cosmos SDK chain with an EVM. The files that the program's `init` writes show whether it has
// one. Pure.

import { valueAt } from '../../../api/parsing/explain.ts'
import { type ConfigLayer, mergeLayers } from '../../../api/testnet/config-layers.ts'
import type { CosmosGenesis } from './genesis.ts'

/** Ether has this many decimals, which Ethereum's tools assume. */
const DECIMALS = 18
export const EVM_COIN = 10n ** BigInt(DECIMALS)

/** Returns the coin of the chain's EVM; undefined if the program's app.toml has no section for Ethereum's JSON-RPC. */
export function evmDenomOf({ app_state: state }: CosmosGenesis, appConfig: string): string | undefined {
  if (!/^\[json-rpc\]/m.test(appConfig)) return undefined
  return String(valueAt(state, ['evm', 'params', 'evm_denom']) ?? state.staking.params.bond_denom)
}

/**
 * Returns the genesis with metadata for the coin, unless it has some. The EVM reads its decimals there, and `init` may
 * write none.
 */
export function withCoinMetadata(genesis: CosmosGenesis, base: string): CosmosGenesis {
  const listed = genesis.app_state.bank.denom_metadata ?? []
  if (listed.some(each => each.base === base)) return genesis
  const display = `whole-${base}`
  const denom_units = [{ denom: base }, { denom: display, exponent: DECIMALS }]
  const metadata = { base, display, name: base, symbol: base.toUpperCase(), denom_units }
  return mergeLayers(genesis, { app_state: { bank: { denom_metadata: [...listed, metadata] } } }) as CosmosGenesis
}

/** Returns the changes to the program's app.toml and config.toml, given their present texts. */
export function evmSettings(appConfig: string, cometConfig: string): { app: ConfigLayer; comet: ConfigLayer } {
  // If CometBFT can leave the mempool to the application, an EVM with its own pool refuses to start without that
  // setting.
  const hasOwnPool = /^\[evm\.mempool\]/m.test(appConfig) && /^#.*"app"/m.test(cometConfig)
  return {
    app: { 'json-rpc': { enable: true } },
    comet: hasOwnPool ? { mempool: { type: 'app' } } : {},
  }
}
