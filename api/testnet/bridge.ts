// `spec.bridges`: the routes over which funds move between two testnets, and what a run reads of them
// (docs/guides/several-chains.md).

import { z } from 'zod'
import { userRequestSchema } from '../client/user-request.ts'
import { image } from '../cluster/pod-settings.ts'
import { commandFields } from '../experiment/commands.ts'
import { leadingName } from '../parsing/metadata.ts'
import { duration } from '../values/units.ts'

/** The most Testnets of one file, and the most bridges of one Testnet. */
export const MAX_TESTNETS = 8
export const MAX_BRIDGES = 8
/** The most transfers in one direction of a bridge. */
export const MAX_TRANSFERS = 10_000
export const MAX_TRANSFER_TEXT = 400

const testnet = z.string().min(1).max(63)
const query = userRequestSchema
  .extend({
    command: commandFields.command
      .optional()
      .describe('A command that prints the answer as JSON, instead of a request.'),
  })
  .optional()

export const bridgeSchema = z.strictObject({
  name: leadingName(20, 'deposits').describe('Name of the bridge, unique in the file.'),
  from: testnet.optional().describe('The testnet on which transfers are sent. Default: this one.'),
  to: testnet.optional().describe('The testnet on which transfers arrive. Default: this one.'),
  within: duration({ min: '1s', max: '2h' })
    .optional()
    .describe(
      'Time limit for a transfer while both chains are healthy. Default: 60 block intervals or `60s`, whichever is longer. Trellis adds to this default the longest `duration` of a fault, or the time that the cut of a `reorg` has lasted.',
    ),
  ibc: z
    .strictObject({
      channel: z
        .string()
        .regex(/^channel-\d+$/, 'expected a name such as channel-0')
        .max(64)
        .optional()
        .describe('The channel on the chain `from`. Default: its first open one to the other chain.'),
    })
    .optional()
    .describe(
      'Sends ICS-20 transfers in both directions between two Cosmos SDK chains, some with short timeouts. With Compose, the last of `client.exec.accounts` sends them, so the relayer must not use that account. Not with `send` and the fields below.',
    ),
  send: z
    .strictObject({ command: commandFields.command })
    .optional()
    .describe(
      'Sends one transfer of TRELLIS_AMOUNT on the chain `from`. It runs about once a second, and may fail during faults.',
    ),
  image: image
    .optional()
    .describe(
      'In a cluster, the image of the pod in which the commands of the bridge run. Default: `spec.image`, or one that has only `{node}`.',
    ),
  sent: query.describe(
    'Lists all transfers that the chain `from` has now, as objects with an `id` and optionally an `amount`. Requests go to the endpoint `rpc` of a running node, and may contain variables such as `{TRELLIS_DEPLOY_ADDRESS}`.',
  ),
  arrived: query.describe('Lists each credit on the chain `to` in the same form, with the `id` of its transfer.'),
  refunded: query.describe('Lists each refund on the chain `from` in the same form. Default: there are none.'),
  locked: query.describe(
    'Gives the amount that the bridge holds for transfers on the chain `from`, without any funds of its own. Only with `issued`.',
  ),
  issued: query.describe('Gives the amount that the bridge has issued for the locked funds on the chain `to`.'),
})
export type BridgeSettings = z.infer<typeof bridgeSchema>

export const bridgeQueries = ['sent', 'arrived', 'refunded', 'locked', 'issued'] as const

/** Returns the commands of a bridge, each with its field. */
export const bridgeCommandsOf = (bridge: BridgeSettings) =>
  (['send', ...bridgeQueries] as const).flatMap(field =>
    bridge[field]?.command ? { field, command: bridge[field].command } : [],
  )

/** Returns the name of the service in whose pod the commands of a testnet's bridge run. */
export const bridgeService = (index: number): string => `bridge${index}`
export const BRIDGE_COMMAND_WITHIN_MS = 20_000

/** An amount is a whole number in decimal. It is empty if the bridge names no amounts. */
const amount = z.string().regex(/^\d{0,100}$/)
const text = z.string().max(MAX_TRANSFER_TEXT)

/** What both chains have of one transfer. */
const transferSchema = z.object({
  id: text,
  /** The amount that was sent. It is absent if the source chain does not have the transfer. */
  sent: amount.optional(),
  arrived: z.array(amount).max(MAX_TRANSFERS),
  refunded: z.array(amount).max(MAX_TRANSFERS),
  /** Whether the source still waits for an acknowledgement or a timeout. The field is absent where it never does. */
  isPending: z.boolean().optional(),
})
export type Transfer = z.infer<typeof transferSchema>

/** One direction of a bridge at one moment. */
export const bridgeStateSchema = z.object({
  transfers: z.array(transferSchema).max(2 * MAX_TRANSFERS),
  /** The totals are absent if they cannot be compared. */
  totals: z.object({ locked: amount, issued: amount }).optional(),
  /**
   * The light clients that have expired. Each has its testnet, and the span of chain time in which it trusted its last
   * header.
   */
  expired: z
    .array(z.object({ id: text, testnet, from: z.number(), to: z.number() }))
    .max(2)
    .optional(),
})
export type BridgeState = z.infer<typeof bridgeStateSchema>

const count = z.int().min(0)

/** One direction of a bridge, as the screens show it. */
export const routeProgressSchema = z.strictObject({
  bridge: z.string().max(63).describe('Name of the bridge.'),
  from: testnet.describe('The source.'),
  to: testnet.describe('The destination.'),
  sent: count.describe('Transfers that the source has.'),
  arrived: count.describe('Transfers that were credited.'),
  refunded: count.describe('Transfers that were refunded.'),
  pending: count.describe('Transfers that await a payment or its acknowledgement.'),
  isStale: z.boolean().describe('Whether the last reading failed.'),
})
export type RouteProgress = z.infer<typeof routeProgressSchema>

/** The variables of `trellis env` at a node that runs. */
export type ChainVariables = Readonly<Record<string, string>>

/** One direction of a bridge, as a run uses it. The calls reject with the reason. */
export interface BridgeRoute {
  readonly from: string
  readonly to: string
  readonly hasTotals: boolean
  /** Returns the user's account that pays for a transfer, where Trellis chooses it. */
  payer?(ends: RouteEnds): string
  /** Sends one transfer. With `isUrgent` it gets a timeout of a few blocks, if the bridge has timeouts. */
  send(order: { readonly amount: number; readonly isUrgent: boolean }, ends: RouteEnds): Promise<void>
  read(ends: RouteEnds): Promise<BridgeState>
}

/** The time limit of a transfer. */
export interface TransferLimit {
  readonly withinMs: number
  /**
   * This field is present if only the run shows how long a cut lasts. The limit then grows to `usualMs` plus that time,
   * and stays below `mostMs`.
   */
  readonly afterCut?: { readonly usualMs: number; readonly mostMs: number } | undefined
}

/** What a route needs to know of its two chains for one call. */
export interface RouteEnds {
  /** How far the time of the chains is ahead of the true time. */
  readonly aheadMs: number
  readonly source: ChainVariables
  readonly destination: ChainVariables
  /** The longer block interval of the two chains. */
  readonly blockIntervalMs: number
  readonly signal: AbortSignal
}
