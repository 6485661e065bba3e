// Rules of a Testnet's network: regions, links, topology, and that every node can be found.

import type { Path, RuleViolation } from '../parsing/errors.ts'
import { didYouMean } from '../parsing/explain.ts'
import { hasListedNodes } from '../testnet/attached.ts'
import { places } from '../testnet/places.ts'
import { hasCoordinates } from '../testnet/regions.ts'
import { builtInSettings, mergeSettings } from '../testnet/settings.ts'
import { type LinkEntry, MAX_STATIC_PEERS, type Testnet, topologyOf } from '../testnet/testnet.ts'

/** A node's configuration lists at most this many bootstrap nodes. */
const MAX_BOOTSTRAP_NODES = 64

/** Checks the regions, the links and the topology, and that the nodes can find each other. */
export function checkNetwork(testnet: Testnet): RuleViolation[] {
  return [...checkRegions(testnet), ...checkLinks(testnet), ...checkTopology(testnet), ...checkBootstrap(testnet)]
}

/** Checks the name and the location of each region, and that the delay between any two regions is known. */
function checkRegions({ spec }: Testnet): RuleViolation[] {
  const { regions } = spec.network
  const delayed = spec.network.links.filter(({ delay }) => delay !== undefined)
  const everywhere = delayed.some(({ from }) => from === undefined)
  const given = new Set(delayed.flatMap(({ from, to }) => [JSON.stringify([from, to]), JSON.stringify([to, from])]))
  return regions.flatMap((region, index) => {
    const path: Path = ['spec', 'network', 'regions', index]
    const violations: RuleViolation[] = []
    const first = regions.findIndex(({ name }) => name === region.name)
    if (first !== index) {
      violations.push({
        path: [...path, 'name'],
        message: `\`${region.name}\` is already the name of regions[${first}]`,
        fix: 'give each region its own name',
      })
    }
    if ((region.latitude === undefined) !== (region.longitude === undefined)) {
      const missing = region.latitude === undefined ? 'latitude' : 'longitude'
      violations.push({ path, message: `has no ${missing}`, fix: 'give both latitude and longitude, or a place' })
    }
    if (region.place !== undefined && region.latitude !== undefined) {
      violations.push({
        path: [...path, 'place'],
        atKey: true,
        message: 'cannot be combined with coordinates',
        fix: 'keep one of the two',
      })
    }
    // A region without a place needs a configured delay to every other region.
    const withoutDelay = regions.filter(
      other =>
        !everywhere &&
        other.name !== region.name &&
        !(hasCoordinates(region) && hasCoordinates(other)) &&
        !given.has(JSON.stringify([region.name, other.name])),
    )
    const earlier = withoutDelay.filter(other => regions.indexOf(other) < index)
    if (earlier.length > 0) {
      const names = earlier.map(({ name }) => `\`${name}\``).join(', ')
      violations.push({
        path,
        message: `the delay between \`${region.name}\` and ${names} is unknown`,
        fix: `add \`{from: ${earlier[0]?.name}, to: ${region.name}, delay: 40ms}\` to spec.network.links, or give both a place (such as ${[...places.keys()][0]})`,
      })
    }
    return violations
  })
}

function checkLinks({ spec }: Testnet): RuleViolation[] {
  const names = spec.network.regions.map(({ name }) => name)
  const hasJitter = spec.network.links.some(({ jitter }) => jitter !== undefined)
  const seen = new Set<string>()
  const checkLink = ({ from, to, ...properties }: LinkEntry, path: Path): RuleViolation[] => {
    const violations: RuleViolation[] = []
    for (const [end, region] of Object.entries({ from, to })) {
      if (region === undefined || names.includes(region)) continue
      const fix =
        didYouMean(region, names) ??
        (names.length > 0 ? `choose one of ${names.join(', ')}` : 'add it to spec.network.regions')
      violations.push({ path: [...path, end], message: `spec.network.regions has no region \`${region}\``, fix })
    }
    if ((from === undefined) !== (to === undefined)) {
      const [given, missing] = from === undefined ? ['to', 'from'] : ['from', 'to']
      const fix = `add \`${missing}\`, or remove \`${given}\` so that the entry applies to all links`
      violations.push({ path, message: `has \`${given}\` and no \`${missing}\``, fix })
    }
    if (Object.values(properties).every(value => value === undefined))
      violations.push({ path, message: 'sets no property of the links', fix: 'add for example `delay: 40ms`' })
    if (properties.correlation !== undefined && !hasJitter)
      violations.push({
        path: [...path, 'correlation'],
        atKey: true,
        message: 'is the correlation of the jitter, and no link has jitter',
        fix: 'add for example `jitter: 5ms`',
      })
    const key = JSON.stringify([from, to])
    if (seen.has(key)) {
      const which = from === undefined ? 'for all links' : `from \`${from}\` to \`${to}\``
      violations.push({ path, message: `there is already an entry ${which}`, fix: 'keep one of the two' })
    }
    seen.add(key)
    return violations
  }
  return spec.network.links.flatMap((entry, index) => checkLink(entry, ['spec', 'network', 'links', index]))
}

