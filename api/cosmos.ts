// The settings of a Cosmos SDK chain (docs/cosmos.md).
import { z } from 'zod'
import { ANY_VALUE } from './protocols.ts'

/** An amount and a denomination, as the SDK writes them: `0.025uatom`. */
export const COIN = /^([0-9]+(?:\.[0-9]+)?)([a-zA-Z][a-zA-Z0-9/:._-]{2,127})$/
/** The SDK's default of `auth.params.max_memo_characters`. The payload of the load is a memo. */
export const MAX_MEMO_BYTES = 256

export const cosmosSettings = z
  .strictObject({
    genesis: z
      .record(z.string().max(256), z.unknown())
      .optional()
      .meta({
        description:
          "Fields to change in the genesis.json that the program's `init` writes, such as `app_state.slashing.params`. Objects are merged, and lists are replaced. Default: none.",
        [ANY_VALUE]: true,
      }),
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
      .default('1000000')
      .describe(
        'The tokens that a validator bonds for each unit of its `weight`. By default the SDK then gives it that weight as its voting power. Every account gets a billion times as many. Raise it for a chain that needs more tokens for one unit of power.',
      ),
  })
  .describe('Settings of `protocol: cosmos` (docs/cosmos.md).')
export type CosmosSettings = z.infer<typeof cosmosSettings>
