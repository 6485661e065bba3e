// How many faults a search brings to effect in an hour on CometBFT with a stored application and load, and Trellis' share of the CPU
// time, beside an older build. Each build chooses its number of jobs. Needs Linux, and a machine that does nothing else.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { API_VERSION } from '../../api/metadata.ts'
import { faultsTried, type SearchReport } from '../../api/search.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { readMachine } from '../../sdk/explore/concurrency.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { cpuSeconds } from './process-usage.ts'
import type { BenchOptions, Row } from './row.ts'
import { checkoutOf } from './versus/builds.ts'

/** The build before the search had stages. */
export const OLDER_COMMIT = 'f90a954c'
/** What a client uses after the last look counts as Trellis' own time. */
const LOOK_MS = 500
const COUNTED_DRAWS = 200

/** The processes of a search, by their command lines. The first pattern that matches counts. */
const parts = {
  clients: /^\S*\/cometbft /,
  tracers: /^\S*trellis-(native|tracer)/,
  sidecars: /sidecar\.js/,
  supervisors: /\.js supervise /,
  runners: /trellis-host\.js/,
  networks: /network\.js/,
  search: /trellis\.js explore /,
}

const spec = {
  chain: { protocol: 'cometbft', blockInterval: '1s' },
  load: { rate: 10 },
  groups: [{ name: 'validator', role: 'validator', count: 4, client: { args: ['--proxy_app', 'persistent_kvstore'] } }],
}

export async function density(time: string, { say }: BenchOptions): Promise<Row[]> {
  const checkout = await checkoutOf(OLDER_COMMIT)
  const now = await measured(packageFolder(), ['--for', time, '--as-written'], say)
  const older = await measured(checkout, ['--for', time], say)
  const { passed, failed, inconclusive } = older.report.runs
  const value = (3_600 * faultsTried(now.report.tried)) / now.report.seconds
  const before = (3_600 * (passed + failed + inconclusive) * (await faultsPerRun(checkout))) / older.report.seconds
  const name = `commit ${OLDER_COMMIT}:`
  return [
    {
      name: 'faults that took effect in a search of CometBFT',
      note: 'the older build does not count them, so all that it draws count',
      value,
      unit: 'an hour',
      peer: { name, value: before },
      ratio: value / before,
      aim: '>= 10 x',
    },
    {
      name: "Trellis' own share of the CPU time",
      note: now.shares,
      value: now.ownPercent,
      unit: '%',
      peer: { name, value: older.ownPercent },
      aim: '<= 20 %',
    },
  ]
}

async function measured(checkout: string, options: readonly string[], say: BenchOptions['say']) {
  const cli = commandLine(realNodes, join(checkout, 'bin/trellis'))
  try {
    const testnet = JSON.stringify({ apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 'dense' }, spec })
    const before = busySeconds()
    const { ended } = cli.start(['explore', cli.file('net.json', testnet), ...options, '-o', 'json'])
    const seen = new Map<number, { part: string; seconds: number }>()
    while (!(await Promise.race([ended, delay(LOOK_MS, false)])))
      for (const { pid, part } of searchProcesses()) {
        const seconds = await cpuSeconds(pid)
        if (seconds > 0) seen.set(pid, { part, seconds })
      }
    const allSeconds = busySeconds() - before
    const percentOf = (name: string): number =>
      seen.values().reduce((sum, { part, seconds }) => sum + (part === name ? (100 * seconds) / allSeconds : 0), 0)
    const shares = Object.keys(parts).map(name => `${name} ${Math.round(percentOf(name))} %`)
    const report = JSON.parse((await ended).stdout) as SearchReport
    say(`${checkout}: ${report.reason}`)
    return { report, ownPercent: 100 - percentOf('clients'), shares: shares.join(', ') }
  } finally {
    await cli.remove()
  }
}

/** Returns the CPU time of the machine so far, without that of this process, which only measures. */
function busySeconds(): number {
  const { user, system } = process.cpuUsage()
  return readMachine().busyMs / 1e3 - (user + system) / 1e6
}

const searchProcesses = () =>
  globSync('/proc/[0-9]*').flatMap(folder => {
    try {
      const command = readFileSync(join(folder, 'cmdline'), 'utf8').replaceAll('\0', ' ')
      const [part] = Object.entries(parts).find(([, pattern]) => pattern.test(command)) ?? []
      return part ? { pid: Number(folder.slice('/proc/'.length)), part } : []
    } catch {
      // It has ended since the listing.
      return []
    }
  })

/** Returns the mean number of faults, with their repetitions, in the experiments that a build draws. */
async function faultsPerRun(checkout: string): Promise<number> {
  const { searchOf }: typeof import('../fixtures/search.ts') = await import(join(checkout, 'test/fixtures/search.ts'))
  const { plan } = searchOf({ ...spec, chaos: { kernel: true } })
  const counts = Array.from({ length: COUNTED_DRAWS }, (_, number) => plan.draw(number)?.faults.length ?? []).flat()
  return counts.reduce((sum, count) => sum + count) / counts.length
}
