// What the watch before a power loss costs CometBFT under load. Two of four equal validators lose power, and the others are only killed.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { packageFolder } from '../../../foundation/package-folder.ts'
import { processTree, readCpuTime, readProcFile } from '../../../foundation/process-usage.ts'
import { experimentFile, withoutWaiting } from '../../clients/experiment.ts'
import { hasClient } from '../../clients/testnet.ts'
import { commandLine } from '../../local/command-line.ts'
import { against, type Bench } from '../row.ts'
import { checkoutOf } from '../versus/builds.ts'
import { BENCH_TESTNET, cometbftNodes } from './running.ts'

/** Its tracer stopped a watched client twice at every system call. */
const OLD_COMMIT = 'f90a954c'
const TRANSACTIONS_PER_SECOND = 50
const POLL_EVERY_MS = 250
const [WATCHED, KILLED] = [
  ['validator-0', 'validator-2'],
  ['validator-1', 'validator-3'],
]

export const powerLossBench: Bench = async ({ long, say }) => {
  if (!(await hasClient('cometbft'))) return []
  // The older commit watched only the last half minute, so a later fault is harder on this one.
  const at = long ? '120s' : '45s'
  const older = await measure(await checkoutOf(OLD_COMMIT), at, say)
  const ours = await measure(packageFolder(), at, say)
  const note = `power loss at ${at}; the floor is commit ${OLD_COMMIT}`
  return [
    against(older, { name: 'CPU time added to a client and its tracer', note, value: ours, unit: 'ms', aim: '<= 0.5' }),
  ]
}

async function measure(checkout: string, at: string, say: (line: string) => void): Promise<number> {
  const cli = commandLine({}, join(checkout, 'bin/trellis'))
  try {
    const testnet = JSON.parse(cometbftNodes(4))
    await cli.up(JSON.stringify({ ...testnet, spec: { ...testnet.spec, load: { rate: TRANSACTIONS_PER_SECOND } } }))
    const faults = [
      { name: 'outage', at, duration: '2s', select: { names: WATCHED }, powerLoss: {} },
      { name: 'crash', at, duration: '2s', select: { names: KILLED }, kill: {} },
    ]
    const file = experimentFile(cli, { ...withoutWaiting, testnet: BENCH_TESTNET, faults })
    const times = new CpuTimes(join(cli.home, BENCH_TESTNET, 'testnet.json'))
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

/** The CPU time of the processes of each node from now on, also of those that end or start meanwhile. */
class CpuTimes {
  readonly #recordFile: string
  readonly #seen = new Map<number, { node: string; isClient: boolean; firstMs: number; lastMs: number }>()

  constructor(recordFile: string) {
    this.#recordFile = recordFile
    this.poll()
    for (const each of this.#seen.values()) each.firstMs = each.lastMs
  }

  poll(): void {
    // The record of the older commit has other fields.
    const { nodes } = JSON.parse(readFileSync(this.#recordFile, 'utf8'))
    for (const { name, process } of nodes)
      for (const pid of processTree(process ? [process.pid] : [])) {
        const [isClient, lastMs] = [readProcFile(pid, 'comm') === 'cometbft\n', readCpuTime(pid)?.ownMs]
        const firstMs = this.#seen.get(pid)?.firstMs ?? 0
        if (lastMs !== undefined) this.#seen.set(pid, { node: name, isClient, firstMs, lastMs })
      }
  }

  sum(nodes: readonly string[], clientOnly: boolean): number {
    return this.#seen
      .values()
      .filter(({ node, isClient }) => nodes.includes(node) && (isClient || !clientOnly))
      .reduce((total, { firstMs, lastMs }) => total + lastMs - firstMs, 0)
  }
}
