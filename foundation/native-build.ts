// Compiles the native tracer (native/README.md), once for each machine and state of its source.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { cacheFolder } from './cache-folder.ts'
import { packageFolder } from './package-folder.ts'

export const NATIVE_PROGRAM = 'trellis-native'
/** This variable gives a node that runs without the tracer the reason and the fix. */
export const NATIVE_PROBLEM_VARIABLE = 'TRELLIS_NATIVE_PROBLEM'
/** It usually takes a second. */
const BUILD_WITHIN_MS = 60_000

export type NativeBuild = { readonly program: string } | { readonly problem: string }

/** Returns the program, or why there is none and how to get it. `CC` names the compiler. Never throws. */
export function buildNativeTracer(env: NodeJS.ProcessEnv = process.env): NativeBuild {
  if (process.platform !== 'linux' || process.arch !== 'x64')
    return { problem: 'this fault needs Linux on x86-64; run the testnet on such a machine' }
  const compiler = env.CC || 'cc'
  try {
    const folder = join(packageFolder(), 'native')
    const files = readdirSync(folder)
      .filter(file => /\.[ch]$/.test(file))
      .sort()
    const hash = createHash('sha256').update(compiler)
    for (const file of files) hash.update(readFileSync(join(folder, file)))
    const program = resolve(cacheFolder(), `native-${hash.digest('hex').slice(0, 16)}`, NATIVE_PROGRAM)
    if (existsSync(program) && runsAsTracer([program])) return { program }
    mkdirSync(dirname(program), { recursive: true })
    const draft = `${program}.${process.pid}`
    const [command = '', ...own] = compiler.split(' ')
    const args = [...own, '-std=gnu11', '-O1', '-s', '-o', draft, ...files.filter(file => file.endsWith('.c'))]
    const built = spawnSync(command, args, { cwd: folder, env, encoding: 'utf8', timeout: BUILD_WITHIN_MS })
    if (built.status !== 0) throw built.error ?? new Error(/.*error.*/.exec(built.stderr)?.[0] ?? `${compiler} failed`)
    renameSync(draft, program)
    if (!runsAsTracer([program])) throw new Error(`${program} does not run`)
    return { program }
  } catch (error) {
    const fix = 'install a C compiler (Debian: `apt install gcc libc6-dev`), and start the testnet again'
    return { problem: `this fault needs a tracer that Trellis could not compile (${(error as Error).message}); ${fix}` }
  }
}

/** A folder may forbid programs, and a cache may come from a machine with another C library. */
export const runsAsTracer = ([program = '', ...args]: readonly string[]): boolean =>
  spawnSync(program, args, { encoding: 'utf8' }).stderr?.startsWith(`usage: ${NATIVE_PROGRAM}`) === true
