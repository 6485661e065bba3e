// Measures the time that a passing run takes besides its fault and its heal. This build and an older one take turns,
// each on its own testnet.
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { RunRecord } from '../../../chaos/journal/record.ts'
import { packageFolder } from '../../../foundation/package-folder.ts'
import { type CommandLine, commandLine, experimentYaml, realNodes } from '../../local/command-line.ts'
import { BENCH_TESTNET, cometbftNodes } from '../clients/running.ts'
import { type Bench, median } from '../row.ts'
import { checkoutOf } from '../versus/builds.ts'
import { runUntil, untilInterrupted, upUntil } from './commands.ts'

const OLDER_COMMIT = 'f90a954c'
/** In this time the nodes find each other, and reach their usual rate of blocks. */
const WARM_UP_MS = 15_000
const RUN_LIMIT_MS = 5 * 60_000
const experiment = experimentYaml(BENCH_TESTNET, '{ name: halves, duration: 20s, partition: { shape: halves } }')

export const overhead: Bench = async ({ trials = 3, say }) => {
  const checkouts = { 'this build': packageFolder(), [OLDER_COMMIT]: await checkoutOf(OLDER_COMMIT) }
  return await untilInterrupted(async stop => {
    const builds = Object.entries(checkouts).map(([name, checkout]) => ({
      name,
      cli: commandLine(realNodes, join(checkout, 'bin/trellis')),
      seconds: [] as number[],
    }))
    const limit = (): AbortSignal => AbortSignal.any([stop, AbortSignal.timeout(RUN_LIMIT_MS)])
    try {
      for (const { cli } of builds) await upUntil(cli, cometbftNodes(4), limit())
      await delay(WARM_UP_MS, undefined, { signal: stop })
      for (let trial = 0; trial < trials; trial++)
        for (const { name, cli, seconds } of builds) {
          seconds.push(await overheadSeconds(cli, limit()))
          say(`${name}: ${seconds.at(-1)!.toFixed(1)} s outside the fault and the heal`)
        }
    } finally {
      for (const { cli } of builds) {
        // Each build takes down its own testnet, because only it knows what it has started.
        await cli.run('down', BENCH_TESTNET)
        await cli.remove()
      }
    }
    const [value, older] = builds.map(({ seconds }) => median(seconds)) as [number, number]
    const name = 'a passing partition of CometBFT: wall time outside the fault and the heal'
    const peer = { name: `commit ${OLDER_COMMIT}:`, value: older }
    return [{ name, note: `median of ${trials}`, value, unit: 's', peer, ratio: value / older, aim: '<= 0.6' }]
  })
}

/** @throws Error unless the run passes */
async function overheadSeconds(cli: CommandLine, stop: AbortSignal): Promise<number> {
  const args = ['chaos', 'run', cli.file('halves.yaml', experiment), '--record', 'run.json']
  const began = performance.now()
  const { code, stdout, stderr } = await runUntil(cli, args, stop)
  const wallMs = performance.now() - began
  if (code !== 0) throw new Error(`the run did not pass:\n${stderr}${stdout}`)
  return (wallMs - faultAndHealMs(JSON.parse(cli.read('run.json')))) / 1_000
}

/**
 * Returns the time from the injection until every node has reported a block that is newer than the fault. It reads the samples,
 * so that the same rule holds for both builds.
 */
function faultAndHealMs({ windows, samples, testnet }: Pick<RunRecord, 'windows' | 'samples' | 'testnet'>): number {
  const { injectedAt, liftedAt } = windows[0]!
  const stalledAt = Math.max(...samples.map(({ at, status }) => (status && at <= liftedAt! ? status.head.height : 0)))
  const newer = samples.filter(({ status }) => status && status.head.height > stalledAt)
  return Math.max(...testnet.nodes.map(({ name }) => newer.find(({ node }) => node === name)!.at)) - injectedAt!
}
