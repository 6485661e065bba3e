// Finds the existing pods that a Testnet selects with `groups[].pods`. It applies the same rules as the operator, but
// writes nothing.

import { selectsPods } from '../../api/cluster/pod-members.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { listed } from '../../foundation/text/listed.ts'
import { isOptedIn } from '../../operator/attach/members.ts'
import { nextMembers, notOptedIn, selectionProblem, sharedSelector } from '../../operator/attach/selection.ts'
import { isRefusal } from '../../operator/runtime/api-error.ts'
import { resources } from '../../operator/runtime/resource.ts'
import { withMembers } from '../../operator/testnet/stored-testnet.ts'
import { UsageError } from '../errors.ts'
import type { Cluster } from './connect.ts'
import { listAll } from './testnet-objects.ts'

/**
 * Returns the testnet with the pods that it selects now as its nodes. With `mayGrow`, a group may have fewer than
 * its `count`.
 * @throws UsageError, ApiError, ConnectionError
 */
export async function withSelectedPods(
  cluster: Cluster,
  testnet: Testnet,
  signal: AbortSignal,
  { mayGrow = false } = {},
): Promise<Testnet> {
  if (!selectsPods(testnet.spec)) return testnet
  const { api, namespace } = cluster
  const groups = testnet.spec.groups.map(group => (mayGrow ? { ...group, count: 1 } : group))
  // For a user who may not read the Namespace, only the operator checks it.
  const isAllowed = await api
    .get(resources.namespaces, { name: namespace }, signal)
    .then(isOptedIn, error => isRefusal(error) || Promise.reject(error))
  const pods = await listAll(cluster, resources.pods, { namespace, labelSelector: sharedSelector(groups) }, signal)
  const members = nextMembers([], groups, pods, Date.now())
  const stored = { metadata: { name: testnet.metadata.name }, spec: { ...testnet.spec, groups } }
  const problem = selectionProblem(members, stored, pods)
  if (problem) throw new UsageError(`${problem.what} (${cluster.context}/${namespace})`, problem.fix)
  const { what, fix } = notOptedIn(namespace)
  if (!isAllowed) throw new UsageError(`${what} ${listed(members.map(({ pod }) => pod))}`, fix)
  return { ...testnet, spec: withMembers(stored, members).spec }
}

/**
 * Returns a planned testnet without its selected pods, so that it can be applied to a cluster. Each `count` stays, so
 * the operator waits for that many pods.
 */
export function withoutSelectedPods(testnet: Testnet): Testnet {
  if (!selectsPods(testnet.spec)) return testnet
  return { ...testnet, spec: { ...testnet.spec, groups: testnet.spec.groups.map(({ nodes: _, ...group }) => group) } }
}
