// Builds the objects through which applications reach a group with `expose`: the network policy, the Service, the
// routes to it, and the Secret with its URLs.

import {
  accessVariables,
  type ChainAccess,
  type ChainParameters,
  type Endpoints,
  nodeVariables,
} from '../../api/access.ts'
import { fill } from '../../api/client/placeholders.ts'
import type { Expose } from '../../api/cluster/expose.ts'
import type { Testnet, TestnetGroup } from '../../api/testnet/testnet.ts'
import { apiPassword, hasPort, portsIn } from '../../clients/presets/endpoints.ts'
import { required } from '../../foundation/required.ts'
import { clientOf } from '../../testnet/expand.ts'
import type { HttpRoute, Ingress, NetworkPolicy, Secret, Service } from '../runtime/resource.ts'
import { secret } from './configuration.ts'
import type { BuildInput, Group } from './input.ts'
import { environmentSecret, groupLabels, groupObject, groupSelector, nodeHost, ports } from './names.ts'

type Input = Pick<BuildInput, 'spec' | 'expanded' | 'namespace' | 'owner'>

/** The Secret of a group lists the URLs of at most this many nodes, because a Secret holds only 1 MiB. */
const MAX_LISTED_NODES = 256

interface ExposedEndpoint {
  /** A template with `{host}` and `{password}`. */
  readonly template: string
  readonly portName: string
  readonly port: number
}

/** Returns the endpoints of a group by name. Metrics are left out: they mean something only for a single node. */
export function exposedEndpoints(spec: Testnet['spec'], group: TestnetGroup): Map<string, ExposedEndpoint> {
  const client = clientOf({ spec }, group)?.client
  const numbers: Readonly<Record<string, number>> = client?.ports ?? ports
  const { metrics: _, ...templates }: Endpoints = client?.endpoints ?? { rpc: 'http://{host}:{port.http}' }
  return new Map(
    Object.entries(templates).flatMap(([name, template]) =>
      portsIn(template)
        .slice(0, 1)
        .map(portName => {
          const port = required(numbers[portName], 'port', portName)
          return [name, { template: template.replaceAll(`{port.${portName}}`, String(port)), portName, port }] as const
        }),
    ),
  )
}

/**
 * Returns the names of the endpoints that the group's program is known to serve, judging by the parameters that its
 * nodes report.
 */
export function knownEndpoints(spec: Testnet['spec'], group: TestnetGroup, parameters?: ChainParameters): string[] {
  const client = clientOf({ spec }, group)?.client
  return [...exposedEndpoints(spec, group)].flatMap(([name, { portName }]) =>
    hasPort(client, portName, parameters) ? name : [],
  )
}

/** The facts that go only into the URLs of the Secret, and not into those of the status. */
interface UrlFacts {
  readonly password?: string
  readonly parameters?: ChainParameters
}

/** Returns the URLs of the group's Service. They contain a password only if one is given. */
export const serviceUrls = (input: Input, group: Group, facts: UrlFacts = {}): Endpoints =>
  knownUrlsAt(`${groupObject(input.expanded.name, group.name)}.${input.namespace}.svc`, input, group, facts)

/** Returns the URLs at this host, for only those endpoints that the group's program is known to serve. */
function knownUrlsAt(host: string, input: Input, group: Group, { password, parameters }: UrlFacts): Endpoints {
  const urls = urlsAt(host, input, group, password)
  const known = knownEndpoints(input.spec, group.spec, parameters)
  return Object.fromEntries(known.map(name => [name, required(urls[name], 'the URL of endpoint', name)]))
}

/** Returns the URLs of the endpoints of a group at this host. */
function urlsAt(host: string, { spec }: Pick<Input, 'spec'>, group: Pick<Group, 'spec'>, password?: string): Endpoints {
  const url = (template: string): string =>
    password === undefined
      ? fill(template.replace(/\/\/[^/@]*@/, '//'), { host, password: '' })
      : fill(template, { host, password })
  return Object.fromEntries(
    [...exposedEndpoints(spec, group.spec)].map(([name, { template }]) => [name, url(template)]),
  )
}

const metadataOf = (
  { expanded, namespace, owner }: Input,
  group: Group,
  annotations?: Record<string, string>,
  name = groupObject(expanded.name, group.name),
) => ({
  name,
  namespace,
  labels: groupLabels(expanded.name, group.name, group.role),
  ...(annotations && { annotations }),
  ownerReferences: [owner],
})

