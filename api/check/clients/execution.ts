// Rules of testnets whose nodes have an execution client (`chain.execution`).
import type { RuleViolation } from '../../parsing/errors.ts'
import type { Role } from '../../testnet/roles.ts'
import { blockIntervalOf, consensusOf, protocolOf, type Testnet, type TestnetGroup } from '../../testnet/testnet.ts'
import { byteCount, milliseconds } from '../../values/units.ts'

const MIN_BLOCK_INTERVAL = '1s'
/** geth takes transactions of up to 128 KiB, and a payload has them in hex. */
const MIN_BLOCK_SIZE = '512KiB'

/** For each role, this says why it does not work with an execution client, or is null if it works. */
const unfitRoles: Readonly<Record<Role, string | null>> = {
  validator: null,
  miner: null,
  full: null,
  attacker: "attackers test Trellis' own nodes only",
  bootstrap: null,
  light: 'a light node has no payloads to execute',
  load: null,
  twin: null,
}

/** Checks that the chain, the topology and the groups suit the client in `chain.execution`. */
export function checkExecution({ spec }: Testnet): RuleViolation[] {
  const { execution, consensus = consensusOf(spec.network.stack), blockInterval, maxBlockBytes, genesis } = spec.chain
  // With another protocol, protocol.ts refuses the field.
  if (execution === undefined || protocolOf(spec) !== 'trellis') return []
  const violations: RuleViolation[] = []
  if (consensus === 'dag')
    violations.push({
      path: ['spec', 'chain', 'execution'],
      message: `does not work on a DAG: ${execution} cannot merge blocks`,
      fix: 'write `consensus: chain` in spec.chain',
    })
  if (blockIntervalOf(spec) < milliseconds(MIN_BLOCK_INTERVAL))
    violations.push({
      path: ['spec', 'chain', 'blockInterval'],
      message: `${blockInterval} is too short: each block of ${execution} needs a later second than its parent`,
      fix: `write at least ${MIN_BLOCK_INTERVAL}`,
    })
  if (byteCount(maxBlockBytes) < byteCount(MIN_BLOCK_SIZE))
    violations.push({
      path: ['spec', 'chain', 'maxBlockBytes'],
      message: `${maxBlockBytes} is too small: the largest transaction of ${execution} must fit into a block`,
      fix: `write at least ${MIN_BLOCK_SIZE}`,
    })
  if (genesis.accounts.length > 0)
    violations.push({
      path: ['spec', 'chain', 'genesis', 'accounts'],
      atKey: true,
      message: `does not apply: ${execution} keeps the accounts`,
      fix: 'write `client: { files: { genesis.json: { alloc: ... } } }` in every group',
    })
  if (spec.groups.some(({ role }) => role === 'bootstrap') && spec.network.topology.shape !== 'discovered')
    violations.push({
      path: ['spec', 'network', 'topology'],
      message: `does not apply with boot nodes: ${execution} chooses its peers`,
      fix: 'remove it, or the group with `role: bootstrap`',
    })
  return [...violations, ...spec.groups.flatMap((group, index) => checkGroup(group, index, execution))]
}

/** Refuses a role that does not work with an execution client, and a preset other than that in `chain.execution`. */
function checkGroup({ role, client }: TestnetGroup, index: number, execution: string): RuleViolation[] {
  const violations: RuleViolation[] = []
  if (unfitRoles[role] !== null)
    violations.push({
      path: ['spec', 'groups', index, 'role'],
      message: `\`${role}\` does not work with \`execution\`: ${unfitRoles[role]}`,
      fix: 'write `role: full`, or remove the group',
    })
  const name = client?.preset ?? execution
  if (name !== execution)
    violations.push({
      path: ['spec', 'groups', index, 'client'],
      message: `${name} is not an execution client`,
      fix: `write \`client: ${execution}\`, or \`client: { command: ... }\` for another build`,
    })
  return violations
}
