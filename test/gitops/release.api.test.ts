// Releases of the chart testnet with real Helm, and what kstatus and Argo CD's health check say of their objects. The API server
// and the operator are real, the kubelets simulated, and the tests play the runners.
// @module-tag full
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from 'vitest'
import { $ } from 'zx'
import type { ExperimentStatus } from '../../api/cluster/status.ts'
import { experiments } from '../../operator/chaos/stored-experiment.ts'
import { resources } from '../../operator/runtime/resource.ts'
import { chart as operatorChart, testnetChart } from '../chart/chart.ts'
import { exampleOf } from '../guide-examples.ts'
import { never } from '../support/api-server.ts'
import { serveNamespace } from '../support/served-namespace.ts'
import { type SimulatedCluster, sharedCluster } from '../support/simulated-cluster.ts'
import { ExperimentHandle } from '../support/simulated-runner.ts'
import { testRunner } from '../support/test-operator.ts'
import { type TestToolName, testTool } from '../support/test-tools.ts'
import { smallSpec, TestnetHandle } from '../support/testnet-handle.ts'
import { healthOf } from './health.ts'
import { runPod } from './pod.ts'

const tier = inject('apiTier')
const programOf = async (name: TestToolName) => {
  const found = await testTool(name)
  return 'program' in found ? found.program : ''
}
const helm3 = await programOf('Helm 3')
const helm4 = await programOf('Helm 4')
const judge = await programOf('health')
const isMissing = tier.missing !== undefined || !helm3 || !helm4 || !judge

let cluster: SimulatedCluster
beforeAll(async () => {
  if (!isMissing) cluster = await sharedCluster()
})
afterAll(() => cluster?.down())

const passed = { phase: 'Passed', reason: 'Healed', message: 'healed' } as const
const failed = { phase: 'Failed', reason: 'ExpectationsNotMet', message: 'no common head after 30 s' } as const
const health = async (of: TestnetHandle | ExperimentHandle) => await healthOf(judge, await of.stored())

async function serve() {
  const served = await serveNamespace(cluster, { runner: testRunner })
  const { namespace, operator } = served
  const helm = async (program: string, args: readonly string[], values: object = {}) => {
    const place = ['-n', namespace, '--kubeconfig', cluster.tier.kubeconfig]
    const run = $({ quiet: true, nothrow: true, input: JSON.stringify(values) })`${program} ${args} ${place}`
    onTestFinished(() => void run.child?.kill())
    const result = await run
    return { exitCode: result.exitCode, output: result.text() }
  }
  const upgrade = (gate: boolean): string[] => {
    const replacements = { 'helm ': '', demo: 'net', 'charts/testnet': testnetChart, 'gate=true': `gate=${gate}` }
    return [...exampleOf('docs/guides/kubernetes/gitops.md').commands(replacements)[0]!.split(' '), '--values', '-']
  }
  return {
    ...served,
    helm,
    release: (spec: object = {}, { gate = true, program = helm4 } = {}) =>
      helm(program, upgrade(gate), { spec: { ...smallSpec, ...spec } }),
    experiment: (name: string) => new ExperimentHandle(cluster, namespace, name, operator.tail),
  }
}

/** Ends the run as its runner would. */
async function end(run: ExperimentHandle, result: ExperimentStatus): Promise<void> {
  await run.becomes('Pending', 'RunnerStarting', 120_000)
  const pod = await run.runner()
  await run.say({ ...result, endedAt: new Date().toISOString() })
  await run.exit(pod, 0)
}

