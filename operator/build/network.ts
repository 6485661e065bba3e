// Builds the Services, the disruption budget and the network policy of a testnet.

import { SUPERVISOR_PORT } from '../../api/cluster/pod-supervisor.ts'
import { SERVICE_ROLE } from '../../api/testnet/roles.ts'
import { required } from '../../foundation/required.ts'
import { FROM_RELAYS_PORT } from '../../testnet/configs/sidecar-config.ts'
import { processGroupsOf, usedPorts } from '../../testnet/services.ts'
import { COMMAND_APP, RUNNER_APP } from '../chaos/names.ts'
import type { NetworkPolicy, PodDisruptionBudget, Service } from '../runtime/resource.ts'
import { clientPortsOf } from './client-ports.ts'
import type { BuildInput, PodChoice } from './input.ts'
import {
  bootstrapService,
  commonLabels,
  headlessService,
  ports,
  ROLE_LABEL,
  testnetObject,
  testnetSelector,
} from './names.ts'

const port = (name: keyof typeof ports) => ({ name, port: ports[name], protocol: 'TCP', targetPort: name })

const ownedMetadata = (nameFor: (testnet: string) => string, { expanded, namespace, owner }: BuildInput) => ({
  name: nameFor(expanded.name),
  namespace,
  labels: commonLabels(expanded.name),
  ownerReferences: [owner],
})

/**
 * Returns the headless Service. It gives every pod a DNS name as soon as the pod has an address, because nodes look for
 * each other while they start.
 */
export function nodesService(input: BuildInput): Service {
  const { expanded } = input
  return {
    metadata: ownedMetadata(headlessService, input),
    spec: {
      clusterIP: 'None',
      publishNotReadyAddresses: true,
      selector: testnetSelector(expanded.name),
      ports: [port('p2p'), port('websocket'), port('http')],
    },
  }
}

/**
 * Returns the Service with one address for all ready bootstrap nodes, or undefined if there are none. It is meant for
 * peers outside the testnet, which need a network policy of their own.
 */
export function bootstrapEntry(input: BuildInput): Service | undefined {
  const { expanded } = input
  if (!expanded.nodes.some(({ role }) => role === 'bootstrap')) return undefined
  return {
    metadata: ownedMetadata(bootstrapService, input),
    spec: {
      type: 'ClusterIP',
      selector: { ...testnetSelector(expanded.name), [ROLE_LABEL]: 'bootstrap' },
      ports: [port('p2p'), port('websocket'), port('http')],
    },
  }
}

/** Returns the budget that lets a drain of a machine evict only one node at a time. */
export function disruptionBudget(input: BuildInput): PodDisruptionBudget {
  const { expanded } = input
  return {
    metadata: ownedMetadata(testnetObject, input),
    spec: {
      maxUnavailable: 1,
      selector: { matchLabels: testnetSelector(expanded.name) },
      // A node that is not ready must not keep a machine from being drained.
      unhealthyPodEvictionPolicy: 'AlwaysAllow',
    },
  }
}

/** The ports of the pods that serve DNS. OpenShift's pods listen on 5353, and some network plugins check that port. */
const DNS_PORTS = [53, 5353]
export const dnsEgress = { ports: DNS_PORTS.flatMap(port => ['UDP', 'TCP'].map(protocol => ({ protocol, port }))) }

/**
 * Returns the testnet's network policy. The p2p ports are open to peers. The other ports are open only to the operator,
 * the runners and the scraper, except that services, steps and checks reach the endpoints of the nodes. expose.ts
 * admits applications.
 * Nodes reach their peers and DNS, also where the namespace denies all egress.
 */
export function networkPolicy(input: BuildInput): NetworkPolicy {
  const { spec, expanded, settings } = input
  const only = ({ namespace: namespaceLabels, pod }: PodChoice) => [
    { namespaceSelector: { matchLabels: { ...namespaceLabels } }, podSelector: { matchLabels: { ...pod } } },
  ]
  const open = (...names: (keyof typeof ports)[]) => names.map(name => ({ protocol: 'TCP', port: ports[name] }))
  const selector = { matchLabels: testnetSelector(expanded.name) }
  const each = (numbers: readonly number[]) => [...new Set(numbers)].map(port => ({ protocol: 'TCP', port }))
  const apiPortOf = ({ name, client }: (typeof expanded.nodes)[number]): number =>
    required(client, 'the client of node', name).client.ports.api
  const toPeers = [
    ...open('p2p', 'websocket'),
    // For a state sync, sidecars ask the RPC of other nodes.
    ...each(expanded.firstSnapshotHeight ? expanded.nodes.map(apiPortOf) : []),
    ...(spec.chain.execution ? [{ protocol: 'TCP', port: FROM_RELAYS_PORT }] : []),
  ]
  // As on one machine, clients that connect directly may use any port of each other, over TCP and UDP.
  const betweenPeers = input.direct ? {} : { ports: toPeers }
  const clients = spec.groups.map(group => clientPortsOf(spec, group))
  const metrics = each([ports.http, ...clients.flatMap(({ metrics }) => metrics?.port ?? [])])
  const services = { podSelector: { matchLabels: { ...selector.matchLabels, [ROLE_LABEL]: SERVICE_ROLE } } }
  const used = (expanded.services ?? []).flatMap(service => usedPorts(expanded, service))
  const toNodes = each([
    ports.http,
    ...used.flatMap(({ node, port }) => node.client?.client.ports[port as 'api'] ?? []),
  ])
  const endpoints = processGroupsOf(spec).flatMap(group => clientPortsOf(spec, group).ports.map(it => it.containerPort))
  const commands = { podSelector: { matchLabels: { 'app.kubernetes.io/name': COMMAND_APP } } }
  const runners = { podSelector: { matchLabels: { 'app.kubernetes.io/name': RUNNER_APP } } }
  return {
    metadata: ownedMetadata(testnetObject, input),
    spec: {
      podSelector: selector,
      policyTypes: ['Ingress', 'Egress'],
      ingress: [
        { from: [{ podSelector: selector }], ...betweenPeers },
        ...(expanded.services ? [{ from: [services], ports: toNodes }] : []),
        { from: only(settings.operator), ports: [...open('http', 'admin'), ...each([SUPERVISOR_PORT])] },
        { from: [runners], ports: [...open('http', 'admin'), ...each([SUPERVISOR_PORT])] },
        { from: [commands, runners], ports: each([ports.http, ...endpoints]) },
        ...(settings.scraper ? [{ from: only(settings.scraper), ports: metrics }] : []),
      ],
      egress: [
        { to: [{ podSelector: selector }], ...betweenPeers },
        ...(expanded.services ? [{ to: [{ podSelector: selector }], ports: toNodes }] : []),
        dnsEgress,
      ],
    },
  }
}
