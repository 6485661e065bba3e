// Finds the endpoints of a testnet's nodes in a cluster. Other pods reach the nodes by their names, and this machine
// reaches them through tunnels.
import { selectsPods } from '../../api/cluster/pod-members.ts'
import { readNodeStatus } from '../../api/observing/read-node.ts'
import { testnetDocument } from '../../api/testnet/testnet.ts'
import { endpointPorts } from '../../clients/presets/endpoints.ts'
import { nodeHost, podName, ports } from '../../operator/build/names.ts'
import { inUrl } from '../../operator/runner/pods/pod-addresses.ts'
import { checkStored } from '../../operator/testnet/stored-testnet.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import { groupClient } from '../../testnet/network/endpoints.ts'
import { withBridgeServices } from '../../testnet/services.ts'
import { type TestnetAccess, testnetAccess, withoutAccess } from '../model/access.ts'
import type { NodeRow } from '../model/node-rows.ts'
import type { WithNotes } from '../model/with-notes.ts'
import type { Cluster } from './connect.ts'
import { nodeText } from './node-text.ts'
import { listNodePods } from './pods.ts'
import { FORWARD_HOST, forwardPort } from './port-forward.ts'

const LIST_WITHIN_MS = 30_000

/**
 * Returns the endpoints and accounts of the testnet. With `forwardUntil`, the endpoints are ports of this machine,
 * which stay open until that signal aborts.
 */
export async function clusterAccess(
  cluster: Cluster,
  stored: StoredTestnet,
  rows: WithNotes<NodeRow[]>,
  forwardUntil: AbortSignal | undefined,
): Promise<WithNotes<TestnetAccess>> {
  const { name } = stored.metadata
  const { valid } = checkStored(stored)
  if (!valid) {
    const note = `this version of trellis does not understand the Testnet ${name}, so it shows no endpoints`
    return withoutAccess(name, { ...rows, notes: [...rows.notes, note] })
  }
  const testnet = testnetDocument({ ...valid, spec: withBridgeServices(valid.spec) })
  const selected = selectsPods(valid.spec)
    ? await listNodePods(cluster, stored, AbortSignal.timeout(LIST_WITHIN_MS))
    : []
  const { value, notes } = await testnetAccess(testnet, rows, async node => {
    const { pods, nodes = [] } = valid.spec.groups.find(group => group.name === node.group) ?? {}
    if (pods) {
      const observer = `${node.group}-${nodes.findIndex(each => each.name === node.name)}`
      const { metadata, status } = selected.find(each => each.node === node.name)?.pod ?? {}
      if (!forwardUntil)
        return {
          host: nodeHost(name, observer, cluster.namespace),
          http: ports.http,
          podUrl: status?.podIP && `http://${inUrl(status.podIP)}:${pods.port}`,
        }
      const podUrl =
        metadata && `http://${FORWARD_HOST}:${await forwardPort(cluster, metadata.name, pods.port, forwardUntil)}`
      return {
        host: FORWARD_HOST,
        http: await forwardPort(cluster, podName(name, observer), ports.http, forwardUntil),
        podUrl,
      }
    }
    const found = groupClient(testnet, node)
    const client = found ? endpointPorts(found) : {}
    if (!forwardUntil) return { host: nodeHost(name, node.name, cluster.namespace), http: ports.http, client }
    const forward = (port: number) => forwardPort(cluster, podName(name, node.name), port, forwardUntil)
    for (const [purpose, port] of Object.entries(client)) client[purpose] = await forward(port)
    return { host: FORWARD_HOST, http: await forward(ports.http), client }
  })
  const nodes = await Array.fromAsync(value.nodes, async node => {
    if (node.state !== 'ready' || !valid.spec.services?.some(each => each.name === node.name && each.prepare))
      return node
    const answer = nodeText(cluster, podName(name, node.name), '/status', AbortSignal.timeout(LIST_WITHIN_MS))
    const outputs = await answer.then(({ text }) => readNodeStatus(text).parameters).catch(() => undefined)
    return outputs ? { ...node, outputs } : node
  })
  return { value: { ...value, nodes }, notes }
}
