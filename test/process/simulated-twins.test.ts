// Twins of our own node in virtual time: safe below a third of the weight on every stack, and a conflict above it.
// @module-tag full
// @module-tag untimed
import { afterAll, expect, test } from 'vitest'
import { stacks } from '../../api/stacks.ts'
import type { Verdict } from '../../api/verdict.ts'
import { commandLine, experimentYaml } from '../local/command-line.ts'
import { passingRun } from '../support/simulated-run.ts'

const testnet = (network: string) => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  network: { ${network} }
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
    - { name: twin, role: twin, twinOf: miner, count: 2 }
`
const twins = (more: string) => experimentYaml('small', `{ name: twins, duration: 20s, ${more} }`)
const findingOf = ({ findings }: Verdict, id: string) => findings.find(finding => finding.id === id)

const cli = commandLine()
afterAll(() => cli.remove())

async function simulate(experiment: string): Promise<Verdict> {
  const files = [cli.file('experiment.yaml', experiment), '--on', cli.file('testnet.yaml', testnet('stack: websocket'))]
  const { stdout, stderr } = await cli.run('chaos', 'run', ...files, '--simulated', '-o', 'json')
  expect(stdout, stderr).not.toBe('')
  return JSON.parse(stdout)
}

test.each([...stacks.map(stack => `stack: ${stack}`), 'topology: { shape: full }'])(
  'with %s the chain stays safe beside one twin',
  async network => {
    const { verdict } = await passingRun(cli, twins('select: { names: [miner-1] }, twins: {}'), testnet(network))
    expect(findingOf(verdict, 'effect')?.value).toMatch(/twin-1 signed [1-9].* miner-1 signed [1-9]/)
  },
)

test('a twin that has ended starts again for the next repetition, and is noticed', async () => {
  const repeated = twins('select: { names: [miner-0] }, repeat: { every: 21s, times: 2 }, twins: {}')
  const { record, verdict } = await passingRun(cli, repeated, testnet('stack: websocket'))
  expect(record.windows).toHaveLength(2)
  expect(findingOf(verdict, 'twins')?.value).toMatch(/^miner-0 signed twice/)
})

test('twins of half of the weight finalize conflicting blocks', async () => {
  const verdict = await simulate(twins('twins: {}'))
  expect([verdict.result, verdict.reason]).toEqual([
    'failed',
    expect.stringMatching(/^Finality safe: .*[1-9]\d* conflict/),
  ])
  expect(findingOf(verdict, 'finality')?.figures.withoutQuorum).toBe(0)
  expect(findingOf(verdict, 'twins')?.value).toMatch(/^50 % of the weight had twins/)
})

test('a twin that does not catch up in time leaves the run inconclusive', async () => {
  const verdict = await simulate(twins('select: { count: 1 }, twins: { catchUpWithin: 1s }'))
  expect(verdict.result).toBe('inconclusive')
  expect(findingOf(verdict, 'effect')?.evidence.join()).toContain('raise `twins.catchUpWithin`')
})