/** Checks that the shape and the degree of the topology fit each other and the number of nodes. */
function checkTopology({ spec }: Testnet): RuleViolation[] {
  const { shape, degree } = topologyOf(spec)
  const path: Path = ['spec', 'network', 'topology']
  // Light nodes, and those that list their peers, are not part of the topology.
  const nodes = spec.groups.reduce(
    (sum, { role, peers, count }) => sum + (role === 'light' || role === 'twin' || peers ? 0 : count),
    0,
  )
  const apart = [
    ...(spec.groups.some(({ role }) => role === 'light') ? ['light ones'] : []),
    ...(spec.groups.some(({ peers }) => peers) ? ['those with `peers`'] : []),
  ]
  const besides = apart.length > 0 ? ` besides ${apart.join(' and ')}` : ''
  const violations: RuleViolation[] = []
  const violation = (field: string, message: string, fix: string) =>
    violations.push({ path: [...path, field], message, fix })
  if (degree !== undefined && shape !== 'random')
    violation('degree', `does not apply to shape \`${shape}\``, 'remove it or write `shape: random`')
  if (degree === undefined && shape === 'random') violation('degree', 'is missing', 'add for example `degree: 4`')
  if (degree !== undefined && shape === 'random' && degree >= nodes)
    violation(
      'degree',
      `a degree of ${degree} needs ${degree + 1} nodes, this testnet has ${nodes}${besides}`,
      `write at most ${nodes - 1}`,
    )
  if (shape === 'ring' && nodes < 3)
    violation('shape', `a ring needs 3 nodes, this testnet has ${nodes}${besides}`, 'add nodes or write `full`')
  // Trellis gives no peers to nodes that somebody else has started.
  if ((shape === 'full' || shape === 'star') && nodes > MAX_STATIC_PEERS + 1 && !hasListedNodes(spec)) {
    violation(
      'shape',
      `\`${shape}\` gives a node ${nodes - 1} static peers, more than ${MAX_STATIC_PEERS}`,
      'write `random` with a degree, or lower the counts',
    )
  }
  return violations
}

/** Checks the number of bootstrap nodes, and that nodes which discover their peers have a first one to dial. */
function checkBootstrap({ spec }: Testnet): RuleViolation[] {
  const bootstrap = spec.groups.filter(({ role }) => role === 'bootstrap').reduce((sum, { count }) => sum + count, 0)
  if (bootstrap > MAX_BOOTSTRAP_NODES) {
    return [
      {
        path: ['spec', 'groups'],
        message: `${bootstrap} bootstrap nodes are more than ${MAX_BOOTSTRAP_NODES}`,
        fix: 'lower the counts of the groups of role bootstrap',
      },
    ]
  }
  if (topologyOf(spec).shape !== 'discovered') return []
  const nodes = spec.groups.reduce((sum, { count }) => sum + count, 0)
  if (nodes > 1 && bootstrap === 0) {
    return [
      {
        path: ['spec', 'groups'],
        message: 'nodes cannot find each other: none is a bootstrap node',
        fix: 'add a group of role bootstrap, or a static topology such as `shape: full`',
      },
    ]
  }
  const { discovery } = mergeSettings(builtInSettings, { network: spec.network })
  if (discovery.bootstrap) return []
  return [
    {
      path: ['spec', 'network', 'discovery', 'bootstrap'],
      message: 'nodes cannot find each other: `dht` and `exchange` both need a first peer',
      fix: 'write `true`, or a static topology such as `shape: full`',
    },
  ]
}
