// Decides a connection by the rules of NetworkPolicies, as Kubernetes documents them. The test clusters have no plugin that enforces them.
import type { NetworkPolicy } from '../../operator/runtime/resource.ts'

type Labels = Readonly<Record<string, string>> | undefined
type Selector = NonNullable<NetworkPolicy['spec']>['podSelector']

const selects = (selector: Selector, labels: Labels): boolean =>
  Object.entries(selector?.matchLabels ?? {}).every(([key, value]) => labels?.[key] === value) &&
  (selector?.matchExpressions ?? []).every(({ key, operator, values = [] }) => {
    if (operator !== 'In') throw new Error(`the operator ${operator} is not implemented`)
    return values.includes(labels?.[key] ?? '')
  })

/** Returns whether one pod can connect to a port of another in the namespace of the policies. Peers in other namespaces never match. */
export function canConnect(policies: readonly NetworkPolicy[], from: Labels, to: Labels, port: number): boolean {
  const allows = (direction: 'Ingress' | 'Egress', own: Labels, other: Labels): boolean => {
    const applying = policies.filter(
      ({ spec }) => spec?.policyTypes?.includes(direction) && selects(spec.podSelector, own),
    )
    const rules = applying.flatMap(({ spec }) =>
      direction === 'Ingress'
        ? (spec!.ingress ?? []).map(({ from: peers, ports }) => ({ peers, ports }))
        : (spec!.egress ?? []).map(({ to: peers, ports }) => ({ peers, ports })),
    )
    const matches = ({ peers, ports }: (typeof rules)[number]) =>
      (ports?.some(each => each.port === port) ?? true) &&
      (peers?.some(peer => peer.podSelector && !peer.namespaceSelector && selects(peer.podSelector, other)) ?? true)
    return applying.length === 0 || rules.some(matches)
  }
  return allows('Egress', from, to) && allows('Ingress', to, from)
}
