// A search in a Job reads the store of results. store-outage.test.ts shows that results outlive their experiments.
// @module-tag full

import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { SearchReport } from '../../../api/results/search.ts'
import { resource } from '../../../operator/runtime/resource.ts'
import { buildCommandImage } from '../../../tools/images.ts'
import { findExample } from '../../guide-examples.ts'
import { installed } from '../chart.ts'
import { create, list, remove } from '../cluster-api.ts'
import { loadImages } from '../cluster-components.ts'
import { TestNamespace, testnetKind } from '../testnets.ts'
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
  })
  afterAll(async () => {
    await shell?.remove()
    await space?.remove()
  })

  test.skipIf(notOurMachines)(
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
      expect(JSON.parse(await printed('cat search/found/search.json')).state.core.injected, log).toEqual(['partition'])
      const left = (await list(testnetKind, space.name)).map(testnet => testnet.metadata.name)
      expect(left.filter(name => name.startsWith('small'))).toEqual([])
    },
  )
})
