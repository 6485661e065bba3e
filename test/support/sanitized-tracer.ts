// Compiles the native tracer with AddressSanitizer and UBSan. A sanitizer's report goes to stderr and ends the tracer.
// If TRELLIS_NATIVE_PROGRAM is set, the same tests run on the build that it names.
import { existsSync, mkdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import { type FoundTracer, findNativeTracer } from '../../foundation/programs/native-program.ts'
import { compileSanitizedTracer, hashTracerSources } from '../../tools/native-compiler.ts'

/** Returns the program, which is compiled once for each state of its source, or why this machine cannot run a tracer. */
export function sanitizedTracer(): FoundTracer {
  const shipped = findNativeTracer()
  if ('problem' in shipped || process.env.TRELLIS_NATIVE_PROGRAM) return shipped
  const program = join(cacheFolder(), `sanitized-tracer-${hashTracerSources().slice(0, 16)}`)
  if (!existsSync(program)) {
    mkdirSync(cacheFolder(), { recursive: true })
    compileSanitizedTracer(`${program}.${process.pid}`)
    renameSync(`${program}.${process.pid}`, program)
  }
  return { program }
}
