// `client.exec`: how a program is started and queried. Without a preset it describes the whole client; with one, each
// field replaces what the preset would do.

import { z } from 'zod'
import { describeApi } from '../../clients/families/specs.ts'
import { image } from '../cluster/pod-settings.ts'
import { changeSettings } from '../experiment/validator-changes.ts'
import { stopSignals, USUAL_STOP_TIMEOUT_MS } from '../observing/node-exit.ts'
import { duration, milliseconds } from '../values/units.ts'
import { alarmSettings } from './alarm.ts'
import {
  type ApiRequest,
  apiSettings,
  apiSettingsOf,
  lookupRequest,
  produceRequest,
  readRequest,
  standardApis,
  submitRequest,
  walletVariables,
} from './client-api.ts'
import { fill, listPlaceholders, nodePlaceholders, peerPlaceholders, setupPlaceholders } from './placeholders.ts'

/**
 * The default limit for a client's first answer. A client starts within seconds, and on a busy machine within tens of
 * seconds.
 */
export const USUAL_START_TIMEOUT_MS = 25_000
export const MAX_STOP_TIMEOUT = '4m'
/** The default limit for a command of `setup` or `prepare`, which may import a chain or derive many keys. */
export const USUAL_COMMAND_TIMEOUT_MS = 300_000

/** The name by which a fault selects the process of `exec.command`. */
export const MAIN_PROCESS = 'main'

export const clientText = z.string().min(1).max(4_096)
export const clientPath = z
  .string()
  .max(512)
  .regex(
    /^[A-Za-z0-9_-][A-Za-z0-9._-]*(\/[A-Za-z0-9_-][A-Za-z0-9._-]*)*$/,
    'expected a path below the data of the node',
  )
/** Unlike `clientPath`, this path may have hidden folders, because `HOME` is the node's folder. */
const keptPath = z
  .string()
  .max(512)
  .regex(
    /^\.?[A-Za-z0-9_-][A-Za-z0-9._-]*(\/\.?[A-Za-z0-9_-][A-Za-z0-9._-]*)*$/,
    'expected a path below the data of the node',
  )
export const environment = z.record(z.string().min(1).max(256), z.string().max(4_096))

const command = z.array(clientText).min(1).max(64)
const commands = z.array(command).max(16)
/** Kubernetes allows 15 characters in the name of a port. */
export const shortName = z
  .string()
  .max(15)
  .regex(/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/, 'expected lowercase letters, digits and dashes')
const inBraces = (names: readonly string[]): string => names.map(name => `\`{${name}}\``).join(', ')

const methods = z.array(z.string().min(1).max(128)).max(128).optional()

const PORT_TEXT = /^\d{1,5}\/(tcp|udp)$/
const port = z.union([z.int(), z.string().max(9).regex(PORT_TEXT)], {
  error: 'expected a port such as 8545 or 9000/udp',
})

/** Returns the number and the protocol of a port in `exec.ports`. */
export const parsePort = (written: z.infer<typeof port>): { readonly number: number; readonly isUdp: boolean } => ({
  number: Number.parseInt(String(written), 10),
  isUdp: String(written).endsWith('/udp'),
})

const sideProcess = z.strictObject({
  name: shortName.describe(
    "The name of the process in errors, in faults (`NODE/NAME`), and before its lines in the node's log.",
  ),
  command: command.describe('The program and its arguments, as in `exec.command`.'),
  image: image
    .optional()
    .describe(
      "The image of this process, which then has a container of its own. Other commands of the same program run there too (docs/guides/kubernetes/own-image.md). Default: the node's image.",
    ),
  env: environment.optional().describe('Environment variables besides those of `client.env`.'),
  peer: clientText
    .optional()
    .describe('How each peer is written in `{peers}` of this process. Default: as in `exec.peer`.'),
  listens: shortName
    .optional()
    .describe(
      'The name of a TCP port. The next process starts once this one accepts connections there. Default: the next one starts immediately.',
    ),
  connects: shortName
    .optional()
    .describe(
      'The name of a TCP port of another process to which this one connects, as a remote signer does. A partition of this process cuts that port and the one of `listens`.',
    ),
})

