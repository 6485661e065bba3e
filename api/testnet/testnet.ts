// The Testnet kind: describes the network to run.
// The schema keeps values with units as text, and does not merge the layers of settings. testnet/expand.ts turns a
// checked document into nodes.

import { z } from 'zod'
import { familyFields } from '../../clients/families/specs.ts'
import { exposeSchema } from '../cluster/expose.ts'
import { podSchema, runnerPodSchema } from '../cluster/pod-options.ts'
import { image, podSettings } from '../cluster/pod-settings.ts'
import { defencesSchema, MAX_IDENTITIES } from '../control/attack.ts'
import { RATE_MEANING } from '../control/link.ts'
import { variationsSchema } from '../experiment/variations.ts'
import { API_VERSION, documentHeader, leadingName, objectName } from '../parsing/metadata.ts'
import { bytes, duration, fraction, milliseconds, percent, rate } from '../values/units.ts'
import { isAttached, listedNodesSchema, nodeCommandsSchema } from './attached.ts'
import { bridgeSchema, MAX_BRIDGES } from './bridge.ts'
import { calendarSchema } from './calendar.ts'
import { generatorSettingsSchema } from './generator-options.ts'
import { places } from './places.ts'
import { promisesSpec } from './promises.ts'
import { client, executionClients, type Protocol, protocols } from './protocols.ts'
import { type ReleaseName, releaseName, releasesSchema } from './releases.ts'
import { roleNames } from './roles.ts'
import { scriptsSchema } from './scripts.ts'
import { composeSchema, containerSelectionSchema, podSelectionSchema } from './selection.ts'
import { MAX_SERVICES, MAX_USED_NODES, serviceSchema } from './service.ts'
import { discovery, gossipsub, limitsSchema, nodeNetwork, nodeSettings } from './settings.ts'
import { casper, kademlia, type StackName, stacks } from './stacks.ts'

export const MAX_GROUPS = 64
export const MAX_NODES = 5_000
const MAX_REGIONS = 64
/** Both ends of a static peering list each other, and a node's configuration lists at most this many. */
export const MAX_STATIC_PEERS = 64
/** The highest height at which a group may join. The fastest chain takes years to reach it. */
const MAX_JOIN_HEIGHT = 1_000_000_000
/** The number of funded accounts from which experiments send their workload. */
export const FUNDED_RUN_ACCOUNTS = 64
/** On Trellis' own chain, this many of the last funded accounts are left to applications. */
export const APPLICATION_ACCOUNTS = 8

/** A testnet's name is short enough to fit into a DNS label together with a group's name, an index and a revision. */
export const MAX_TESTNET_NAME = 30
const testnetName = leadingName(MAX_TESTNET_NAME, 'quickstart')
const groupName = objectName(20, 'miners')
const regionName = objectName(63, 'frankfurt')

export const consensuses = ['chain', 'dag'] as const
/** The stack that synchronises DAGs. */
export const DAG_STACK: StackName = 'kademlia'
/** The default consensus on a stack. */
export const consensusOf = (stack: StackName): (typeof consensuses)[number] => (stack === DAG_STACK ? 'dag' : 'chain')

export const USUAL_GENESIS_TIME = '2026-01-01T00:00:00Z'

const amount = z.int().min(0).max(Number.MAX_SAFE_INTEGER)

