// Settings that can differ between nodes, and how their layers merge:
// built-in < testnet (`network` and `defaults`) < group < override. Absent fields leave the layer below as it is.
import { z } from 'zod'
import { type LogLevel, logLevels } from '../observing/json-log.ts'
import { duration, milliseconds } from '../values/units.ts'
import type { StackName } from './stacks.ts'

/**
 * The built-in layer of settings. The degrees are those of go-libp2p-pubsub, the heartbeat is that of Ethereum's
 * consensus layer, and the connection limits are those of Bitcoin (8 full-relay outbound, 125 in all). A miner's weight
 * is 100, so that the lottery's whole-number difficulty stays fine-grained with a few miners and short intervals.
 */
export const builtInSettings: Settings = {
  region: undefined,
  weight: 100,
  logLevel: 'info',
  websocket: false,
  discovery: { bootstrap: true, dht: true, exchange: true },
  limits: { outbound: 8, inbound: 125, perHost: 8 },
  gossipsub: { d: 6, dLow: 5, dHigh: 12, dLazy: 6, dOut: 2, dScore: 4, heartbeatMs: 700, fanoutTtlMs: 60_000 },
}

/** Outbound connections of a node of the casper stack, whose specification connects every node to all others. */
const FULLY_CONNECTED = 125

const discoverySwitch = (meaning: string) =>
  z.boolean().optional().describe(`${meaning} Default: \`true\`, or \`false\` with fixed peers (\`topology.shape\`).`)

export const discovery = z
  .strictObject({
    bootstrap: discoverySwitch('The node dials the nodes of role `bootstrap`.'),
    dht: discoverySwitch('The node looks for peers in the distributed hash table. For the stack gossipsub only.'),
    exchange: discoverySwitch('The node requests addresses from its peers.'),
  })
  .describe("How Trellis' own nodes find peers.")

const { limits: usualLimits, gossipsub: usualMesh } = builtInSettings

export const limitsSchema = z
  .strictObject({
    outbound: z
      .int()
      .min(0)
      .max(125)
      .optional()
      .describe(
        `Number of connections that the node opens and keeps, besides those to fixed peers. Default: \`${usualLimits.outbound}\`; \`${FULLY_CONNECTED}\` with the stack casper; \`0\` with fixed peers (\`topology.shape\`).`,
      ),
    inbound: z
      .int()
      .min(0)
      .max(1_000)
      .optional()
      .describe(`Maximum number of connections that the node accepts. Default: \`${usualLimits.inbound}\`.`),
    perHost: z
      .int()
      .min(1)
      .max(1_000)
      .optional()
      .describe(`Maximum number of connections with one IP address. Default: \`${usualLimits.perHost}\`.`),
  })
  .describe("Connection limits of Trellis' own nodes.")

const degree = (meaning: string, usual: number) =>
  z.int().min(0).max(64).optional().describe(`${meaning} Default: \`${usual}\`.`)

export const gossipsub = z
  .strictObject({
    d: degree('Target number of peers in the mesh of a topic. It must be between `dLow` and `dHigh`.', usualMesh.d),
    dLow: degree('With fewer mesh peers than this, the node grafts more.', usualMesh.dLow),
    dHigh: degree('With more mesh peers than this, the node prunes some.', usualMesh.dHigh),
    dLazy: degree(
      'Minimum number of peers outside the mesh that learn of new messages at each heartbeat.',
      usualMesh.dLazy,
    ),
    dOut: degree(
      'Minimum number of outbound connections in the mesh. It must be 0, or below `dLow` and at most half of `d`.',
      usualMesh.dOut,
    ),
    dScore: degree(
      'Number of mesh peers that are kept for their score when the mesh is pruned. It must not exceed `d`.',
      usualMesh.dScore,
    ),
    heartbeat: duration({ min: '50ms', max: '60s' })
      .optional()
      .describe(
        `Interval at which the node maintains its mesh and announces recent messages. Default: \`${usualMesh.heartbeatMs}ms\`.`,
      ),
    fanoutTtl: duration({ min: '1s', max: '1h' })
      .optional()
      .describe(
        `How long the node keeps the peers of a topic that it publishes to without subscribing. Default: \`${usualMesh.fanoutTtlMs / 1_000}s\`.`,
      ),
  })
  .describe('Parameters of the stack gossipsub, named as in its specification. Other stacks refuse them.')

