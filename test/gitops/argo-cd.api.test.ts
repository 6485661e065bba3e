// The Application of docs/guides/kubernetes/gitops.md with the real Argo CD. The API server and the operator are real, the kubelets simulated, and the
// test plays the runners.
// @module-tag full
import { cp, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, inject, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { $ } from 'zx'
import type { ExperimentStatus } from '../../api/cluster/status.ts'
import { type KubeObject, resource } from '../../operator/runtime/resource.ts'
import { applyObject } from '../chart/apply.ts'
import { testnetChart } from '../chart/chart.ts'
import { until } from '../cluster/until.ts'
import { serveNamespace } from '../support/served-namespace.ts'
import { simulatedCluster } from '../support/simulated-cluster.ts'
import { ExperimentHandle } from '../support/simulated-runner.ts'
import { testRunner } from '../support/test-operator.ts'
import { argoCdPrograms, testTool } from '../support/test-tools.ts'
import { smallSpec } from '../support/testnet-handle.ts'
import { ARGO_VERSION, startArgoCd } from './argo-cd.ts'

interface Application extends KubeObject {
  readonly status?: {
    readonly operationState?: { phase: string; message?: string; retryCount?: number; syncResult?: object }
  }
}
const applications = resource<Application>(ARGO_VERSION, 'Application', 'applications')

const helm = await testTool('Helm 4')
const argo = await argoCdPrograms()
const page = await readFile(new URL('../../docs/guides/kubernetes/gitops.md', import.meta.url), 'utf8')
const documented = parse(/```yaml\n(apiVersion: argoproj.*?)```/s.exec(page)![1]!)

test.skipIf(inject('apiTier').missing !== undefined || 'missing' in helm || 'missing' in argo)(
  'Argo CD fails a release whose experiment fails, keeps that experiment, and passes the next release',
  { timeout: 400_000 },
  async () => {
    const cluster = await simulatedCluster()
    onTestFinished(() => cluster.down())
    const argoCd = await startArgoCd(
      cluster,
      'folder' in argo ? argo.folder : '',
      'program' in helm ? helm.program : '',
    )
    const { namespace, net, operator } = await serveNamespace(cluster, { runner: testRunner })
    const repository = join(argoCd.folder, 'repository')
    await cp(testnetChart, join(repository, documented.spec.source.path), { recursive: true })
    const git = $({ cwd: repository, quiet: true })
    await git`git init && git add . && git -c user.name=test -c user.email=test@example.com commit -m chart`

    const stored = () => cluster.get(applications, argoCd.namespace, 'net')
    const describe = async () => [argoCd.logs(), JSON.stringify((await stored())?.status), operator.tail()].join('\n')
    const wait = { withinMs: 150_000, everyMs: 300, describe }
    const gate = new ExperimentHandle(cluster, namespace, 'net-gate-1')
    const sync = async () => (await stored())?.status?.operationState

    /** Releases the image, ends its experiment as a runner would, and resolves with the end of the sync. */
    async function release(image: string, result: ExperimentStatus) {
      const application = structuredClone(documented)
      const { source, destination } = application.spec
      application.metadata = { name: 'net', namespace: argoCd.namespace }
      destination.namespace = namespace
      source.repoURL = `file://${repository}`
      source.helm.valuesObject.spec = { ...smallSpec, image }
      await applyObject(cluster, application)
      await until('the gate starts', wait, async () => (await gate.status()).reason === 'RunnerStarting')
      expect(await net.images()).toEqual([image, image, image])
      const pod = await gate.runner()
      expect((await sync())?.phase).toBe('Running')
      await gate.say({ ...result, endedAt: new Date().toISOString() })
      await gate.exit(pod, 0)
      await until('the sync ends', wait, async () => (await sync())?.phase !== 'Running')
      return (await sync())!
    }

    const failed = { phase: 'Failed', reason: 'ExpectationsNotMet', message: 'no common head after 30 s' } as const
    const first = await release('node:1', failed)
    expect([first.phase, first.retryCount]).toEqual(['Failed', undefined])
    expect(JSON.stringify(first.syncResult)).toContain(failed.message)
    expect(await gate.status()).toMatchObject(failed)
    expect((await release('node:2', { phase: 'Passed', reason: 'Healed', message: 'healed' })).phase).toBe('Succeeded')
  },
)
