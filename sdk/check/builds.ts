// Checks that the nodes and net agents of a cluster run the same build of Trellis as the operator. Each problem gives a
// row of `trellis check`: `missing` for a failure, or `without` for a limitation.
import pLimit from 'p-limit'
import { SAME_BUILD } from '../../api/cluster/conditions.ts'
import { agentsOfOtherBuilds, buildIn } from '../../operator/other-builds.ts'
import { isRefusal } from '../../operator/runtime/api-error.ts'
import { objectPath, type Pod, resources } from '../../operator/runtime/resource.ts'
import { isReady } from '../../operator/testnet/observing/pods.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import type { Cluster } from '../cluster/connect.ts'
import { listClusterTestnets } from '../cluster/testnet-objects.ts'
import { fetchText } from '../cluster/text.ts'
import { listAgentPods } from '../install/agent-start.ts'
import { type CheckRow, missing, without } from './row.ts'

const MAX_REQUESTS = 16

/** Returns a row for each Testnet with nodes of another build, in all namespaces if the caller may see them. */
export async function nodeBuildRows(cluster: Cluster, signal: AbortSignal): Promise<CheckRow[]> {
  const testnets = await listClusterTestnets(cluster, undefined, signal)
    .catch(() => listClusterTestnets(cluster, cluster.namespace, signal))
    // The rows about the CRDs and the permissions report this error.
    .catch(() => [])
  return testnets.flatMap(testnet => testnetBuildRow(testnet) ?? [])
}

/** Returns the row of a Testnet whose status has the condition about builds. */
function testnetBuildRow({ metadata, status }: StoredTestnet): CheckRow | undefined {
  const condition = status?.conditions?.find(({ type }) => type === SAME_BUILD)
  if (!condition) return undefined
  const [what = '', fix = ''] = condition.message.split('; ')
  const row = condition.reason === 'OwnImage' ? without : missing
  return row(`testnet ${metadata.namespace}/${metadata.name}`, what, fix)
}

/**
 * Returns a row if some net agents run another build than the operator. A user who may not reach the agents gets no
 * row.
 */
export async function agentBuildRows(
  cluster: Cluster,
  operatorBuild: string | undefined,
  signal: AbortSignal,
): Promise<CheckRow[]> {
  const pods = await listAgentPods(cluster, signal).catch(error => (isRefusal(error) ? [] : Promise.reject(error)))
  async function ask({ metadata, spec }: Pod) {
    // The proxy takes the pod's first port.
    const { status, text } = await fetchText(cluster, {
      path: objectPath(resources.pods, metadata, 'proxy/healthz'),
      signal,
    })
    return status === 200 ? [{ name: spec?.nodeName ?? metadata.name, build: buildIn(text) }] : []
  }
  const agents = await pLimit(MAX_REQUESTS).map(pods.filter(isReady), ask)
  const others = agentsOfOtherBuilds(agents.flat(), operatorBuild)
  return others ? [missing('build of the net agents', others.what, others.fix)] : []
}
