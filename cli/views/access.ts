// Formats the endpoints, the chain id and the funded accounts of a testnet, for people and as variables for a shell.

import { environmentAt } from '../../api/access.ts'
import type { TestnetStatus } from '../../api/cluster/status.ts'
import { isService } from '../../api/testnet/roles.ts'
import { Redactor } from '../../foundation/secrets/redaction.ts'
import { shellLine } from '../../foundation/text/command-line.ts'
import { oneLine } from '../../foundation/text/printable.ts'
import { defaultNode, type TestnetAccess } from '../../sdk/model/access.ts'

/**
 * Returns a few lines that show one node and one account, without the user's `secrets`. They refer to `envCommand`,
 * which prints everything.
 */
export function accessLines(access: TestnetAccess, envCommand: string, secrets: readonly string[] = []): string[] {
  const redactor = secrets.length > 0 ? new Redactor(secrets) : undefined
  const { chainId, parameters, accounts } = access
  const node = defaultNode(access)
  const [account] = accounts
  const rows = Object.entries({
    ...(chainId && { 'chain id': chainId }),
    ...parameters,
    ...node?.endpoints,
    ...(account && { 'funded account': account.address, 'its private key': account.privateKey }),
  })
  for (const {
    name,
    endpoints: { trellis: _, ...urls },
  } of access.nodes.filter(isService))
    rows.push(...Object.entries(urls).map(([port, url]): [string, string] => [`${name} ${port}`, url]))
  const width = Math.max(...rows.map(([label]) => label.length))
  return [
    `applications use ${node?.name ?? 'it'} like this; ${envCommand} prints all nodes${account ? ' and accounts' : ''}`,
    ...rows.map(([label, value]) => oneLine(`  ${label.padEnd(width)}  ${redactor?.text(value) ?? value}`)),
  ]
}

/** Returns lines that tell how other pods of the cluster can reach the testnet. */
export function exposureLines({ status }: { readonly status?: TestnetStatus }): string[] {
  // Trellis does not control the access to pods to which it has only attached.
  if (status?.members) return []
  const lines = (status?.groups ?? []).flatMap(({ name, endpoints, secret }) =>
    endpoints
      ? `pods reach group ${name} at ${Object.values(endpoints).join(', ')}${secret ? `; the Secret ${secret} has their environment` : ''}`
      : [],
  )
  return lines.length > 0
    ? lines
    : ['these URLs are closed to other pods until a group has `expose: {}` (docs/guides/kubernetes/platform.md)']
}

/** Returns `export` lines for a POSIX shell. */
export const exportLines = (access: TestnetAccess, node: TestnetAccess['nodes'][number]): string[] =>
  Object.entries(environmentAt(access, node)).map(([name, value]) => `export ${name}=${shellLine(value)}`)
