// Makes the configurations of the sidecars of a testnet's services. Pure.

import { listedAccounts, timeoutsOf } from '../../api/client/exec.ts'
import { fill, placeholdersIn } from '../../api/client/placeholders.ts'
import { type ServiceConfig, type SidecarConfig, sidecarConfigSchema } from '../../api/configs/sidecar-config.ts'
import { isVariableName, requestPortOf, serviceCommand } from '../../api/testnet/service.ts'
import { APPLICATION_ACCOUNTS } from '../../api/testnet/testnet.ts'
import { apiPassword } from '../../clients/presets/endpoints.ts'
import { usedEndpoints, usedPorts, usedProcesses } from '../services.ts'
import type { ExpandedTestnet, ServiceSpec } from '../spec.ts'
import type { SidecarPlaces } from './sidecar-config.ts'

/** A sidecar shows this as the hash of the head of a client without blocks. */
const NO_CHAIN = '0'.repeat(64)

export const serviceConfigs = (testnet: ExpandedTestnet, places: SidecarPlaces): SidecarConfig[] =>
  (testnet.services ?? []).map(service => serviceConfig(testnet, service, places))

function serviceConfig(testnet: ExpandedTestnet, service: ServiceSpec, places: SidecarPlaces): SidecarConfig {
  const { name, group, role, region, peerId, logLevel, settings } = service
  const { host: outer, clientHost: host = outer, p2p, http, admin, client = {} } = places.addresses.get(name)!
  const home = places.dataDirOf(name)
  const ports = Object.fromEntries(Object.keys(settings.ports ?? {}).map(port => [port, client[port]!]))
  const values = { name, home, host, ...portValues(ports) }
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
    // It has no peers. In a pod these replace the lists that all nodes share.
    nodes: [],
    roster: [],
    links: [],
  })
}

const portValues = (ports: Readonly<Record<string, number>>): Record<string, string> =>
  Object.fromEntries(Object.entries(ports).map(([name, port]) => [`port.${name}`, String(port)]))

/** In namespaces a service gets the addresses of its nodes, and otherwise those of its relays to them. */
function linksOf(
  testnet: ExpandedTestnet,
  service: ServiceSpec,
  { addresses, direct }: SidecarPlaces,
): Pick<ServiceConfig, 'uses' | 'relays'> {
  const own = addresses.get(service.name)!
  const links = usedPorts(testnet, service).map(({ node, port: name, relay }) => {
    const { host, http, client } = addresses.get(node.name)!
    const to = { host, port: client?.[name] ?? http }
    return { name, node: node.name, to, port: direct ? to.port : own.client![relay]! }
  })
  return {
    uses: usedProcesses(testnet, service).map(node => {
      const { host, statusHost = host, http } = addresses.get(node.name)!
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

/** As for `trellis env`, the client of the first group counts, and the first list of accounts. */
function chainOf({ nodes, genesis, runAccounts }: ExpandedTestnet): ServiceConfig['chain'] {
  const { client, settings } = nodes[0]!.client ?? {}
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
