// Attacks and defences: what a runner orders, and what an attacker reports. docs/guides/byzantine.md describes them.
import { z } from 'zod'

export const attackStrategies = ['eclipse', 'sybil', 'flood', 'censor', 'withhold', 'lie'] as const
export type StrategyName = (typeof attackStrategies)[number]

/** Variants of strategies, and the strategy that each belongs to. */
export const strategyOfTactic = {
  'free-transactions': 'flood',
  'half-open': 'flood',
  'slow-reads': 'flood',
  degrade: 'sybil',
  'double-sign': 'withhold',
  'always-new': 'lie',
} as const satisfies Record<string, StrategyName>
export type Tactic = keyof typeof strategyOfTactic
export const tacticSchema = z.enum(Object.keys(strategyOfTactic) as Tactic[])

/** The most identities in one process. Each has a chain and a store of its own. */
export const MAX_IDENTITIES = 32
/** A testnet with attackers has at most this many nodes, because the configuration of an attacker lists them. */
export const MAX_ATTACKED_NODES = 1_000
/** Requests per second from one identity to one victim. */
export const floodRate = z.int().min(1).max(1_000)

/**
 * Returns whether a node or group is no attacker. Attackers belong to a testnet, but are not judged as members of its
 * network.
 */
export const isHonest = ({ role }: { readonly role?: string }): boolean => role !== 'attacker'

const defence = (meaning: string) => z.boolean().optional().describe(`${meaning} Default: \`true\`.`)
export const defencesSchema = z
  .strictObject({
    scores: defence('Peers that misbehave are disconnected and banned.'),
    meshScores: defence('Gossipsub prefers the peers that deliver messages first for its mesh.'),
    lazyGossip: defence('Gossipsub announces recent messages to peers outside its mesh.'),
    eagerGossip: defence(
      'Shortly after a node has relayed a block, it announces the block to the peers to which it has not sent it.',
    ),
    floodPublish: z
      .boolean()
      .optional()
      .describe(
        "Gossipsub sends a node's own messages to all its peers. Default: it does so only for its own blocks below 14 KiB.",
      ),
    freeRelayLimit: defence(
      'A node limits the rate at which it relays transactions of accounts without funds, which cost their sender nothing.',
    ),
    handshakeShares: defence(
      'A node limits the unfinished handshakes of each host, so that a few hosts cannot block all new connections.',
    ),
    reputationBudget: defence('A node limits the data that it serves to all peers with a bad reputation together.'),
    requestLimits: defence(
      'A node limits the rate of requests from each peer. A request for more items or bytes counts more.',
    ),
    hostLimits: defence('One host gets at most `limits.perHost` connections.'),
    addressBuckets: defence(
      'A node limits the entries of its address book for each host, for each peer that reported them and for each range of IP addresses, so that an attacker cannot fill it.',
    ),
    testBeforeEvict: defence(
      'Before a node drops an address that once worked from its full address book, it dials the address, and keeps it if a peer answers.',
    ),
    anchors: defence('After a restart a node first dials the outbound peers that last delivered blocks.'),
    stableAnswers: defence(
      'A host that asks for addresses again gets the same ones, so that it cannot learn the whole address book.',
    ),
    outboundSpread: defence(
      'Outbound peers are chosen at random, and spread over ranges of IP addresses and over regions.',
    ),
    inboundEviction: defence(
      'A node at its limit of inbound connections makes room for a new peer by dropping one from the range of IP addresses that has the most.',
    ),
    partitionSearch: defence(
      'A node that suspects that it is cut off dials extra peers in other ranges of IP addresses.',
    ),
  })
  .describe(
    "Switches for the defences of Trellis' own nodes, to measure what each one prevents (docs/guides/byzantine.md).",
  )
export type Defences = z.infer<typeof defencesSchema>

/** Body of PUT /v1/attacks/:id on an attacker's administration port. */
export const attackOrderSchema = z.strictObject({
  id: z.string().min(1).max(253),
  strategy: z.enum(attackStrategies),
  tactic: tacticSchema.optional(),
  /** Names in the attacker's roster. An order cannot name an address. */
  victims: z.array(z.string().max(63)).min(1).max(MAX_ATTACKED_NODES),
  requestsPerSecond: floodRate,
  /** When the attack ends, in milliseconds since the epoch. */
  endsAt: z.int().positive(),
})
export type AttackOrder = z.infer<typeof attackOrderSchema>

const count = z.int().min(0)
/** What one identity did in one attack. */
const attackTallySchema = z.object({
  peerId: z.string().max(128),
  /** The victims that it acted against. */
  reached: z.array(z.string().max(63)).max(MAX_ATTACKED_NODES),
  /** Messages that it dropped, falsified or sent as a flood. */
  acts: count,
  /** Payload of the attack's own requests, and of the victims' answers to them. */
  sentBytes: count,
  servedBytes: count,
})
export type AttackTally = z.infer<typeof attackTallySchema>

/** Answer to DELETE /v1/attacks/:id. */
export const attackReportSchema = z.object({
  /** When this process began and ended the attack, in milliseconds since the epoch. */
  from: count,
  to: count,
  identities: z.array(attackTallySchema).max(MAX_IDENTITIES),
})
export type AttackReport = z.infer<typeof attackReportSchema>

/** The finding of an attack as numbers, for statuses and metrics. Those that were not measured are absent. */
export const attackFiguresSchema = z
  .strictObject({
    offChainMs: count.describe('Longest time for which a victim was off the honest chain, in milliseconds.'),
    deliveries: count.describe(
      'Number of deliveries of an honest block to a node that were measured during the attack.',
    ),
    timely: count.describe('Number of those deliveries that were on time.'),
    attacking: count.describe('Number of pairs of a victim and an identity that attacked it.'),
    dropped: count.describe('Number of those pairs in which the victim dropped the identity.'),
    sentBytes: count.describe('Bytes that the attackers sent for the attack.'),
    servedBytes: count.describe('Bytes that the victims sent in response.'),
  })
  .partial()
export type AttackFigures = z.infer<typeof attackFiguresSchema>
