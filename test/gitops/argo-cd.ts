// Argo CD's controller and repository server as processes on loopback. Its command line program contains both.
import { mkdir, rm } from 'node:fs/promises'
import { delimiter, dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { applyObject } from '../chart/apply.ts'
import { readText } from '../chart/chart.ts'
import { ownedFolder } from '../cluster/abandoned.ts'
import { freePorts } from '../cluster/api-tier.ts'
import { startComponent } from '../cluster/component.ts'
import { until } from '../cluster/until.ts'
import type { SimulatedCluster } from '../support/simulated-cluster.ts'

export const ARGO_VERSION = 'argoproj.io/v1alpha1'

/** The program does not contain its definitions. These accept any fields. */
const definition = (kind: string) => {
  const plural = `${kind.toLowerCase()}s`
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
  const versions = [{ name: 'v1alpha1', served: true, storage: true, schema }]
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.argoproj.io` },
    spec: { group: 'argoproj.io', scope: 'Namespaced', names: { kind, plural }, versions },
  }
}

/** Starts Argo CD with the chart's health checks, until the test ends. `programs`: the folder with `argocd` and `redis-server`. */
export async function startArgoCd(cluster: SimulatedCluster, programs: string, helm: string) {
  const namespace = await cluster.namespace()
  const folder = await ownedFolder('trellis-argo-')
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  const metadata = (name: string) => ({ name, namespace, labels: { 'app.kubernetes.io/part-of': 'argocd' } })
  const { data } = parse(readText('files/argocd-health.yaml'))
  const stringData = { 'server.secretkey': 'of-the-test' }
  for (const object of [
    ...['Application', 'AppProject'].map(definition),
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: metadata('argocd-cm'), data },
    { apiVersion: 'v1', kind: 'Secret', metadata: metadata('argocd-secret'), stringData },
  ])
    await applyObject(cluster, object)
  const spec = { sourceRepos: ['*'], destinations: [{ server: '*', namespace: '*' }] }
  const project = { apiVersion: ARGO_VERSION, kind: 'AppProject', metadata: metadata('default'), spec }
  await until('the kinds of Argo CD are served', { withinMs: 30_000, everyMs: 200 }, () =>
    applyObject(cluster, project).then(
      () => true,
      () => false,
    ),
  )

  await mkdir(join(folder, 'tmp'))
  const [redis, repositories, ...metrics] = (await freePorts(4)).map(String)
  const start = (name: string, program: string, args: readonly string[]) => {
    const variables = Object.entries({
      ARGOCD_BINARY_NAME: name,
      ARGOCD_FAKE_IN_CLUSTER: 'true',
      ARGOCD_GPG_ENABLED: 'false',
      KUBECONFIG: cluster.tier.kubeconfig,
      HOME: folder,
      TMPDIR: join(folder, 'tmp'),
      PATH: [dirname(helm), process.env.PATH].join(delimiter),
    }).map(pair => pair.join('='))
    const place = { cwd: folder, logFile: join(folder, `${name}.log`) }
    const component = startComponent(name, 'env', [...variables, join(programs, program), ...args], place)
    onTestFinished(() => component.kill())
    return component
  }
  const cache = ['--redis', `127.0.0.1:${redis}`]
  const components = [
    start('redis', 'redis-server', ['--bind', '127.0.0.1', '--port', redis!, '--save', '']),
    start('argocd-repo-server', 'argocd', [
      '--address',
      '127.0.0.1',
      '--port',
      repositories!,
      '--disable-tls',
      ...cache,
      '--metrics-address',
      '127.0.0.1',
      '--metrics-port',
      metrics[0]!,
    ]),
    start('argocd-application-controller', 'argocd', [
      '--namespace',
      namespace,
      '--repo-server',
      `127.0.0.1:${repositories}`,
      '--repo-server-plaintext',
      ...cache,
      '--metrics-port',
      metrics[1]!,
      '--app-resync',
      '5',
      '--app-resync-jitter',
      '0',
    ]),
  ]
  return { namespace, folder, logs: () => components.map(each => `${each.name}:\n${each.log()}`).join('\n') }
}
