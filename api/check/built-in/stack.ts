// Settings of a single network stack, which are refused with the other stacks.
import type { Path, RuleViolation } from '../../parsing/errors.ts'
import { valueAt } from '../../parsing/explain.ts'
import type { SettingsLayer } from '../../testnet/settings.ts'
import type { StackName } from '../../testnet/stacks.ts'
import type { Testnet } from '../../testnet/testnet.ts'

/** Each of these fields applies to only one stack. */
const stackFields: readonly { readonly stack: StackName; readonly field: string }[] = [
  { stack: 'gossipsub', field: 'network.gossipsub' },
  { stack: 'gossipsub', field: 'network.discovery.dht' },
  { stack: 'gossipsub', field: 'websocket' },
  { stack: 'casper', field: 'network.casper' },
  { stack: 'kademlia', field: 'network.kademlia' },
]

/** Refuses the settings of a stack that the testnet does not run, in the spec, its defaults, groups and overrides. */
export function checkStack({ spec }: Testnet): RuleViolation[] {
  const { stack } = spec.network
  const layers: readonly (readonly [layer: SettingsLayer, path: Path])[] = [
    [{ network: spec.network }, ['spec']],
    [spec.defaults, ['spec', 'defaults']],
    ...spec.groups.flatMap((group, index) => {
      const path: Path = ['spec', 'groups', index]
      return [
        [group, path] as const,
        ...group.overrides.map((override, at) => [override, [...path, 'overrides', at]] as const),
      ]
    }),
  ]
  return layers.flatMap(([layer, path]) =>
    stackFields
      .filter(own => own.stack !== stack && valueAt(layer, own.field.split('.')) !== undefined)
      .map(own => ({
        path: [...path, ...own.field.split('.')],
        atKey: true,
        message: `does not apply to the stack \`${stack}\``,
        fix: `remove it, or write \`stack: ${own.stack}\` in spec.network`,
      })),
  )
}
