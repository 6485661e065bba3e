// The network policy of the pods of steps and checks. Pure.
import type { TestnetGroup } from '../../api/testnet/testnet.ts'
import { testnetSelector } from '../build/names.ts'
import { dnsEgress } from '../build/network.ts'
import type { NetworkPolicy } from '../runtime/resource.ts'
import { COMMAND_PORT, commandLabels, runnerLabels } from './names.ts'

/**
 * Returns the policy for the pods of commands. They may reach DNS and the pods of their testnets, also where the
 * namespace denies all egress. The testnets' own policies decide which ports are open. On a selected pod, commands
 * reach only the API port. Only the runner may connect to them.
 */
export const commandNetwork = (
  experiment: string,
  testnets: readonly string[],
  groups: readonly TestnetGroup[] = [],
): NonNullable<NetworkPolicy['spec']> => ({
  podSelector: { matchLabels: commandLabels(experiment) },
  policyTypes: ['Ingress', 'Egress'],
  ingress: [
    {
      from: [{ podSelector: { matchLabels: runnerLabels(experiment) } }],
      ports: [{ protocol: 'TCP', port: COMMAND_PORT }],
    },
  ],
  egress: [
    { to: testnets.map(name => ({ podSelector: { matchLabels: testnetSelector(name) } })) },
    ...groups.flatMap(({ pods }) =>
      pods
        ? { to: [{ podSelector: { matchLabels: pods.labels } }], ports: [{ protocol: 'TCP', port: pods.port }] }
        : [],
    ),
    dnsEgress,
  ],
})
