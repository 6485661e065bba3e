// Another build of a node, for `replace` and `upgrade`: the same keys, data and configuration, but another program or other arguments.
import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import type { SidecarConfig } from '../api/sidecar-config.ts'

/** What is absent stays as it is. */
export const otherBuildSchema = z.object({
  command: z.string().optional(),
  /** All arguments of the client. */
  args: z.array(z.string()).readonly().optional(),
  /** It becomes the node's own build, until the testnet is stopped. */
  keep: z.boolean().optional(),
})
export type OtherBuild = z.infer<typeof otherBuildSchema>

/**
 * Returns program and arguments of the node's process. `own`: its usual program and first arguments, `config`: its configuration. A
 * client of another project stays below its sidecar, which reads the other command in a second file.
 * @throws the system's error for the files
 */
export function otherBuild(own: readonly string[], config: string, { command, args }: OtherBuild): string[] {
  const { client } = JSON.parse(readFileSync(config, 'utf8')) as Partial<SidecarConfig>
  if (!client) return [...own.slice(0, -1), command ?? own.at(-1)!, '--config', config]
  const change = join(dirname(config), 'other-build.json')
  const words = [command ?? client.command[0], ...(args ?? client.command.slice(1))]
  writeFileSync(change, JSON.stringify({ client: { command: words } }), { mode: 0o600 })
  return [...own, '--config', config, '--config', change]
}
