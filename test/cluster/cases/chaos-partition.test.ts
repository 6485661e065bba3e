// The verdict in pods: two halves that the kernel keeps apart, run by the command and finished by a second runner.
// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Verdict } from '../../../api/verdict.ts'
import { podName } from '../../../operator/build/names.ts'
import { recordObject } from '../../../operator/chaos/names.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import { withoutWaiting } from '../../clients/experiment.ts'
import { expectResult } from '../../support/overload.ts'
import { installed } from '../chart.ts'
import { remove } from '../cluster-api.ts'
import { Experiments } from '../experiments.ts'
import { countRuleMembers, readRuleset, recreateUnderCut } from '../kernel-rules.ts'
import { miners, type RunningTestnet, TestNamespace } from '../testnets.ts'
import { type Shell, shellIn } from '../typed.ts'
import { notInstallable } from '../under-test.ts'

const halves = (name: string) => `<<'EOF'
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: ${name} }
spec:
  testnet: net
  injector: kernel
  faults:
    - { name: halves, duration: 20s, partition: { shape: halves } }
  heal: { within: 60s, lostTransactions: 0 }
EOF`

describe.skipIf(notInstallable)('a partition by the kernel', () => {
  let space: TestNamespace
  let testnet: RunningTestnet
  let chaos: Experiments
  let shell: Shell
  let names: string[]
  // A repeated test needs another name.
  let runs = 0

  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('chaos-partition', 'privileged')
    const spec = { network: { topology: { shape: 'full' } }, chaos: { kernel: true } }
    testnet = await space.testnet('net', [miners(4)], spec)
    chaos = new Experiments(testnet)
    shell = await shellIn(space.name)
    await testnet.untilReady(120_000)
    names = (await testnet.pods()).map(pod => pod.metadata.name)
  })
  afterAll(async () => {
    await shell?.remove()
    await space?.remove()
  })

  const ruleset = (pod: string) => readRuleset(space.name, pod)
  const members = () => Promise.all(names.map(pod => countRuleMembers(space.name, pod)))

  test('is in force in every pod, continues under another runner, heals, and is reported with its verdict', async () => {
    const name = `cut-${++runs}`
    const killRunner = async (): Promise<void> => {
      await chaos.untilInForce(name)
      // All pods begin the cut at one agreed second, soon after they have their rules.
      await testnet.until('every pod drops what comes from the other side', 15_000, async () =>
        (await members()).every(count => count >= 2),
      )
      const [runner] = await chaos.runners(name)
      await remove(resources.pods, runner!.metadata, { gracePeriodSeconds: 0 })
    }
    const line = `kubectl trellis chaos run - --report cut.html --record run.json -o json ${halves(name)}`
    const [{ stdout, stderr }] = await Promise.all([shell.type(`{ ${line}\n} || test $? -le 2`), killRunner()])
    const verdict = JSON.parse(stdout) as Verdict
    expectResult(verdict, 'passed')
    expect(stderr).toMatch(/fault halves, \d+ s left \| side 1: [\w ]+ at \d+ \(.*\) \| side 2: [\w ]+ at \d+ \(/)
    expect(stderr).not.toContain('the worse result')
    expect(await chaos.status(name)).toMatchObject({
      phase: 'Passed',
      fidelity: 'kernel',
      faults: [{ name: 'halves', targets: 4, injected: 4, recovered: 4 }],
      healTime: expect.stringMatching(/^\d+\.\ds$/),
      record: recordObject(name),
    })
    expect(await members()).toEqual([0, 0, 0, 0])
    expect(JSON.parse((await shell.type('trellis chaos judge run.json -o json')).stdout)).toEqual(verdict)
  })

  test('covers a pod that comes back, and is gone at once when it is aborted', async () => {
    await chaos.apply('covered', {
      ...withoutWaiting,
      injector: 'kernel',
      faults: [{ name: 'halves', duration: '10m', partition: { shape: 'halves' } }],
    })
    await chaos.untilInForce('covered')
    // How long that takes depends on the machine: `npm run bench -- chaos-cluster` measures it.
    const { ip } = await recreateUnderCut(testnet, 'miner-0', 2)
    const others = names.filter(other => other !== podName('net', 'miner-0'))
    const naming = async () => (await Promise.all(others.map(ruleset))).filter(text => text.includes(ip))
    // On the other side of the cut are two, and each of them names it.
    await expect.poll(naming, { timeout: 30_000, interval: 500 }).toHaveLength(2)

    await chaos.abort('covered')
    expect(await chaos.untilOver('covered')).toMatchObject({ phase: 'Aborted' })
    await testnet.until('no rule is left', 20_000, async () => (await members()).every(count => count === 0))
    await testnet.until('its runner is gone', 60_000, async () => (await chaos.runners('covered')).length === 0)
  })
})
