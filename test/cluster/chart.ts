// Installs the operator in the cluster with `trellis install`. All cases, which are the tests in cases/, share one
// release.
import { delimiter, dirname, join } from 'node:path'
import { $ } from 'zx'
import { exclusively } from '../../foundation/exclusively.ts'
import { type Pod, resource, resources, type StatefulSet } from '../../operator/runtime/resource.ts'
import { get, list } from './cluster-api.ts'
import { given } from './under-test.ts'
import { until } from './until.ts'

export const release = {
  name: 'trellis',
  namespace: 'trellis-system',
  /** The operator's Service, service account and lease have this name too. */
  deployment: 'trellis-operator',
} as const

const MAX_INSTALL_MS = 180_000
const trellis = join(import.meta.dirname, '../../bin/trellis')
const deployments = resource<StatefulSet>('apps/v1', 'Deployment', 'deployments')

const environment = () => ({
  ...process.env,
  KUBECONFIG: given.kubeconfig,
  PATH: [dirname(given.helm), process.env.PATH].join(delimiter),
})
const helm = () => $({ quiet: true, env: environment() })
/** The cases need these limits to be wider than the defaults. */
const limits = { hosts: ['*.example.com'], secrets: ['*'], configMaps: ['*'], volumeClaims: ['*'], egress: ['*'] }
/** Returns the values of the chart. They name our images, and otherwise stay close to the defaults that users get. */
export const values = (): Record<string, unknown> => {
  const image = (reference: string) => {
    const colon = reference.lastIndexOf(':')
    return { repository: reference.slice(0, colon), tag: reference.slice(colon + 1) }
  }
  return {
    // There is no registry, so the kubelet reports a missing image immediately.
    image: { ...image(given.operatorImage), pullPolicy: 'IfNotPresent' },
    nodes: { image: { ...image(given.nodeImage), pullPolicy: 'IfNotPresent' } },
    agent: { image: { ...image(given.agentImage), pullPolicy: 'IfNotPresent' } },
    // Prometheus finds the pods by these annotations (cases/life.test.ts).
    scrapeAnnotations: true,
    limits,
  }
}

export const isInstalled = async (): Promise<boolean> =>
  (await get(deployments, { namespace: release.namespace, name: release.deployment })) !== undefined

/** Installs the chart where it is not installed, and waits until the operator is ready. */
export async function installed(): Promise<void> {
  // Helm refuses a second installation while one is running.
  await exclusively(`${given.kubeconfig}.installing`, MAX_INSTALL_MS, async () => {
    if (await isInstalled()) return await operatorReady()
    // The images are already in the cluster (preparation.ts).
    await helm()({ input: JSON.stringify(values()) })`${trellis} install --no-images --values - --timeout 120`
  })
}

/**
 * Installs the chart with or without net agents. The other cases run without them, so a case that calls this must run alone
 * (vitest.config.ts).
 */
export async function setAgents(wanted: boolean): Promise<void> {
  const flag = wanted ? '--agents' : '--no-agents'
  await helm()({ input: JSON.stringify(values()) })`${trellis} install ${flag} --no-images --values - --timeout 120`
}

export const agentPods = (): Promise<Pod[]> => list(resources.pods, undefined, 'app.kubernetes.io/name=trellis-agent')

export async function uninstalled(): Promise<void> {
  await helm()`${given.helm} uninstall ${release.name} -n ${release.namespace} --wait --timeout 120s`
}

/** Runs `helm test`, and returns its output. @throws Error with that output if the test fails */
export async function helmTest(): Promise<string> {
  return (await helm()`${given.helm} test ${release.name} -n ${release.namespace} --timeout 120s --logs`).text()
}

export async function operatorPod(): Promise<Pod> {
  const pods = await list(resources.pods, release.namespace, 'app.kubernetes.io/name=trellis-operator')
  const running = pods.filter(({ metadata, status }) => !metadata.deletionTimestamp && status?.phase === 'Running')
  if (running.length === 0) throw new Error(`no operator runs in ${release.namespace}`)
  return running[0]!
}

async function operatorReady(): Promise<void> {
  await until(
    'the operator is ready',
    { withinMs: 60_000, everyMs: 200 },
    async () =>
      (await get(deployments, { namespace: release.namespace, name: release.deployment }))?.status?.readyReplicas,
  )
}
