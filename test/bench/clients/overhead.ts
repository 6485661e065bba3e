// What Trellis adds to 20 CometBFT nodes: the memory and CPU time of all processes of the testnet other than the clients.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { processTree } from '../../../foundation/process/process-usage.ts'
import { hasClient } from '../../clients/testnet.ts'
import { commandLine } from '../../local/command-line.ts'
import { cpuSeconds, proportionalMiB } from '../process-usage.ts'
import type { Bench } from '../row.ts'
import { BENCH_TESTNET, cometbftNodes } from './running.ts'

const VALIDATORS = 4
const FULL_NODES = 16
const WARM_UP_MS = 45_000

export const overheadBench: Bench = async ({ long, say }) => {
  if (!(await hasClient('cometbft'))) return []
  const watchMs = long ? 300_000 : 30_000
  const { memoryMiB, cpuPercent } = await measure(watchMs, say)
  return [
    { name: 'proportional set size', value: memoryMiB, unit: 'MiB' },
    { name: 'CPU time', value: cpuPercent, unit: '% of a core' },
  ]
}

async function measure(watchMs: number, say: (line: string) => void) {
  const cli = commandLine()
  try {
    await cli.up(cometbftNodes(VALIDATORS, FULL_NODES))
    await delay(WARM_UP_MS)
    const { supervisor } = JSON.parse(readFileSync(join(cli.home, BENCH_TESTNET, 'testnet.json'), 'utf8'))
    const isClient = (pid: number): boolean => readFileSync(`/proc/${pid}/comm`, 'utf8') === 'cometbft\n'
    const pids = Map.groupBy(processTree([supervisor.pid]), isClient)
    const sum = async (ofClients: boolean, read: (pid: number) => Promise<number>): Promise<number> =>
      (await Promise.all(pids.get(ofClients)!.map(read))).reduce((total, each) => total + each)
    const own = await sum(false, cpuSeconds)
    const clients = await sum(true, cpuSeconds)
    await delay(watchMs)
    const percent = (seconds: number): number => (100_000 * seconds) / watchMs
    const cpuPercent = percent((await sum(false, cpuSeconds)) - own)
    const clientPercent = Math.round(percent((await sum(true, cpuSeconds)) - clients))
    say(
      `${pids.get(true)!.length} clients: ${Math.round(await sum(true, proportionalMiB))} MiB, ${clientPercent} % of a core`,
    )
    return { cpuPercent, memoryMiB: await sum(false, proportionalMiB) }
  } finally {
    await cli.remove()
  }
}
