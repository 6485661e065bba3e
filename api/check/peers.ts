// Rules of `groups[].peers`: every node must still have a path to every other.
import type { RuleViolation } from '../parsing/errors.ts'
import { isTwin } from '../testnet/roles.ts'
import { type Testnet, type TestnetGroup, topologyOf } from '../testnet/testnet.ts'

/** Returns whether the group's nodes pass blocks on to their peers. */
const relays = (group: TestnetGroup): boolean => group.role !== 'light' && !isTwin(group)

/** Checks that each `peers` lists groups that relay blocks, and that the network stays connected. */
export function checkPeers({ spec }: Testnet): RuleViolation[] {
  const { groups } = spec
  const isDiscovered = topologyOf(spec).shape === 'discovered' || groups.some(({ role }) => role === 'bootstrap')
  const listable = groups.filter(relays).map(({ name }) => name)
  const violations = groups.flatMap((group, index) => {
    const { peers, role } = group
    if (!peers || isTwin(group)) return []
    const violation = (message: string, fix: string) => [{ path: ['spec', 'groups', index, 'peers'], message, fix }]
    if (isDiscovered)
      return violation(
        'does not apply where nodes discover their peers',
        'write a static `network.topology` such as `shape: full`, without a group of role bootstrap',
      )
    if (role === 'light' || groups.some(({ reachable }) => reachable === false))
      return violation('does not apply to light nodes, or beside nodes behind NAT', 'remove it')
    const unknown = peers.find(name => !listable.includes(name))
    if (unknown)
      return violation(`\`${unknown}\` is no group that relays blocks`, `write some of ${listable.join(', ')}`)
    // Nodes that start with the testnet cannot rely on those that join later.
    const present = groups.filter(other => relays(other) && (group.joins || !other.joins))
    const unreached = unreachedFrom(group, present)
    return unreached
      ? violation(`leaves group \`${group.name}\` without a path to ${unreached}`, 'list a group that connects them')
      : []
  })
  return violations.length > 0 || !groups.some(({ peers }) => peers) ? violations : checkUnlisted(groups)
}

/**
 * Checks that the groups without `peers` still get peers. The topology connects them to each other, so light nodes and
 * nodes that join later need such a group that runs from the start.
 */
function checkUnlisted(groups: readonly TestnetGroup[]): RuleViolation[] {
  const relaying = groups.filter(relays)
  const hasOpenGroup = relaying.some(({ peers, joins }) => !peers && !joins)
  return groups.flatMap((group, index) => {
    const isLight = group.role === 'light'
    if (hasOpenGroup || group.peers || isTwin(group) || !(isLight || unreachedFrom(group, relaying))) return []
    const message = 'has no peers, because all groups that run from the start list theirs'
    const fix = isLight ? 'remove `peers` from a group that serves light nodes' : 'give it `peers`'
    return [{ path: ['spec', 'groups', index], message, fix }]
  })
}

/**
 * Names the nodes that the first node of a group does not reach through these groups. Returns undefined if it reaches
 * all.
 */
function unreachedFrom(start: TestnetGroup, groups: readonly TestnetGroup[]): string | undefined {
  const arePeers = (a: TestnetGroup, b: TestnetGroup): boolean =>
    (!a.peers && !b.peers) || Boolean(a.peers?.includes(b.name) || b.peers?.includes(a.name))
  const reached = new Set([start])
  for (const group of reached) for (const other of groups) if (arePeers(group, other)) reached.add(other)
  const missed = groups.find(group => !reached.has(group))
  if (missed) return `group \`${missed.name}\``
  return reached.size === 1 && start.count > 1 && !arePeers(start, start) ? 'its own nodes' : undefined
}
