// What Trellis adds to 20 CometBFT nodes: the memory and CPU time of all processes of the testnet other than the clients.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { packageFolder } from '../../../foundation/package-folder.ts'
import { processTree } from '../../../foundation/process-usage.ts'
import { hasClient } from '../../clients/testnet.ts'
import { commandLine } from '../../local/command-line.ts'
import { cpuSeconds, proportionalMiB } from '../process-usage.ts'
import { against, type Bench } from '../row.ts'
import { checkoutOf } from '../versus/builds.ts'
import { BENCH_TESTNET, cometbftNodes } from './running.ts'

/** Each client had a sidecar process, and relays. */
const OLD_COMMIT = '0e89cae0'
const [VALIDATORS, FULL_NODES] = [4, 16]
const WARM_UP_MS = 45_000

export const overheadBench: Bench = async ({ long, say }) => {
  if (!(await hasClient('cometbft'))) return []
  const watchMs = long ? 300_000 : 30_000
  const older = await measure(await checkoutOf(OLD_COMMIT), watchMs, say)
  const ours = await measure(packageFolder(), watchMs, say)
  const note = `the floor is commit ${OLD_COMMIT}`
  const row = (figure: keyof typeof ours, name: string, unit: string) =>
    against(older[figure], { name, note, value: ours[figure], unit, aim: '<= 0.25' })
  return [row('memoryMiB', 'proportional set size', 'MiB'), row('cpuPercent', 'CPU time', '% of a core')]
}

async function measure(checkout: string, watchMs: number, say: (line: string) => void) {
  const cli = commandLine({}, join(checkout, 'bin/trellis'))
  try {
    await cli.up(cometbftNodes(VALIDATORS, FULL_NODES))
    await delay(WARM_UP_MS)
    // The record of the older commit has other fields.
    const { supervisor } = JSON.parse(readFileSync(join(cli.home, BENCH_TESTNET, 'testnet.json'), 'utf8'))
    const isClient = (pid: number): boolean => readFileSync(`/proc/${pid}/comm`, 'utf8') === 'cometbft\n'
    const pids = Map.groupBy(processTree([supervisor.pid]), isClient)
    const sum = async (ofClients: boolean, read: (pid: number) => Promise<number>): Promise<number> =>
      (await Promise.all(pids.get(ofClients)!.map(read))).reduce((total, each) => total + each)
    const [own, clients] = [await sum(false, cpuSeconds), await sum(true, cpuSeconds)]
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