const chain = z.strictObject({
  protocol: z
    .enum(protocols)
    .optional()
    .describe(
      "The chain that the nodes run. `trellis`: Trellis' own. `cometbft`, `bitcoin`: a client of that protocol. `cosmos`: an application of the Cosmos SDK (docs/guides/presets/cosmos.md). `exec`: any program that `client.exec` of the groups describes (docs/guides/own-client.md). Default: that of a preset in a file, or `trellis`.",
    ),
  execution: z
    .enum(executionClients)
    .optional()
    .describe(
      "Every node runs this Ethereum execution client, with Trellis' own chain as its consensus layer (docs/guides/presets/geth.md). Default: none.",
    ),
  consensus: z
    .enum(consensuses)
    .optional()
    .describe(
      `Structure of Trellis' own chain. \`chain\`: one block of each height counts. \`dag\`: a block also merges blocks that were produced in parallel. It needs the stack ${DAG_STACK}. Default: \`dag\` with that stack, otherwise \`chain\`.`,
    ),
  blockInterval: duration({ min: '50ms', max: '1h' })
    .optional()
    .describe(
      'Mean time between blocks. CometBFT and Cosmos chains need at least 300ms, Bitcoin 200ms and geth 1s. Default: 1s. If clients of `protocol: exec` make their own blocks, there is no default: each run measures the interval. If you set it and the measurement disagrees, the run stops before its first fault.',
    ),
  finality: z
    .strictObject({
      checkpointInterval: z
        .int()
        .min(1)
        .max(1_024)
        .default(8)
        .describe('Number of blocks from one checkpoint to the next. With `api: beacon`, the slots of an epoch.'),
      quorum: fraction()
        .default('2/3')
        .describe(
          "Share of the validators' weight whose votes justify a checkpoint. `2/3` is safe while less than a third of the weight is faulty. With `1/2` or less, the sides of a partition can finalize conflicting blocks. Use that for experiments with `expect: apart`. With `protocol: exec` the field changes nothing in your chain, and tells the verdict which quorum it has. There `1/2` means more than half, as in Raft.",
        ),
    })
    .prefault({})
    .describe('How many blocks and votes finality needs.'),
  genesis: z
    .strictObject({
      time: z.iso
        .datetime()
        .max(32)
        .meta({ title: 'a time', examples: ['2026-01-01T00:00:00Z'] })
        .default(USUAL_GENESIS_TIME)
        .describe(
          'Timestamp of the genesis block, in UTC. It is not the start of the testnet, so the same file always gives the same genesis.',
        ),
      balance: amount
        .default(1_000_000_000)
        .describe(
          'Initial balance of each account that Trellis funds on its own chain: for load, runs and applications.',
        ),
      accounts: z
        .array(
          z.strictObject({
            address: z
              .string()
              .max(64)
              .regex(/^[0-9a-f]{64}$/, 'expected 64 lowercase hex digits')
              .meta({ title: 'an address' })
              .describe('The ed25519 public key of the account, as 64 lowercase hex digits.'),
            balance: amount.describe('Initial balance of the account.'),
          }),
        )
        .max(4_096)
        .default([])
        .describe("Further funded accounts on Trellis' own chain, for your own transactions."),
    })
    .prefault({})
    .describe('The first block, and the accounts that it funds.'),
  ...familyFields,
  promises: promisesSpec.optional(),
  calendar: calendarSchema.optional(),
  periods: z
    .enum(['usual', 'short'])
    .optional()
    .describe(
      'With `short` the preset gives its client periods and forks that a run can reach, such as a signing window of 12 blocks (docs/guides/calendar.md). The entries of `calendar` override them. Default: `usual`.',
    ),
  maxBlockBytes: bytes({ min: '1KiB', max: '4MiB' })
    .default('1MiB')
    .describe('Maximum size of a block. geth needs at least 512KiB.'),
})

const region = z.strictObject({
  name: regionName.describe('Name of the region, by which groups, links and faults refer to it.'),
  place: z
    .enum([...places.keys()] as [string, ...string[]])
    .optional()
    .describe(
      "A city or cloud region that gives the region its coordinates. Not with `latitude` and `longitude`. Default: the region's name, if that is one of the places.",
    ),
  latitude: z.number().min(-90).max(90).optional().describe('Degrees north. Needs `longitude`.'),
  longitude: z.number().min(-180).max(180).optional().describe('Degrees east. Needs `latitude`.'),
})

