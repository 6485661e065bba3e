// The configuration of one built-in node. The testnet supervisor or the operator writes it, and runtime/config.ts reads
// it.
import { z } from 'zod'
import { defencesSchema, MAX_ATTACKED_NODES, MAX_IDENTITIES } from '../control/attack.ts'
import { linkSchema } from '../control/link.ts'
import { logLevels } from '../observing/json-log.ts'
import { roleNames } from '../testnet/roles.ts'

const hex32 = z.string().regex(/^[0-9a-f]{64}$/, 'expected 64 lowercase hex digits')
const port = z.int().min(0).max(65535)
const milliseconds = z.int().min(0)

const linkPeer = z.strictObject({
  name: z.string().max(253),
  host: z.string().max(253),
  peerId: z.string().max(128),
  port: port.optional(),
})
/** The peers whose traffic in one direction gets the same link properties. See `LinkClass` in api/control/link.ts. */
const linkClassSchema = z.strictObject({
  direction: z.enum(['in', 'out']),
  link: linkSchema,
  peers: z.array(linkPeer).max(10_000),
})
/** One node's share of a link rule. It is the body of PUT /v1/faults/:id on the administration port. */
export const linkRowSchema = z.strictObject({
  id: z.string().min(1).max(253),
  endsAt: z.number().int().positive(),
  classes: z.array(linkClassSchema).max(1_000),
})

export const genesisSchema = z.strictObject({
  /** The testnet's name. It is part of the genesis hash, so two testnets never mix. */
  chainId: z.string().min(1).max(63),
  /** The time of the genesis block, in milliseconds since the epoch. */
  time: milliseconds,
  /** With `dag`, blocks merge others besides their selected parent. The field is absent for a plain chain. */
  consensus: z.literal('dag').optional(),
  /** Blocks carry the payloads of an execution client, and no other transactions. */
  execution: z.literal(true).optional(),
  blockIntervalMs: z.int().min(50).max(3_600_000),
  /** Blocks between checkpoints; votes are cast on checkpoints only. */
  checkpointInterval: z.int().min(1).max(1_024),
  /** Fraction of the weight that justifies a checkpoint. */
  quorum: z.strictObject({ numerator: z.int().min(1), denominator: z.int().min(1) }),
  maxBlockBytes: z.int().min(1_024).max(4_194_304),
  validators: z
    .array(z.strictObject({ publicKey: hex32, weight: z.int().min(1).max(1_000_000) }))
    .min(1)
    .max(4_096),
  accounts: z.array(z.strictObject({ address: hex32, balance: z.int().min(0) })).max(65_536),
})
export type Genesis = z.infer<typeof genesisSchema>

/** The roster, which lists all nodes of a testnet, has at most this many entries. */
export const MAX_ROSTER = 5_000
/** The most ordered pairs of regions that can have a link of their own. */
const MAX_REGION_LINKS = 4_096

const roster = {
  /** Every node of the testnet, this one included. The field is empty when no link depends on it. */
  roster: z
    .array(
      z.strictObject({
        name: z.string().max(63),
        peerId: z.string().max(128),
        region: z.string().max(63),
        /** The node's IP address, if it is known beforehand. Otherwise the node is recognised by its peer id alone. */
        host: z.string().max(253).optional(),
      }),
    )
    .max(MAX_ROSTER)
    .default([]),
  /** Permanent properties of the links between regions, which the sending node applies. */
  links: z
    .array(z.strictObject({ from: z.string().max(63), to: z.string().max(63), link: linkSchema }))
    .max(MAX_REGION_LINKS)
    .default([]),
  /**
   * The peer id of each node by its name, for packed link rules (api/observing/compact.ts). Only large testnets in pods
   * have this field.
   */
  peerIds: z.record(z.string().max(63), z.string().max(128)).optional(),
}
/** The part of the configuration that a node reloads while it runs; other fields are ignored. */
export const rosterSchema = z.object(roster)
export type Roster = z.infer<typeof rosterSchema>