describe.skipIf(isMissing)('a release with Helm 4', { timeout: 300_000 }, () => {
  test('succeeds only if its own experiment passes, which runs after the rollout', async () => {
    const { release, experiment, net, namespace } = await serve()
    const first = experiment('net-gate-1')
    const installed = release()
    await first.becomes('Pending', 'RunnerStarting', 120_000)
    expect(await health(first)).toMatchObject({ status: 'InProgress' })
    expect(await health(net)).toMatchObject({ status: 'Current' })
    cluster.kubelet.silent.add(`${namespace}/net-miners-0`)
    await net.becomes('Reconciling', 'True', 'ExperimentRunning')
    expect(await health(net)).toMatchObject({ status: 'InProgress' })
    cluster.kubelet.silent.clear()
    await end(first, passed)
    expect(await installed).toMatchObject({ exitCode: 0 })
    expect(await health(first)).toMatchObject({ status: 'Current' })

    const second = experiment('net-gate-2')
    const upgraded = release({ image: 'node:2' })
    await second.becomes('Pending', 'RunnerStarting', 120_000)
    expect(await net.images()).toEqual(['node:2', 'node:2', 'node:2'])
    await end(second, failed)
    expect(await upgraded).toEqual({
      exitCode: 1,
      output: expect.stringContaining(`status: Failed, message: Failed (ExpectationsNotMet): ${failed.message}`),
    })
    expect(await health(second)).toMatchObject({ status: 'Failed' })
  })

  test('fails on a missing image before its timeout, and the next one can fix that', { tags: 'full' }, async () => {
    const { release, experiment, net } = await serve()
    const first = experiment('net-gate-1')
    const second = experiment('net-gate-2')
    const { exitCode, output } = await release({ image: 'pull-me/not:9' })
    expect(output).toMatch(/Testnet\/\S+ not ready. status: Failed, message: .*image pull-me\/not:9 cannot be pulled/)
    expect(output).toContain(
      'status: Failed, message: Inconclusive (TestnetStalled): Testnet net is stalled: ImagePull',
    )
    expect(exitCode).toBe(1)
    expect([await health(net), await health(first)]).toMatchObject([{ status: 'Failed' }, { status: 'Failed' }])
    const upgraded = release({ image: 'node:1' })
    await end(second, passed)
    expect(await upgraded).toMatchObject({ exitCode: 0 })
  })

  test('does not take over the pass of an earlier release of its name', { tags: 'full' }, async () => {
    const { release, experiment, helm } = await serve()
    const old = experiment('net-gate-1')
    const fresh = experiment('net-gate-2')
    const installed = release()
    await end(old, passed)
    expect(await installed).toMatchObject({ exitCode: 0 })
    // An upgrade that is refused deletes nothing, and `uninstall` knows only the objects of that upgrade.
    expect((await release({ seed: 'another' })).output).toContain('cannot change')
    expect(await helm(helm4, ['uninstall', 'net', '--wait'])).toMatchObject({ exitCode: 0 })
    expect(await old.status()).toMatchObject(passed)
    const again = release()
    await end(fresh, failed)
    expect(await again).toMatchObject({ exitCode: 1 })
  })

  test('that suspends the testnet is done when the pods are gone', { tags: 'full' }, async () => {
    const { release, net } = await serve()
    expect(await release({}, { gate: false })).toMatchObject({ exitCode: 0 })
    expect(await release({ suspend: true })).toMatchObject({ exitCode: 0 })
    expect(await net.pods()).toEqual([])
    expect(await health(net)).toMatchObject({ status: 'Current' })
    expect(await release({ suspend: false }, { gate: false })).toMatchObject({ exitCode: 0 })
    expect((await net.status()).nodes?.summary).toBe('3/3')
  })

  test('is refused with a misspelt field', { tags: 'full' }, async () => {
    const { release } = await serve()
    expect(await release({ imgae: 'node:2' })).toEqual({ exitCode: 1, output: expect.stringContaining('imgae') })
  })
})

