// Finds out which clients need *direct connections*, in which peers reach each other through the kernel's network. The
// alternative is *relays*: TCP proxies in the sidecars, which carry only TCP, and only to the port `p2p`. Pure.
import { namesMembers, placeholdersIn } from '../../api/client/placeholders.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { clientOf } from '../expand.ts'

type GroupClient = NonNullable<ReturnType<typeof clientOf>>

/** Returns the names of the ports on which a client uses UDP. */
export function udpPortsOf({ client, settings }: GroupClient, hasSeeds: boolean): string[] {
  return [...(client.udp ?? []), ...(client.peersOverUdp?.(settings, hasSeeds) ? ['p2p'] : [])]
}

/** Returns the numbers of the ports at which a client talks to its peers. */
export const peerPortsOf = ({ client }: GroupClient): number[] =>
  ['p2p', ...(client.udp ?? []), ...(client.peerPorts ?? [])].flatMap(name => client.ports[name as 'p2p'] ?? [])

/**
 * Returns whether a client can listen for peers at the address of its pod, and for all else on loopback. It cannot if
 * its settings use `{host}`, because that one placeholder stands for both addresses.
 */
export const keepsApiOnLoopback = ({ client, settings }: GroupClient): boolean =>
  client.takesPeerHost === true && !placeholdersIn(settings).includes('host')

/** Names the first group whose client cannot work through relays, and why; undefined when all can. */
export function whyDirect({ spec }: Pick<Testnet, 'spec'>): string | undefined {
  const hasSeeds = spec.groups.some(({ role }) => role === 'bootstrap')
  for (const group of spec.groups) {
    const found = clientOf({ spec }, group)
    const [udp] = found ? udpPortsOf(found, hasSeeds) : []
    if (udp !== undefined) return `the client of group ${group.name} needs UDP on its port ${udp}`
    const [other] = found?.client.peerPorts ?? []
    if (other !== undefined) return `the client of group ${group.name} dials the port ${other} of its peers`
  }
  return undefined
}

/** Returns the templates of one entry in the placeholders `{peers}` and `{members}`, such as `{id}@{host}:{port}`. */
export function formsOf({ client, settings: { exec } }: GroupClient): { peer: string; member: string } {
  const peer = exec?.peer ?? client.peer ?? '{host}:{port}'
  return { peer, member: exec?.member ?? peer }
}

/**
 * Returns whether a client gets the addresses of all members. Such clients compare their lists, so these must be the
 * same on all nodes.
 */
export const getsMemberAddresses = (client: GroupClient): boolean =>
  namesMembers(client.settings) && placeholdersIn(formsOf(client).member).some(name => /^(host|port)\b/.test(name))
