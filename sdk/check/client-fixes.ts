// Chooses the advice of `trellis check FILE` according to how the file describes its clients. The advice asks the user
// to correct a field of `client.exec` only if their file or their own preset has set that field.

import { type ExecSettings, hasOwnQuery } from '../../api/client/exec.ts'
import { clientNameOf } from '../../api/testnet/protocols.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { listed } from '../../foundation/text/listed.ts'
import { withoutOurPreset } from '../presets.ts'

type Spec = Testnet['spec']

/** Describes where one group's client comes from. */
interface GroupClient {
  /** These are the fields of `client.exec` that do not come from one of Trellis' presets. */
  readonly exec: ExecSettings
  /** Whether the group runs built-in nodes, with or without an execution client. */
  readonly isBuiltIn: boolean
  /** These are the other fields of `client` that the file sets. */
  readonly changes: readonly string[]
}

const CHANGING_FIELDS = ['command', 'version', 'image', 'args', 'env', 'files', 'exec'] as const
const SEE_LOGS = 'see the logs of the nodes'

const isDescribedByUser = ({ exec }: GroupClient): boolean => exec.command !== undefined || hasOwnQuery(exec)

/** Returns the advice for a node that does not start or answer as it should. */
function nodeFix(client: GroupClient): string {
  const { changes } = client
  if (isDescribedByUser(client)) return 'correct `client.exec` (docs/guides/own-client.md)'
  if (changes.length === 0) return `${SEE_LOGS}, and check this machine with \`trellis check\``
  return `${SEE_LOGS}, and check ${listed(
    changes.map(field => `\`client.${field}\``),
    CHANGING_FIELDS.length,
  )}`
}

/** Returns the advice for a client that answers before it has loaded its chain. */
function loadingFix({ exec }: GroupClient): string {
  const during = 'while the client loads its chain'
  if (exec.api) return `let \`api.notReady\` be true ${during}`
  if (exec.status) return `let \`exec.status\` fail ${during}`
  if (exec.watch) return `let \`exec.watch\` print nothing ${during}`
  return `the API must not answer ${during}`
}

const fixesOfGroup = {
  node: nodeFix,
  loading: loadingFix,
  submit: ({ exec }) =>
    exec.submit
      ? '`exec.submit` must give the id that the block then lists in `transactions`'
      : 'see in the logs why no block has the transactions',
  lookups: ({ exec }) =>
    `correct ${exec.lookup ? '`exec.lookup`, ' : ''}\`promises.indexWithin\` or \`promises.indexDepth\``,
  reads: ({ exec }) => `correct ${exec.read ? '`exec.read`, ' : ''}\`promises.readLag\` or \`promises.freshReads\``,
  alarms: ({ isBuiltIn }) => (isBuiltIn ? SEE_LOGS : 'fix the client, or set `exec.alarms`'),
  slowStop: ({ isBuiltIn }) =>
    isBuiltIn
      ? SEE_LOGS
      : 'raise `exec.stopTimeout`, set `exec.stopSignal`, or let a wrapper start the client with `exec`, so that it gets the signal',
  uncleanStop: ({ isBuiltIn }) =>
    isBuiltIn ? SEE_LOGS : 'if the client ends like this by design, set `exec.stopSignal` or `exec.cleanExitCodes`',
} satisfies Record<string, (client: GroupClient) => string>

export interface ClientFixes extends Readonly<Record<keyof typeof fixesOfGroup, string>> {
  /** Whether the user has written the command of a client, and so decides where it listens and keeps its data. */
  readonly hasOwnCommand: boolean
  /** Whether the user has described a client themselves, so that no preset of Trellis ensures that it makes blocks. */
  readonly hasOwnClient: boolean
}

/** Returns the fixes for a testnet. Where its groups need different ones, a fix names the groups. */
export function clientFixes({ chain, groups }: Spec): ClientFixes {
  const clients = groups.map(({ name, client }) => {
    const exec = withoutOurPreset(client?.exec ?? {})
    const written = { ...client, exec }
    const changes = CHANGING_FIELDS.filter(field => Object.keys(written[field] ?? {}).length > 0)
    return { name, exec, changes, isBuiltIn: clientNameOf(chain, client) === undefined }
  })
  const joined = (fixOf: (client: GroupClient) => string): string => {
    const byFix = Map.groupBy(clients, fixOf)
    const parts = [...byFix].map(([fix, members]) =>
      byFix.size === 1 ? fix : `for ${listed(members.map(({ name }) => name))}, ${fix}`,
    )
    return parts.join('; ')
  }
  return {
    node: joined(fixesOfGroup.node),
    loading: joined(fixesOfGroup.loading),
    submit: joined(fixesOfGroup.submit),
    lookups: joined(fixesOfGroup.lookups),
    reads: joined(fixesOfGroup.reads),
    alarms: joined(fixesOfGroup.alarms),
    slowStop: joined(fixesOfGroup.slowStop),
    uncleanStop: joined(fixesOfGroup.uncleanStop),
    hasOwnCommand: clients.some(({ exec }) => exec.command),
    hasOwnClient: clients.some(isDescribedByUser),
  }
}
