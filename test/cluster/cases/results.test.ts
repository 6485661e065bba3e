// Results outlive their experiments, and a search in a Job reads them.
// @module-tag full

import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { SearchReport } from '../../../api/search.ts'
import { resource } from '../../../operator/runtime/resource.ts'
import { buildCommandImage } from '../../../tools/images.ts'
import { withoutWaiting } from '../../clients/experiment.ts'
import { exampleOf, findExample } from '../../guide-examples.ts'
import { installed } from '../chart.ts'
import { create, list, remove } from '../cluster-api.ts'
import { loadImages } from '../cluster-components.ts'
import { Experiments } from '../experiments.ts'
import { miners, TestNamespace, testnetKind } from '../testnets.ts'
import { type Shell, shellIn } from '../typed.ts'
import { given, notInstallable, notOurMachines } from '../under-test.ts'

const storageClasses = resource('storage.k8s.io/v1', 'StorageClass', 'storageclasses', { namespaced: false })
const small = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  network: { topology: { shape: full } }
  groups: [{ name: miner, role: miner, count: 2 }]`

describe.skipIf(notInstallable)('the store of results', () => {
  let space: TestNamespace
  let shell: Shell
  const printed = async (line: string): Promise<string> => (await shell.type(line)).stdout.trim()

  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('results')
    shell = await shellIn(space.name)
    // A kubeconfig for an account with the role view alone.
    await shell.type(`kubectl create serviceaccount view &&
        kubectl create rolebinding view --clusterrole=view --serviceaccount=${space.name}:view &&
        kubectl config view --raw --minify --flatten > view && token=$(kubectl create token view) &&
        kubectl --kubeconfig view config set-credentials view --token $token &&
        kubectl --kubeconfig view config set-context --current --user view`)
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

  test
    .skipIf(notOurMachines)
    .concurrent(
      'lets a search in a plain Job finish a run, as the guide says',
      { timeout: 600_000 },
      async ({ onTestFinished }) => {
        const { archive } = await buildCommandImage()
        const machines = given.machines!
        await Promise.all(machines.nodes.map(({ name }) => loadImages(machines, name, [archive])))
        const metadata = { name: space.name }
        const provisioned = { metadata, provisioner: 'kubernetes.io/host-path' }
        await create(storageClasses, { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', ...provisioned })
        onTestFinished(async () => void (await remove(storageClasses, metadata)))
        const example = (file: string) => readFileSync(`examples/${file}`, 'utf8').replace('REGISTRY/', '')
        const files = {
          'explore.yaml': small,
          'search-finds.yml': example('search-finds.yml'),
          'search-job.yml': example('search-job.yml')
            .replace('--for=8h', '--for=30s, --runs=1, --as-written, --faults=partition, --seed=job')
            .replace('accessModes:', `storageClassName: ${space.name}\n  accessModes:`),
        }
        for (const [name, text] of Object.entries(files)) await shell.type(`cat > ${name} <<'EOF'\n${text}\nEOF`)

        const [, section = ''] = readFileSync('docs/guides/kubernetes/README.md', 'utf8').split(
          '## Run a search in a cluster',
        )
        for (const line of findExample(section)?.text.split('\n') ?? []) await shell.type(line.replace('examples/', ''))

        const log = await printed('kubectl logs job/search')
        const report = JSON.parse(await printed('cat search/report.json')) as SearchReport
        expect(report.seed, log).toBe('job')
        // The search learns what it has injected from the record, which only the store has.
        expect(JSON.parse(await printed('cat search/found/search.json')).state.injected, log).toEqual(['partition'])
        const left = (await list(testnetKind, space.name)).map(testnet => testnet.metadata.name)
        expect(left.filter(name => name.startsWith('small'))).toEqual([])
      },
    )
})
