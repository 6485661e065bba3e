// The configuration of the sidecar of one node whose program is a client of another project. The testnet supervisor or
// the operator writes it, and clients/sidecar/main.ts reads it.
// The sidecar is the process beside the client that starts it and reads its API.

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
/** A command has the program first, and its paths are absolute. */
const command = z.array(z.string()).min(1)
const env = z.record(z.string(), z.string())
/** A node whose keys Trellis has not made is known by an address or by its name. */
const publicKey = z.string().min(1).max(128)
const genesis = genesisSchema.extend({
  validators: z.array(z.strictObject({ publicKey, weight: z.number().positive() })).max(MAX_ROSTER),
})
const paths = z.array(z.string().regex(/^\/.+$/)).max(32)

/**
 * In a PID namespace, this variable of a sidecar has the pid under which the machine and the testnet supervisor know
 * the node.
 */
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
        /** If sidecars make the blocks, this is the number of peers that the node has from the start of the testnet. */
        firstPeers: z.int().min(0).optional(),
      }),
    )
    .max(MAX_ROSTER),
}
/** The part that a sidecar reads again while it runs. */
export const sidecarRosterSchema = z.object({ ...roster, peerId: z.string().optional(), genesis })
export type SidecarRoster = z.infer<typeof sidecarRosterSchema>

/** The steps that run once for the whole testnet before any node starts, for example to make a genesis. */
const setupStepsSchema = z.strictObject({
  /** A recipe from clients/families/recipes.ts, which runs before the commands. */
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
   * Present when the command is the container's own. It keeps its folder and its variables, and its port for peers
   * is unknown.
   */
  entrypoint: entrypointSchema.optional(),
  /** For an attached node: the path of its URL, which goes before the absolute paths of requests. */
  pathPrefix: z.string().optional(),
  /** If this is true, no transaction is sent to the client. */
  isReadOnly: z.boolean().optional(),
  /** Set for a container or pod that somebody else has started, and whose address Trellis has found. */
  isSelected: z.literal(true).optional(),
  /** Further processes, which start before the client. `listens` is the name of one of `ports`. */
  processes: z.array(
    z.strictObject({ name, command, env: env.optional(), listens: name.optional(), connects: name.optional() }),
  ),
  env,
  /** The sidecar writes these files at every start. */
  files,
  /** The sidecar writes these files only if they are missing. */
  initial: files,
  /** A wipe keeps these paths below `dataDir`. */
  keep: z.array(z.string()),
  /** These commands run before the first start, and again after a wipe. */
  prepare: z.array(command).default([]),
  /**
   * This is present if the testnet has a setup. `node` runs the setup, and only that node gets the `steps`. `changes`
   * has the entries of `client.files` for the files that the setup makes.
   */
  setup: z
    .strictObject({
      node: name,
      steps: setupStepsSchema.optional(),
      changes: z.record(z.string(), z.union([z.string(), z.record(z.string(), z.unknown())])),
    })
    .optional(),
  /**
   * A client without data starts from a snapshot, once the chain has reached `firstHeight`. With `isLate`, it joins a
   * testnet that already runs.
   */
  stateSync: z.strictObject({ firstHeight: z.int().positive(), isLate: z.boolean() }).optional(),
  /** The time limit for the client's first answer. */
  startTimeoutMs: z.number().positive(),
  /** The time from `stopSignal` until the processes that still run are killed. */
  stopTimeoutMs: z.number().positive(),
  stopSignal: z.enum(stopSignals).optional(),
  cleanExitCodes: z.array(z.int()).optional(),
  alarms: alarmSettings.optional(),
  /** The time limit for each command of the setup and of `prepare`. The field is absent unless the file sets it. */
  commandTimeoutMs: z.number().positive().optional(),
  /** This command prints the state of the client, if the sidecar does not know its API. */
  status: command.optional(),
  /** This command keeps running, and prints the state for each height on its standard input. */
  watch: command.optional(),
  /** This command prints the newest block in the data of the stopped client. */
  stored: command.optional(),
  /** The API that the client serves. Two presets have a reader of their own. */
  speaks: apiSettings.extend({ standard: z.enum(namesIn(apiSpecs)).optional() }).optional(),
  /** The accounts of `exec.accounts`, where they pay for transactions. */
  accounts: z.array(z.strictObject({ address: z.string(), privateKey: z.string() })).optional(),
  /** The ids that the setup has given each node. The sidecar adds this field. */
  identities: nodeIdentitiesSchema.optional(),
  /** The finality that the chain promises. */
  finality: promiseFields.finality.optional(),
  /** This field is present when the timestamp of a block is not the time of its production. */
  blockTimes: z.literal('other').optional(),
  /**
   * This field is present when the file names no block interval, so that the interval in the genesis is only the
   * default.
   */
  isIntervalMeasured: z.literal(true).optional(),
  /** The command or request that sends a transaction. */
  submit: z.union([command, submitRequest]).optional(),
  lookup: lookupRequest.optional(),
  read: readRequest.optional(),
  /** The command or request that makes a block. */
  produce: z.union([command, produceRequest]).optional(),
  /** The commands or requests that change the validator set. */
  validators: changeSettings.optional(),
  /** The host and the two main ports at which the client listens. */
  host: z.string(),
  p2p: port,
  api: port,
  /** All ports of the client by name, including `p2p` and `api`. */
  ports: z.record(z.string(), port),
  /** `udp` names the UDP ports, and `endpointPorts` names the ports that applications use. */
  udp: z.array(z.string()).default([]),
  endpointPorts: z.array(z.string()).default([]),
  /** The URL at which the client serves its own metrics. */
  metricsUrl: z.string().optional(),
  /** The ports that only some programs have, each with the parameter that such a program reports. */
  portConditions: z.record(z.string(), z.string()).optional(),
  /** Applications that call these ports cannot use the closed methods. The files in `tls` are below `dataDir`. */
  filter: z
    .strictObject({
      ports: z.array(z.string()),
      closedMethods: z.array(z.string()),
      closedInPods: z.array(z.string()).optional(),
      openMethods: z.array(z.string()).optional(),
      tls: z.strictObject({ certificate: z.string(), key: z.string() }).optional(),
    })
    .optional(),
  /** On one machine: the ports at which the filter listens, by the name of the client's port behind each. */
  filterPorts: z.record(z.string(), port).optional(),
  /** `index` is the position of this node among the nodes that send the load. */
  load: loadSchema.extend({ index: z.int().min(0) }).optional(),
  /** The password of btcd's API. */
  password: z.string().optional(),
  /** Whether it connects to its peers without relays, in a network namespace of its own. */
  direct: z.boolean().optional(),
  /**
   * This is present when the client connects directly in a pod. Its texts then have stand-ins for addresses
   * (api/cluster/pod-address.ts). The client cannot start without the `seeds`, and does not wait for the `late` peers.
   * The sidecar adds the `addresses` that it has found.
   */
  inPod: z.strictObject({ seeds: z.array(name), late: z.array(name), addresses: env.optional() }).optional(),
  /** The peers that the client dials, each at a relay of the sidecar. The other peers dial it. */
  dials: z.array(z.strictObject({ peer: name, host: z.string(), port })).max(MAX_ROSTER),
})
export type ClientConfig = z.infer<typeof clientSchema>

