// Finds the tracer, the native program that injects disk and clock faults (native/README.md). It is shipped as a
// binary.
import { spawnSync } from 'node:child_process'
import { join, resolve } from 'node:path'
import { packageFolder } from '../package-folder.ts'

export const NATIVE_PROGRAM = 'trellis-native'
/** The path of the build in the repository and in the npm package. */
export const nativeBuild = (arch: string = process.arch): string => `native/linux-${arch}/${NATIVE_PROGRAM}`
/** If a node runs without the tracer, this environment variable tells it why, and how the user can fix that. */
export const NATIVE_PROBLEM_VARIABLE = 'TRELLIS_NATIVE_PROBLEM'

export type FoundTracer = { readonly program: string } | { readonly problem: string }

/**
 * Returns the program, or why it does not run here and what to do. `TRELLIS_NATIVE_PROGRAM` names another build.
 * Never throws.
 */
export function findNativeTracer(env: NodeJS.ProcessEnv = process.env): FoundTracer {
  if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch))
    return { problem: 'this fault needs Linux on x86-64 or arm64; run the testnet on such a machine, or in containers' }
  const program = resolve(env.TRELLIS_NATIVE_PROGRAM || join(packageFolder(), nativeBuild()))
  const why = whyNoTracer(program)
  if (why === undefined) return { program }
  const fix = 'install Trellis again, in a folder that may have programs'
  return { problem: `this fault needs the native tracer, which does not run here (${why}); ${fix}` }
}

/**
 * Tries to start the tracer, and returns why that fails, as in a folder that is mounted with `noexec`. Returns
 * undefined if it works.
 */
export function whyNoTracer(program: string): string | undefined {
  const { error, stderr } = spawnSync(program, { encoding: 'utf8' })
  if (error) return error.message
  if (stderr.startsWith(`usage: ${NATIVE_PROGRAM}`)) return undefined
  return stderr.trim().split('\n')[0] || `${program} is another program`
}