const end = z.string().min(1).max(63).optional()
const delay = duration({ max: '10s' }).optional()
/** Permanent properties of a link, which nodes apply to their own streams. */
const linkEntrySchema = z.strictObject({
  from: end.describe(
    'Region of the sender. The entry also applies in the opposite direction, unless another entry sets the same property there. An entry without `from` and `to` sets the defaults of all links.',
  ),
  to: end.describe('Region of the receiver. It may equal `from`, for the links within a region.'),
  delay: delay.describe(
    'One-way delay. Default: computed from the distance between the regions, and none within a region.',
  ),
  jitter: delay.describe('Standard deviation of the delay. Default: none.'),
  correlation: percent()
    .optional()
    .describe("How much a packet's jitter depends on that of the previous packet. Needs `jitter`. Default: `0%`."),
  loss: percent({ max: '99%' })
    .optional()
    .describe('Share of the packets that are lost. TCP retransmits them, so data arrives late. Default: `0%`.'),
  rate: rate({ min: '8bit/s' }).optional().describe(`${RATE_MEANING} Default: unlimited.`),
})
export type LinkEntry = z.infer<typeof linkEntrySchema>

const topologies = ['discovered', 'full', 'ring', 'star', 'random'] as const

const network = z.strictObject({
  stack: z
    .enum(stacks)
    .default('gossipsub')
    .describe(
      "The protocols by which Trellis' own nodes find each other and spread blocks, votes and transactions (docs/how-it-works/built-in-node.md).",
    ),
  topology: z
    .strictObject({
      shape: z
        .enum(topologies)
        .default('discovered')
        .describe(
          `\`discovered\`: nodes find each other through a group of role \`bootstrap\`. Clients of other projects without such a group get \`full\`. The other shapes give each node fixed peers. \`full\`: all others. \`ring\`: its two neighbours. \`star\`: the first node. \`random\`: at least \`degree\` others. \`full\` and \`star\` allow ${MAX_STATIC_PEERS + 1} nodes.`,
        ),
      degree: z
        .int()
        .min(2)
        .max(MAX_STATIC_PEERS / 2)
        .optional()
        .describe(
          'Minimum number of peers of each node. The shape `random` needs it, and the others refuse it. It must be below the number of nodes.',
        ),
    })
    .prefault({})
    .describe('Which nodes are connected to each other.'),
  regions: z
    .array(region)
    .max(MAX_REGIONS)
    .default([])
    .describe(
      'Where the nodes are. Two regions need coordinates, or a delay in `links`. Default: one region, named `default`.',
    ),
  links: z
    .array(linkEntrySchema)
    .max(MAX_REGIONS * MAX_REGIONS)
    .default([])
    .describe('Permanent delay, jitter, loss and bandwidth of the links between nodes. Faults add to them.'),
  discovery: discovery.optional(),
  limits: limitsSchema.optional(),
  defences: defencesSchema.optional(),
  gossipsub: gossipsub.optional(),
  casper: casper.optional(),
  kademlia: kademlia.optional(),
})

const override = z.strictObject({
  index: z
    .int()
    .min(0)
    .max(MAX_NODES - 1)
    .describe("Number of the node in its group. It must be below the group's `count`."),
  ...nodeSettings,
  network: nodeNetwork.optional().describe("Network settings of this node. They override the group's, field by field."),
})

const joins = z.strictObject({
  height: z
    .int()
    .min(1)
    .max(MAX_JOIN_HEIGHT)
    .optional()
    .describe('The group starts when any node has reached this block height.'),
  after: duration({ max: '24h' })
    .optional()
    .describe('The group starts this long after the Testnet was created, or after `trellis up` on one machine.'),
})

const pod = podSchema
  .optional()
  .describe(
    "On Kubernetes: the placement, labels and annotations of the pods (docs/guides/kubernetes/platform.md), and what their images need (docs/guides/kubernetes/own-image.md). Labels and annotations add to those of `spec.defaults` and the operator's chart. Every other field replaces theirs.",
  )

