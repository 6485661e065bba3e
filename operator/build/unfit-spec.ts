// What a valid Testnet may ask for and this operator still refuses, because it depends on the chart's values or on the client.
import type { RuleViolation } from '../../api/errors.ts'
import type { Testnet } from '../../api/testnet.ts'
import type { OperatorConfig } from '../config.ts'
import { exposedEndpoints } from './expose.ts'

type Spec = Testnet['spec']

export const checkFit = (spec: Spec, settings: OperatorConfig): RuleViolation[] => [
  ...checkAccounts(spec, settings),
  ...checkEndpoints(spec),
]

/** A Testnet runs its author's programs, and webhooks give pods the cloud credentials of their account even without its token. */
function checkAccounts({ defaults, groups }: Spec, { nodes }: OperatorConfig): RuleViolation[] {
  const layers = [
    { at: ['defaults'], pod: defaults.pod },
    ...groups.map(({ pod }, index) => ({ at: ['groups', index], pod })),
  ]
  const allowed = [undefined, nodes.pod?.serviceAccountName, ...nodes.serviceAccounts]
  return layers
    .filter(({ pod }) => !allowed.includes(pod?.serviceAccountName))
    .map(({ at, pod }) => ({
      path: ['spec', ...at, 'pod', 'serviceAccountName'],
      message: `names ${pod?.serviceAccountName}, which the operator does not allow`,
      fix: "add it to `nodes.serviceAccounts` in the values of the operator's chart",
    }))
}

const checkEndpoints = (spec: Spec): RuleViolation[] =>
  spec.groups.flatMap((group, index): RuleViolation[] => {
    if (!group.expose) return []
    const path = ['spec', 'groups', index, 'expose']
    const names = [...exposedEndpoints(spec, group).keys()]
    if (names.length === 0)
      return [{ path, message: 'has no endpoint to open', fix: 'name one in `client.exec.endpoints`' }]
    return (['ingress', 'httpRoute'] as const).flatMap(field =>
      Object.keys(group.expose?.[field]?.hosts ?? {})
        .filter(name => !names.includes(name))
        .map(name => ({
          path: [...path, field, 'hosts', name],
          message: 'is not an endpoint of this group',
          fix: `choose among ${names.join(', ')}`,
        })),
    )
  })
