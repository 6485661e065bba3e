// Builds programs that tests run, once per machine, from Go modules of a pinned version, whose checksums Go verifies. They are
// kept in the cache, beside the Kubernetes binaries.

import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { goVersion, withTimeLimit } from './build-cache.ts'
import { builtProgram, cacheFolder, toolPrefix } from './cache-folder.ts'
import { createOnce } from './exclusively.ts'
import { packageFolder } from './package-folder.ts'

export interface GoModule {
  readonly version: string
  /** Path of the main package. With `./` it is a folder of Trellis that has its own go.mod. */
  readonly path: string
  /** Time of a cold build on two idle cores, for the log. */
  readonly takes: string
}

/** Several times the duration of the longest cold build, as the machine may be busy. */
const MAX_BUILD_MS = 45 * 60_000

export type FoundTool = { readonly program: string } | { readonly missing: string }

/**
 * The program from the cache, or built now. Without Go, a program built by any version of it. `missing` says why there is
 * none. Calls `log` before a build.
 */
export async function goProgram(
  name: string,
  { path, version, takes }: GoModule,
  log: (line: string) => void = () => {},
): Promise<FoundTool> {
  const go = await goVersion()
  const built = builtProgram(name, version, go)
  if (built !== undefined) return { program: built }
  if (go === null) return { missing: `no ${name} ${version} in ${cacheFolder()}, and no Go to build it` }
  const target = join(cacheFolder(), toolPrefix(name, version) + go)
  const problem = await createOnce(target, MAX_BUILD_MS, partial => {
    log(`building ${name} ${version} with ${go}, once for this machine: ${takes} or more`)
    return build(path, version, partial)
  })
  return problem ? { missing: `${name} ${version} could not be built: ${problem}` } : { program: join(target, name) }
}

async function build(path: string, version: string, target: string): Promise<void> {
  // Replaces GOFLAGS of the environment, so that the binary is the same wherever it is built.
  // The linker drops the debug information anyway, and the compiler takes less time if it collects garbage less often.
  const GOFLAGS = '-p=2 -buildvcs=false -gcflags=all=-dwarf=false'
  const env = { ...process.env, CGO_ENABLED: '0', GOFLAGS, GOGC: '400', GOBIN: target }
  // `go install` refuses a version of a module whose go.mod replaces others, as those of the Cosmos SDK do.
  const [cwd, module] = path.startsWith('./')
    ? [join(packageFolder(), path), '.']
    : [cacheFolder(), `${path}@${version}`]
  const args = ['-n', '10', 'go', 'install', '-trimpath', '-ldflags', '-s -w', module]
  const options = { env, timeout: MAX_BUILD_MS, cwd }
  await withTimeLimit(MAX_BUILD_MS, () => promisify(execFile)('nice', args, options))
}