const group = z.strictObject({
  name: groupName.describe('Name of the group. Its nodes are called NAME-0, NAME-1 and so on.'),
  role: z
    .enum(roleNames)
    .describe(
      'What the nodes do. `validator` or `miner`: produce blocks and vote; both words mean the same role. `full`: verify and relay blocks. `bootstrap`: a full node through which the others find peers. `light`: keep headers only (docs/how-it-works/built-in-node.md). `load`: a full node that sends the transactions of `spec.load`. `attacker`: a full node until an `attack` fault begins (docs/guides/byzantine.md). `twin`: a second copy of a validator, which runs only during a `twins` fault (docs/guides/byzantine.md).',
    ),
  count: z
    .int()
    .min(1)
    .max(MAX_NODES)
    .default(1)
    .describe(`Number of nodes. All groups together may have ${MAX_NODES}. With \`pods\`: the least number of pods.`),
  nodes: listedNodesSchema.optional(),
  containers: containerSelectionSchema.optional(),
  pods: podSelectionSchema.optional(),
  commands: nodeCommandsSchema.optional(),
  identities: z
    .int()
    .min(1)
    .max(MAX_IDENTITIES)
    .optional()
    .describe('For attackers: the number of peers that each node appears as (docs/guides/byzantine.md). Default: `1`.'),
  twinOf: groupName
    .optional()
    .describe(
      'Required for twins: the group of validators whose keys they have. The first twin copies the first validator, and so on.',
    ),
  joins: joins
    .optional()
    .describe(
      'Starts the nodes later, without a chain, so that they must sync. Needs either `height` or `after`. Once the group has started, it keeps running. Default: they start with the testnet.',
    ),
  sync: z
    .enum(['full', 'snapshot'])
    .optional()
    .describe(
      'How a node of Trellis, geth, CometBFT or Cosmos catches up when it has no chain. `full`: it executes every block. `snapshot`: it downloads the state at a final block and executes the blocks above it (docs/how-it-works/built-in-node.md). Default: `full`.',
    ),
  reachable: z
    .boolean()
    .optional()
    .describe(
      'With `false` the nodes are behind NAT: they can dial, and others connect to them only by hole punching (docs/how-it-works/built-in-node.md). Default: `true`.',
    ),
  peers: z
    .array(groupName)
    .min(1)
    .max(64)
    .optional()
    .describe(
      'The groups whose nodes these nodes dial, such as the sentries of validators. Their only other peers are the nodes of groups that list this group. Needs a `network.topology.shape` other than `discovered`. That topology connects the groups without this field. Default: the peers of the topology.',
    ),
  image: image.optional().describe('The container image of this group. Default: `spec.image`.'),
  client: client.optional(),
  release: releaseName
    .optional()
    .describe(
      'Which of `spec.releases` the nodes start with. With `joins`, `next` makes a new node sync the old history with the new release. Default: `previous`.',
    ),
  ...nodeSettings,
  ...podSettings,
  pod,
  expose: exposeSchema.optional(),
  network: nodeNetwork
    .optional()
    .describe('Network settings of this group. They override `spec.network`, field by field.'),
  overrides: z.array(override).max(1_024).default([]).describe("Settings of single nodes. They override the group's."),
})

const loadLimit = z.strictObject({
  transactions: z.int().min(1).max(1_000_000_000).default(10_000).describe('Maximum number of transactions.'),
  fees: z
    .string()
    .max(40)
    .regex(/^[0-9]+$/, 'expected a whole number in quotes, for example "1000000"')
    .optional()
    .describe(
      "The most that the transactions and the funding of their accounts may cost together. Write a whole number of the chain's smallest unit, in quotes. Each transaction counts with the most that it can cost. On an EVM, up to half of the limit moves to accounts derived from the first key, and stays there for later runs. Required where nodes that already run have `exec.accounts`. Trellis cannot know the cost of an `exec.submit`.",
    ),
})
/**
 * The default limit on nodes that already run. It allows no fees, because no other amount is small in the unit of every
 * chain.
 */
