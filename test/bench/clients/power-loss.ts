// Measures simulated power losses. The part `sqlite` checks that SQLite survives them exactly when it syncs. The part
// `cpu` measures what the tracing of writes costs CometBFT under load, by tracing two of four equal validators.
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { packageFolder } from '../../../foundation/package-folder.ts'
import { nativeBuild } from '../../../foundation/programs/native-program.ts'
import { experimentFile, withoutWaiting } from '../../clients/experiment.ts'
import { hasClient } from '../../clients/testnet.ts'
import { commandLine } from '../../local/command-line.ts'
import { cutPowerOfSqlite, sqliteCases } from '../../support/sqlite-losses.ts'
import { against, type Bench, type Row } from '../row.ts'
import { checkoutOf } from '../versus/builds.ts'
import { NodeCpuTimes } from './node-cpu-times.ts'
import { BENCH_TESTNET, cometbftNodes } from './running.ts'

/** In this commit, the tracer did not record changes of folders. */
const OLD_COMMIT = 'ee3a2048'
const SQLITE_LOSSES = 1_000
const TRANSACTIONS_PER_SECOND = 50
const POLL_EVERY_MS = 250
const WATCHED = ['validator-0', 'validator-2']
const KILLED = ['validator-1', 'validator-3']

export const powerLossBench: Bench = async options => [
  ...(options.only.test('sqlite') ? await sqliteRows(options) : []),
  ...(options.only.test('cpu') ? await cpuRows(options) : []),
]

const sqliteRows: Bench = async ({ say, trials = SQLITE_LOSSES }) => {
  const tracer = join(packageFolder(), nativeBuild())
  const cases = (['OFF', 'EXTRA'] as const).flatMap(synchronous => sqliteCases.map(each => ({ ...each, synchronous })))
  const rows = cases.map(async (each): Promise<Row> => {
    const { survived, withEffect, failure } = await cutPowerOfSqlite(tracer, each, trials)
    const name = `SQLite with journal_mode=${each.journal}, synchronous=${each.synchronous}, ${each.folders} folders`
    const note = failure ?? `${withEffect} of them took something`
    const aim = `${each.synchronous === 'OFF' ? '<' : '>='} ${trials}`
    say(`${name}: survived ${survived}; ${note}`)
    return { name, value: survived, unit: 'power losses survived', aim, note }
  })
  return await Promise.all(rows)
}

const cpuRows: Bench = async ({ long, say }) => {
  if (!(await hasClient('cometbft'))) return []
  const seconds = long ? 120 : 45
  const older = (await measure(await checkoutOf(OLD_COMMIT), `${seconds}s`, say)) / seconds
  const value = (await measure(packageFolder(), `${seconds}s`, say)) / seconds
  const name = 'CPU time added to a client and its tracer, for each traced second'
  const note = `one of the two was restarted under the watch; the floor is commit ${OLD_COMMIT}`
  return [against(older, { name, note, value, unit: 'ms', aim: '<= 1' })]
}

async function measure(checkout: string, at: string, say: (line: string) => void): Promise<number> {
  const cli = commandLine({}, join(checkout, 'bin/trellis'))
  try {
    const testnet = JSON.parse(cometbftNodes(4))
    // `chaos.watchWrites` would also trace the nodes that are only killed. The older commit refuses no power loss.
    if (checkout === packageFolder()) testnet.spec.chain.promises = { acceptGaps: ['durability'] }
    await cli.up(JSON.stringify({ ...testnet, spec: { ...testnet.spec, load: { rate: TRANSACTIONS_PER_SECOND } } }))
    const faults = [
      { name: 'early', duration: '1s', select: { names: [WATCHED[1], KILLED[1]] }, kill: {} },
      { name: 'outage', at, duration: '2s', select: { names: WATCHED }, powerLoss: {} },
      { name: 'crash', at, duration: '2s', select: { names: KILLED }, kill: {} },
    ]
    const file = experimentFile(cli, { ...withoutWaiting, testnet: BENCH_TESTNET, faults })
    const times = new NodeCpuTimes(join(cli.home, BENCH_TESTNET, 'testnet.json'))
    times.restart()
    const run = cli.start(['chaos', 'run', file, '-o', 'json']).ended
    while (!(await Promise.race([run, delay(POLL_EVERY_MS)]))) times.poll()
    const { stdout, stderr } = await run
    if (!/bytes? dropped/.test(stdout)) throw new Error(`the power loss had no effect:\n${stdout}${stderr}`)
    const mean = (nodes: readonly string[], clientOnly: boolean): number => times.sum(nodes, clientOnly) / nodes.length
    for (const [name, nodes] of Object.entries({ unwatched: KILLED, watched: WATCHED }))
      say(`${name}: ${mean(nodes, true)} ms for the client, ${mean(nodes, false)} ms with its tracer`)
    return mean(WATCHED, false) - mean(KILLED, false)
  } finally {
    await cli.remove()
  }
}