const peers = z.array(z.strictObject({ name: z.string(), peerId: z.string(), addresses: z.array(z.string()) })).max(64)
const everyNetwork = {
  bootstrap: peers,
  /** Peers of a static topology, which the node always keeps connected; at most 64. */
  static: peers.default([]),
  discovery: z.strictObject({ dht: z.boolean(), exchange: z.boolean() }),
  limits: z.strictObject({
    outbound: z.int().min(0).max(1_000),
    inbound: z.int().min(0).max(1_000),
    perHost: z.int().min(1).max(1_000),
  }),
}
/** The share stays below 1: a node that waited until all peers have an item could wait for ever. */
const saturation = z.number().min(0).max(0.99)

/** The parameters of each stack, besides those that all have. */
const network = z.discriminatedUnion('stack', [
  z.strictObject({
    stack: z.literal('gossipsub'),
    ...everyNetwork,
    gossipsub: z.strictObject({
      d: z.int(),
      dLow: z.int(),
      dHigh: z.int(),
      dLazy: z.int(),
      dOut: z.int(),
      dScore: z.int(),
      heartbeatMs: milliseconds,
      fanoutTtlMs: milliseconds,
    }),
  }),
  z.strictObject({ stack: z.literal('websocket'), ...everyNetwork }),
  z.strictObject({
    stack: z.literal('casper'),
    ...everyNetwork,
    casper: z.strictObject({ infectionTarget: z.int().min(1), saturation }),
  }),
  z.strictObject({
    stack: z.literal('kademlia'),
    ...everyNetwork,
    kademlia: z.strictObject({
      bucketSize: z.int().min(1).max(64),
      relayFactor: z.int().min(1),
      relaySaturation: saturation,
    }),
  }),
])
type AnyNetwork = z.infer<typeof network>
/** The configuration of one stack's network. */
export type NetworkOf<Stack extends AnyNetwork['stack']> = Extract<AnyNetwork, { stack: Stack }>

export const loadSchema = z.strictObject({
  /** Transactions per second this node submits. */
  rate: z.number().min(0).max(100_000),
  payloadBytes: z.int().min(0).max(65_536),
  /** Seeds of the funded accounts it spends from. */
  accounts: z.array(hex32).min(1).max(4_096),
})

export const nodeConfigSchema = z.strictObject({
  name: z.string().min(1).max(63),
  testnet: z.string().min(1).max(63),
  group: z.string(),
  role: z.enum(roleNames),
  region: z.string(),
  dataDir: z.string(),
  /** With `snapshot`, a node without a chain starts from a snapshot. Otherwise it executes every block. */
  sync: z.literal('snapshot').optional(),
  logLevel: z.enum(logLevels).default('info'),
  genesis: genesisSchema,
  keys: z.strictObject({
    /** Seed of the network identity (ed25519). */
    network: hex32,
    /** Seed of the validator key; present on miners and their twins. */
    validator: hex32.optional(),
    /** Seeds of an attacker's further network identities. */
    identities: z.array(hex32).max(MAX_IDENTITIES).optional(),
  }),
  listen: z.strictObject({ host: z.string(), p2p: port, websocket: port.optional(), http: port, admin: port }),
  /** The address at which others reach this node. It defaults to `listen.host`. */
  announce: z.string().optional(),
  /**
   * `inside` means that this node is behind NAT, and `outside` that only others are. The field is absent in a testnet
   * without NAT, and on light nodes.
   */
  nat: z.enum(['inside', 'outside']).optional(),
  /** Bearer token of the administration port; without it the port must be on loopback. */
  adminToken: z.string().min(16).optional(),
  network,
  defences: defencesSchema.optional(),
  /** Only an attacker has this list of the honest nodes of its testnet. It refuses all other peers. */
  attacker: z
    .strictObject({ roster: z.array(peers.element.extend({ validator: hex32.optional() })).max(MAX_ATTACKED_NODES) })
    .optional(),
  /** The roster defines the permanent links. The link rules from the administration port are composed with them. */
  ...roster,
  load: loadSchema.optional(),
  /** Thousandths of a core to which the node limits itself. It is absent in a pod, where the cluster does that. */
  cpuLimit: z.int().positive().optional(),
  /** The tracer watches the writes from the first start on, for a later power loss. */
  watchWrites: z.boolean().optional(),
})
export type NodeConfig = z.infer<typeof nodeConfigSchema>