export const attachedLoadLimit = loadLimit.parse({ fees: '0' })

const load = z.strictObject({
  rate: z
    .number()
    .min(0)
    .max(100_000)
    .default(10)
    .describe(
      'Transactions per second in the whole testnet; `0` turns the workload off. With a group of role `load`, its nodes get this rate, and in a run the others get the default workload.',
    ),
  payload: bytes({ max: '64KiB' })
    .default('128B')
    .describe('Size of the data that each transaction carries. A transaction must fit into a block.'),
  accounts: z
    .int()
    .min(1)
    .max(4_096)
    .default(32)
    .describe('Number of accounts from which each load node sends between runs.'),
  limit: loadLimit
    .optional()
    .describe(
      'What one run may spend. Sending stops at either limit. Default: none on nodes that Trellis starts, and the default of `transactions` on nodes that already run.',
    ),
  generator: generatorSettingsSchema
    .optional()
    .describe(
      'What the fault `transactions` generates (docs/guides/transactions.md). Nodes that already run get such transactions only if this field is written. `{}` is enough.',
    ),
})
export const builtInLoad = load.parse({})
/**
 * If no group has the role `load`, at most this many clients share the load. Each needs its accounts in the genesis.
 */
export const MAX_DEFAULT_SENDERS = 16
/**
 * Returns whether a group's nodes may send the load when no group has the role `load`. Seed nodes, twins and nodes that
 * join later do not.
 */
export const sendsByDefault = ({ role, joins }: Pick<TestnetGroup, 'role' | 'joins'>): boolean =>
  role !== 'bootstrap' && role !== 'twin' && !joins

const nodeDifferences = ['timeZone', 'cores', 'cache'] as const
export type NodeDifference = (typeof nodeDifferences)[number]

/**
 * Returns the kinds of differences that the nodes of a testnet can get. Those that somebody else has started get none.
 */
export const possibleDifferences = (spec: Parameters<typeof isAttached>[0]): NodeDifference[] =>
  isAttached(spec) ? [] : [...nodeDifferences]

/** Returns whether Trellis starts the nodes, and so can trace them from their first instruction on. */
export const canHaveCoverage = (spec: Parameters<typeof isAttached>[0]): boolean => !isAttached(spec)

