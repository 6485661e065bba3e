// Lists the pods of a testnet, in the order of its groups.

import { selectsPods } from '../../api/cluster/pod-members.ts'
import { required } from '../../foundation/required.ts'
import { followPods, nodeContainerName } from '../../operator/attach/members.ts'
import { sharedSelector } from '../../operator/attach/selection.ts'
import { nodeOfPod, TESTNET_LABEL } from '../../operator/build/names.ts'
import { type Pod, resources } from '../../operator/runtime/resource.ts'
import { checkStored } from '../../operator/testnet/stored-testnet.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import type { Cluster } from './connect.ts'
import { listAll } from './testnet-objects.ts'

export interface TestnetPod {
  /** This is the node's name in the testnet. */
  readonly node: string
  readonly pod: Pod
  /** In a pod that the Testnet only selects, this is the container that runs the node. */
  readonly container?: string | undefined
}

/** Returns the pods in which the nodes run, including pods that the Testnet only selects. */
export async function listNodePods(
  cluster: Cluster,
  testnet: StoredTestnet,
  signal: AbortSignal,
): Promise<TestnetPod[]> {
  const { groups = [] } = checkStored(testnet).valid?.spec ?? {}
  if (!selectsPods({ groups })) return await listTestnetPods(cluster, testnet, signal)
  const selection = { namespace: cluster.namespace, labelSelector: sharedSelector(groups) }
  const pods = await listAll(cluster, resources.pods, selection, signal)
  return followPods(testnet.status?.members ?? [], groups, pods).flatMap(member => {
    const pod = pods.find(({ metadata }) => metadata.uid === member.uid)
    const group = groups.find(({ name }) => name === member.group)
    return pod && group
      ? {
          node: member.name,
          pod,
          container: nodeContainerName(required(group.pods, 'the pod selection of', group.name), pod),
        }
      : []
  })
}

/** Returns the pods that the operator has made for the testnet. */
export async function listTestnetPods(
  cluster: Cluster,
  { metadata, spec }: StoredTestnet,
  signal: AbortSignal,
): Promise<TestnetPod[]> {
  const labelSelector = `${TESTNET_LABEL}=${metadata.name}`
  const pods = await listAll(cluster, resources.pods, { namespace: cluster.namespace, labelSelector }, signal)
  const groups = ((spec as { groups?: { name?: string }[] } | undefined)?.groups ?? []).map(({ name }) => name ?? '')
  return pods
    .map(pod => ({ pod, node: nodeOfPod(metadata.name, pod.metadata) }))
    .map(each => ({ ...each, ...placeOf(each.node, groups) }))
    .sort((a, b) => a.group - b.group || a.index - b.index || (a.node < b.node ? -1 : 1))
    .map(({ node, pod }) => ({ node, pod }))
}

/** Returns the sort key of a node such as `validator-2`: the position of its group, and its index in the group. */
function placeOf(node: string, groups: readonly string[]): { group: number; index: number } {
  const [, group = node, index = '0'] = /^(.*)-(\d+)$/.exec(node) ?? []
  const at = groups.indexOf(group)
  return { group: at < 0 ? groups.length : at, index: Number(index) }
}
