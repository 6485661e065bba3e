// Declares what a Testnet can say about a Cosmos SDK chain, and what such a chain promises
// (docs/guides/presets/cosmos.md).

import { z } from 'zod'
import {
  COMETBFT_GENESIS,
  cometbftApiSpec,
  cometbftConsensus,
  cometbftPorts,
  evidencePeriods,
  hasOwnSetup,
} from '../cometbft/spec.ts'
import {
  documentWith,
  fieldAt,
  type PeriodContext,
  type PeriodSpec,
  type PeriodSpecs,
  type PeriodValue,
} from '../spec/periods.ts'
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

/** A Kubernetes API server checks these rules. */
export const cosmosRules = [
  {
    path: 'spec.chain.cosmos',
    rule: "!has(self.genesisFile) || self.genesisFile.startsWith('/')",
    message: 'is read in a pod: copy the file into the image, and write its absolute path there',
    fieldPath: '.genesisFile',
  },
]

/**
 * The SDK's defaults of the parameters that the calendar and the verdict rest on, by module. Trellis writes them into a
 * new genesis, because a program may have others.
 */
export const USUAL_PARAMETERS = {
  staking: { unbonding_time: '1814400s' },
  slashing: {
    signed_blocks_window: '100',
    min_signed_per_window: '0.500000000000000000',
    downtime_jail_duration: '600s',
  },
}
/**
 * This voting period is enough for the votes of some dozen validators, and for blocks that are several seconds apart.
 */
export const VOTING_SECONDS = 20
const APP_CONFIG = 'config/app.toml'

/** Returns the changes that a file makes to the genesis, in the order of their precedence. */
const genesisIn = ({ chain, client }: Pick<PeriodContext, 'chain' | 'client'>): unknown[] => [
  fieldAt(client, ['files', COMETBFT_GENESIS]),
  fieldAt(chain, ['cosmos', 'genesis']),
]
const hasUnknownGenesis = (context: PeriodContext): boolean =>
  hasOwnSetup(context) || fieldAt(context.chain, ['cosmos', 'genesisFile']) !== undefined

/** Returns the value that a file gives a parameter of a module; undefined if it gives none. */
export const parameterIn = (context: Pick<PeriodContext, 'chain' | 'client'>, module: string, name: string): unknown =>
  genesisIn(context)
    .map(genesis => fieldAt(genesis, ['app_state', module, 'params', name]))
    .find(value => value !== undefined)

/** Returns the promise `toleratedDowntime` for a `min_signed_per_window`; undefined for a number that is no share. */
export const toleratedDowntimeFor = (signedShare: number): string | undefined =>
  signedShare >= 0 && signedShare <= 1 ? `${Number((100 - 100 * signedShare).toFixed(6))}%` : undefined

/**
 * Returns a period that is a parameter of a module. The SDK writes a duration as `"600s"`, and a number of blocks as
 * `"100"`.
 */
function parameter(
  module: string,
  name: string,
  usual: string,
  { short, least }: { short?: PeriodValue; least?: PeriodValue } = {},
): PeriodSpec {
  const isDuration = usual.endsWith('s')
  const parse = (written: unknown): PeriodValue => (isDuration ? String(written) : Number(written))
  return {
    field: 'lasts',
    usual: context => (hasUnknownGenesis(context) ? undefined : parse(usual)),
    ...(short && { short }),
    setting: {
      name,
      file: COMETBFT_GENESIS,
      least,
      units: [isDuration ? 'ms' : 'blocks'],
      read(context) {
        const written = parameterIn(context, module, name)
        return written === undefined ? undefined : parse(written)
      },
      write(amount) {
        const value = isDuration ? `${amount / 1_000}s` : String(amount)
        return { chain: documentWith(['cosmos', 'genesis', 'app_state', module, 'params', name], value) }
      },
    },
  }
}

function numberIn(client: unknown, option: string): number | undefined {
  const written = settingIn(client, option)
  return written === undefined ? undefined : Number(written)
}

