// Applies the objects of the chart to a simulated cluster, where Helm would wait for an operator in a pod.
import { type ApiResource, resource } from '../../operator/runtime/resource.ts'
import { never } from '../support/api-server.ts'
import type { SimulatedCluster } from '../support/simulated-cluster.ts'
import type { ChartObject } from './chart.ts'

export const resourceOf = ({ apiVersion, kind, metadata }: ChartObject): ApiResource =>
  resource(apiVersion, kind, `${kind.toLowerCase().replace(/y$/, 'ie').replace(/s$/, 'se')}s`, {
    namespaced: metadata.namespace !== undefined,
  })

export async function applyObject({ writer }: SimulatedCluster, object: ChartObject): Promise<void> {
  await writer.apply(resourceOf(object), object as never, never)
}

/** Gives the user these permissions in the namespace. */
export async function grant(cluster: SimulatedCluster, namespace: string, name: string, rules: readonly object[]) {
  const apiVersion = 'rbac.authorization.k8s.io/v1'
  const metadata = { name, namespace }
  await applyObject(cluster, { apiVersion, kind: 'Role', metadata, rules })
  const binding = { roleRef: { kind: 'Role', name }, subjects: [{ kind: 'User', name }] }
  await applyObject(cluster, { apiVersion, kind: 'RoleBinding', metadata, ...binding })
}
