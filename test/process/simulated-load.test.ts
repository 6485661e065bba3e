// @module-tag full
// @module-tag untimed
import { afterAll, expect, test } from 'vitest'
import { stacks } from '../../api/stacks.ts'
import type { RunRecord } from '../../chaos/record.ts'
import { commandLine } from '../local/command-line.ts'

const RATE = 30
const CUT_SECONDS = 20

const testnet = (stack: string) => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: loaded }
spec:
  network: { stack: ${stack}, topology: { shape: full } }
  load: { rate: ${RATE} }
  groups: [{ name: miner, role: miner, count: 2 }, { name: load, role: load }]
`
const experiment = `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: isolate-load }
spec:
  testnet: loaded
  faults:
    - { name: cut, duration: ${CUT_SECONDS}s, select: { names: [load-0] }, partition: { shape: isolate } }
  heal: { observe: 25s }
`

const cli = commandLine()
afterAll(() => cli.remove())

test.each(stacks)('on %s the load goes on after a cut that lost more of it than a new peer fetches', async stack => {
  const options = ['--on', cli.file('loaded.yaml', testnet(stack)), '--simulated', '--record', 'run.json']
  const { stderr } = await cli.run('chaos', 'run', cli.file('isolate.yaml', experiment), ...options)
  const { samples } = JSON.parse(cli.read('run.json')) as RunRecord
  const pools = samples.flatMap(({ node, status }) => (node === 'load-0' ? (status?.pool ?? []) : []))
  expect(Math.max(...pools), stderr).toBeGreaterThan((RATE * CUT_SECONDS) / 2)
  expect(Math.min(...pools.slice(-20))).toBeLessThan((RATE * CUT_SECONDS) / 4)
})