/**
 * Returns the snapshot interval that the file sets. It is 0 with `pruning: everything`, beside which the SDK refuses
 * snapshots.
 */
const snapshotIntervalIn = (client: unknown): number | undefined =>
  settingIn(client, 'pruning') === 'everything' ? 0 : numberIn(client, 'snapshot-interval')

/** This is the shortest pruning interval that the SDK allows, in blocks. `pruning: everything` uses it. */
const LEAST_PRUNING_INTERVAL = 10

function pruningIntervalIn(client: unknown): number | undefined {
  const kind = settingIn(client, 'pruning')
  if (kind === undefined || kind === 'custom') return numberIn(client, 'pruning-interval')
  // With `pruning: default`, no state gets old enough during a run.
  return kind === 'everything' ? LEAST_PRUNING_INTERVAL : 0
}

const inAppConfig = { file: APP_CONFIG, units: ['blocks'] } as const
const { staking, slashing } = USUAL_PARAMETERS

/** These are the periods that `spec.chain.calendar` can set, each with the chain's setting behind it. */
const periods: PeriodSpecs = {
  unbonding: parameter('staking', 'unbonding_time', staking.unbonding_time, { short: '60s' }),
  voting: parameter('gov', 'voting_period', `${VOTING_SECONDS}s`),
  // A validator must sign half of the window, so with the short window of 12 it is jailed for its seventh miss.
  'signing-window': parameter('slashing', 'signed_blocks_window', slashing.signed_blocks_window, {
    short: 12,
    least: 10,
  }),
  jail: parameter('slashing', 'downtime_jail_duration', slashing.downtime_jail_duration, {
    short: '60s',
    least: '60s',
  }),
  ...evidencePeriods(genesisIn, hasUnknownGenesis),
  snapshot: {
    field: 'every',
    usual: ({ hasStateSync }) => (hasStateSync ? USUAL_SNAPSHOT_INTERVAL : undefined),
    short: USUAL_SNAPSHOT_INTERVAL,
    setting: {
      ...inAppConfig,
      name: 'snapshot-interval',
      read: ({ client }) => snapshotIntervalIn(client),
      write: blocks => ({ file: { 'state-sync': { 'snapshot-interval': blocks } } }),
    },
  },
  pruning: {
    field: 'every',
    short: LEAST_PRUNING_INTERVAL,
    setting: {
      ...inAppConfig,
      name: 'pruning-interval',
      least: LEAST_PRUNING_INTERVAL,
      read: ({ client }) => pruningIntervalIn(client),
      // The SDK keeps at least two states.
      write: blocks => ({ file: { pruning: 'custom', 'pruning-keep-recent': '2', 'pruning-interval': `${blocks}` } }),
    },
  },
  // This period has no short value, because a node cannot catch up when all its peers have deleted the blocks that it
  // missed.
  'retained-blocks': {
    field: 'lasts',
    setting: {
      ...inAppConfig,
      name: 'min-retain-blocks',
      read: ({ client }) => numberIn(client, 'retain-blocks'),
      write: blocks => ({ file: { 'min-retain-blocks': blocks } }),
    },
  },
}

export const cosmosProtocol = {
  ...cometbftConsensus,
  // Sequences prevent a second execution. An application may delete blocks whatever the settings of CometBFT say.
  promises: { ...cometbftConsensus.promises, repeatsTransactions: false, prunes: true },
  // This is the SDK's default of `auth.params.max_memo_characters`.
  payload: { mostBytes: 256, why: 'the memo of a transfer can be' },
  snapshotInterval: client => snapshotIntervalIn(client) ?? USUAL_SNAPSHOT_INTERVAL,
  periods,
  canPrune: true,
  fundsIbc: true,
} as const satisfies WithPromises<ProtocolSpec>

export const cosmosApiSpec: ApiSpec = {
  takesProposals: true,
  hasGenerator: true,
  intendedPanic: cometbftApiSpec.intendedPanic,
}

export const cosmosPorts = { ...cometbftPorts, grpc: 9_090, rest: 1_317, 'evm-rpc': 8_545, 'evm-websocket': 8_546 }
