// Builds what a testnet's objects need for the other testnets that it names: variables, relays and policies. Pure.

import { selectsPods } from '../../api/cluster/pod-members.ts'
import { foreignUses, neededTestnets, type TestnetRelay } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { behindRelays, relaysTo } from '../../testnet/network/used-relays.ts'
import { withUsedTestnets } from '../../testnet/network/used-testnets.ts'
import { processGroupsOf, withBridgeServices } from '../../testnet/services.ts'
import { RUNNER_APP } from '../chaos/names.ts'
import type { NetworkPolicy } from '../runtime/resource.ts'
import { clientPortsOf } from './client-ports.ts'
import type { BuildInput, OtherTestnets } from './input.ts'
import { commonLabels, ports, testnetSelector } from './names.ts'

const RELAY_HOST = '127.0.0.1'

/** Returns the spec as its pods run it: with the variables of other testnets, and with the services of its bridges. */
export function specInPods(testnet: Testnet, { earlier, used = [] }: Partial<OtherTestnets> = {}): Testnet['spec'] {
  const relayed = behindRelays(used, relaysTo(used, RELAY_HOST))
  return withBridgeServices(withUsedTestnets(testnet, relayed, earlier).spec)
}

/** Returns the relays in the pods of a group or a service; undefined when it uses no other testnet. */
export function relaysOfGroup({ spec, others }: BuildInput, group: string): TestnetRelay[] | undefined {
  const service = spec.services?.find(({ name }) => name === group)?.name
  return others?.used[0] && foreignUses({ spec }).some(({ by }) => by === service)
    ? relaysTo(others.used, RELAY_HOST)
    : undefined
}

/**
 * Returns a message for each Testnet in `all` that a program or bridge command of `testnet` would connect to, but that
 * only selects existing pods. Such a Testnet cannot be used, because the addresses of its pods change.
 */
export function whyNotWithSelected(testnet: Testnet, all: readonly Testnet[]): string[] {
  const ofCommands = (testnet.spec.bridges ?? []).flatMap(({ send, from, to }) =>
    send ? [testnet.metadata.name, from, to] : [],
  )
  const dialled = [...ofCommands, ...(selectsPods(testnet.spec) ? [] : neededTestnets(testnet))]
  return all
    .filter(({ metadata, spec }) => selectsPods(spec) && dialled.includes(metadata.name))
    .map(
      ({ metadata }) =>
        `Testnet ${metadata.name} only selects its pods, so no program or command of Trellis can use it: run that program beside them, and write the bridge as \`ibc\``,
    )
}

/**
 * Returns the policies that open the endpoints of the testnet, and of those that it names, to its pods and to runners.
 */
export function otherTestnetsPolicies({
  spec,
  expanded: { name },
  namespace,
  owner,
  others,
}: BuildInput): NetworkPolicy[] {
  if (!others) return []
  const podsOf = (testnet: string) => ({ podSelector: { matchLabels: testnetSelector(testnet) } })
  const targets = [{ metadata: { name }, spec }, ...others.named].map(({ metadata, spec }) => {
    const numbers = processGroupsOf(spec).flatMap(group => clientPortsOf(spec, group).ports.map(it => it.containerPort))
    return {
      testnet: metadata.name,
      ports: [...new Set([ports.http, ...numbers])].map(port => ({ protocol: 'TCP', port })),
    }
  })
  const policy = (ending: string, spec: NonNullable<NetworkPolicy['spec']>): NetworkPolicy => ({
    metadata: { name: `${name}--${ending}`, namespace, labels: commonLabels(name), ownerReferences: [owner] },
    spec,
  })
  const from = [podsOf(name), { podSelector: { matchLabels: { 'app.kubernetes.io/name': RUNNER_APP } } }]
  const egress = targets.map(({ testnet, ports }) => ({ to: [podsOf(testnet)], ports }))
  return [
    policy('others', { ...podsOf(name), policyTypes: ['Egress'], egress }),
    ...targets.map(({ testnet, ports }) =>
      policy(`to.${testnet}`, { ...podsOf(testnet), policyTypes: ['Ingress'], ingress: [{ from, ports }] }),
    ),
  ]
}
