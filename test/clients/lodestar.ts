// Installs Lodestar from npm, once per machine, in the cache. As a program, it prints the folder that has the command `lodestar`.
import { existsSync } from 'node:fs'
import { mkdir, rename, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { $ } from 'zx'
import { exclusively } from '../../foundation/exclusively.ts'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import type { FoundTool } from '../../foundation/programs/go-tool.ts'

const VERSION = '1.5.1'
/** It does not start with the newer versions that the ranges of its dependencies allow. */
const DEPENDENCIES_BEFORE = '2023-03-15'
/** The newest Node.js for which its BLS library has a build. */
const node = { name: `node-linux-${process.arch}`, version: '18.15.0' }
/** Several times what a busy machine needs. */
const MAX_INSTALL_MS = 15 * 60_000

/** With NODE_BACKEND=js, one of its libraries needs no native part. */
const launcher = `#!/bin/sh
modules=$(dirname "$0")/../node_modules
NODE_BACKEND=js exec "$modules/${node.name}/bin/node" "$modules/@chainsafe/lodestar/lib/index.js" "$@"
`

/** Returns the command; `missing` says why there is none. Calls `log` before it installs. Needs a C++ compiler and Python. */
export async function lodestarProgram(log: (line: string) => void): Promise<FoundTool> {
  const folder = join(cacheFolder(), `lodestar-${VERSION}`)
  const program = join(folder, 'bin', 'lodestar')
  try {
    await mkdir(cacheFolder(), { recursive: true })
    await exclusively(`${folder}.lock`, MAX_INSTALL_MS, async () => {
      if (existsSync(program)) return
      log(`installing Lodestar ${VERSION} from npm, once for this machine: 2 minutes or more`)
      await install(folder)
    })
  } catch (error) {
    return { missing: `Lodestar ${VERSION} could not be installed: ${(error as Error).message.slice(-500)}` }
  }
  return { program }
}

async function install(folder: string): Promise<void> {
  const partial = `${folder}.partial-${process.pid}`
  const run = $({ cwd: partial, quiet: true, timeout: MAX_INSTALL_MS })
  const dependencies = { '@chainsafe/lodestar': VERSION, [node.name]: node.version }
  try {
    await mkdir(join(partial, 'bin'), { recursive: true })
    await writeFile(join(partial, 'package.json'), JSON.stringify({ private: true, dependencies }))
    await run`npm install --prefix . --before=${DEPENDENCIES_BEFORE} --ignore-scripts --no-audit --no-fund`
    // The node-gyp among Lodestar's dependencies imports distutils, which Python no longer has. So this uses npm's own.
    const rebuild = `node "$npm_config_node_gyp" rebuild --directory node_modules/snappy --nodedir "$PWD/node_modules/${node.name}"`
    await run`npm exec --call ${rebuild}`
    await writeFile(join(partial, 'bin', 'lodestar'), launcher, { mode: 0o755 })
    await rename(partial, folder)
  } finally {
    await rm(partial, { recursive: true, force: true })
  }
}

if (import.meta.main) {
  const found = await lodestarProgram(console.error)
  if ('missing' in found) throw new Error(found.missing)
  console.log(dirname(found.program))
}
