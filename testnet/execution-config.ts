// Makes the configurations of nodes with an execution client: that of a node, and the client as its sidecar would run it. Pure.
import type { ExecutionConfig } from '../api/execution-config.ts'
import { publicKey } from './identity.ts'
import { nodeConfigs } from './node-config.ts'
import { FROM_RELAYS, type SidecarPlaces, sidecarConfigs } from './sidecar-config.ts'
import type { ExpandedTestnet } from './spec.ts'

export function executionConfigs(expanded: ExpandedTestnet, places: SidecarPlaces): ExecutionConfig[] {
  const { addresses, dataDirOf } = places
  // Clients know each other by identities of their own. Link rows name those of the nodes.
  const clients = expanded.nodes.map(node => ({
    ...node,
    peerId: node.client!.client.peerId(publicKey(node.keys.network)),
  }))
  const sidecars = sidecarConfigs(
    { ...expanded, nodes: clients },
    { ...places, dataDirOf: node => `${dataDirOf(node)}/execution` },
  )
  const nodes = expanded.nodes.map(({ name, peerId }) => {
    const { host, p2p, client } = addresses.get(name)!
    return { name, peerId, host, p2p: client![FROM_RELAYS] ?? p2p }
  })
  return nodeConfigs(expanded, addresses, dataDirOf).map((config, index) => {
    const { client, dataDir } = sidecars[index]!
    return { ...config, client, clientDir: dataDir, nodes }
  })
}
