// Rules of groups that start from a snapshot.
import type { RuleViolation } from '../errors.ts'
import { runsClients, type Testnet, type TestnetGroup } from '../testnet.ts'
import { isForeignInCel } from './protocol.ts'
import type { Rule } from './rules.ts'

const OF_CLIENTS = 'a snapshot does not contain the state of a client of another project'
const OF_LIGHT_NODES = 'a light node keeps no state, so it cannot start from a snapshot'

export function checkSync({ spec }: Testnet): RuleViolation[] {
  const obstacle = ({ role }: TestnetGroup): string | false =>
    runsClients(spec) ? OF_CLIENTS : role === 'light' && OF_LIGHT_NODES
  return spec.groups.flatMap((group, index) => {
    const message = group.sync === 'snapshot' && obstacle(group)
    return message ? [{ path: ['spec', 'groups', index, 'sync'], message, fix: 'remove `sync`' }] : []
  })
}

const fromSnapshot = "has(g.sync) && g.sync == 'snapshot'"

/** The same rules for the API server, which refuses execution clients in any case. */
export const syncRules: readonly Rule[] = [
  {
    path: 'spec',
    rule: `!(${isForeignInCel}) || !self.groups.exists(g, ${fromSnapshot})`,
    message: `${OF_CLIENTS}: remove sync`,
    fieldPath: '.groups',
  },
  {
    path: 'spec',
    rule: `!self.groups.exists(g, g.role == 'light' && ${fromSnapshot})`,
    message: `${OF_LIGHT_NODES}: remove sync`,
    fieldPath: '.groups',
  },
]
