// Runs that the judge once got wrong, on the real nodes in virtual time.
// @module-tag full
// @module-tag untimed
import { afterAll, expect, test } from 'vitest'
import type { Verdict } from '../../api/verdict.ts'
import { commandLine } from '../local/command-line.ts'

const cli = commandLine()
afterAll(() => cli.remove())

const document = (kind: string, spec: string): string =>
  `apiVersion: trellis.dev/v1alpha1\nkind: ${kind}\nmetadata: { name: small }\nspec: { ${spec} }\n`
const testnet = (groups: string, checkpointInterval = 4, links = ''): string =>
  `chain: { blockInterval: 1s, finality: { checkpointInterval: ${checkpointInterval} } }, groups: [${groups}],
    network: { topology: { shape: full }, ${links} }`
const four = '{ name: miner, role: miner, count: 4 }'

const files = (experiment: string, on: string): string[] => [
  cli.file('experiment.yaml', document('ChaosExperiment', `testnet: small, ${experiment}`)),
  '--on',
  cli.file('testnet.yaml', document('Testnet', on)),
]

async function simulate(experiment: string, on: string): Promise<Verdict> {
  const { stdout, stderr } = await cli.run('chaos', 'run', ...files(experiment, on), '--simulated', '-o', 'json')
  expect(stdout, stderr).not.toBe('')
  return JSON.parse(stdout) as Verdict
}

test('a chain that all nodes lose fails, although no block was final', async () => {
  const wipe =
    'steadyState: { finalizing: false }, faults: [{ name: wipe, at: 15s, duration: 3s, kill: { wipe: true } }]'
  expect(await simulate(wipe, testnet(four, 64))).toMatchObject({
    result: 'failed',
    reason: expect.stringMatching(/^Chain survives: \d\d blocks gone from every node: heights 1 to/),
  })
})

test('a crash of all nodes loses nothing', async () => {
  const verdict = await simulate('faults: [{ name: crash, at: 5s, duration: 3s, kill: {} }]', testnet(four))
  expect(verdict.result, verdict.reason).toBe('passed')
  expect(verdict.findings.find(({ id }) => id === 'durability')).toMatchObject({ passed: true })
})

test('a dead node does not delay the start of the heal', async () => {
  const groups = `{ name: near, role: miner, count: 2 }, { name: far, role: miner, count: 2 }, { name: spare, role: full }`
  const faults = `faults: [
    { name: cut, duration: 30s, partition: { shape: groups, groups: [[near, spare], [far]] } },
    { name: gone, at: 5s, select: { groups: [spare] }, kill: {} }], heal: { within: 1s }`
  expect(await simulate(faults, testnet(groups, 4, 'links: [{ delay: 200ms }]'))).toMatchObject({
    result: 'failed',
    reason: expect.stringMatching(/One head on all nodes: (not )?after [1-9]\.\d s/),
  })
})

test('limits on pauses, finality and transactions are read from the file', async () => {
  const limits = `limits: [
    { figure: longestPause, during: faults, atMost: 1ms }, { figure: finalityLag, during: faults, atMost: 1 },
    { figure: transactionRate, during: faults, atLeast: 900 },
    { figure: medianInclusion, during: faults, atMost: 1ms }, { figure: p99Inclusion, during: faults, atMost: 1ms }]`
  const { reason } = await simulate(
    `faults: [{ name: slow, duration: 20s, latency: { delay: 50ms } }], ${limits}`,
    testnet(four),
  )
  expect(reason).toMatch(
    /longest pause: .*finality lag: .*transactions a second: .*median time to inclusion: .*p99 time/,
  )
})
