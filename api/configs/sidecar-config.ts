// The configuration of the sidecar of one node whose program is a client of another project: written by the supervisor or the operator, read by
// clients/sidecar/main.ts.

import { z } from 'zod'
import { apiSpecs, namesIn } from '../../clients/families/specs.ts'
import { alarmSettings } from '../client/alarm.ts'
import { apiSettings, lookupRequest, produceRequest, readRequest, submitRequest } from '../client/client-api.ts'
import { execSettings } from '../client/exec.ts'
import { nodeIdentitiesSchema } from '../client/identities.ts'
import { entrypointSchema } from '../cluster/pod-supervisor.ts'
import { changeSettings } from '../experiment/validator-changes.ts'
import { logLevels } from '../observing/json-log.ts'
import { stopSignals } from '../observing/node-exit.ts'
import { promiseFields } from '../testnet/promises.ts'
import { clientNames } from '../testnet/protocols.ts'
import { compareSchema, progressSchema } from '../testnet/service.ts'
import { testnetRelaySchema } from '../testnet/several-testnets.ts'
import { genesisSchema, loadSchema, MAX_ROSTER, rosterSchema } from './node-config.ts'

const port = z.int().min(1).max(65_535)
const name = z.string().min(1).max(63)
/** The contents of files, by their path below `dataDir`. */
const files = z.record(z.string(), z.string())
/** Program first, with absolute paths. */
const command = z.array(z.string()).min(1)
const env = z.record(z.string(), z.string())
/** A node whose keys Trellis has not made is known by an address or by its name. */
const publicKey = z.string().min(1).max(128)
const genesis = genesisSchema.extend({
  validators: z.array(z.strictObject({ publicKey, weight: z.number().positive() })).max(MAX_ROSTER),
})
const paths = z.array(z.string().regex(/^\/.+$/)).max(32)

/** In a PID namespace, this variable of a sidecar has the pid under which the machine and the supervisor know the node. */
export const NODE_PID_VARIABLE = 'TRELLIS_NODE_PID'

const roster = {
  ...rosterSchema.shape,
  /** Every node of the testnet, this one included. */
  nodes: z
    .array(
      z.strictObject({
        name,
        peerId: z.string().max(128),
        host: z.string(),
        p2p: port,
        /** The port of its client's RPC, where a state sync may need it. */
        api: port.optional(),
        validator: publicKey.optional(),
        /** Where sidecars make the blocks: the peers that it has from the start of the testnet. */
        firstPeers: z.int().min(0).optional(),
      }),
    )
    .max(MAX_ROSTER),
}
/** The part that a sidecar reads again while it runs. */
export const sidecarRosterSchema = z.object({ ...roster, peerId: z.string().optional(), genesis })
export type SidecarRoster = z.infer<typeof sidecarRosterSchema>

const setupStepsSchema = z.strictObject({
  /** One of clients/families/recipes.ts, which runs first. */
  recipe: z.strictObject({ name, program: z.string(), input: z.unknown(), file: z.string().optional() }).optional(),
  commands: z.array(command),
  /** The texts of the files that the commands name, by placeholder. */
  inputs: z.record(z.string(), z.string()),
})
export type SetupSteps = z.infer<typeof setupStepsSchema>

