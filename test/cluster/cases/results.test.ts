// Results outlive their experiments, and a search outlives its command and its pod.
// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { SearchReport } from '../../../api/search.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import { SEARCH_LABEL } from '../../../sdk/jobs/search/objects.ts'
import type { ExperimentRow } from '../../../sdk/model/experiment-rows.ts'
import { withoutWaiting } from '../../clients/experiment.ts'
import { exampleOf } from '../../guide-examples.ts'
import { installed } from '../chart.ts'
import { list, remove } from '../cluster-api.ts'
import { Experiments } from '../experiments.ts'
import { miners, TestNamespace, testnetKind } from '../testnets.ts'
import { type Shell, shellIn } from '../typed.ts'
import { notInstallable } from '../under-test.ts'
import { until } from '../until.ts'

const small = `<<'EOF'
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  groups: [{ name: boot, role: bootstrap }, { name: miner, role: miner, count: 2 }]
EOF`

describe.skipIf(notInstallable)('the store of results', () => {
  let space: TestNamespace
  let shell: Shell
  const printed = async (line: string): Promise<string> => (await shell.type(line)).stdout.trim()

  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('results')
    shell = await shellIn(space.name)
    // A kubeconfig for an account with this role alone.
    for (const role of ['view', 'edit'])
      await shell.type(`kubectl create serviceaccount ${role} &&
        kubectl create rolebinding ${role} --clusterrole=${role} --serviceaccount=${space.name}:${role} &&
        kubectl config view --raw --minify --flatten > ${role} && token=$(kubectl create token ${role}) &&
        kubectl --kubeconfig ${role} config set-credentials ${role} --token $token &&
        kubectl --kubeconfig ${role} config set-context --current --user ${role}`)
  })
  afterAll(async () => {
    await shell?.remove()
    await space?.remove()
  })

  test.concurrent('gives the role view the folder of a run whose experiment and testnet are deleted', async () => {
    const testnet = await space.testnet('net', [miners(2)], { network: { topology: { shape: 'full' } } })
    await testnet.untilReady(120_000)
    const chaos = new Experiments(testnet)
    await chaos.untilRecorded('gate', {
      ...withoutWaiting,
      faults: [{ name: 'cut', duration: '2s', partition: { shape: 'halves' } }],
    })
    const { record } = await chaos.status('gate')
    await shell.type('kubectl delete chaos/gate testnet/net')
    const guide = exampleOf('docs/guides/kubernetes/results.md').commands({
      'demo-gate': 'gate',
      '-n chain': '--kubeconfig view',
    })
    const [all, named, report, judge] = guide.map(command => `TRELLIS_RUNS=runs ${command}`)
    for (const command of [all!, named!]) expect(await printed(command)).toContain(record)
    await shell.type(report!)
    // The run does not wait for its heal, so it may have any result.
    expect(await printed(`${judge}; cat out.xml`)).toContain('<testsuite')
    expect((await printed(`cd runs/${record} && find . -type f -size +0 | sort`)).split('\n')).toEqual(
      [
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
  })

  test.concurrent('lets a simulated search resume in another pod, and keeps its folder when it is stopped', async () => {
    const start = (flags: string) =>
      printed(`trellis explore - --detach ${flags} --for 1h --jobs 1 --faults partition ${small}`)
    await expect(start('--simulated --kubeconfig view')).rejects.toThrow('you may not create Jobs')
    await expect(start('--kubeconfig edit')).rejects.toThrow('you may not give it its role')
    const name = await start('--simulated --kubeconfig edit')
    const pods = () => list(resources.pods, space.name, `${SEARCH_LABEL}=${name}`)
    const describe = async () => JSON.stringify((await pods()).map(({ status }) => status))
    const wait = { withinMs: 180_000, everyMs: 3_000, describe }
    const runs = await until('it has stored a run', wait, async () => {
      const [row] = JSON.parse(await printed(`trellis chaos list ${name} -o json --kubeconfig view`)) as ExperimentRow[]
      return Number(/^(\d+) runs? done/.exec(row!.message)?.[1]) || undefined
    })
    await remove(resources.pods, (await pods())[0]!.metadata, { gracePeriodSeconds: 0 })
    await until('another pod continues', { ...wait, everyMs: 1_000 }, async () =>
      (await printed(`kubectl logs job/${name} --pod-running-timeout=1s || true`)).includes('continuing the search'),
    )
    await shell.type(`trellis chaos abort ${name} --kubeconfig edit`)
    const report = JSON.parse(
      await printed(`trellis explore ${name} --attach --out found -o json --kubeconfig view || test $? -le 2`),
    ) as SearchReport
    expect(Object.values(report.runs).reduce((sum, count) => sum + count, report.furtherRuns)).toBeGreaterThanOrEqual(
      runs,
    )
    expect(await printed('ls found')).toContain('search.json')
    expect(await printed('trellis chaos list --kubeconfig view')).toMatch(new RegExp(`^${name} +small +Aborted `, 'm'))
  })

  test('lets a search start testnets with its own account, and deletes them when it is stopped', async () => {
    const name = await printed(
      `trellis explore - --context --detach --for 1h --jobs 1 --as-written --faults partition ${small}`,
    )
    const testnets = () => list(testnetKind, space.name, `${SEARCH_LABEL}=${name}`)
    const describe = () => printed(`kubectl logs job/${name} || true`)
    await until('it has a testnet', { withinMs: 120_000, describe }, async () => (await testnets()).length > 0)
    await shell.type(`trellis chaos abort ${name} --context`)
    expect((await testnets()).filter(({ metadata }) => !metadata.deletionTimestamp)).toEqual([])
  })
})
