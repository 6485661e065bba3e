// Where the programs of a testnet reach the other testnets that they use. Each port has a relay, so that a fault can cut the link.

import { placeholdersIn } from '../../api/placeholders.ts'
import { variablesToSuggest } from '../../api/service.ts'
import { isOfDependency } from '../../api/several-testnets.ts'
import type { Testnet } from '../../api/testnet.ts'
import { type UsedProcess, withUsedTestnets } from '../../testnet/used-testnets.ts'
import { LocalError } from '../errors.ts'
import { GATEWAY } from '../network/plan.ts'
import { hasNamespaces, type NodeAddress, type SocketAddress, type TestnetRecord } from '../record.ts'

/** The name under which the relays get their address. No node has it. */
export const RELAYS = 'relays to other testnets'
/** Among the ports that no client may use, above those of the relays between peers. */
const FIRST_PORT = 17_760

function destinationOf(url: string): SocketAddress {
  const { hostname: host, port, protocol } = new URL(url)
  return { host, port: Number(port) || (/^(https|wss):/.test(protocol) ? 443 : 80) }
}

const textOf = ({ host, port }: SocketAddress): string => `${host}:${port}`

/** Returns the distinct ports of the other testnets, by their address. */
const destinationsOf = (used: readonly UsedProcess[]) =>
  new Map(
    used.flatMap(({ testnet, endpoints }) =>
      Object.values(endpoints)
        .map(destinationOf)
        .map(to => [textOf(to), { testnet, to }] as const),
    ),
  )

/** Returns the ports that the relays need, for `planAddresses`. */
export const relayPorts = (used: readonly UsedProcess[]): Record<string, number> =>
  Object.fromEntries([...destinationsOf(used).keys()].map((name, index) => [name, FIRST_PORT + index]))

/** Returns the fields of the record that say what the testnet uses, and through which relays. */
export function planRelays(record: TestnetRecord, used: readonly UsedProcess[], address: NodeAddress) {
  const host = hasNamespaces(record) ? GATEWAY : record.engine ? '127.0.0.1' : address.host
  const relays = [...destinationsOf(used)].map(([name, it]) => ({ ...it, at: { host, port: address.client![name]! } }))
  return { used: [...used], relays } satisfies Partial<TestnetRecord>
}

/** Returns the Testnet as its programs run it: with the variables of the other testnets, whose URLs lead to the relays. */
export function relayedTestnet({ testnet, used = [], relays = [] }: TestnetRecord): Testnet {
  const relayed = (url: string): string => {
    const { at } = relays.find(({ to }) => textOf(to) === textOf(destinationOf(url)))!
    return url.replace(/(?<=^\w+:\/\/(?:[^/]*@)?)[^/@?]+(?=[/?]|$)/, textOf(at))
  }
  const moved = used.map(each => ({
    ...each,
    endpoints: Object.fromEntries(Object.entries(each.endpoints).map(([name, url]) => [name, relayed(url)])),
  }))
  return withUsedTestnets(testnet as Testnet, moved)
}

/** @throws LocalError when a client names a variable that the other testnet does not have */
export function assertKnownVariables(testnet: Testnet, used: readonly UsedProcess[]): void {
  const { spec } = withUsedTestnets(testnet, used)
  for (const { name, client } of spec.groups) {
    const unknown = placeholdersIn(client).find(each => isOfDependency(each, spec))
    if (!unknown) continue
    const known = variablesToSuggest(client!.env).filter(each => isOfDependency(each, spec))
    const what = `group ${name} of ${testnet.metadata.name}: {${unknown}} is not a variable`
    throw new LocalError('refused', what, `write one of ${known.join(', ')}`)
  }
}
