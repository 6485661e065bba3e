// All cases share the store of results, so this one, which stops it, runs beside cases that do not need it (vitest.config.ts).
// @module-tag full
import { setTimeout as delay } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { withoutWaiting } from '../../clients/experiment.ts'
import { exampleOf } from '../../guide-examples.ts'
import { installed } from '../chart.ts'
import { Experiments } from '../experiments.ts'
import { miners, TestNamespace } from '../testnets.ts'
import { shellIn } from '../typed.ts'
import { notInstallable } from '../under-test.ts'

test.skipIf(notInstallable)(
  'the store gets the evidence of a run that ended while it was down for a minute, and gives it to the role view after the experiment is deleted',
  async () => {
    await installed()
    const space = await TestNamespace.create('outage')
    onTestFinished(() => space.remove())
    const shell = await shellIn(space.name)
    onTestFinished(() => shell.remove())
    // A kubeconfig for an account with the role view alone.
    await shell.type(`kubectl create serviceaccount view &&
        kubectl create rolebinding view --clusterrole=view --serviceaccount=${space.name}:view &&
        kubectl config view --raw --minify --flatten > view && token=$(kubectl create token view) &&
        kubectl --kubeconfig view config set-credentials view --token $token &&
        kubectl --kubeconfig view config set-context --current --user view`)
    const testnet = await space.testnet('late', [miners(2)], { network: { topology: { shape: 'full' } } })
    await testnet.untilReady(120_000)
    const chaos = new Experiments(testnet)
    const scale = (replicas: number) =>
      shell.type(`kubectl -n trellis-system scale deploy trellis-results --replicas ${replicas}`)
    await scale(0)
    try {
      await chaos.apply('late', {
        ...withoutWaiting,
        faults: [{ name: 'cut', duration: '2s', partition: { shape: 'halves' } }],
      })
      await testnet.until('the run is judged', 240_000, async () => (await chaos.status('late')).reason === 'Judging')
      await delay(60_000)
      expect((await chaos.status('late')).message).toContain('waiting for the store of results')
    } finally {
      await scale(1)
    }
    const record = await testnet.until(
      'the store has the run',
      180_000,
      async () => (await chaos.status('late')).record,
    )

    const printed = async (line: string): Promise<string> => (await shell.type(line)).stdout.trim()
    await shell.type('kubectl delete chaos/late testnet/late')
    const guide = exampleOf('docs/guides/kubernetes/results.md').commands({
      'demo-gate': 'late',
      '-n chain': '--kubeconfig view',
    })
    const [all, named, report, judge] = guide.map(command => `TRELLIS_RUNS=runs ${command}`)
    for (const command of [all!, named!]) expect(await printed(command)).toContain(record)
    await shell.type(report!)
    // The run does not wait for its heal, so it may have any result.
    expect(await printed(`${judge}; cat out.xml`)).toContain('<testsuite')
    expect((await printed(`cd runs/${record} && find . -type f -size +0 | sort`)).split('\n')).toEqual(
      [
        '.trellis-files.json',
        'experiment.yaml',
        'journal.jsonl',
        'logs/miner-0.log',
        'logs/miner-1.log',
        'report.html',
        'testnet.yaml',
        'verdict.json',
        'verdict.txt',
      ].map(file => `./${file}`),
    )
  },
)