const clientSchema = z.strictObject({
  name: z.enum([...clientNames, 'exec']),
  command,
  /**
   * Present when the command is the container's own. It keeps its folder and its variables, and its port for peers is unknown.
   */
  entrypoint: entrypointSchema.optional(),
  pathPrefix: z.string().optional(),
  isReadOnly: z.boolean().optional(),
  isSelected: z.literal(true).optional(),
  /** Further processes, which start before it. `listens` is among `ports`. */
  processes: z.array(
    z.strictObject({ name, command, env: env.optional(), listens: name.optional(), connects: name.optional() }),
  ),
  env,
  /** Written at every start. */
  files,
  /** Written when missing. */
  initial: files,
  /** What a wipe keeps, below `dataDir`. */
  keep: z.array(z.string()),
  /** Run before the first start, and again after a wipe. */
  prepare: z.array(command).default([]),
  /** Where the testnet has a setup: the node that runs it, on that node its steps, and `client.files` for the files that it makes. */
  setup: z
    .strictObject({
      node: name,
      steps: setupStepsSchema.optional(),
      changes: z.record(z.string(), z.union([z.string(), z.record(z.string(), z.unknown())])),
    })
    .optional(),
  /** Without data it starts from a snapshot, once the chain has this height. `isLate`: it joins the running testnet. */
  stateSync: z.strictObject({ firstHeight: z.int().positive(), isLate: z.boolean() }).optional(),
  /** The time limit for the client's first answer. */
  startTimeoutMs: z.number().positive(),
  /** The time from `stopSignal` until the processes that still run are killed. */
  stopTimeoutMs: z.number().positive(),
  stopSignal: z.enum(stopSignals).optional(),
  cleanExitCodes: z.array(z.int()).optional(),
  alarms: alarmSettings.optional(),
  /** The time limit for each command of the setup and of `prepare`; absent unless the file sets it. */
  commandTimeoutMs: z.number().positive().optional(),
  /** Prints the state of the client, where the sidecar does not know its API. */
  status: command.optional(),
  /** The same, for each height on its standard input. */
  watch: command.optional(),
  /** Prints the newest block in the data of the stopped client. */
  stored: command.optional(),
  /** The API that it serves. Two presets have a reader of their own. */
  speaks: apiSettings.extend({ standard: z.enum(namesIn(apiSpecs)).optional() }).optional(),
  /** The accounts of `exec.accounts`, where they pay for transactions. */
  accounts: z.array(z.strictObject({ address: z.string(), privateKey: z.string() })).optional(),
  /** What the setup calls each node. The sidecar adds it. */
  identities: nodeIdentitiesSchema.optional(),
  /** What its chain promises. */
  finality: promiseFields.finality.optional(),
  /** Present when the times of its blocks are not those of their production. */
  blockTimes: z.literal('other').optional(),
  /** Present when the file names no block interval, so that of the genesis is just the default. */
  isIntervalMeasured: z.literal(true).optional(),
  /** Sends a transaction. */
  submit: z.union([command, submitRequest]).optional(),
  lookup: lookupRequest.optional(),
  read: readRequest.optional(),
  /** Makes a block. */
  produce: z.union([command, produceRequest]).optional(),
  /** Changes the validator set. */
  validators: changeSettings.optional(),
  /** Where it listens. */
  host: z.string(),
  p2p: port,
  api: port,
  /** All its ports by name, also those two. */
  ports: z.record(z.string(), port),
  /** The names of those that are UDP, and of those that applications use. */
  udp: z.array(z.string()).default([]),
  endpointPorts: z.array(z.string()).default([]),
  /** Where it serves its own metrics. */
  metricsUrl: z.string().optional(),
  /** The ports that only some programs have, each with the parameter that such a program reports. */
  portConditions: z.record(z.string(), z.string()).optional(),
  /** In a pod, callers of these ports cannot use the closed methods. `tls`: files below `dataDir`. */
  filter: z
    .strictObject({
      ports: z.array(z.string()),
      closedMethods: z.array(z.string()),
      tls: z.strictObject({ certificate: z.string(), key: z.string() }).optional(),
    })
    .optional(),
  /** `index`: its position among the nodes that send. */
  load: loadSchema.extend({ index: z.int().min(0) }).optional(),
  /** The password of btcd's API. */
  password: z.string().optional(),
  /** Whether it connects to its peers without relays, in a network namespace of its own. */
  direct: z.boolean().optional(),
  /**
   * Present when it connects directly in a pod, where its texts have stand-ins for addresses (pod-address.ts). It cannot start
   * without the `seeds`, and does not wait for the `late` peers. The sidecar adds the `addresses` that it has found.
   */
  inPod: z.strictObject({ seeds: z.array(name), late: z.array(name), addresses: env.optional() }).optional(),
  /** The peers that the client dials, each at a relay of the sidecar. The other peers dial it. */
  dials: z.array(z.strictObject({ peer: name, host: z.string(), port })).max(MAX_ROSTER),
})
export type ClientConfig = z.infer<typeof clientSchema>

const serviceConfigSchema = z.strictObject({
  /** The nodes that it uses. `statusUrl`: where the sidecar reaches their public port. `endpoints`: the URLs for the service. */
  uses: z.array(z.strictObject({ name, peerId: z.string(), statusUrl: z.string(), endpoints: env })),
  /** Without a namespace of its own, each port in those URLs is a relay of the sidecar to a port of a node. */
  relays: z.array(z.strictObject({ port, node: name, to: z.strictObject({ host: z.string(), port }) })),
  /** What `trellis env` knows without a node. The preset `client` derives the accounts, where they are not listed. */
  chain: z.strictObject({
    chainId: z.string(),
    client: z.enum([...clientNames, 'exec']).optional(),
    exec: execSettings.pick({ api: true }).optional(),
    accounts: z.array(z.strictObject({ address: z.string(), privateKey: z.string() })).optional(),
  }),
  progress: progressSchema.extend({ command: command.optional() }).optional(),
  compare: compareSchema.optional(),
})
export type ServiceConfig = z.infer<typeof serviceConfigSchema>

export const sidecarConfigSchema = z.strictObject({
  name,
  testnet: name,
  group: z.string(),
  role: z.string(),
  region: z.string(),
  peerId: z.string().max(128),
  logLevel: z.enum(logLevels).default('info'),
  /** What the testnet began with. */
  genesis,
  /** Identifies the client's chain, 64 hex digits. */
  genesisHash: z.string().length(64),
  /** Absolute; the client's data and configuration. */
  dataDir: z.string(),
  /** In a container: further folders and files with its data. A wipe restores what they had before the first start. */
  dataPaths: paths.optional(),
  /** Data that other nodes write too. Faults act on this node's writes there, but a wipe and damage spare them. */
  sharedPaths: paths.optional(),
  listen: z.strictObject({ host: z.string(), p2p: port, http: port, admin: port }),
  /** The host at which other nodes reach it, when it differs from `listen.host`. */
  announce: z.string().optional(),
  /** When given, it kills, pauses and restarts itself and its client on request. Otherwise its supervisor does that. */
  adminToken: z.string().optional(),
  client: clientSchema,
  /** Present when the client is a service, and no node of the chain. */
  service: serviceConfigSchema.optional(),
  /** Present in a pod whose program uses other testnets. */
  testnetRelays: z.array(testnetRelaySchema).optional(),
  /** Thousandths of a core to which it limits the client. Absent in a pod, where the cluster does that. */
  cpuLimit: z.int().positive().optional(),
  /** The tracer watches the writes from the first start on, for a later power loss. */
  watchWrites: z.boolean().optional(),
  /** Present when the client has coverage: the packages that count besides its own. */
  coverage: z.object({ packages: z.array(z.string()) }).optional(),
  /** The validator whose blocks the sidecar makes, and the mean time between them, which is random unless `isRegular`. */
  makes: z.strictObject({ producer: publicKey, everyMs: z.number().positive(), isRegular: z.boolean() }).optional(),
  ...roster,
})
export type SidecarConfig = z.infer<typeof sidecarConfigSchema>