describe.skipIf(isMissing)('helm test', { tags: 'full', timeout: 600_000 }, () => {
  test.each([
    ['Helm 3', helm3],
    ['Helm 4', helm4],
  ])('of %s runs a new experiment each time, and fails unless that passes', async (_name, program) => {
    const { release, experiment, helm, namespace } = await serve()
    const run = experiment('net-test')
    const isRunner = cluster.kubelet.hold
    cluster.kubelet.hold = pod => isRunner(pod) || pod.metadata.name === run.name
    expect(await release({}, { gate: false, program })).toMatchObject({ exitCode: 0 })
    const newPod = async () => {
      const pod = await cluster.get(resources.pods, namespace, run.name)
      return pod?.status?.phase === 'Pending' && pod
    }
    for (const [result, exitCode] of [[passed, 0] as const, [failed, 1] as const]) {
      const tested = helm(program, ['test', 'net', '--timeout', '10m'])
      const pod = await run.until('Helm has created its pod', newPod, 120_000)
      const [process] = await Promise.all([runPod(cluster, pod), end(run, result)])
      expect(process).toEqual({ exitCode, output: expect.stringContaining(`(${result.reason}): ${result.message}`) })
      await run.exit(pod, process.exitCode)
      expect(await tested).toMatchObject({ exitCode })
    }
    expect(await helm(program, ['uninstall', 'net'])).toMatchObject({ exitCode: 0 })
    await run.until('the experiment is deleted with its testnet', async () => !(await run.stored()))
  })
})

describe.skipIf(isMissing)('deployment tools', { tags: 'full', timeout: 120_000 }, () => {
  test('wait for objects that no operator has seen', async () => {
    const namespace = await cluster.namespace()
    const net = new TestnetHandle(cluster, namespace)
    const run = new ExperimentHandle(cluster, namespace, 'cut')
    await net.apply()
    await run.apply()
    expect([await health(net), await health(run)]).toMatchObject([{ status: 'InProgress' }, { status: 'InProgress' }])
  })

  test('do not wait for the runs of a schedule', async () => {
    const { experiment, namespace, net } = await serve()
    const nightly = experiment('nightly')
    const first = experiment('nightly-1')
    await net.apply()
    const { spec } = exampleOf('docs/guides/kubernetes/schedules.md').yaml()
    await nightly.apply({ ...spec, testnet: 'net', schedule: { ...spec.schedule, cron: '30 3 29 2 *' } })
    const status = await nightly.becomes('Pending', 'Scheduled')
    expect(await health(nightly)).toMatchObject({ status: 'Current' })

    // As if it had been in force for years, so that a run is due.
    const runs = { ...status.runs!, schedule: { ...status.runs!.schedule!, since: '2020-01-01T00:00:00Z' } }
    const metadata = { namespace, name: 'nightly' }
    await cluster.writer.applyStatus(experiments, { metadata, status: { ...status, runs } }, never)
    await first.becomes('Pending', 'RunnerStarting', 120_000)
    expect(await first.stored()).toMatchObject({ spec: { faults: spec.faults } })
    expect(await health(nightly)).toMatchObject({ status: 'Current' })
  })

  test('include Helm 3, which does not wait for these kinds', async () => {
    const { release } = await serve()
    expect(await release({ image: 'pull-me/not:9' }, { program: helm3 })).toEqual({
      exitCode: 0,
      output: expect.stringContaining('Only Helm 4 with --wait has waited'),
    })
  })

  test("get the health checks into Argo CD's ConfigMap with kubectl", async () => {
    const namespace = await cluster.namespace()
    const metadata = { namespace, name: 'argocd-cm' }
    const own = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { url: 'kept' } }
    await cluster.writer.create(resources.configMaps, own, never)
    const { binaries, kubeconfig } = cluster.tier
    const patch = ['--patch-file', join(operatorChart, 'files/argocd-health.yaml'), '--kubeconfig', kubeconfig]
    await $({ quiet: true })`${join(binaries, 'kubectl')} patch configmap argocd-cm -n ${namespace} ${patch}`
    expect((await cluster.get(resources.configMaps, namespace, 'argocd-cm'))?.data).toEqual({
      url: 'kept',
      'resource.customizations.health.trellis.dev_Testnet': expect.stringContaining('Degraded'),
      'resource.customizations.health.trellis.dev_ChaosExperiment': expect.stringContaining('Degraded'),
    })
  })
})