/** Network parameters of the testnet (`spec.network`), a group or an override. */
export const nodeNetwork = z.strictObject({
  discovery: discovery.optional(),
  limits: limitsSchema.optional(),
  gossipsub: gossipsub.optional(),
})

/** Settings of nodes in `defaults`, groups and overrides. */
export const nodeSettings = {
  region: z
    .string()
    .min(1)
    .max(63)
    .optional()
    .describe(
      'Region of the node, one of `spec.network.regions`. Default: the nodes of a group are spread evenly over all regions.',
    ),
  weight: z
    .int()
    .min(1)
    .max(1_000_000)
    .optional()
    .describe(
      `A validator's share in block production and votes, relative to the other validators. An attacker has a weight only if its group sets one, and other roles have none. Default: \`${builtInSettings.weight}\`.`,
    ),
  logLevel: z
    .enum(logLevels)
    .optional()
    .describe(
      `Least severe level that the node, or the sidecar of a client, logs. Default: \`${builtInSettings.logLevel}\`.`,
    ),
  websocket: z
    .boolean()
    .optional()
    .describe(
      `The node also accepts libp2p connections over WebSocket. For the stack gossipsub only. Default: \`${builtInSettings.websocket}\`.`,
    ),
}

export interface SettingsLayer {
  readonly region?: string | undefined
  readonly weight?: number | undefined
  readonly logLevel?: LogLevel | undefined
  readonly websocket?: boolean | undefined
  readonly network?: z.infer<typeof nodeNetwork> | undefined
}

export interface Settings {
  /** Undefined when no layer names one. */
  readonly region: string | undefined
  readonly weight: number
  readonly logLevel: LogLevel
  readonly websocket: boolean
  readonly discovery: { readonly bootstrap: boolean; readonly dht: boolean; readonly exchange: boolean }
  readonly limits: { readonly outbound: number; readonly inbound: number; readonly perHost: number }
  readonly gossipsub: {
    readonly d: number
    readonly dLow: number
    readonly dHigh: number
    readonly dLazy: number
    readonly dOut: number
    readonly dScore: number
    readonly heartbeatMs: number
    readonly fanoutTtlMs: number
  }
}

/** Returns the built-in layer for a network. With a static topology, nodes do not look for further peers. */
export function builtInSettingsOf({ stack, topology }: NetworkKind): Settings {
  const { limits } = builtInSettings
  if (topology.shape !== 'discovered') {
    const discovery = { bootstrap: false, dht: false, exchange: false }
    return { ...builtInSettings, discovery, limits: { ...limits, outbound: 0 } }
  }
  if (stack !== 'casper') return builtInSettings
  return { ...builtInSettings, limits: { ...limits, outbound: FULLY_CONNECTED } }
}

interface NetworkKind {
  readonly stack: StackName
  readonly topology: { readonly shape: string }
}

/** Returns the settings after one more layer is applied. */
export function mergeSettings(below: Settings, layer: SettingsLayer): Settings {
  const { heartbeat, fanoutTtl, ...degrees } = layer.network?.gossipsub ?? {}
  return {
    region: layer.region ?? below.region,
    weight: layer.weight ?? below.weight,
    logLevel: layer.logLevel ?? below.logLevel,
    websocket: layer.websocket ?? below.websocket,
    discovery: overlay(below.discovery, layer.network?.discovery ?? {}),
    limits: overlay(below.limits, layer.network?.limits ?? {}),
    gossipsub: overlay(below.gossipsub, {
      ...degrees,
      heartbeatMs: heartbeat === undefined ? undefined : Math.round(milliseconds(heartbeat)),
      fanoutTtlMs: fanoutTtl === undefined ? undefined : Math.round(milliseconds(fanoutTtl)),
    }),
  }
}

/** Returns `below` with the fields that `layer` defines. */
function overlay<T extends object>(below: T, layer: { readonly [K in keyof T]?: T[K] | undefined }): T {
  return { ...below, ...Object.fromEntries(Object.entries(layer).filter(([, value]) => value !== undefined)) }
}
