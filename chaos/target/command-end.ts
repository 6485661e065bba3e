import type { ExecResult } from '../../foundation/process/exec.ts'
import type { CommandEnd } from './target.ts'

/** Returns the end of a step or a check, whose outputs were merged. */
export function commandEndOf({ exit, stdout: output }: ExecResult): CommandEnd {
  if (!exit) return { output }
  return exit.code === null ? { output, problem: `was ended by ${exit.signal}` } : { output, exitCode: exit.code }
}
