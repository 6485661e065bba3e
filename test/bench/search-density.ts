// How many faults a search brings to effect in an hour on CometBFT with a stored application and load, and Trellis' share of the CPU
// time, beside an older build. Each build chooses its number of jobs. Needs Linux, and a machine that does nothing else.
import { join } from 'node:path'
import { API_VERSION } from '../../api/metadata.ts'
import { faultsTried, type SearchReport } from '../../api/search.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { measureOwnCost } from './own-cost.ts'
import type { BenchOptions, Row } from './row.ts'
import { checkoutOf } from './versus/builds.ts'

/** The build before the search had stages. */
export const OLDER_COMMIT = 'f90a954c'
const COUNTED_DRAWS = 200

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
      note: now.ownParts,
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
    const args = ['explore', cli.file('net.json', testnet), ...options, '-o', 'json']
    const { stdout, ownSeconds, ownParts, clientSeconds } = await measureOwnCost(cli, args)
    const report = JSON.parse(stdout) as SearchReport
    say(`${checkout}: ${report.reason}`)
    return { report, ownPercent: (100 * ownSeconds) / (ownSeconds + clientSeconds), ownParts }
  } finally {
    await cli.remove()
  }
}

/** Returns the mean number of faults, with their repetitions, in the experiments that a build draws. */
async function faultsPerRun(checkout: string): Promise<number> {
  const { searchOf }: typeof import('../fixtures/search.ts') = await import(join(checkout, 'test/fixtures/search.ts'))
  const { plan } = searchOf({ ...spec, chaos: { kernel: true } })
  const counts = Array.from({ length: COUNTED_DRAWS }, (_, number) => plan.draw(number)?.faults.length ?? []).flat()
  return counts.reduce((sum, count) => sum + count) / counts.length
}
