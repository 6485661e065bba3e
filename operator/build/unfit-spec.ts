// Finds what this operator must refuse in a valid Testnet, because it depends on the chart's values or on the client.
import { checkShipped } from '../../api/check/clients/scripts.ts'
import type { RuleViolation } from '../../api/parsing/errors.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { OperatorConfig } from '../config.ts'
import { checkChartLimits } from '../limits.ts'
import { exposedEndpoints } from './expose.ts'

type Spec = Testnet['spec']

/** Returns the violations of the chart's limits, and the problems of `expose` and of the scripts. */
export const checkFit = (spec: Spec, settings: OperatorConfig): RuleViolation[] => [
  ...checkChartLimits(spec, settings.limits),
  ...checkEndpoints(spec),
  ...checkShipped(spec),
]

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
