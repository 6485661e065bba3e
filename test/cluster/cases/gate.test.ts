// Releases of the chart testnet, gated on real partitions, with the commands of docs/gitops.md.
// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { $ } from 'zx'
import { experiments } from '../../../operator/chaos/stored-experiment.ts'
import { testnetChart } from '../../chart/chart.ts'
import { testTool } from '../../support/test-tools.ts'
import { installed } from '../chart.ts'
import { list } from '../cluster-api.ts'
import { TestNamespace } from '../testnets.ts'
import { given, notInstallable } from '../under-test.ts'

const helm3 = await testTool('Helm 3')

describe.skipIf(notInstallable || 'missing' in helm3)('a release of a testnet', () => {
  let space: TestNamespace
  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('gate')
  })
  afterAll(() => space?.remove())

  const run = async (helm: string, args: readonly string[]) => {
    const result = await $({ quiet: true, nothrow: true })`${helm} ${args} -n ${space.name} --timeout 9m`
    return { exitCode: result.exitCode, output: result.text() }
  }
  const release = (...values: string[]) =>
    run(given.helm, [
      ...['upgrade', '--install', 'demo', testnetChart, '--wait'],
      ...['gate=true', `test.image=${given.operatorImage}`, ...values].flatMap(value => ['--set', value]),
    ])
  const phases = async () =>
    Object.fromEntries((await list(experiments, space.name)).map(each => [each.metadata.name, each.status?.phase]))

  test('succeeds when its partition has healed', async () => {
    const { exitCode, output } = await release()
    expect(exitCode, output).toBe(0)
    expect(await phases()).toEqual({ 'demo-gate-1': 'Passed' })
  })

  test('passes helm test', async () => {
    const { exitCode, output } = await run(given.helm, ['test', 'demo', '--logs'])
    expect(exitCode, output).toBe(0)
    expect(output).toMatch(/^Injecting: .*^Passed \(Healed\): /ms)
  })

  test('fails when its partition breaks a limit, although the last one passed', async () => {
    const { exitCode, output } = await release('experiment.heal.maxReorgDepth=0')
    expect(output).toMatch(/ChaosExperiment\/\S+\/demo-gate-2 not ready. status: Failed, message: Failed .*reorg/is)
    expect(exitCode).toBe(1)
  })

  test('then fails helm test, also that of Helm 3', async () => {
    const { exitCode, output } = await run('program' in helm3 ? helm3.program : '', ['test', 'demo', '--logs'])
    expect(output).toMatch(/^Failed \(ExpectationsNotMet\): /m)
    expect(exitCode).toBe(1)
  })

  test('takes its experiments along when it is uninstalled', async () => {
    expect((await run(given.helm, ['uninstall', 'demo', '--wait'])).exitCode).toBe(0)
    await expect.poll(phases, { timeout: 60_000 }).toEqual({})
  })
})