export const execSettings = z.strictObject({
  command: command
    .optional()
    .describe(
      `The program and its arguments. It is required without a preset. It runs in the node's folder and must stay in the foreground until it gets its \`stopSignal\`. A word that begins with \`./\` or \`../\` is a path relative to this file. The program \`{node}\` is the Node.js that runs Trellis. All commands may contain ${inBraces([...nodePlaceholders, 'port.NAME', ...listPlaceholders])} (docs/guides/own-client.md).`,
    ),
  processes: z
    .array(sideProcess)
    .max(8)
    .optional()
    .describe(
      'Further processes of the node, such as an execution client or a signer. They start in order before `command`. When one of them crashes, the node ends.',
    ),
  ports: z
    .record(shortName, port)
    .optional()
    .describe(
      'Ports by name, outside of 17400 to 17999: a number for TCP, or a text such as `9000/udp`. On one machine Trellis may move them, so commands get them as `{port.NAME}`. Default: those of the preset, or `p2p: 17450` and `api: 17451`.',
    ),
  endpoints: z
    .record(shortName, z.string().max(512))
    .optional()
    .describe(
      'The URLs that applications use, by name. They may contain `{host}` and `{port.NAME}`. An empty text removes an endpoint. Prometheus scrapes `metrics`. With `api: ethereum`, Trellis also looks there for a full mempool that the answers hide. Default: those of the preset, or `rpc` at the port `api`, and one for each further TCP port in `ports` that neither peers nor `listens` name (docs/guides/applications.md).',
    ),
  closedMethods: methods.describe(
    'The JSON-RPC methods that applications may not call at the endpoints `rpc` and `websocket`, besides those that the preset closes (docs/guides/applications.md). A name that ends with `*` is a prefix. A URL that names such a method is refused too. The program must listen at `{host}` and `{port.NAME}`, and may use TLS only if the preset sets it up.',
  ),
  closedInPods: methods.describe('On Kubernetes: further methods that other pods may not call.'),
  openMethods: methods.describe(
    "The methods that applications may call although the preset, or a prefix in this file, closes them. `['*']` opens all that the preset closes.",
  ),
  accounts: z
    .array(
      z.strictObject({
        address: clientText.describe('The address of the account.'),
        privateKey: clientText.describe("Its private key, as the chain's tools import it."),
      }),
    )
    .max(64)
    .optional()
    .describe(
      "The accounts that your genesis funds, for `trellis env` and the library. Only the first group that lists any counts. Trellis spends from them only if the file has `spec.load`. With `api: ethereum`, the richest one then moves at most a quarter of its balance to the workload's own accounts. What is left stays there for later runs. The keys of those accounts are public, except with nodes that already run, where they derive from the first key of this list. With `api: cometbft` on a chain of the Cosmos SDK, the listed accounts send transfers to each other. Default: the preset's.",
    ),
  setup: commands
    .optional()
    .describe(
      `Commands that run in order, once for the whole testnet, before any node starts and after the preset's own setup. Every node gets the files that they leave in their folder. They may contain ${inBraces(setupPlaceholders)}. \`{nodes}\` is a JSON file with a list of all nodes. Each has \`name\`, \`group\`, \`index\`, \`weight\`, and a field for each placeholder of a key, an id or the validator (\`key\`, \`id.enode\`, \`validator.index\` and so on). A twin also has \`twinOf\`. With direct connections or in pods, a node also has \`host\`, \`port\` and \`port.NAME\`. All values but \`weight\` are texts. The commands can hand over ids and accounts in trellis-identities.json (docs/guides/own-client.md).`,
    ),
  prepare: commands
    .optional()
    .describe('Commands that run in order in each node before its first start, and again after a wipe.'),
  startTimeout: duration({ min: '1s', max: '1h' })
    .optional()
    .describe(
      'How long the client may take from its start to its first answer. It also limits each command of `setup` and `prepare`. Default: `25s` for the answer, `5m` for a command.',
    ),
  stopTimeout: duration({ min: '1s', max: MAX_STOP_TIMEOUT })
    .optional()
    .describe(
      'How long the processes of a node may take together to end after their `stopSignal`. Those that still run then are killed, which fails a run. Default: `30s`.',
    ),
  stopSignal: z
    .enum(stopSignals)
    .optional()
    .describe('The signal that asks the processes of a node to shut down. Default: `SIGTERM`.'),
  cleanExitCodes: z
    .array(z.int().min(1).max(255))
    .max(16)
    .optional()
    .describe(
      'The exit codes with which a process may end after its `stopSignal`, besides 0, 130 and 143. Any other code fails a run. So does every exit that was not requested. A client that has not answered yet may also exit with 1, unless it is a service or geth.',
    ),
  alarms: alarmSettings
    .optional()
    .describe(
      'The lines of the client that fail a run, by name: a regular expression, `false`, or `match` and `except`. The names `race`, `sanitizer`, `panic` and `assertion` are built in. So is `transaction-panic`, which gives only a remark in a run that generates transactions (docs/guides/assertions.md).',
    ),
  status: command
    .optional()
    .describe(
      "The command that prints the client's head as JSON, with its blocks from height `{from}` on (docs/guides/own-client.md). It runs about every second and must finish within 3s. Without a preset, one of `status`, `watch` and `api` is required.",
    ),
  watch: command
    .optional()
    .describe(
      'Like `status`, but the command keeps running. For each line with a height on its standard input, it prints the JSON as one line.',
    ),
  stored: command
    .optional()
    .describe(
      'The command that reads the data of the stopped client, and prints the height of the newest block in it, or JSON with `height` and `hash`. It runs before each start on old data. It must end within `startTimeout`, and must not change the data. Blocks in a write-ahead log count. With this command, Trellis measures the durability of a client that does not answer without its peers.',
    ),
  api: z
    .union([z.enum(standardApis), apiSettings], { error: 'expected the name of a standard API, or fields' })
    .optional()
    .describe(
      'How Trellis reads the client over HTTP, instead of `status` or `watch`: the name of a standard API, or a mapping of requests and fields (docs/guides/json-apis.md). A name is short for `{ standard: NAME }`.',
    ),
  submit: z
    .union([command, submitRequest], { error: 'expected a command as a list of words, or a request' })
    .optional()
    .describe(
      'The command that sends the text `{transaction}` as a transaction and prints its id within 10 s. It may also be a request. With `read`, the transaction must set `{key}` to `{value}`. Default: the transactions of the preset or of the standard API. Without any, verdicts do not measure transactions.',
    ),
  lookup: lookupRequest
    .optional()
    .describe(
      'The request that finds the transaction `$id`, and expressions for its answer (docs/guides/workload.md). Default: that of the standard API.',
    ),
  read: readRequest
    .optional()
    .describe('The request that reads the newest value of `$key`, which `submit` writes (docs/guides/workload.md).'),
  produce: z
    .union([command, produceRequest], { error: 'expected a command as a list of words, or a request' })
    .optional()
    .describe(
      'The command or request that makes one block. Trellis calls it on the producers by their weight, and can then force a `reorg` (docs/guides/json-apis.md). Default: the client makes blocks by itself.',
    ),
  validators: changeSettings
    .optional()
    .describe(
      "How the fault `validator` changes the set: a command or a request for each change. It runs in the node whose place changes, and must end within 30 s. `{weight}` is in the units of the Testnet's `weight`. With `join`, full nodes get a validator key too (docs/guides/validators.md). Default: what the preset or the standard API can do.",
    ),
  peer: clientText
    .optional()
    .describe(
      `How each peer is written in \`{peers}\` and \`{peer}\`. It may contain ${inBraces([...peerPlaceholders, 'port.NAME'])}. Default: \`{host}:{port}\`, with CometBFT \`{id}@{host}:{port}\`.`,
    ),
  dials: z
    .enum(['all', 'once'])
    .optional()
    .describe(
      'Which peers a node dials, and gets in `{peers}`. With `all`, both nodes of a pair list each other. With `once` only one does, for a client that cannot handle two connections to a peer. Pods with direct connections ignore `once`. Default: `once` with the presets cometbft, cosmos, btcd and geth, otherwise `all`.',
    ),
  member: clientText
    .optional()
    .describe(
      'How each node is written in `{members}` and `{member}`, with the same placeholders. Default: as in `peer`.',
    ),
  keep: z
    .array(keptPath)
    .max(64)
    .optional()
    .describe(
      "The files and folders in the node's folder that a wipe keeps, besides those of the preset. Name what keeps a validator from signing twice. A wipe deletes everything else.",
    ),
})
export type ExecSettings = z.infer<typeof execSettings>

