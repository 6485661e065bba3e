// A cluster without machines: the real API server, etcd and controller-manager (StatefulSets, Jobs, garbage collection,
// namespaces, quotas), and a simulated kubelet. For tests of the operator that need pods but no programs in them.
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { inject } from 'vitest'
import type { Api } from '../../operator/runtime/api.ts'
import { type ApiResource, type KubeObject, objectPath, resources } from '../../operator/runtime/resource.ts'
import { Writer } from '../../operator/runtime/writer.ts'
import { type ApiAddress, type ApiTier, type ApiUser, kubeconfigText } from '../cluster/api-tier.ts'
import { startControlPlane } from '../cluster/control-plane.ts'
import { alwaysLeader, apiOf, never } from './api-server.ts'
import { SimulatedKubelet } from './simulated-kubelet.ts'

export interface SimulatedCluster {
  readonly tier: ApiAddress & Pick<ApiTier, 'kubeconfigOf'>
  readonly api: Api
  readonly writer: Writer
  readonly kubelet: SimulatedKubelet
  /** Creates a namespace with a random name. */
  namespace(): Promise<string>
  get<T extends KubeObject>(kind: ApiResource<T>, namespace: string, name: string): Promise<T | undefined>
  list<T extends KubeObject>(kind: ApiResource<T>, namespace: string): Promise<T[]>
  /** Merge-patches an object as another field manager than the operator. */
  patch(kind: ApiResource, name: { namespace?: string; name: string }, body: unknown): Promise<void>
  down(): Promise<void>
}

const MACHINES = ['sim-0', 'sim-1']

/** Starts a cluster for one file, which takes ten seconds of CPU time. It is for tests that change what all namespaces share. */
export async function simulatedCluster({
  machines = MACHINES,
  apiServerArgs = [] as readonly string[],
  users = [] as readonly ApiUser[],
} = {}): Promise<SimulatedCluster> {
  const tier = await startControlPlane({ apiServerArgs, users })
  return await attach(tier, machines, () => true, tier.down)
}

/** Uses the control plane that all files of a run share. This file's kubelet runs only the pods of the namespaces that it creates. */
export async function sharedCluster(): Promise<SimulatedCluster> {
  const address = inject('apiTier').controlPlane!
  const tier = { ...address, kubeconfigOf: (user: string) => kubeconfigText(address.url, address.ca, user) }
  return await attach(tier, MACHINES, namespace => ownNamespaces.has(namespace))
}

const ownNamespaces = new Set<string>()

async function attach(
  tier: SimulatedCluster['tier'],
  machines: readonly string[],
  serves: (namespace: string) => boolean,
  stopControlPlane?: () => Promise<void>,
): Promise<SimulatedCluster> {
  const api = apiOf(readFileSync(tier.kubeconfig, 'utf8'))
  const kubelet = new SimulatedKubelet(api, machines, serves)
  const writer = new Writer(api, alwaysLeader)
  const down = async () => {
    await kubelet.close()
    api.close()
    await stopControlPlane?.()
  }
  await kubelet.start().catch(async error => {
    await down()
    throw error
  })
  return {
    tier,
    api,
    writer,
    kubelet,
    down,
    async namespace() {
      const name = `t-${randomBytes(4).toString('hex')}`
      ownNamespaces.add(name)
      await writer.create(resources.namespaces, { apiVersion: 'v1', kind: 'Namespace', metadata: { name } }, never)
      return name
    },
    get: (kind, namespace, name) => api.get(kind, { namespace, name }, never).catch(() => undefined),
    async list(kind, namespace) {
      return (await api.page(kind, { namespace }, 10_000, undefined, never)).items
    },
    async patch(kind, name, body) {
      const contentType = 'application/merge-patch+json'
      const query = { fieldManager: 'tests' }
      await api.send({ method: 'PATCH', path: objectPath(kind, name), query, contentType, body, signal: never })
    },
  }
}
