import type { ExecResult } from '../../foundation/process/exec.ts'
import type { CommandEnd } from './target.ts'

/** Converts the result of a step or a check, whose standard output and error were merged, into a `CommandEnd`. */
export function commandEndOf({ exit, stdout: output }: ExecResult): CommandEnd {
  if (!exit) return { output }
  return exit.code === null ? { output, problem: `was ended by ${exit.signal}` } : { output, exitCode: exit.code }
}
