// Where the programs of a testnet reach the other testnets that they use. Each port has a relay, so that a fault can
// cut the link. Pure.
// A *relay* is a TCP proxy. The programs dial it `at` a local address, and it connects `to` the other testnet.

import type { TestnetRelay, UsedProcess } from '../../api/testnet/several-testnets.ts'
import { required } from '../../foundation/required.ts'

/**
 * The relays begin at this port. It is in the range that no client may use, above the ports of the relays
 * between peers.
 */
const FIRST_PORT = 17_760

function destinationOf(url: string): TestnetRelay['to'] {
  const { hostname: host, port, protocol } = new URL(url)
  return { host, port: Number(port) || (/^(https|wss):/.test(protocol) ? 443 : 80) }
}

const textOf = ({ host, port }: TestnetRelay['to']): string => `${host}:${port}`

/** Returns the distinct ports of the other testnets, by their address. */
const destinationsOf = (used: readonly UsedProcess[]) =>
  new Map(
    used.flatMap(({ testnet, endpoints }) =>
      Object.values(endpoints)
        .map(destinationOf)
        .map(to => [textOf(to), { testnet, to }] as const),
    ),
  )

/** Returns the usual port of each relay, by the address to which it connects. */
export const relayPorts = (used: readonly UsedProcess[]): Record<string, number> =>
  Object.fromEntries([...destinationsOf(used).keys()].map((name, index) => [name, FIRST_PORT + index]))

/** Returns the relays, which listen on this host. */
export const relaysTo = (used: readonly UsedProcess[], host: string, ports = relayPorts(used)): TestnetRelay[] =>
  [...destinationsOf(used)].map(([name, relay]) => ({
    ...relay,
    at: { host, port: required(ports[name], 'the port of the relay to', name) },
  }))

/** Returns the same nodes and services with URLs that lead to the relays. */
export function behindRelays(used: readonly UsedProcess[], relays: readonly TestnetRelay[]): UsedProcess[] {
  const relayed = (url: string): string => {
    const destination = textOf(destinationOf(url))
    const relay = relays.find(({ to }) => textOf(to) === destination)
    const { at } = required(relay, 'the relay to', destination)
    // This replaces only the host and the port, and keeps the scheme, the credentials and the path.
    return url.replace(/(?<=^\w+:\/\/(?:[^/]*@)?)[^/@?]+(?=[/?]|$)/, textOf(at))
  }
  return used.map(each => ({
    ...each,
    endpoints: Object.fromEntries(Object.entries(each.endpoints).map(([name, url]) => [name, relayed(url)])),
  }))
}
