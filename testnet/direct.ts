// Which clients need direct connections. Relays carry only TCP, and only to the port `p2p`. Pure.
import type { Testnet } from '../api/testnet.ts'
import { clientOf } from './expand.ts'

type GroupClient = NonNullable<ReturnType<typeof clientOf>>

/** Returns the names of the ports on which a client uses UDP. */
export function udpPortsOf({ client, settings }: GroupClient, hasSeeds: boolean): string[] {
  return [...(client.udp ?? []), ...(client.peersOverUdp?.(settings, hasSeeds) ? ['p2p'] : [])]
}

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
