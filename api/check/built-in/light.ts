// Rules of testnets with light nodes.
import type { RuleViolation } from '../../parsing/errors.ts'
import type { StackName } from '../../testnet/stacks.ts'
import type { Testnet } from '../../testnet/testnet.ts'

/** Over these stacks a node can follow headers and request proofs. */
const lightStacks: readonly StackName[] = ['gossipsub', 'websocket']

/** Refuses light nodes on a network stack that does not support them. */
export function checkLight({ spec }: Testnet): RuleViolation[] {
  const { stack } = spec.network
  if (lightStacks.includes(stack)) return []
  return spec.groups.flatMap(({ role }, index) =>
    role === 'light'
      ? [
          {
            path: ['spec', 'groups', index, 'role'],
            message: `the stack \`${stack}\` has no light nodes`,
            fix: `write \`role: full\`, or \`stack: ${lightStacks.join('` or `stack: ')}\` in spec.network`,
          },
        ]
      : [],
  )
}
