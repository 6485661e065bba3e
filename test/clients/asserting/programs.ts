// Small programs that use the real SDKs of Antithesis, built once per machine. The files beside this one pin the versions.
import { hash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { copyFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { $ } from 'zx'
import { createOnce } from '../../../foundation/exclusively.ts'
import { cacheFolder } from '../../../foundation/programs/cache-folder.ts'
import { pythonWith } from '../../support/python-library.ts'

/** Each takes less than a minute on two idle cores. */
const MAX_BUILD_MS = 20 * 60_000

type FoundCommand = { readonly command: readonly string[] } | { readonly missing: string }

async function build(
  name: string,
  language: 'go' | 'rust',
  compile: (run: typeof $, folder: string) => Promise<unknown>,
): Promise<FoundCommand> {
  const cwd = join(import.meta.dirname, language)
  const sources = readdirSync(cwd).map(file => readFileSync(join(cwd, file)))
  const folder = join(cacheFolder(), `tools-asserting-${name}-${hash('sha256', Buffer.concat(sources)).slice(0, 8)}`)
  const run = $({ cwd, quiet: true, timeout: MAX_BUILD_MS }) as typeof $
  const problem = await createOnce(folder, MAX_BUILD_MS, partial => compile(run, partial))
  return problem ? { missing: `${name} could not be built: ${problem}` } : { command: [join(folder, 'asserting')] }
}

const goFlags = ['-trimpath', '-buildvcs=false', '-gcflags=all=-dwarf=false']

export const assertingPrograms = {
  'Go with cgo': () =>
    build('go-race', 'go', (run, folder) => run`CGO_ENABLED=1 go build ${goFlags} -race -o ${folder}/asserting`),
  'Go without cgo': () =>
    build('go', 'go', (run, folder) => run`CGO_ENABLED=0 go build ${goFlags} -o ${folder}/asserting`),
  Rust: () =>
    build('rust', 'rust', async (run, folder) => {
      await run`cargo build --locked --target-dir ${folder}/target`
      await copyFile(join(folder, 'target/debug/asserting'), join(folder, 'asserting'))
      await rm(join(folder, 'target'), { recursive: true })
    }),
  async Python(): Promise<FoundCommand> {
    const python = await pythonWith('antithesis')
    return 'missing' in python ? python : { command: [python.program, join(import.meta.dirname, 'asserting.py')] }
  },
}
