// The most nodes that converge on two cores, are cut in halves for 20 s, and agree again within 10 s.
import type { Verdict } from '../../../api/verdict.ts'
import { figureOf } from '../../../chaos/report/outcome.ts'
import { commandLine, realNodes } from '../../local/command-line.ts'
import type { SizeTrial } from '../ladder.ts'

export const crowdSizes = [12, 20, 30, 40, 50]
const AGREE_WITHIN_MS = 10_000

/** The quickstart's miners and load, with full nodes for the rest. */
const testnet = (nodes: number): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: crowd }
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
  testnet: crowd
  steadyState: { within: 120s }
  faults: [{ name: halves, duration: 20s, partition: { shape: halves } }]
  heal: { within: 30s }
`

export const crowdTrial: SizeTrial = async nodes => {
  const cli = commandLine(realNodes)
  try {
    // The supervisor and its nodes inherit the cores.
    const up = await cli.shell(`taskset -pc 0,1 $$ && trellis up ${cli.file('crowd.yaml', testnet(nodes))} --detach`)
      .ended
    if (up.code !== 0) return up.stderr.trim()
    const { stdout, stderr } = await cli.run('chaos', 'run', cli.file('halves.yaml', halves), '-o', 'json')
    if (stdout === '') return stderr.trim()
    const verdict = JSON.parse(stdout) as Verdict
    if (verdict.result !== 'passed') return `${verdict.result}: ${verdict.reason}`
    const tookMs = figureOf(verdict, 'healed', 'tookMs')!
    return tookMs <= AGREE_WITHIN_MS ? tookMs / 1_000 : `one head after ${tookMs} ms`
  } finally {
    await cli.remove()
  }
}
