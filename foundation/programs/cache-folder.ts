// The folder for built and downloaded programs. It is outside the repository, so that all checkouts on a machine share it.
import { existsSync, readdirSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'

export const cacheFolder = (): string => join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'trellis')

/** The start of the names of folders with a program of this version; the version of Go that built it follows. */
export const toolPrefix = (name: string, version: string): string => `tools-${name}-${version}-`

/** A program that go-tool.ts built before: by this version of Go, or by any. */
export function builtProgram(name: string, version: string, go?: string | null): string | undefined {
  const root = cacheFolder()
  if (!existsSync(root)) return undefined
  const prefix = toolPrefix(name, version)
  const isTool = (entry: string) => (go ? entry === prefix + go : entry.startsWith(prefix))
  const folder = readdirSync(root).find(entry => isTool(entry) && !/\.(lock|partial-\d+)$/.test(entry))
  return folder === undefined ? undefined : join(root, folder, name)
}
