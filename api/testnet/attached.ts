// Attached nodes already run. Trellis reads them at their URLs, and acts on them only through the user's commands
// (docs/guides/attach.md).

import { z } from 'zod'
import { describeApi } from '../../clients/families/specs.ts'
import { apiSettingsOf } from '../client/client-api.ts'
import { clientText, type ExecSettings } from '../client/exec.ts'
import { placeholdersIn } from '../client/placeholders.ts'
import { freezeLimitSchema } from '../cluster/pod-members.ts'
import { objectName } from '../parsing/metadata.ts'

/** The number of attached nodes is limited, because one process observes them all. */
export const MAX_ATTACHED_NODES = 256
const identity = z.string().min(1).max(128).optional()

const listedNode = z.strictObject({
  name: objectName(63, 'node0').describe('Name of the node in faults and verdicts.'),
  url: clientText.describe(
    'Where the node serves its API: an http or https URL, with a path, a user and a password if it needs them.',
  ),
  validator: identity.describe(
    "The address or key by which blocks name this node's validator. Default: what its API says, or else its name.",
  ),
  weight: z
    .int()
    .min(1)
    .optional()
    .describe("The weight of its validator, where the API reports none. Default: the group's."),
  peerId: identity.describe('The id by which its peers list it. Default: what its API says, or else its name.'),
  source: z.string().min(1).max(253).optional().describe('Set by Trellis: the selected container, service or pod.'),
  sharedPath: z
    .string()
    .max(512)
    .optional()
    .describe('Set by Trellis: a shared mount of a node that has none to itself.'),
  variables: z
    .array(z.string().max(63))
    .max(8)
    .optional()
    .describe('Set by Trellis: the variables of its Compose service that `spec.chaos.differences` must not replace.'),
  freezeLimit: freezeLimitSchema.optional().describe("Set by Trellis: the freezes that a pod's liveness probe allows."),
})
export type ListedNode = z.infer<typeof listedNode>

export const listedNodesSchema = z
  .array(listedNode)
  .min(1)
  .max(MAX_ATTACHED_NODES)
  .describe(
    'Nodes that already run. Trellis starts nothing, and reads them as `client.exec.api` says (docs/guides/attach.md). Not on Kubernetes.',
  )

const command = (meaning: string) => z.array(clientText).min(1).max(64).optional().describe(meaning)

export const nodeCommandsSchema = z
  .strictObject({
    kill: command('Ends the node without warning, for the fault `kill`. Needs `start`.'),
    stop: command('Shuts the node down and waits until it has ended, for the fault `restart`. Needs `start`.'),
    start: command('Starts the node in the background, with its data. It must do nothing to a node that runs.'),
    pause: command('Freezes the node, for the fault `pause`. Needs `resume`.'),
    resume: command('Lets a frozen node continue.'),
    cut: command(
      'Cuts the node from the node `{other.name}`, for the fault `partition`. It runs for both ends of each link. Without a placeholder `{other.*}`, it cuts the node from all others. Needs `heal`.',
    ),
    heal: command('Undoes `cut`, with the same placeholders.'),
  })
  .describe(
    "With `nodes`: your commands, through which faults act on one node. They run in the folder of this file, and may contain the node's `{name}`, `{index}`, `{url}`, `{host}` and `{port}`.",
  )
export type NodeCommands = z.infer<typeof nodeCommandsSchema>

/** The commands that make a fault, each with the one that ends it. */
export const undoCommands = { kill: 'start', stop: 'start', pause: 'resume', cut: 'heal' } as const
export type FaultCommand = keyof typeof undoCommands

export const attachedPlaceholders = ['name', 'index', 'url', 'host', 'port'] as const

/**
 * Returns the values of `attachedPlaceholders` for a node, with `prefix` before each name. `index` is the node's
 * position in its group.
 */
export function listedNodeValues({ name, url }: ListedNode, index: number, prefix = ''): Record<string, string> {
  const { hostname: host, port, protocol } = new URL(url)
  const values = { name, index, url: url.replace(/\/$/, ''), host, port: port || (protocol === 'https:' ? 443 : 80) }
  return Object.fromEntries(Object.entries(values).map(([key, value]) => [`${prefix}${key}`, String(value)]))
}

/** Returns the part of a node's URL that goes before the paths of a mapping. */
export const pathPrefixOf = (url: string): string => new URL(url).pathname.replace(/\/$/, '')

/** Returns whether `cut` acts on one link. Otherwise it isolates its node. */
export const cutsOneLink = ({ cut }: NodeCommands): boolean => placeholdersIn(cut).some(it => it.startsWith('other.'))

type NodeSources = { readonly [Field in 'nodes' | 'containers' | 'pods']?: unknown }

/**
 * Returns whether the team's own files have made the nodes, with their keys and genesis, so that the Testnet lists or
 * selects them.
 */
export const hasListedNodes = ({ groups }: { readonly groups: readonly NodeSources[] }): boolean =>
  groups.some(({ nodes, containers, pods }) => (nodes ?? containers ?? pods) !== undefined)

/**
 * Returns whether the nodes of the testnet already run, without a node supervisor. The nodes of a Compose project get
 * one.
 */
export const isAttached = (spec: { readonly groups: readonly NodeSources[]; readonly compose?: unknown }): boolean =>
  hasListedNodes(spec) && spec.compose === undefined

/**
 * Returns whether the file lets Trellis send transactions to attached nodes. Their own wallets and accounts never pay.
 */
export const maySend = ({ submit, accounts = [], api }: ExecSettings = {}): boolean =>
  submit !== undefined || (accounts.length > 0 && describeApi(apiSettingsOf(api).standard).paysFromAccounts === true)