export const testnetSpecSchema = z.strictObject({
  seed: z
    .union([z.int(), z.string().min(1).max(128)], { error: 'expected a string or an integer' })
    .meta({ title: 'a seed', examples: ['spring', '42'] })
    .optional()
    .describe("The random seed. The same seed gives the same keys, genesis and topology. Default: the testnet's name."),
  image: image
    .optional()
    .describe(
      "The container image of all nodes. On one machine, a Testnet that names an image runs in Docker or Podman (docs/guides/containers.md). Default on Kubernetes: the operator's node image, or the image that the makers of a client publish. The protocols `bitcoin` and `exec` have no default.",
    ),
  compose: composeSchema.optional(),
  chain: chain
    .prefault({})
    .describe(
      'The blockchain: its protocol, block interval, finality and genesis. It cannot change in a live testnet.',
    ),
  network: network.prefault({}).describe('How the nodes are connected, and what the links between them are like.'),
  defaults: z
    .strictObject({ ...nodeSettings, ...podSettings, pod })
    .prefault({})
    .describe(
      'Settings of all nodes. A group overrides them field by field, and its `overrides` do so for single nodes.',
    ),
  groups: z
    .array(group)
    .min(1)
    .max(MAX_GROUPS)
    .describe('The nodes, in groups that share a role and settings. At least one group must produce blocks.'),
  releases: releasesSchema
    .optional()
    .describe(
      'The previous and the next release of the client, and how a network may change from one to the other. The faults `replace` and `upgrade` then need no paths (docs/guides/upgrades.md).',
    ),
  services: z
    .array(serviceSchema)
    .max(MAX_SERVICES)
    .optional()
    .describe(
      'Programs that run beside the chain and use its nodes, such as indexers. Faults can hit them, and the verdict has a finding for each (docs/guides/services.md).',
    ),
  dependsOn: z
    .array(
      z
        .string()
        .max(127)
        .regex(/^[^/]+\/[^/]+$/, 'expected a testnet and one of its nodes or services, such as ethereum/validator-0'),
    )
    .min(1)
    .max(MAX_USED_NODES)
    .optional()
    .describe(
      'The nodes or services of other Testnets in this file that the clients use, such as `ethereum/validator-0`. The clients and their setup get variables such as TRELLIS_ETHEREUM_RPC_URL. This chain may wait or reorganise when that one does, and must recover after it (docs/guides/several-chains.md).',
    ),
  bridges: z
    .array(bridgeSchema)
    .max(MAX_BRIDGES)
    .optional()
    .describe(
      'The routes over which funds move between the Testnets of this file. Each run sends transfers over them, and checks that every one arrived once or was refunded (docs/guides/several-chains.md).',
    ),
  scripts: scriptsSchema
    .optional()
    .describe(
      'Files from your machine that are copied into the containers or pods, such as the scripts of a client. `trellis up` and `trellis plan --resolved` add the files that a command names or that such a JavaScript file imports. List only other files (docs/guides/kubernetes/own-image.md).',
    ),
  load: load
    .optional()
    .describe(
      `The workload of each run, whose operations are all checked. Without this field, a run sends up to 5 transactions per second, and none to nodes that already run. Between runs, the nodes of role \`load\` send this load unchecked. In a testnet of other clients that Trellis starts and that has no such group, the first ${MAX_DEFAULT_SENDERS} nodes do (docs/guides/applications.md).`,
    ),
  chaos: z
    .strictObject({
      kernel: z
        .boolean()
        .optional()
        .describe(
          'With `true` network faults act on real packets in the kernel, and clients of other projects connect to each other directly, also over UDP. With `false` they connect through TCP relays, and on one machine they can also reach the internet. Default: the kernel is used on Linux with user namespaces, and in a cluster with net agents (docs/guides/kubernetes/real-packets.md). A cluster without net agents refuses `true`.',
        ),
      watchWrites: z
        .boolean()
        .optional()
        .describe(
          'With `true` Trellis traces the writes and syncs of each node from its first start, which costs some CPU time. Without it, a `powerLoss` is refused, unless the Testnet accepts the gap `durability` or promises nothing after a crash. Default: true when `chaos run --on FILE` or a search starts the testnet for a power loss (docs/how-it-works/power-loss.md).',
        ),
      coverage: z
        .boolean()
        .optional()
        .describe(
          "With `true` Trellis notes which parts of each client's own code run, from its first start on. The verdict of each run reports them. It needs no other build of the client. Default: true when `chaos run --coverage` or a search starts the testnet (docs/guides/coverage.md).",
        ),
      coveredPackages: z
        .array(z.string().min(1).max(256))
        .max(64)
        .optional()
        .describe(
          "The packages that `coverage` counts besides the client's own, each with those below it: import paths of Go such as `github.com/cosmos/cosmos-sdk`, crates of Rust, or namespaces of C++.",
        ),
      differences: z
        .array(z.enum(nodeDifferences))
        .max(nodeDifferences.length)
        .optional()
        .describe(
          'What differs between the nodes although it must not matter to the chain. `timeZone`: two nodes get other time zones. `cores`: one node gets a single core. `cache`: some nodes get the other caches of their preset. It applies only to clients that Trellis starts. Default: all three when `chaos run --on FILE` or a search starts the testnet for the fault `transactions`, and otherwise none (docs/guides/transactions.md).',
        ),
      runnerPod: runnerPodSchema
        .optional()
        .describe(
          "On Kubernetes: the placement, labels and annotations of the pods that run experiments on this testnet. Default: `runner.pod` of the operator's chart, and then `spec.defaults.pod` (docs/guides/kubernetes/platform.md).",
        ),
    })
    .optional()
    .describe('How experiments may inject faults into this testnet.'),
  variations: variationsSchema.optional(),
  suspend: z
    .boolean()
    .default(false)
    .describe(
      'On Kubernetes: `true` stops all nodes and keeps their volumes, and `false` continues the same chain. `trellis up` on one machine refuses `true`; use `trellis down --keep-data` there.',
    ),
  ttl: duration({ min: '1s', max: '8760h' })
    .optional()
    .describe(
      'The testnet and its data are deleted this long after the Testnet was created, or after `trellis up` on one machine. Default: never.',
    ),
})

