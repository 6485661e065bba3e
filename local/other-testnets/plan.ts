// Plans the relays through which a testnet reaches other testnets on this machine. They run in the testnet supervisor,
// which is outside the network of every testnet.

import type { UsedProcess } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { behindRelays, relaysTo } from '../../testnet/network/used-relays.ts'
import { whyUnknownVariable, withUsedTestnets } from '../../testnet/network/used-testnets.ts'
import { LocalError } from '../errors.ts'
import { GATEWAY } from '../network/plan.ts'
import { hasNamespaces, type NodeAddress, type TestnetRecord } from '../state/record.ts'

/** The name under which the relays get their address. No node has it. */
export const RELAYS = 'relays to other testnets'

/** Returns the fields of the record that say what the testnet uses, and through which relays. */
export function planRelays(record: TestnetRecord, used: readonly UsedProcess[], address: NodeAddress) {
  const host = hasNamespaces(record) ? GATEWAY : record.engine ? '127.0.0.1' : address.host
  const relays = relaysTo(used, host, address.client)
  return { used: [...used], relays } satisfies Partial<TestnetRecord>
}

/**
 * Returns the Testnet as its programs run it: with the variables of the other testnets, whose URLs lead to the relays.
 */
export function relayedTestnet({ testnet, used = [], relays = [] }: TestnetRecord): Testnet {
  return withUsedTestnets(testnet as Testnet, behindRelays(used, relays))
}

/**
 * Checks the variables of other testnets that the clients name.
 * @throws LocalError if the other testnet does not have one.
 */
export function assertKnownVariables(testnet: Testnet, used: readonly UsedProcess[]): void {
  const why = whyUnknownVariable(testnet, used)
  if (why) throw new LocalError('refused', ...why)
}
