// Python with one library of a pinned version, for tests that talk to a node through another implementation of its protocols.
// Installed once per machine, in the cache.

import { join } from 'node:path'
import { $ } from 'zx'
import { createOnce } from '../../foundation/exclusively.ts'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import type { FoundTool } from '../../foundation/programs/go-tool.ts'

const versions = { websockets: '17.4', 'grpcio-tools': '1.86.1', antithesis: '0.4.0' } as const
export type PythonLibrary = keyof typeof versions

/** Several times what a slow package registry needs. */
const MAX_INSTALL_MS = 5 * 60_000

/** Returns a Python interpreter that can import the library. If there is none, `missing` says why. */
export async function pythonWith(library: PythonLibrary): Promise<FoundTool> {
  const version = versions[library]
  const python = await $({
    nothrow: true,
    quiet: true,
  })`python3 -c ${'import sys; print(*sys.version_info[:2], sep=".")'}`
  if (python.exitCode !== 0) return { missing: 'no python3' }
  const folder = join(cacheFolder(), `python${python.stdout.trim()}-${library}-${version}`)
  const run = $({ quiet: true, timeout: MAX_INSTALL_MS })
  // The interpreter of a virtual environment still works after its folder is renamed, although its scripts do not.
  const problem = await createOnce(folder, MAX_INSTALL_MS, async partial => {
    await run`python3 -m venv ${partial}`
    await run`${partial}/bin/python -m pip install --quiet --disable-pip-version-check ${`${library}==${version}`}`
  })
  if (problem) return { missing: `${library} ${version} could not be installed: ${problem}` }
  return { program: join(folder, 'bin', 'python') }
}