export const testnetSchema = z
  .strictObject({
    ...documentHeader(
      'Testnet',
      testnetName.describe('Name of the testnet: lowercase letters, digits and dashes, beginning with a letter.'),
    ),
    spec: testnetSpecSchema.describe('The chain, the network and the nodes to run.'),
  })
  .describe('A blockchain test network, which runs on one machine or on Kubernetes.')
/**
 * Under this key a Testnet has the releases on which earlier runs have left single nodes. It is a symbol, so that the
 * field never gets into a file.
 */
export const keptReleases = Symbol('keptReleases')
/**
 * `others` are the further Testnets of its file, which start and stop with it (several-testnets.ts). No document has
 * that field.
 */
export type Testnet = z.infer<typeof testnetSchema> & {
  readonly others?: readonly Testnet[]
  readonly [keptReleases]?: ReadonlyMap<string, ReleaseName>
}
export type TestnetGroup = Testnet['spec']['groups'][number]
export type TestnetNetwork = Testnet['spec']['network']

/** Returns the document of a Testnet that a cluster stores. Of its metadata only the name remains. */
export const testnetDocument = (stored: { metadata: { name: string }; spec: Testnet['spec'] }): Testnet => ({
  apiVersion: API_VERSION,
  kind: 'Testnet',
  metadata: { name: stored.metadata.name },
  spec: stored.spec,
})

/** Returns the declared block interval in milliseconds, or else the default. */
export const blockIntervalOf = ({
  chain,
}: {
  readonly chain: { readonly blockInterval?: string | undefined }
}): number => milliseconds(chain.blockInterval ?? '1s')

export const protocolOf = ({ chain }: { readonly chain: Pick<Testnet['spec']['chain'], 'protocol'> }): Protocol =>
  chain.protocol ?? 'trellis'

export const seedOf = ({ metadata, spec }: Pick<Testnet, 'metadata' | 'spec'>): string =>
  String(spec.seed ?? metadata.name)

/** Returns whether each node is a client of another project, or has one as its execution client. */
export const runsClients = ({ chain }: Pick<Testnet['spec'], 'chain'>): boolean =>
  protocolOf({ chain }) !== 'trellis' || chain.execution !== undefined

/**
 * The `degree` of a testnet with seed nodes that is too large for `full`. Only the built-in nodes in front of execution
 * clients dial these peers.
 */
const SEEDED_DEGREE = 8

/**
 * Returns which nodes are connected. Clients of other projects do not look for peers, so by default each is connected
 * to all others.
 */
export function topologyOf({
  chain,
  network,
  groups,
}: Pick<Testnet['spec'], 'chain' | 'network' | 'groups'>): TestnetNetwork['topology'] {
  const { topology } = network
  if (topology.shape !== 'discovered' || !runsClients({ chain })) return topology
  const isLarge = groups.reduce((sum, { count }) => sum + count, 0) > MAX_STATIC_PEERS + 1
  const hasSeeds = groups.some(({ role }) => role === 'bootstrap')
  return isLarge && hasSeeds ? { shape: 'random', degree: SEEDED_DEGREE } : { ...topology, shape: 'full' }
}
