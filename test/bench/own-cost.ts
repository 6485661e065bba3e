// Measures the CPU time of a command of Trellis, by the kind of process. Needs Linux.
import { setTimeout as delay } from 'node:timers/promises'
import type { CommandLine } from '../local/command-line.ts'
import { CpuLedger } from './cpu-ledger.ts'
import { figure } from './report.ts'

/** The times are read this often. What a client uses after the last reading counts as Trellis' own time. */
const UPDATE_MS = 250

/** The kinds of processes of this build and older ones, by their command lines. The first pattern that matches counts. */
const kinds = {
  clients: /^(\S*\/)?cometbft /,
  tracers: /^\S*trellis-(native|tracer)/,
  sidecars: /^\S*node .*sidecar\.js/,
  supervisors: /\.js supervise /,
  runners: /trellis-host\.js|\.js chaos run /,
  networks: /^\S*node .*network\.js/,
  others: /^/,
}

/** Returns the kind of a process, such as `sidecars`, by its command line. */
export const processKindOf = (command: string): string =>
  Object.entries(kinds).find(([, pattern]) => pattern.test(command))?.[0] ?? 'others'

/** Runs the command on a testnet of CometBFT. `processes` is the number of processes at each update. */
export async function measureOwnCost(cli: CommandLine, args: readonly string[]) {
  using ledger = new CpuLedger()
  const { ended } = cli.start(args)
  const processes: number[] = []
  while (!(await Promise.race([ended, delay(UPDATE_MS, false)]))) processes.push(ledger.update().length)
  ledger.update()
  if (ledger.entries.some(({ command }) => command.includes('cli/main.ts')))
    throw new Error('the command ran from source, which costs more than the bundle; run `npm run build`')
  const byKind: Record<string, number> = { others: ledger.shortLivedSeconds }
  for (const { command, seconds } of ledger.entries) {
    const kind = processKindOf(command)
    byKind[kind] = (byKind[kind] ?? 0) + seconds
  }
  const { clients: clientSeconds = 0, ...own } = byKind
  const parts = Object.entries(own).sort(([, a], [, b]) => b - a)
  return {
    ...(await ended),
    processes,
    clientSeconds,
    ownSeconds: parts.reduce((sum, [, seconds]) => sum + seconds, 0),
    ownParts: parts.map(([kind, seconds]) => `${kind} ${figure(seconds)} s`).join(', '),
  }
}
