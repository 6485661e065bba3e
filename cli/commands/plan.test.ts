// What `trellis plan` warns of.
import { afterAll, expect, test } from 'vitest'
import { callCommand } from '../../test/local/call-command.ts'
import { commandLine } from '../../test/local/command-line.ts'

const cli = commandLine()
afterAll(() => cli.remove())

const document = (kind: string, spec: string): string =>
  `apiVersion: trellis.dev/v1alpha1\nkind: ${kind}\nmetadata: { name: small }\nspec: { ${spec} }\n`
const testnet = (groups: string): string =>
  `chain: { blockInterval: 1s, finality: { checkpointInterval: 4 } }, groups: [${groups}],
    network: { topology: { shape: full } }`
const four = '{ name: miner, role: miner, count: 4 }'

const files = (experiment: string, on: string): string[] => [
  cli.file('experiment.yaml', document('ChaosExperiment', `testnet: small, ${experiment}`)),
  '--on',
  cli.file('testnet.yaml', document('Testnet', on)),
]

async function warningsOf(experiment: string, on: string): Promise<string> {
  const { stdout, stderr } = await callCommand(cli, 'plan', ...files(experiment, on))
  expect(stdout, stderr).not.toBe('')
  return `${stdout}${stderr}`.replaceAll(/\s+/g, ' ')
}

test('`plan` predicts the quorum from the links at the end', async () => {
  const faults = (dead: number) => `limits: [{ figure: finality, during: recovery, is: advances }], faults: [
    { name: cut, duration: 20s, partition: { shape: halves } }, { name: gone, at: 15s, select: { count: ${dead} }, kill: {} }]`
  expect(await warningsOf(faults(1), testnet(four))).not.toContain('nothing can be finalized')
  expect(await warningsOf(faults(2), testnet(four))).toContain('nothing can be finalized after the faults')
})

test('`plan` sees that a quorum which is missing for a part of a fault finalizes in the rest', async () => {
  const faults = (from: number, seconds: number) => `
    limits: [{ figure: finality, during: slow, is: advances }], faults: [
    { name: slow, duration: 30s, latency: { delay: 50ms } },
    { name: asleep, at: ${from}s, duration: ${seconds}s, select: { count: 2 }, pause: {} }]`
  expect(await warningsOf(faults(13, 4), testnet(four))).not.toContain('nothing can be finalized')
  expect(await warningsOf(faults(0, 30), testnet(four))).toContain('nothing can be finalized')
})

test('`plan` counts the time of simultaneous faults once', async () => {
  const pause = (node: number) => `{ name: p${node}, duration: 15s, select: { names: [miner-${node}] }, pause: {} }`
  const both = `limits: [{ figure: blockRate, during: faults, atLeast: 90% }], faults: [${pause(0)}, ${pause(1)}]`
  expect(await warningsOf(both, testnet(four))).toContain('the limit on blockRate cannot fail in 15.0 s')
})

test('`plan` says when a limit cannot fail in so short a run', async () => {
  const pause = (duration: string) =>
    `faults: [{ name: asleep, duration: ${duration}, select: { count: 3 }, pause: {} }], limits: [{ figure: blockRate, during: asleep, atLeast: 90% }]`
  expect(await warningsOf(pause('12s'), testnet(four))).toContain('the limit on blockRate cannot fail in 12.0 s')
  expect(await warningsOf(pause('60s'), testnet(four))).not.toContain('cannot fail')
})

test('`plan` refuses a setting that the chain cannot obey', async () => {
  const bitcoin = `chain: { protocol: bitcoin }, groups: [${four}]`
  const kill = 'faults: [{ name: down, duration: 5s, select: { count: 1 }, kill: {} }]'
  expect(await warningsOf(`steadyState: { finalizing: true }, ${kill}`, bitcoin)).toContain(
    'remove `steadyState.finalizing`',
  )
  expect(await warningsOf(kill, bitcoin)).not.toContain('never final:')
})

const forked = (weights = [60, 40]): string =>
  testnet(
    `{ name: main, role: miner, weight: ${weights[0]} }, { name: side, role: miner, weight: ${weights[1]} }, { name: watched, role: full, count: 2 }`,
  )

test.each([
  ['reorg: { depth: 6, newBlocks: 6 }', 'watched', forked(), 'must be more than `depth`'],
  ['reorg: { depth: 6 }', 'main', forked([80, 20]), 'have the quorum'],
  ['reorg: { depth: 6 }', 'main, side', forked(), 'each side needs a producer'],
  ['reorg: { depth: 6 }', 'main, side, watched', forked(), 'selects every node'],
  ['reorg: { depth: 6 }, duration: 10s', 'watched', forked(), 'take about 15'],
])('`plan` objects to %s at %s', async (fields, groups, on, reason) => {
  const faults = `faults: [{ name: fork, select: { groups: [${groups}] }, ${fields} }]`
  const { stdout, stderr } = await callCommand(cli, 'plan', ...files(faults, on))
  expect(`${stdout}${stderr}`.replaceAll(/\s+/g, ' ')).toContain(reason)
})

test('`plan` refuses a limit on lost transactions where Trellis can send none', async () => {
  const experiment = 'heal: { lostTransactions: 0 }, faults: [{ name: all, duration: 2s, kill: {} }]'
  const on = 'groups: [{ name: miner, role: miner, count: 2, client: monero }]'
  const { code, stderr } = await callCommand(cli, 'plan', ...files(experiment, on))
  expect([code, stderr]).toEqual([3, expect.stringContaining('spec.heal.lostTransactions: cannot be measured')])
})

test('`plan` of a file with a Testnet and an experiment says how to plan the experiment', async () => {
  const experiment = document('ChaosExperiment', 'testnet: small, faults: [{ name: nap, duration: 9s, pause: {} }]')
  const file = cli.file('both.yaml', `${document('Testnet', testnet(four))}---\n${experiment}`)
  expect((await callCommand(cli, 'plan', file)).stderr).toContain(`add \`--on ${file}\``)
  expect(await callCommand(cli, 'plan', file, '--on', file)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('nap'),
  })
})

test('`plan` gives only examples of a duration that the field accepts', async () => {
  const experiment = 'heal: { within: 200ms }, faults: [{ name: nap, duration: 9s, pause: {} }]'
  const { stderr } = await callCommand(cli, 'plan', ...files(experiment, testnet(four)))
  expect(stderr).toContain('must be at least 1s; write for example `5s`')
})
