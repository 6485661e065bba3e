// A testnet in a cluster as the operator sees it, from the objects that the caller may read. `plan` uses it, and the list of
// nodes when the operator does not answer.
import { TESTNET_LABEL } from '../../operator/build/names.ts'
import { ApiError, isNotFound } from '../../operator/runtime/api-error.ts'
import { type ApiResource, type KubeObject, resources } from '../../operator/runtime/resource.ts'
import { applied, storedToken, worldKey } from '../../operator/testnet/observe.ts'
import { routes } from '../../operator/testnet/stores.ts'
import type { TestnetWorld, ValidTestnet } from '../../operator/testnet/world.ts'
import type { Cluster } from './connect.ts'
import { listAll } from './testnet-objects.ts'

export interface ObservedWorld {
  readonly world: TestnetWorld
  /** Kinds that the caller may not read. */
  readonly hidden: readonly string[]
}

/** `parts`: `pods` leaves out what only a plan needs, and throws when pods cannot be read. @throws ApiError, ConnectionError */
export async function observedWorld(
  cluster: Cluster,
  testnet: ValidTestnet,
  parts: 'pods' | 'all',
  signal: AbortSignal,
): Promise<ObservedWorld> {
  const labelSelector = `${TESTNET_LABEL}=${testnet.metadata.name}`
  const hidden: string[] = []
  const list = async <T extends KubeObject>(kind: ApiResource<T>): Promise<T[]> => {
    try {
      return await listAll(cluster, kind, { namespace: cluster.namespace, labelSelector }, signal)
    } catch (error) {
      // The cluster lacks the Gateway API.
      if (isNotFound(error)) return []
      if (!(error instanceof ApiError) || error.status !== 403 || (parts === 'pods' && kind.kind === 'Pod')) throw error
      if (!routes.includes(kind) || testnet.spec.groups.some(({ expose }) => expose)) hidden.push(kind.plural)
      return []
    }
  }
  const [pods, statefulSets, claims] = await Promise.all([
    list(resources.pods),
    list(resources.statefulSets),
    list(resources.persistentVolumeClaims),
  ])
  const stored = new Map<string, KubeObject>()
  if (parts === 'all')
    for (const kind of applied)
      for (const object of kind === resources.statefulSets ? statefulSets : await list(kind))
        stored.set(worldKey(kind, object.metadata.name), object)
  return {
    hidden,
    world: {
      testnet,
      stored,
      statefulSets,
      pods,
      claims,
      warnings: [],
      lostMachines: new Map(),
      rounds: { latest: new Map(), earlier: new Map() },
      adminToken: storedToken(testnet, stored) ?? '',
      refusals: [],
      statusWrittenAt: undefined,
    },
  }
}
