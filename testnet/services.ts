// A service, such as an indexer, is started by the same code as a node. This file presents it to that code as a client
// in a group of its own, which is not among the groups of the chain. Pure.

import { mergeResources, type Resources } from '../api/cluster/pod-settings.ts'
import { bridgeService } from '../api/testnet/bridge.ts'
import { SERVICE_ROLE } from '../api/testnet/roles.ts'
import { type ServiceSettings, serviceCommand, usedNodesOf, usedServicesOf } from '../api/testnet/service.ts'
import type { Settings } from '../api/testnet/settings.ts'
import type { Testnet, TestnetGroup } from '../api/testnet/testnet.ts'
import { withExec } from '../clients/families/with-exec.ts'
import type { ClientPorts } from '../clients/presets/client.ts'
import { portsIn, usualEndpoint } from '../clients/presets/endpoints.ts'
import { anyProgram } from '../clients/presets/exec.ts'
import { required } from '../foundation/required.ts'
import type { ExpandedTestnet, ProcessSpec, ServiceSpec } from './spec.ts'

/** A group of nodes, or the group of one service. `role` means nothing for a service. */
export type ProcessGroup = TestnetGroup & { readonly service?: ServiceSettings }

export interface NodesAndServices {
  readonly nodes: readonly ProcessSpec[]
  readonly services?: ExpandedTestnet['services'] | undefined
}

/** Returns all that runs in a testnet: its nodes, and then its services. */
export const processesIn = ({ nodes, services = [] }: NodesAndServices): ProcessSpec[] => [...nodes, ...services]

/**
 * Returns the services of a testnet. A service of a Compose project keeps its own command, so `command` is only a
 * stand-in. It counts as using every node, unless it lists the nodes that it uses.
 */
export function serviceSettingsOf({ services = [], compose, groups }: Testnet['spec']): ServiceSpec['settings'][] {
  const all = groups.flatMap(({ nodes = [] }) => nodes.map(({ name }) => name))
  return (
    compose?.others?.map(other => ({
      ...other,
      command: [other.name],
      uses: all.filter(name => other.uses?.includes(name) ?? true),
    })) ?? services
  )
}

/** Returns the groups of the testnet, and then one for each service. */
export const processGroupsOf = ({ groups, services = [] }: Testnet['spec']): ProcessGroup[] => [
  ...groups,
  ...services.map((service): ProcessGroup => {
    const { name, image, resources, storage } = service
    const client = serviceClient(service).settings
    return { name, role: 'full', count: 1, overrides: [], image, resources, storage, client, service }
  }),
]

/** Returns the service as the client of a sidecar. It has no port for peers, and each of its ports is an endpoint. */
export function serviceClient(service: ServiceSettings): ServiceSpec['client'] {
  const { prepare, startTimeout, stopTimeout, progress, ports = {} } = service
  const exec = { command: serviceCommand(service), prepare, startTimeout, stopTimeout, status: progress?.command }
  const endpoints = Object.fromEntries(Object.keys(ports).map(name => [name, usualEndpoint(name)]))
  return {
    client: { ...withExec(anyProgram({}), exec), ports: ports as ClientPorts, endpoints },
    settings: { exec, args: [], env: {}, files: {} },
  }
}

/** Returns the expanded form of a service. It is in no region, so no permanent link applies to it. */
export const serviceSpec = (settings: ServiceSettings, { logLevel }: Settings): ServiceSpec => ({
  name: settings.name,
  group: settings.name,
  role: SERVICE_ROLE,
  region: '',
  peerId: `${SERVICE_ROLE}-${settings.name}`,
  logLevel,
  client: serviceClient(settings),
  settings,
})

/** Returns the field that lists the services of a node; nothing when none uses it. */
export function servicesUsing<Service extends { readonly uses: readonly string[] }>(
  node: string,
  all: readonly Service[],
): { services?: Service[] } {
  const services = all.filter(({ uses }) => uses.includes(node))
  return services.length > 0 ? { services } : {}
}

/** Returns the URLs of a node that a service gets, as templates. Trellis' own node has the port `http`. */
export const usedEndpoints = ({ client }: ProcessSpec): Readonly<Record<string, string>> =>
  client?.client.endpoints ?? { rpc: 'http://{host}:{port.http}' }

/** Returns the nodes of its testnet that a service uses, and then the services. */
export const usedProcesses = (testnet: NodesAndServices, { settings }: ServiceSpec): ProcessSpec[] =>
  [...usedNodesOf(settings), ...usedServicesOf(settings)].map(name => {
    const used = processesIn(testnet).find(each => each.name === name)
    return required(used, 'the node or service', name)
  })

/** Returns the ports of all that a service uses, each with the name of the service's relay to it. */
export const usedPorts = (testnet: NodesAndServices, service: ServiceSpec) =>
  usedProcesses(testnet, service).flatMap(node =>
    [...new Set(Object.values(usedEndpoints(node)).flatMap(portsIn))].map(port => ({
      node,
      port,
      relay: `to ${port} of ${node.name}`,
    })),
  )

/**
 * Returns the spec with an idle service for each bridge that has commands, which gives those commands a pod to run in.
 * Only a cluster has such services, and no run selects or judges them.
 */
export function withBridgeServices(spec: Testnet['spec']): Testnet['spec'] {
  const added = (spec.bridges ?? []).flatMap(({ send, image }, index) =>
    send ? { name: bridgeService(index), uses: [], image } : [],
  )
  return added.length > 0 ? { ...spec, services: [...(spec.services ?? []), ...added] } : spec
}

/** Returns the limits that the Testnet sets for the processes of a group or of a service. */
export const limitsOf = ({ spec }: Testnet, group: string): Resources['limits'] =>
  mergeResources(spec.defaults, processGroupsOf(spec).find(({ name }) => name === group) ?? {}).limits