/**
 * Returns the time limits for a client's first answer and for its shutdown. `commandTimeoutMs` limits each command of
 * `setup` and `prepare`, and is present only if the file sets `startTimeout`.
 */
export const timeoutsOf = ({ startTimeout, stopTimeout }: ExecSettings = {}) => ({
  startTimeoutMs: startTimeout ? milliseconds(startTimeout) : USUAL_START_TIMEOUT_MS,
  stopTimeoutMs: stopTimeout ? milliseconds(stopTimeout) : USUAL_STOP_TIMEOUT_MS,
  ...(startTimeout && { commandTimeoutMs: milliseconds(startTimeout) }),
})

/** Returns the words of a field such as `submit`. Returns undefined for a request. */
export const commandIn = (action: string[] | ApiRequest | undefined): string[] | undefined =>
  Array.isArray(action) ? action : undefined

/**
 * Returns the workload's requests `submit`, `lookup` and `read`, with the placeholders of one node filled in. The
 * placeholders that differ for each transaction stay. `resolve` makes the paths in a command absolute.
 */
export function walletRequestsOf(
  exec: ExecSettings,
  values: Parameters<typeof fill>[1],
  resolve: (command: string[]) => string[],
): Pick<ExecSettings, 'submit' | 'lookup' | 'read'> {
  const later = walletVariables(exec)
  const submit = fill(exec.submit, values, later.submit)
  return {
    ...(submit && { submit: Array.isArray(submit) ? resolve(submit) : submit }),
    ...(exec.lookup && { lookup: fill(exec.lookup, values, later.lookup) }),
    ...(exec.read && { read: fill(exec.read, values, later.read) }),
  }
}

/** Returns whether the file, and not a preset, says how the client is queried. */
export const hasOwnQuery = (exec: ExecSettings = {}): boolean => Boolean(exec.status ?? exec.watch ?? exec.api)

/** Returns the `accounts` of the first group that lists any. */
export const listedAccounts = (groups: readonly (ExecSettings | undefined)[]): ExecSettings['accounts'] =>
  groups.find(exec => exec?.accounts?.length)?.accounts

/** Returns whether the file gives Trellis a way to send transactions. */
export const sendsTransactions = ({ submit, api }: ExecSettings = {}): boolean =>
  submit !== undefined ||
  standardApis.some(name => name === apiSettingsOf(api).standard && !describeApi(name).isReadOnly)
