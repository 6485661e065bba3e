// What a Testnet can say of a Cosmos SDK chain, and what follows from it (docs/guides/presets/cosmos.md).

import { z } from 'zod'
import { cometbftApiSpec, cometbftConsensus, cometbftPorts } from '../cometbft/spec.ts'
import { settingIn } from '../spec/setting-in.ts'
import type { ApiSpec, ProtocolSpec, WithPromises } from '../spec/types.ts'

/** An amount and a denomination, as the SDK writes them: `0.025uatom`. */
export const COIN = /^([0-9]+(?:\.[0-9]+)?)([a-zA-Z][a-zA-Z0-9/:._-]{2,127})$/
export const USUAL_SNAPSHOT_INTERVAL = 20

export const cosmosSettings = z
  .strictObject({
    genesis: z.record(z.string().max(256), z.unknown()).optional().meta({
      description:
        "Fields to change in the genesis.json that the program's `init` writes, such as `app_state.slashing.params`. Objects are merged, and lists are replaced. Default: none.",
    }),
    genesisFile: z
      .string()
      .max(1_024)
      .regex(/^\.{0,2}\/./, 'expected a path that begins with ./, ../ or /')
      .meta({ title: 'a path', examples: ['./exported.json'] })
      .optional()
      .describe(
        "The output of the program's `export`. The chain begins with that state at its height, and the validators of this testnet get all voting power. The path is relative to this file; in a cluster it is an absolute path in the image. Default: a new chain.",
      ),
    gasPrice: z
      .string()
      .max(256)
      .regex(COIN, 'expected a price and a denomination, like 0.025uatom')
      .meta({ title: 'a price', examples: ['0.025uatom'] })
      .optional()
      .describe(
        "The gas price that the nodes demand and Trellis' transfers pay. All accounts get funds in its denomination. Default: that of the genesis or of the program's app.toml, if there is one.",
      ),
    stake: z
      .string()
      .max(40)
      .regex(/^[1-9][0-9]*$/, 'expected a whole number in quotes, like "1000000"')
      .meta({ title: 'an amount in quotes', examples: ['"1000000"'] })
      .optional()
      .describe(
        'The tokens that a validator bonds for each unit of its `weight`. Every funded account gets a billion times this amount. Default: 10^6, which is usually one unit of voting power, or 10^18 if the staking coin is also the coin of an EVM.',
      ),
  })
  .describe('Settings of `protocol: cosmos` (docs/guides/presets/cosmos.md).')
export type CosmosSettings = z.infer<typeof cosmosSettings>

/** The rules for an API server. */
export const cosmosRules = [
  {
    path: 'spec.chain.cosmos',
    rule: "!has(self.genesisFile) || self.genesisFile.startsWith('/')",
    message: 'is read in a pod: copy the file into the image, and write its absolute path there',
    fieldPath: '.genesisFile',
  },
]

export const cosmosProtocol = {
  ...cometbftConsensus,
  // Sequences prevent a second execution. An application may delete blocks whatever the settings of CometBFT say.
  promises: { ...cometbftConsensus.promises, repeatsTransactions: false, prunes: true },
  // The SDK's default of `auth.params.max_memo_characters`.
  payload: { mostBytes: 256, why: 'the memo of a transfer can be' },
  snapshotInterval: client =>
    settingIn(client, 'pruning') === 'everything'
      ? 0
      : Number(settingIn(client, 'snapshot-interval') ?? USUAL_SNAPSHOT_INTERVAL),
  canPrune: true,
  fundsIbc: true,
} as const satisfies WithPromises<ProtocolSpec>

export const cosmosApiSpec: ApiSpec = { takesProposals: true, intendedPanic: cometbftApiSpec.intendedPanic }

export const cosmosPorts = { ...cometbftPorts, grpc: 9_090, rest: 1_317, 'evm-rpc': 8_545, 'evm-websocket': 8_546 }