const serviceConfigSchema = z.strictObject({
  /**
   * The nodes that the service uses. The sidecar reaches a node's public port at `statusUrl`, and gives the service the
   * URLs in `endpoints`.
   */
  uses: z.array(z.strictObject({ name, peerId: z.string(), statusUrl: z.string(), endpoints: env })),
  /**
   * If the service has no network namespace of its own, each port in those URLs is a relay from the sidecar to a port
   * of a node.
   */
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
  /** The genesis with which the testnet began. */
  genesis,
  /** These 64 hex digits identify the client's chain. */
  genesisHash: z.string().length(64),
  /** The absolute path of the folder with the client's data and configuration. */
  dataDir: z.string(),
  /** In a container: further folders and files with its data. A wipe restores what they had before the first start. */
  dataPaths: paths.optional(),
  /** Data that other nodes write too. Faults act on this node's writes there, but a wipe and damage spare them. */
  sharedPaths: paths.optional(),
  listen: z.strictObject({ host: z.string(), p2p: port, http: port, admin: port }),
  /** The host at which other nodes reach it, when it differs from `listen.host`. */
  announce: z.string().optional(),
  /**
   * With a token, the sidecar kills, pauses and restarts itself and its client on request. Otherwise its supervisor
   * does that.
   */
  adminToken: z.string().optional(),
  client: clientSchema,
  /** This field is present when the client is a service, and no node of the chain. */
  service: serviceConfigSchema.optional(),
  /** This field is present in a pod whose program uses other testnets. */
  testnetRelays: z.array(testnetRelaySchema).optional(),
  /**
   * The sidecar limits the client to this many thousandths of a core. The field is absent in a pod, where the cluster
   * sets the limit.
   */
  cpuLimit: z.int().positive().optional(),
  /** The tracer watches the writes from the first start on, for a later power loss. */
  watchWrites: z.boolean().optional(),
  /** This field is present when the client has coverage. It lists the packages that count besides the client's own. */
  coverage: z.object({ packages: z.array(z.string()) }).optional(),
  /**
   * The validator whose blocks the sidecar makes, and the mean time between them, which is random unless `isRegular`.
   */
  makes: z.strictObject({ producer: publicKey, everyMs: z.number().positive(), isRegular: z.boolean() }).optional(),
  ...roster,
})
export type SidecarConfig = z.infer<typeof sidecarConfigSchema>
