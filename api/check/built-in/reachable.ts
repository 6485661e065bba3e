// Rules of testnets with nodes behind NAT: each of them needs a node that it can dial.
import { required } from '../../../foundation/required.ts'
import type { RuleViolation } from '../../parsing/errors.ts'
import { expectedJoinMs } from '../../testnet/join-time.ts'
import { blockIntervalOf, runsClients, type Testnet, type TestnetGroup } from '../../testnet/testnet.ts'

type Problem = Pick<RuleViolation, 'message' | 'fix'>

const problems = {
  clients: {
    message: 'clients of other projects cannot be put behind NAT',
    fix: 'remove `reachable`, or `protocol` and `execution` in spec.chain',
  },
  bootstrap: {
    message: 'bootstrap nodes must be reachable, because the others dial them first',
    fix: 'remove `reachable`, or write another role',
  },
  light: { message: 'light nodes do not listen, so a NAT changes nothing for them', fix: 'remove `reachable`' },
  nobody: {
    message: 'no node can be dialled when the testnet starts',
    fix: 'add a group without `reachable: false` and `joins`, for example of role bootstrap',
  },
} satisfies Record<string, Problem>

const isUnreachable = ({ reachable }: TestnetGroup): boolean => reachable === false

/** Refuses `reachable: false` where a node behind NAT could not get its connections. */
export function checkReachable({ spec }: Testnet): RuleViolation[] {
  return spec.groups.flatMap((group, index) => {
    const problem = isUnreachable(group) ? problemOf(group, spec) : undefined
    return problem ? [{ path: ['spec', 'groups', index, 'reachable'], ...problem }] : []
  })
}

/** Returns why this group cannot be behind NAT, or undefined if it can. */
function problemOf(group: TestnetGroup, spec: Testnet['spec']): Problem | undefined {
  if (runsClients(spec)) return problems.clients
  if (group.role === 'bootstrap' || group.role === 'light') return problems[group.role]
  const intervalMs = blockIntervalOf(spec)
  // This is the order in which testnet/network/topology.ts places the nodes.
  const peered = spec.groups
    .filter(({ role }) => role !== 'light' && role !== 'twin')
    .sort((a, b) => expectedJoinMs(a, intervalMs) - expectedJoinMs(b, intervalMs))
  if (peered.every(other => isUnreachable(other) || other.joins)) return problems.nobody
  const { shape } = spec.network.topology
  const pair = undialledPair(shape, group, peered)
  return (
    pair && {
      message: `shape \`${shape}\` ${shape === 'random' ? 'may connect' : 'connects'} ${pair.join(' and ')}, and neither can dial the other`,
      fix: 'write `shape: discovered`, where nodes punch holes, or `shape: star` with a reachable group first',
    }
  )
}

/**
 * Returns a node of the unreachable group and a static peer of it that is unreachable too, or undefined if there is
 * none.
 */
function undialledPair(
  shape: Testnet['spec']['network']['topology']['shape'],
  group: TestnetGroup,
  peered: readonly TestnetGroup[],
): readonly [string, string] | undefined {
  const at = peered.indexOf(group)
  const pairAmong = (others: readonly TestnetGroup[]): readonly [string, string] | undefined => {
    if (group.count > 1) return [`${group.name}-0`, `${group.name}-1`]
    const other = others.find(isUnreachable)
    return other && [`${group.name}-0`, `${other.name}-0`]
  }
  switch (shape) {
    case 'discovered':
      return undefined
    case 'full':
    case 'random':
      return pairAmong(peered.slice(at + 1))
    case 'star':
      return at === 0 ? pairAmong(peered.slice(1)) : undefined
    case 'ring':
      return pairAmong([required(peered[(at + 1) % peered.length], 'the next group of the ring')])
  }
}
