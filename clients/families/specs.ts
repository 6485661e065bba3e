// Lists the families of clients by the names that a Testnet uses. Code outside clients/ asks for their properties, and
// never compares a name.

import { bitcoinApiSpec, bitcoinProtocol, btcdApiSpec, btcdPorts } from '../bitcoin/spec.ts'
import { cometbftApiSpec, cometbftPorts, cometbftProtocol } from '../cometbft/spec.ts'
import {
  type CosmosSettings,
  cosmosApiSpec,
  cosmosPorts,
  cosmosProtocol,
  cosmosRules,
  cosmosSettings,
} from '../cosmos/spec.ts'
import { beaconApiSpec, ethereumApiSpec, gethExecution, gethPorts } from '../ethereum/spec.ts'
import type { PeriodSpecs } from '../spec/periods.ts'
import type { ApiSpec, ProtocolSpec } from '../spec/types.ts'
/** The values of `chain.protocol` beside `trellis` and `exec`. */
export const protocolSpecs = { cometbft: cometbftProtocol, cosmos: cosmosProtocol, bitcoin: bitcoinProtocol }

/** The values of `chain.execution`: the clients that execute the blocks of Trellis' own chain. */
export const executionSpecs = { geth: gethExecution }

const cometbftSettingsFiles = ['config/genesis.json', 'config/config.toml'] as const

/**
 * The presets that are code (ADR 24), with the ports that their users expect and the files that hold the chain's
 * settings. A protocol's first is its default.
 */
export const clientSpecs = {
  cometbft: { protocol: 'cometbft', ports: cometbftPorts, settingsFiles: cometbftSettingsFiles },
  cosmos: {
    protocol: 'cosmos',
    ports: cosmosPorts,
    settingsFiles: [...cometbftSettingsFiles, 'config/app.toml', 'config/client.toml'],
  },
  btcd: { protocol: 'bitcoin', ports: btcdPorts, settingsFiles: ['btcd.conf'] },
  geth: { protocol: 'trellis', ports: gethPorts, settingsFiles: ['genesis.json', 'config.toml'] },
} as const

/** These files configure a node of a preset in YAML, and never define its chain. */
export const nodeConfigurationFiles = ['bitcoin.conf']

/** Clients inherit these variables, which only change how fast they start. */
export const startVariables = ['GETH_CRYPTO_KZG_LAZY']

/** These presets are YAML files in clients/presets/. Each has its program, and where to get that. */
export const presetFileSpecs = {
  bitcoind: { program: 'bitcoind', source: 'Bitcoin Core (https://bitcoincore.org/en/download)' },
  etcd: {
    program: 'etcd',
    source: 'the Debian package etcd-server, which works without root too (docs/start/install.md)',
  },
  monero: { program: 'monerod', source: 'the Debian package monero' },
}

/** Trellis can build any release of these programs. */
export const releasedPrograms = ['cometbft', 'btcd', 'geth', 'etcd'] as const

/** The values of `api.standard`. */
export const standardApiSpecs = {
  ethereum: ethereumApiSpec,
  bitcoin: bitcoinApiSpec,
  cometbft: cometbftApiSpec,
  beacon: beaconApiSpec,
}
/** This adds the APIs that only a preset can name. */
export const apiSpecs = { ...standardApiSpecs, cosmos: cosmosApiSpec, btcd: btcdApiSpec }

/** The fields of `spec.chain` that apply only to the protocol of the same name. */
export const familyFields = { cosmos: cosmosSettings.optional() }
export type FamilySettings = { readonly cosmos?: CosmosSettings }
export const familyRules = cosmosRules

/** Returns those of the `familyFields` that are set. */
export const pickFamilySettings = ({ cosmos }: FamilySettings): FamilySettings => ({ ...(cosmos && { cosmos }) })

/** Returns the path of the user's file with which the chain begins, if there is one. */
export const findGenesisFile = ({ cosmos }: FamilySettings): string | undefined => cosmos?.genesisFile

/** The accounts for applications have these fields only in some families. */
export interface FamilyAccount {
  /**
   * On a Cosmos SDK chain with an EVM, `address` is that of Ethereum. This is the same account with the chain's prefix.
   */
  readonly cosmosAddress?: string
}

/** These are the fixes for values that users expect to work, in the form of api/check/testnet.ts. */
export const familyHints = [
  [
    'spec.chain.protocol=ethereum',
    "write `execution: geth` instead: Trellis' own chain is the consensus layer of geth",
  ],
] as const

/** Returns the properties of a protocol. The object is empty for `trellis` and `exec`. */
export const describeProtocol = (name = 'trellis'): ProtocolSpec =>
  (protocolSpecs as Record<string, ProtocolSpec>)[name] ?? {}

/** Returns the periods and forks that the preset of a chain knows. A preset file has them in its `chain.calendar`. */
export const describePeriods = ({
  protocol,
  execution,
}: {
  readonly protocol?: string | undefined
  readonly execution?: keyof typeof executionSpecs | undefined
}): PeriodSpecs => describeProtocol(protocol).periods ?? (execution ? executionSpecs[execution].periods : {})

/** Returns the properties of an API. An API that the file maps itself has no name, and gets an empty object. */
export const describeApi = (name: keyof typeof apiSpecs | undefined): ApiSpec => (name ? apiSpecs[name] : {})

/** Returns the names of a table, in its order. */
export const namesIn = <Name extends string>(table: Record<Name, unknown>) => Object.keys(table) as [Name, ...Name[]]
