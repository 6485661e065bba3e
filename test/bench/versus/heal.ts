// Cuts testnets in halves for 20 s, on two cores, and measures how they heal.

import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import type { Verdict } from '../../../api/results/verdict.ts'
import type { StackName } from '../../../api/testnet/stacks.ts'
import { parseRunRecord } from '../../../chaos/journal/record-file.ts'
import { figureOf } from '../../../chaos/report/outcome.ts'
import { packageFolder } from '../../../foundation/package-folder.ts'
import { commandLine, realNodes } from '../../local/command-line.ts'
import { healParts } from '../heal-parts.ts'
import type { SizeTrial } from '../ladder.ts'

export const crowdSizes = [12, 20, 30, 40, 50]
const AGREE_WITHIN_MS = 10_000
const HEAL_WITHIN_MS = 30_000

/** The quickstart's miners and load, with full nodes for the rest. */
export const crowdOf = (nodes: number): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: quickstart }
spec:
  chain: { blockInterval: 1s, finality: { checkpointInterval: 4 } }
  load: { rate: 20, payload: 128B }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 6 }
    - { name: full, role: full, count: ${nodes - 8} }
    - { name: load, role: load }
`

const halves = `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: halves }
spec:
  testnet: quickstart
  steadyState: { within: 120s }
  faults: [{ name: halves, duration: 20s, partition: { shape: halves } }]
  heal: { within: ${HEAL_WITHIN_MS}ms }
`

export const quickstartOn = (stack: StackName): string =>
  readFileSync(join(packageFolder(), 'examples/quickstart.yaml'), 'utf8').replace('stack: gossipsub', `stack: ${stack}`)

/**
 * Starts the testnet with the build in that folder, and cuts it in half, with that build's `example` if one is given. A
 * testnet that does not heal counts as 30 s.
 */
export async function cutInHalves(checkout: string, testnet: string, example?: string) {
  const cli = commandLine(realNodes, join(checkout, 'bin/trellis'))
  try {
    // The supervisor and its nodes inherit the cores.
    const pin = availableParallelism() > 2 ? 'taskset -pc 0,1 $$ && ' : ''
    const up = await cli.shell(`${pin}'${checkout}/bin/trellis' up ${cli.file('testnet.yaml', testnet)} --detach`).ended
    if (up.code !== 0) throw new Error(up.stderr.trim())
    const experiment = example ? join(checkout, example) : cli.file('halves.yaml', halves)
    const args = ['chaos', 'run', experiment, '--record', 'record.json', '-o', 'json']
    const { stdout, stderr } = await cli.start(args).ended
    if (stdout === '') throw new Error(stderr.trim())
    const verdict = JSON.parse(stdout) as Verdict
    return {
      seconds: (figureOf(verdict, 'healed', 'tookMs') ?? HEAL_WITHIN_MS) / 1_000,
      hasHealed: figureOf(verdict, 'healed', 'tookMs') !== undefined,
      hasFailed: verdict.result === 'failed',
      problem: verdict.result === 'passed' ? undefined : `${verdict.result}: ${verdict.reason}`,
      // Older builds write other records.
      parts: checkout === packageFolder() ? healParts(parseRunRecord(cli.read('record.json'))) : undefined,
    }
  } finally {
    await cli.remove()
  }
}

/** A size passes if its nodes converge, and agree again within 10 s. */
export const crowdTrial: SizeTrial = async nodes => {
  const run = await cutInHalves(packageFolder(), crowdOf(nodes)).catch(String)
  if (typeof run === 'string') return run
  const { problem, seconds } = run
  return problem ?? (1_000 * seconds <= AGREE_WITHIN_MS ? seconds : `one head after ${seconds} s`)
}
