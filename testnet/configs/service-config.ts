// Makes the configurations of the sidecars of a testnet's services. Pure.

import { listedAccounts, timeoutsOf } from '../../api/client/exec.ts'
import { fill, placeholdersIn } from '../../api/client/placeholders.ts'
import { type ServiceConfig, type SidecarConfig, sidecarConfigSchema } from '../../api/configs/sidecar-config.ts'
import { isVariableName, requestPortOf, serviceCommand } from '../../api/testnet/service.ts'
import { APPLICATION_ACCOUNTS } from '../../api/testnet/testnet.ts'
import { apiPassword } from '../../clients/presets/endpoints.ts'
import { required } from '../../foundation/required.ts'
import { applicationPorts } from '../network/filter-ports.ts'
import { usedEndpoints, usedPorts, usedProcesses } from '../services.ts'
import type { ExpandedTestnet, ServiceSpec } from '../spec.ts'
import { addressIn, type SidecarPlaces } from './sidecar-config.ts'

/** A sidecar shows this as the hash of the head of a client without blocks. */
const NO_CHAIN = '0'.repeat(64)

export const serviceConfigs = (testnet: ExpandedTestnet, places: SidecarPlaces): SidecarConfig[] =>
  (testnet.services ?? []).map(service => serviceConfig(testnet, service, places))

function serviceConfig(testnet: ExpandedTestnet, service: ServiceSpec, places: SidecarPlaces): SidecarConfig {
  const { name, group, role, region, peerId, logLevel, settings } = service
  const { host: outer, clientHost: host = outer, p2p, http, admin, client = {} } = addressIn(places, name)
  const home = places.dataDirOf(name)
  const ports = Object.fromEntries(
    Object.keys(settings.ports ?? {}).map(port => [port, required(client[port], `the port ${port} of service`, name)]),
  )
  const values = { name, home, host, ...portValues(ports) }
  // These placeholders stay in the text, because their values are known only once a node answers.
  const later = [...placeholdersIn(settings).filter(isVariableName), 'height']
  const { command, prepare = [], env = {}, files = {}, progress, compare } = fill(settings, values, later)
  const absolute = (words: readonly string[]): string[] => places.commandOf(service, words)
  const { stopSignal, cleanExitCodes, alarms } = settings
  return sidecarConfigSchema.parse({
    name,
    group,
    role,
    region,
    peerId,
    logLevel,
    testnet: testnet.name,
    genesis: testnet.genesis,
    genesisHash: NO_CHAIN,
    dataDir: home,
    ...(testnet.watchWrites && { watchWrites: true }),
    listen: { host: outer, p2p, http, admin },
    client: {
      name: 'exec',
      command: absolute(serviceCommand({ command })),
      prepare: prepare.map(absolute),
      env,
      files,
      processes: [],
      initial: {},
      keep: [],
      dials: [],
      ...timeoutsOf(settings),
      ...(stopSignal && { stopSignal }),
      ...(cleanExitCodes && { cleanExitCodes }),
      ...(alarms && { alarms }),
      host,
      p2p,
      ports,
      api: ports[requestPortOf(settings) ?? ''] ?? p2p,
      endpointPorts: Object.keys(ports),
      ...(places.direct && { direct: true }),
    },
    service: {
      ...linksOf(testnet, service, places),
      chain: chainOf(testnet),
      ...(progress && { progress: { ...progress, ...(progress.command && { command: absolute(progress.command) }) } }),
      ...(compare && { compare }),
    },
    // A service has no peers. In a pod, these empty lists override the lists that all nodes share.
    nodes: [],
    roster: [],
    links: [],
  })
}

const portValues = (ports: Readonly<Record<string, number>>): Record<string, string> =>
  Object.fromEntries(Object.entries(ports).map(([name, port]) => [`port.${name}`, String(port)]))

/**
 * Returns how a service reaches the nodes that it uses: at their own addresses if connections are direct, and otherwise
 * through relays.
 */
function linksOf(
  testnet: ExpandedTestnet,
  service: ServiceSpec,
  places: SidecarPlaces,
): Pick<ServiceConfig, 'uses' | 'relays'> {
  const { direct } = places
  const own = addressIn(places, service.name)
  const links = usedPorts(testnet, service).map(({ node, port: name, relay }) => {
    const { host, http, client } = addressIn(places, node.name)
    const to = { host, port: applicationPorts(client)[name] ?? http }
    return { name, node: node.name, to, port: direct ? to.port : required(own.client?.[relay], 'the relay', relay) }
  })
  return {
    uses: usedProcesses(testnet, service).map(node => {
      const { host, statusHost = host, http } = addressIn(places, node.name)
      const ports = links.flatMap(({ name, port, ...link }) => (link.node === node.name ? [[name, port]] : []))
      const values = {
        host: direct ? host : (own.clientHost ?? own.host),
        password: apiPassword(testnet.seed),
        ...portValues(Object.fromEntries(ports)),
      }
      const { name, peerId } = node
      return { name, peerId, statusUrl: `http://${statusHost}:${http}`, endpoints: fill(usedEndpoints(node), values) }
    }),
    relays: direct ? [] : links.map(({ name: _, ...relay }) => relay),
  }
}

/**
 * Returns the chain's id and accounts for a service. Like `trellis env`, it takes the client of the first group and the
 * first list of accounts.
 */
function chainOf({ nodes, genesis, runAccounts }: ExpandedTestnet): ServiceConfig['chain'] {
  const { client, settings } = required(nodes[0], 'the first node').client ?? {}
  const chainId = client?.chainId ?? genesis.chainId
  if (!client) {
    const accounts = runAccounts
      .slice(-APPLICATION_ACCOUNTS)
      .map(({ address, seed }) => ({ address, privateKey: seed }))
    return { chainId, accounts }
  }
  const api = settings?.exec?.api
  const accounts = listedAccounts(nodes.map(node => node.client?.settings.exec))
  return { chainId, client: client.name, ...(api && { exec: { api } }), ...(accounts && { accounts }) }
}
