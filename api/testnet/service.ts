// `spec.services`: programs that run beside the chain, such as indexers, relayers and load balancers
// (docs/guides/services.md).

import { z } from 'zod'
import { OWN_NODE } from '../../foundation/programs/own-node-word.ts'
import { clientPath, clientText, environment, execSettings, shortName } from '../client/exec.ts'
import { placeholdersIn } from '../client/placeholders.ts'
import { userRequestSchema } from '../client/user-request.ts'
import { image, podSettings } from '../cluster/pod-settings.ts'
import { leadingName } from '../parsing/metadata.ts'
import { MAX_HASH_CHARS } from '../values/hash.ts'
import { duration } from '../values/units.ts'
import { MAX_FILE_CHARS, settingsFiles } from './protocols.ts'

export const MAX_SERVICES = 16
export const MAX_USED_NODES = 16
/** The file in a service's folder in which its `prepare` leaves values for others. */
export const OUTPUTS_FILE = 'outputs.json'
/** A *reading* (`readingSchema`) lists at most this many differences, and each of its texts has at most this length. */
export const MAX_DIFFERENCES = 8
export const MAX_READING_CHARS = 400

/** Returns whether a name ends with a dash and a number. The name of every node does, and a service's name must not. */
export const isNodeName = (name: string): boolean => /-\d+$/.test(name)

/** Returns whether a placeholder stands for a variable of `trellis env`, which is known only once a node answers. */
export const isVariableName = (name: string): boolean => name.startsWith('TRELLIS_')

/** Returns the first placeholder in these texts that names a variable which does not exist. */
export const findUnknownVariable = (texts: unknown, variables: object): string | undefined =>
  placeholdersIn(texts).find(name => isVariableName(name) && !(name in variables))

/** Returns the names of the variables that an error message suggests. Of the accounts, it names only the first. */
export const variablesToSuggest = (env: object): string[] =>
  Object.keys(env).filter(name => isVariableName(name) && !/_ACCOUNT_[1-9]/.test(name))

const expression = (description: string) => clientText.optional().describe(description)
const { command, prepare, stopTimeout, stopSignal, cleanExitCodes, alarms } = execSettings.shape

export const progressSchema = userRequestSchema.extend({
  command: command.describe('A command that prints the answer, instead of a request. It must end within 3s.'),
  height: expression('The height of the newest block that the service has processed.'),
  hash: expression('The hash of the newest block that the service has processed.'),
  pending: expression('The number of jobs that the service has not finished.'),
})
export const progressFields = ['height', 'hash', 'pending'] as const

export const compareSchema = z.strictObject({
  service: userRequestSchema.describe('The request to the service.'),
  node: userRequestSchema.describe('The request to the endpoint `rpc` of its node.'),
})

/**
 * Returns whether a request of `compare` is pinned to the service's height, because it contains `$height`
 * or `{height}`.
 */
export const isPinned = (compare: Partial<z.infer<typeof compareSchema>> | undefined): boolean =>
  /\$height\b|\{height\}/.test(JSON.stringify(compare ?? {}))

const nodeName = z.string().min(1).max(127)

