// The folder for built and downloaded programs. It is outside the repository, so that all checkouts on a machine
// share it.
import { existsSync, readdirSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'

export const cacheFolder = (): string => join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'trellis')

/**
 * Returns the prefix of the folder that caches this version of a program. The rest of the name is the version of Go
 * that built it.
 */
export const toolPrefix = (name: string, version: string): string => `tools-${name}-${version}-`

/**
 * Returns the path of a program that go-tool.ts has built before, or undefined. With `go`, only a build by that version
 * of Go counts.
 */
export function builtProgram(name: string, version: string, go?: string | null): string | undefined {
  const root = cacheFolder()
  if (!existsSync(root)) return undefined
  const prefix = toolPrefix(name, version)
  // The prefix of v1.0.0 also begins the folder of v1.0.0-rc1, so a version of Go must follow it.
  const isTool = (entry: string) =>
    go ? entry === prefix + go : entry.startsWith(prefix) && /^(devel |go\d)/.test(entry.slice(prefix.length))
  const folder = readdirSync(root).find(entry => isTool(entry) && !/\.(lock|partial-\d+)$/.test(entry))
  return folder === undefined ? undefined : join(root, folder, name)
}
