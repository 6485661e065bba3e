// Builds clients, and the programs that tests run, from Go modules of a pinned version. Go verifies their checksums.
// Each program is built once for a machine, and kept in the cache folder.

import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { createOnce } from '../exclusively.ts'
import { packageFolder } from '../package-folder.ts'
import { goVersion, withTimeLimit } from './build-cache.ts'
import { builtProgram, cacheFolder, toolPrefix } from './cache-folder.ts'

export interface GoModule {
  readonly version: string
  /**
   * Path of the main package: that of its module, and perhaps `/cmd/NAME`. With `./` it is a folder of Trellis that has
   * its own go.mod.
   */
  readonly path: string
  /** Tells the user how long a first build takes on two idle cores. */
  readonly takes: string
  /** More flags for `go build`. The cache does not know them, so such a build needs a name of its own. */
  readonly flags?: readonly string[]
}

/** Several times the duration of the longest cold build, as the machine may be busy. */
const MAX_BUILD_MS = 45 * 60_000

export type FoundTool = { readonly program: string } | { readonly missing: string; readonly fix?: string }

/**
 * Returns the path of the program, and builds it first if it is not in the cache. If Go is not installed, a cached
 * build by any version of Go is used. If there is no program, `missing` says why. Calls `log` before a build.
 */
export async function goProgram(
  name: string,
  { path, version, takes, flags = [] }: GoModule,
  log: (line: string) => void = () => {},
): Promise<FoundTool> {
  const go = await goVersion()
  const built = builtProgram(name, version, go)
  if (built !== undefined) return { program: built }
  if (go === null)
    return {
      missing: `no ${name} ${version} in ${cacheFolder()}, and no Go to build it`,
      fix: 'install Go (https://go.dev/dl)',
    }
  const target = join(cacheFolder(), toolPrefix(name, version) + go)
  let fix = 'check the version, and that Go can download modules'
  const problem = await createOnce(target, MAX_BUILD_MS, async partial => {
    log(`building ${name} ${version} with ${go}, once for this machine: ${takes} or more`)
    await mkdir(partial)
    const source = path.startsWith('./')
      ? { folder: join(packageFolder(), path), args: ['.'] }
      : await download(path, version, partial)
    fix = `if its code does not compile with ${go}, choose the Go of its time, as in GOTOOLCHAIN=go1.21.13`
    // Since 1.23 the linker refuses references to the internals of the runtime, which older code has.
    const linker = Number(go.split('.')[1]?.match(/\d+/)) < 23 ? '-s -w' : '-s -w -checklinkname=0'
    const options = ['-trimpath', '-ldflags', linker, ...flags]
    await runGo(source.folder, 'build', ...options, '-o', join(partial, name), ...source.args)
  })
  return problem
    ? { missing: `${name} ${version} could not be built: ${problem}`, fix }
    : { program: join(target, name) }
}

/**
 * Downloads a module with all that its program imports, and returns where and how to build it. `go install` would
 * refuse a module that replaces others, or that is a fork under its old name. Its go.mod is copied to `scratch`,
 * because Go's cache is read-only.
 */
async function download(path: string, version: string, scratch: string): Promise<{ folder: string; args: string[] }> {
  const module = path.replace(/\/cmd\/.*/, '')
  await runGo(scratch, 'mod', 'download', `${module}@${version}`)
  const folder = (await runGo(scratch, 'list', '-m', '-f', '{{.Dir}}', `${module}@${version}`)).trim()
  for (const file of ['go.mod', 'go.sum'].filter(file => existsSync(join(folder, file))))
    await writeFile(join(scratch, file), await readFile(join(folder, file)))
  // Other modules of the same repository are not in the download. Their published versions take their place.
  const { Replace }: GoModFile = JSON.parse(await runGo(scratch, 'mod', 'edit', '-json'))
  for (const { Old, New } of Replace ?? [])
    if (!New.Version) await runGo(scratch, 'mod', 'edit', `-dropreplace=${Old.Path}`)
  const args = ['-mod=mod', `-modfile=${join(scratch, 'go.mod')}`, `.${path.slice(module.length)}`]
  await runGo(folder, 'list', '-deps', ...args)
  return { folder, args }
}

interface GoModFile {
  readonly Replace?: readonly Record<'Old' | 'New', { readonly Path: string; readonly Version?: string }>[] | null
}

/**
 * Runs `go` with a low priority, and returns its standard output.
 * @throws an Error with its messages, without the lines of progress
 */
export async function runGo(cwd: string, ...args: string[]): Promise<string> {
  // Replaces GOFLAGS of the environment, so that the binary is the same wherever it is built.
  // The linker drops the debug information anyway, and the compiler takes less time if it collects garbage less often.
  const GOFLAGS = '-p=2 -buildvcs=false -gcflags=all=-dwarf=false'
  const env = { ...process.env, CGO_ENABLED: '0', GOFLAGS, GOGC: '400', GOWORK: 'off' }
  const run = () =>
    promisify(execFile)('nice', ['-n', '10', 'go', ...args], { env, timeout: MAX_BUILD_MS, cwd }).catch(error => {
      throw new Error(error.stderr?.replace(/^go: (downloading|finding|found) .*\n/gm, '').trim() || error.message)
    })
  return (await withTimeLimit(MAX_BUILD_MS, run)).stdout
}
