// The CPU time that coverage adds to CometBFT. Two testnets have the same run side by side, and one of them has coverage.
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Verdict } from '../../../api/results/verdict.ts'
import { experimentFile } from '../../clients/experiment.ts'
import { hasClient } from '../../clients/testnet.ts'
import { commandLine } from '../../local/command-line.ts'
import type { Bench } from '../row.ts'
import { NodeCpuTimes } from './node-cpu-times.ts'
import { BENCH_TESTNET, cometbftNodes } from './running.ts'

const NODES = ['validator-0', 'validator-1', 'validator-2', 'validator-3']
const POLL_EVERY_MS = 250
/** With its start and its heal, the run takes five minutes. */
const FAULTS = [
  { name: 'crash', at: '1m', duration: '10s', select: { names: [NODES[0]] }, kill: {} },
  { name: 'cut', at: '270s', duration: '10s', partition: { shape: 'halves' } },
]

/** Returns the CPU time of the clients and their tracers from their first start on, in milliseconds. */
async function measure(coverage: boolean): Promise<number> {
  const cli = commandLine()
  try {
    const testnet = JSON.parse(cometbftNodes(NODES.length))
    const chaos = { ...testnet.spec.chaos, coverage }
    await cli.up(JSON.stringify({ ...testnet, spec: { ...testnet.spec, chaos } }))
    const times = new NodeCpuTimes(join(cli.home, BENCH_TESTNET, 'testnet.json'))
    const run = cli.start([
      'chaos',
      'run',
      experimentFile(cli, { testnet: BENCH_TESTNET, faults: FAULTS }),
      '-o',
      'json',
    ]).ended
    while (!(await Promise.race([run, delay(POLL_EVERY_MS)]))) times.poll()
    const verdict = JSON.parse((await run).stdout) as Verdict
    if (coverage && !verdict.coverage?.programs[0]?.ran) throw new Error(`the run has no coverage: ${verdict.reason}`)
    return times.sum(NODES, false)
  } finally {
    await cli.remove()
  }
}

export const coverageCostRows: Bench = async () => {
  if (!(await hasClient('cometbft'))) return []
  const [without, covered] = await Promise.all([measure(false), measure(true)])
  const name = 'CPU time that coverage adds to CometBFT and its tracer in a run of five minutes'
  const note = `${covered} ms against ${without} ms, for ${NODES.length} nodes`
  return [{ name, note, value: 100 * (covered / without - 1), unit: '%', aim: '<= 10 %' }]
}
