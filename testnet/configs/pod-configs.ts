// The configuration of every node of a testnet as it runs in pods, or in containers on one machine. Pure.

import { addressStandIn } from '../../api/cluster/pod-address.ts'
import { DATA_DIR, POD_PORTS } from '../../api/cluster/pod-layout.ts'
import { MAX_SHORT_LIST } from '../../api/observing/compact.ts'
import { MAX_RUN_NODES } from '../../chaos/model/testnet-facts.ts'
import { keepsApiOnLoopback } from '../network/direct.ts'
import { withFilterPorts } from '../network/filter-ports.ts'
import { processesIn } from '../services.ts'
import { type ExpandedTestnet, requiredClient } from '../spec.ts'
import { type PodConfig, plannedConfigs } from './process-configs.ts'
import { clientPorts, podClientPorts } from './sidecar-config.ts'

/** A pod's address is not known before it runs, so the node listens on all. */
const LISTEN_HOST = '0.0.0.0'
/**
 * Unless they connect directly, clients of other projects are reached through their sidecars only, and
 * by `kubectl port-forward`.
 */
const CLIENT_HOST = '127.0.0.1'

/**
 * Returns the configuration of each node and service. `hostOf` returns the name or address under which others reach
 * a container.
 */
export function containerConfigs(
  {
    expanded,
    adminToken,
    direct = false,
    isOnOneMachine,
  }: {
    readonly expanded: ExpandedTestnet
    readonly adminToken: string
    readonly direct?: boolean | undefined
    readonly isOnOneMachine?: boolean
  },
  hostOf: (node: string) => string,
): PodConfig[] {
  const usualPorts = direct ? clientPorts(expanded, direct) : podClientPorts(expanded)
  const portsOf = isOnOneMachine ? withFilterPorts(expanded, usualPorts) : usualPorts
  const ownHosts = new Map(
    (direct ? expanded.nodes : []).map(node => {
      const { name } = node
      const peerHost = addressStandIn(name)
      return [name, { peerHost, clientHost: keepsApiOnLoopback(requiredClient(node)) ? CLIENT_HOST : peerHost }]
    }),
  )
  const addresses = new Map(
    processesIn(expanded).map(({ name }) => [
      name,
      {
        host: hostOf(name),
        clientHost: CLIENT_HOST,
        ...POD_PORTS,
        client: portsOf(name),
        ...ownHosts.get(name),
      },
    ]),
  )
  const dataDirOf = (): string => DATA_DIR
  const configs = plannedConfigs(expanded, {
    inPods: true,
    direct,
    addresses,
    dataDirOf,
    commandOf: (_, command) => [...command],
  })
  // In a large testnet, link rules come in a packed form, which a node can only read with the peer ids of all nodes.
  // The sidecars of clients find these ids in `nodes`.
  const { protocol, nodes } = expanded
  const peerIds =
    protocol === 'trellis' && nodes.length > MAX_SHORT_LIST && nodes.length <= MAX_RUN_NODES
      ? Object.fromEntries(nodes.map(({ name, peerId }) => [name, peerId]))
      : undefined
  return configs.map(config => ({
    ...config,
    ...(peerIds && !('service' in config) && { peerIds }),
    listen: { ...config.listen, host: LISTEN_HOST },
    announce: config.listen.host,
    adminToken,
  }))
}
