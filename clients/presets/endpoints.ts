// Works with the URLs of a client, which are templates such as `http://{host}:{port.api}`. Pure.
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import type { ChainParameters, Endpoints } from '../../api/access.ts'
import { placeholdersIn } from '../../api/client/placeholders.ts'
import type { Client } from './client.ts'

/**
 * Returns the `{password}` in the URLs of a client that demands one. All nodes have the same password, because they may
 * share a Service.
 */
export const apiPassword = (testnetSeed: string): string => bytesToHex(sha256(utf8ToBytes(`api ${testnetSeed}`)))

/** Returns the names of the ports in a template. */
export const portsIn = (template: string): string[] =>
  placeholdersIn(template).flatMap(name => /^port\.(.+)/.exec(name)?.[1] ?? [])

/** Returns the names of the ports to which `closedMethods` apply. */
export const rpcPortsOf = ({ endpoints: { rpc = '', websocket = '' } }: Pick<Client, 'endpoints'>): string[] => [
  ...new Set([rpc, websocket].flatMap(portsIn)),
]

/** Returns whether an endpoint to which `closedMethods` apply uses TLS. */
export const hasTlsRpc = ({ endpoints: { rpc, websocket } }: Pick<Client, 'endpoints'>): boolean =>
  [rpc, websocket].some((url = '') => /^(https|wss):/.test(url))

/** Returns the endpoint of a port that a file names without a URL. */
export function usualEndpoint(port: string): string {
  const address = `{host}:{port.${port}}`
  if (port === 'ws' || port === 'websocket') return `ws://${address}`
  return `http://${address}${port === 'metrics' ? '/metrics' : ''}`
}

/** Returns whether the program of a node that reports these parameters has the port. */
export function hasPort(
  client: { readonly portConditions?: Client['portConditions'] | undefined } | undefined,
  port: string,
  parameters: ChainParameters = {},
): boolean {
  const condition = client?.portConditions?.[port]
  return condition === undefined || condition in parameters
}

/** Returns the URLs without those at ports that the program of a node with these parameters does not have. */
export function servedEndpoints(urls: Endpoints, client: Client | undefined, parameters: ChainParameters): Endpoints {
  const isServed = (name: string): boolean =>
    portsIn(client?.endpoints[name] ?? '').every(port => hasPort(client, port, parameters))
  return Object.fromEntries(Object.entries(urls).filter(([name]) => isServed(name)))
}

/** Returns the ports that applications use, by name. */
export function endpointPorts({ ports, endpoints }: Pick<Client, 'ports' | 'endpoints'>): Record<string, number> {
  const used = new Set(Object.values(endpoints).flatMap(portsIn))
  return Object.fromEntries(Object.entries(ports).filter(([name]) => used.has(name)))
}

/**
 * Returns where Prometheus finds the client's own metrics; undefined when it has none that are served over plain HTTP.
 */
export function metricsEndpoint({ endpoints }: Pick<Client, 'endpoints'>): { port: string; path: string } | undefined {
  const [, port, path] = /^http:\/\/\{host\}:\{port\.([^}]+)\}(\/[^?]*)?$/.exec(endpoints.metrics ?? '') ?? []
  return port === undefined ? undefined : { port, path: path ?? '/' }
}
