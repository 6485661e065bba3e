// Unchanged programs in a time lapse. The factors of whole testnets are low, so that no test needs a fast machine.
// @module-tag full
// @module-tag judging
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Verdict } from '../../api/verdict.ts'
import { findNativeTracer } from '../../foundation/native-program.ts'
import { toTrueTime } from '../../foundation/time-lapse.ts'
import { fellBehind, firstFactor, lowerFactor } from '../../sdk/chosen-lapse.ts'
import { readTestnetFile } from '../../sdk/documents.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine, experimentYaml, realNodes, testnetYaml } from '../local/command-line.ts'
import { expectResult } from '../support/overload.ts'
import { experimentFile } from './experiment.ts'
import { clientYaml, hasClient, hasNamespaces, settingsOf, skipped } from './testnet.ts'

const tracer = findNativeTracer()
const canRun =
  ('program' in tracer || skipped(tracer.problem)) && (await hasClient('cometbft')) && (await hasNamespaces())
const cli = commandLine(realNodes)
afterAll(() => cli.remove())

const two = (client: 'cometbft' | 'exec', settings = settingsOf(client)): string =>
  clientYaml(client, 'net', `    - { name: validator, role: miner, count: 2, client: ${settings} }`, {}).replace(
    '500ms',
    '1s',
  )
const halves = '{ name: cut, duration: 30s, partition: { shape: halves } }'
const run = (testnet: string, factor: number, ...faults: string[]) => {
  const file = cli.file('cut.yaml', experimentYaml('net', faults.join('\n    - ')))
  return cli.run(
    'chaos',
    'run',
    file,
    '--on',
    cli.file('net.yaml', testnet),
    '--time-lapse',
    `${factor}`,
    '-v',
    '--report-json',
    'verdict.json',
  )
}

describe('a time lapse', { skip: !canRun }, () => {
  const waiter = join(cli.folder, 'waiter')
  beforeAll(() => void execFileSync('cc', ['-static', '-o', waiter, join(import.meta.dirname, '../fixtures/waiter.c')]))

  test('chooses its factor, and lowers it until the run has a result', { timeout: 600_000 }, async () => {
    const guide = exampleOf('docs/guides/time-lapse.md')
    const chain = guide.documentOf('Testnet').spec.chain
    const on = cli.file('net.yaml', guide.smallTestnet([{ count: 2 }], { chain }))
    const [command] = guide.commands({
      'examples/clients/cometbft-halves.yaml': experimentFile(cli, { faults: guide.shortExperiment('10s').faults }),
      'examples/clients/cometbft.yaml': on,
    })
    const { stdout, stderr } = await cli.shell(`${command} -o json`).ended
    const verdict = JSON.parse(stdout) as Verdict
    const lowered = stderr.match(/the machine fell behind/g) ?? []
    const first = firstFactor(true, readTestnetFile(join(cli.folder, on), undefined).testnet)
    expect(verdict.timeLapse).toBe(lowered.reduce<number | undefined>(factor => lowerFactor(factor), first))
    expect(fellBehind(verdict)).toBe(false)
  })

  test("cuts and pauses CometBFT, and reports in the chain's time", async () => {
    const pause = '{ name: frozen, at: 5s, duration: 10s, select: { names: [validator-0] }, pause: {} }'
    const { code, stdout, stderr } = await run(two('cometbft'), 3, halves, pause)
    expect(code, stderr).not.toBe(3)
    const verdict = JSON.parse(cli.read('verdict.json')) as Verdict
    expectResult(verdict, 'passed')
    expect(stdout).toContain('time lapse of 3')
    expect(stdout).toMatch(/lasted +\S+ s +3\d\.\d s/)
    expect(verdict).toMatchObject({ fidelity: 'kernel', timeLapse: 3 })
  })

  test('refuses a client that reads the true time, before any fault', async () => {
    const { exec, ...rest } = JSON.parse(settingsOf('exec'))
    const command = ['sh', '-c', '"$0" raw; exec "$@"', waiter, ...exec.command]
    const { code, stderr } = await run(two('exec', JSON.stringify({ ...rest, exec: { ...exec, command } })), 2, halves)
    expect([code, stderr]).toEqual([3, expect.stringContaining('waiter reads the time with a system call of its own')])
    expect(stderr).not.toContain('fault cut')
  })

  test.each([[testnetYaml('net', { miner: 4 }), halves, 'use --simulated']])(
    'refuses what it cannot make faster (%#)',
    async (testnet, fault, reason) => {
      expect(await run(testnet, 2, fault)).toMatchObject({ code: 3, stderr: expect.stringContaining(reason) })
    },
  )

  test('refuses a fault of the disk before it starts a node', async () => {
    const refused = await run(two('cometbft'), 2, '{ name: dark, duration: 5s, powerLoss: {} }')
    expect(refused).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/^✗ fault dark: a time lapse makes no CPU/),
    })
  })
})

test('the expressions of a sidecar in a time lapse read the time of the chain', () => {
  const lapse = { factor: 50, origin: Date.now() - 60_000 }
  const script = `
    import { evaluate } from '${import.meta.dirname}/../../clients/generic/expressions.ts'
    import { followTimeLapse } from '${import.meta.dirname}/../../foundation/lapse-clocks.ts'
    followTimeLapse(${JSON.stringify(lapse)})
    console.log(String(await evaluate({ field: 'produce.body', text: '$millis()', variables: {} }, {})))`
  const before = Date.now()
  const at = toTrueTime(lapse, Number(execFileSync(process.execPath, ['--input-type=module', '--eval', script])))
  expect(at).toBeGreaterThanOrEqual(before)
  expect(at).toBeLessThanOrEqual(Date.now() + 1)
})
