// The CPU time of a transaction on four CometBFT nodes, against the build that only sent it. Needs Linux.
import { join } from 'node:path'
import type { Verdict } from '../../../api/results/verdict.ts'
import type { RunRecord } from '../../../chaos/journal/record.ts'
import { packageFolder } from '../../../foundation/package-folder.ts'
import { hasClient } from '../../clients/testnet.ts'
import { commandLine, realNodes } from '../../local/command-line.ts'
import { measureOwnCost } from '../own-cost.ts'
import { figure } from '../report.ts'
import { against, type Bench, type BenchOptions } from '../row.ts'
import { runArguments } from '../run-cost.ts'
import { checkoutOf } from '../versus/builds.ts'

/** The build in which each client had a sidecar that ended with it. */
const OLDER_COMMIT = 'ee3a2048'
const RATE = 200
const testnet = {
  chain: { protocol: 'cometbft', blockInterval: '1s' },
  groups: [{ name: 'validator', role: 'validator', count: 4 }],
}
const experiment = { faults: [{ name: 'slow', duration: '25s', latency: { delay: '20ms' } }] }

/** Measures one whole command, from the start of the testnet to the report. */
async function measureRun(checkout: string, load: object | undefined, say: BenchOptions['say']) {
  const cli = commandLine(realNodes, join(checkout, 'bin/trellis'))
  try {
    const cost = await measureOwnCost(cli, runArguments(cli, { ...testnet, load }, experiment))
    if (cost.stdout === '') throw new Error(`the run has no verdict:\n${cost.stderr}`)
    // The older build writes a version of the record that this one refuses to parse, but these fields are the same.
    const record: RunRecord = JSON.parse(cli.read('run'))
    const reported = record.events.flatMap(({ event }) => (event.kind === 'block' ? event : []))
    const blocks = [...new Map(reported.map(block => [block.hash, block])).values()]
    const count = blocks.reduce((sum, { transactions }) => sum + transactions, 0)
    const { result } = JSON.parse(cost.stdout) as Verdict
    const { made = 0, due = 0 } = record.workload?.lookups ?? {}
    const work = `${count} transactions in ${blocks.length} blocks, ${made} of ${due} lookups`
    say(`${work}, ${result}: ${cost.ownParts}, clients ${figure(cost.clientSeconds)} s`)
    return { count, own: cost.ownSeconds, all: cost.ownSeconds + cost.clientSeconds }
  } finally {
    await cli.remove()
  }
}

/** Returns milliseconds for each transaction, by the name of the row. `noLoad` turns the load off in that build. */
async function measureBuild(checkout: string, noLoad: object | undefined, say: BenchOptions['say']) {
  const idle = await measureRun(checkout, noLoad, say)
  const busy = await measureRun(checkout, { rate: RATE }, say)
  const whole = (part: 'own' | 'all'): number => (1_000 * busy[part]) / busy.count
  const added = (part: 'own' | 'all'): number => (1_000 * (busy[part] - idle[part])) / (busy.count - idle.count)
  return new Map([
    ["Trellis' processes", whole('own')],
    ['with the clients', whole('all')],
    ["Trellis' processes, less a run without load", added('own')],
    ['with the clients, less a run without load', added('all')],
  ])
}

export const cpuOfTransaction: Bench = async ({ say }) => {
  if (!(await hasClient('cometbft'))) throw new Error('cometbft is not installed')
  const older = await measureBuild(await checkoutOf(OLDER_COMMIT), undefined, line => say(`${OLDER_COMMIT}: ${line}`))
  const now = await measureBuild(packageFolder(), { rate: 0 }, line => say(`now: ${line}`))
  const name = `CPU time for each transaction, against ${OLDER_COMMIT}`
  return [...now].map(([note, value]) => against(older.get(note)!, { name, note, value, unit: 'ms', aim: '<= 1.5' }))
}