/** Returns one endpoint for each port, because several endpoints may share a port. */
const portsOf = ({ spec }: Input, group: Group): ExposedEndpoint[] => [
  ...new Map([...exposedEndpoints(spec, group.spec).values()].map(each => [each.port, each])).values(),
]

/**
 * Returns the policy that admits applications, in addition to the testnet's own policy. It admits them to each pod too,
 * so that an application can choose a side of a partition.
 */
export const exposePolicy = (input: Input, group: Group, { from }: Expose): NetworkPolicy => ({
  metadata: metadataOf(input, group),
  spec: {
    podSelector: { matchLabels: groupSelector(input.expanded.name, group.name) },
    policyTypes: ['Ingress'],
    // A rule without callers would admit everybody.
    ingress:
      from?.length === 0
        ? []
        : [
            {
              from: (from as object[] | undefined) ?? [{ podSelector: {} }],
              ports: portsOf(input, group).map(({ port }) => ({ protocol: 'TCP', port })),
            },
          ],
  },
})

/** Returns the Service through which applications reach the group. */
export const exposeService = (
  input: Input,
  group: Group,
  { type = 'ClusterIP', annotations, from }: Expose,
): Service => ({
  metadata: metadataOf(input, group, annotations),
  spec: {
    type,
    selector: groupSelector(input.expanded.name, group.name),
    ports: portsOf(input, group).map(({ portName: name, port }) => ({ name, port, targetPort: port, protocol: 'TCP' })),
    // Nonces, pools and filters differ between nodes, so a caller stays with one node.
    sessionAffinity: 'ClientIP',
    // This keeps the caller's address, which the network policy checks.
    ...(type !== 'ClusterIP' && { externalTrafficPolicy: 'Local' }),
    ...(type === 'LoadBalancer' && {
      loadBalancerSourceRanges: (from ?? []).flatMap(({ ipBlock }) => ipBlock?.cidr ?? []),
    }),
  },
})

/** Returns the Service and the port to which each host is routed. `hosts` maps endpoint names to host names. */
function routeTargets({ spec, expanded }: Input, group: Group, hosts: Readonly<Record<string, string>>) {
  const endpoints = exposedEndpoints(spec, group.spec)
  const service = groupObject(expanded.name, group.name)
  return Object.entries(hosts).map(([name, host]) => {
    const { port } = required(endpoints.get(name), 'endpoint', name)
    return { name, host, service, port }
  })
}

/** Returns the Ingress, with a rule for each endpoint that has a host. */
export function exposeIngress(input: Input, group: Group, ingress: NonNullable<Expose['ingress']>): Ingress {
  const { hosts, className, tlsSecretName, annotations } = ingress
  return {
    metadata: metadataOf(input, group, annotations),
    spec: {
      ...(className && { ingressClassName: className }),
      ...(tlsSecretName && { tls: [{ hosts: Object.values(hosts), secretName: tlsSecretName }] }),
      rules: routeTargets(input, group, hosts).map(({ host, service: name, port: number }) => ({
        host,
        http: { paths: [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number } } } }] },
      })),
    },
  }
}

/** Returns one HTTPRoute for each endpoint, because all rules of a route have the same hosts. */
export const exposeRoutes = (
  input: Input,
  group: Group,
  { hosts, parentRefs, annotations }: NonNullable<Expose['httpRoute']>,
): HttpRoute[] =>
  routeTargets(input, group, hosts).map(({ name, host, service, port }) => ({
    metadata: metadataOf(input, group, annotations, `${service}.${name}`),
    spec: { parentRefs, hostnames: [host], rules: [{ backendRefs: [{ name: service, port }] }] },
  }))

/**
 * Returns the Secret for applications. It has the variables of `trellis env`, with the URLs of the Service and of each
 * node.
 */
export function environmentOf(input: Input, group: Group, chain: ChainAccess): Secret {
  const { name, seed } = input.expanded
  const facts = { password: apiPassword(seed), parameters: chain.parameters }
  const nodes = group.nodes.slice(0, MAX_LISTED_NODES).map(node => ({
    name: node.name,
    endpoints: knownUrlsAt(nodeHost(name, node.name, input.namespace), input, group, facts),
  }))
  const variables = { ...accessVariables(chain, serviceUrls(input, group, facts)), ...nodeVariables(nodes) }
  return secret(metadataOf(input, group, undefined, environmentSecret(name, group.name)), variables)
}
