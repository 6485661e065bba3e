// Finds processes by their arguments, so that a test can see what is left. Trellis itself never ends one for those.
import { readdirSync, readFileSync } from 'node:fs'
import { refOf } from '../../local/state/process-identity.ts'

/** Returns the live processes that have an argument for which `isWanted` is true. */
export const findByArgument = (isWanted: (argument: string) => boolean) =>
  readdirSync('/proc')
    .filter(name => /^\d+$/.test(name) && Number(name) !== process.pid && argumentsOf(name).some(isWanted))
    .flatMap(name => refOf(Number(name)) ?? [])

function argumentsOf(pid: string): string[] {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0')
  } catch {
    // The process has ended in the meantime.
    return []
  }
}