export const serviceSchema = z.strictObject({
  name: leadingName(20, 'indexer').describe(
    'Name of the service, by which faults and `trellis logs` refer to it. It must not end with a dash and a number.',
  ),
  from: clientText
    .optional()
    .describe('A file of `kind: Preset` whose `service` gives the other fields, named as in `client.from`.'),
  command: command.describe(
    "The program and its arguments. It runs in the service's folder, with the variables of `trellis env`, and must stay in the foreground. A word that begins with `./` or `../` is a path relative to this file. All texts of a service may contain `{name}`, `{home}`, `{host}`, `{port.NAME}`, and those variables, as in `{TRELLIS_RPC_URL}`. A service without a command only runs `prepare`.",
  ),
  uses: z
    .union([nodeName, z.array(nodeName).min(1).max(MAX_USED_NODES)], { error: 'expected a node, or a list of nodes' })
    .meta({
      description:
        'The node that the service uses, such as `rpc-0`, or a list. TRELLIS_RPC_URL leads to the first node. The list may also name other services, and nodes or services of other Testnets in the file, such as `hub/validator-0` (docs/guides/several-chains.md). The service starts when they are ready.',
    }),
  image: image
    .optional()
    .describe('The container image in which the service runs. It is required if the nodes are containers or pods.'),
  env: environment.optional().describe('Further environment variables.'),
  files: z
    .record(clientPath, z.string().max(MAX_FILE_CHARS))
    .optional()
    .describe("Texts of files by their path in the service's folder. They are written at every start."),
  settingsFiles,
  ports: z
    .record(shortName, z.int())
    .optional()
    .describe(
      'The TCP ports of the service by name, outside of 17400 to 17999. The service must listen at `{host}` and `{port.NAME}`, because Trellis may move them. Requests go to the port `api`, or to the only one.',
    ),
  prepare: prepare.describe(
    'Commands that run in order before the first start of the service, and again after a wipe. The fields of an `outputs.json` that they write become variables for others: `address` of the service `deploy` is TRELLIS_DEPLOY_ADDRESS.',
  ),
  progress: progressSchema
    .optional()
    .describe(
      'How Trellis reads how far the service has got, because it must catch up after the faults. Write a request or a command, and JSONata expressions that take `height`, `hash` or `pending` from the answer. Without any expression, the answer itself must have such fields.',
    ),
  compare: compareSchema
    .optional()
    .describe(
      'Checks the data of the service with one request to it and one to its node, whose answers must be equal after the recovery. Both can use the height from `progress` as `$height`. Default: the data of the service is not checked.',
    ),
  startTimeout: duration({ min: '1s', max: '1h' })
    .optional()
    .describe(
      'Time limit for the first answer to `progress` after a start, and for each command of `prepare`. Default: `25s` for the answer, `5m` for a command.',
    ),
  stopTimeout: stopTimeout.describe('How long the service may take to end after its `stopSignal`. Default: `30s`.'),
  stopSignal: stopSignal.describe('The signal that asks the service to shut down. Default: `SIGTERM`.'),
  cleanExitCodes,
  alarms: alarms.describe(
    'The lines of the output that fail a run, as in `client.exec.alarms` (docs/guides/assertions.md).',
  ),
  ...podSettings,
})
export type ServiceSettings = z.infer<typeof serviceSchema>

const usedInOwnTestnet = ({ uses }: Pick<ServiceSettings, 'uses'>) => [uses].flat().filter(name => !name.includes('/'))

/**
 * Returns the nodes of its own testnet that a service uses. A service of a Compose project uses only nodes, which may
 * have any name.
 */
export const usedNodesOf = (service: Pick<ServiceSettings, 'uses'>): string[] =>
  usedInOwnTestnet(service).filter(name => isNodeName(name) || 'neededBy' in service)

/** Returns the other services of its testnet that a service uses. */
export const usedServicesOf = (service: Pick<ServiceSettings, 'uses'>): string[] =>
  usedInOwnTestnet(service).filter(name => !usedNodesOf(service).includes(name))

/** Returns the command of a service. Without one it idles, so that its outputs are served like those of any other. */
export const serviceCommand = ({ command }: Pick<ServiceSettings, 'command'>): string[] =>
  command ?? [OWN_NODE, '-e', 'setInterval(Date.now, 1e9)']

/**
 * Returns the name of the port to which the requests of `progress` and `compare` go. Returns undefined when that is not
 * clear.
 */
export function requestPortOf({ ports = {} }: Pick<ServiceSettings, 'ports'>): string | undefined {
  const names = Object.keys(ports)
  if (names.includes('api')) return 'api'
  return names.length === 1 ? names[0] : undefined
}

const text = z.string().max(MAX_READING_CHARS)

/** Why a request gave no value. */
const failureSchema = z.object({
  side: z.enum(['service', 'node']),
  message: text,
  /** The request or its expression does not fit the answer, so the file may be wrong. */
  isMistake: z.literal(true).optional(),
})
export type ReadingFailure = z.infer<typeof failureSchema>

/**
 * A reading has the results of a service's `progress` and `compare` requests. The sidecar answers GET /v1/service on
 * its administration port with one.
 */
export const readingSchema = z.object({
  /**
   * If the reading has a node and a `hash`, `height` is the height of that block on the node's chain. It is absent if
   * the node has no such block.
   */
  progress: z
    .object({
      height: z.int().min(0).optional(),
      hash: z.string().max(MAX_HASH_CHARS).optional(),
      pending: z.int().min(0).optional(),
    })
    .optional(),
  progressFailure: failureSchema.optional(),
  comparison: z
    .object({
      /** `service` and `node` are the hashes of the two answers' values. */
      service: z.string().max(64),
      node: z.string().max(64),
      /** The node's value has nothing in it, so an agreement proves nothing. */
      isEmpty: z.boolean(),
      /**
       * The node was asked about the height that the service has reached, so a lagging service explains no difference.
       */
      isPinned: z.boolean(),
      /** The node's value in a few words. */
      summary: text,
      differences: z.array(text).max(MAX_DIFFERENCES),
      /** The values differ only in the order of objects that may be rows, so the difference proves nothing. */
      isOrderUnclear: z.literal(true).optional(),
    })
    .optional(),
  compareFailure: failureSchema.optional(),
})
export type ServiceReading = z.infer<typeof readingSchema>
