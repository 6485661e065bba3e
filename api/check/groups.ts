// Rules of a Testnet's groups and of the settings of their nodes.
// A node's settings are merged from *layers*, of which later ones win: `spec.defaults`, its group, and its override.

import { mergeResources, type PodSettingsLayer } from '../cluster/pod-settings.ts'
import type { Path, RuleViolation } from '../parsing/errors.ts'
import { didYouMean } from '../parsing/explain.ts'
import { hasListedNodes } from '../testnet/attached.ts'
import { MAX_VALIDATORS } from '../testnet/genesis-limits.ts'
import { isProducer } from '../testnet/roles.ts'
import { builtInSettings, mergeSettings, type Settings, type SettingsLayer } from '../testnet/settings.ts'
import { MAX_NODES, type Testnet, type TestnetGroup } from '../testnet/testnet.ts'
import { memoryBytes, milliCores } from '../values/quantity.ts'

/** Checks the names and sizes of the groups, and the settings in `defaults`, groups and overrides. */
export function checkGroups({ spec }: Testnet): RuleViolation[] {
  const { groups, defaults, network } = spec
  const regions = network.regions.map(({ name }) => name)
  const testnetWide = mergeSettings(builtInSettings, { ...defaults, network })
  return [
    ...checkRegion(defaults, ['spec', 'defaults'], regions),
    ...checkDegrees(testnetWide, network, ['spec', 'network']),
    ...checkResources(['spec', 'defaults'], defaults),
    ...checkNames(groups),
    ...checkCounts(groups),
    ...groups.flatMap((group, index) => [
      ...checkGroup(group, ['spec', 'groups', index], testnetWide, regions),
      ...(group.resources ? checkResources(['spec', 'groups', index], defaults, group) : []),
    ]),
  ]
}

/** Checks the settings of a group and of its overrides, and that each override names another node of the group. */
function checkGroup(
  group: TestnetGroup,
  path: Path,
  testnetWide: Settings,
  regions: readonly string[],
): RuleViolation[] {
  const settings = mergeSettings(testnetWide, group)
  const violations = checkLayer(group, group, path, settings, regions)
  const seen = new Set<number>()
  for (const [position, override] of group.overrides.entries()) {
    const at: Path = [...path, 'overrides', position]
    if (override.index >= group.count) {
      violations.push({
        path: [...at, 'index'],
        message: `${override.index} is out of range: group \`${group.name}\` has ${group.count} ${group.count === 1 ? 'node' : 'nodes'}`,
        fix: group.count === 1 ? 'write 0 or raise the count' : `write 0 to ${group.count - 1} or raise the count`,
      })
    }
    if (seen.has(override.index)) {
      violations.push({
        path: [...at, 'index'],
        message: `node ${override.index} already has an override`,
        fix: 'merge the two',
      })
    }
    seen.add(override.index)
    violations.push(...checkLayer(override, group, at, mergeSettings(settings, override), regions))
  }
  return violations
}

/** Checks one layer of settings; `merged` has the resulting settings of its nodes. */
function checkLayer(
  layer: SettingsLayer,
  group: TestnetGroup,
  path: Path,
  merged: Settings,
  regions: readonly string[],
): RuleViolation[] {
  const violations = [
    ...checkRegion(layer, path, regions),
    ...checkDegrees(merged, layer.network ?? {}, [...path, 'network']),
  ]
  const isOfAttackers = group.role === 'attacker' && layer === group
  if (layer.weight !== undefined && !isProducer(group) && !isOfAttackers) {
    violations.push({
      path: [...path, 'weight'],
      atKey: true,
      message: `does not apply to role \`${group.role}\`: only validators have weight, and whole groups of attackers`,
      fix: 'remove it or write `role: validator`',
    })
  }
  return violations
}

function checkRegion({ region }: SettingsLayer, path: Path, regions: readonly string[]): RuleViolation[] {
  if (region === undefined || regions.includes(region)) return []
  const fix =
    regions.length === 0
      ? `add \`- name: ${region}\` to spec.network.regions`
      : (didYouMean(region, regions) ?? `choose one of ${regions.join(', ')}`)
  return [{ path: [...path, 'region'], message: `spec.network.regions has no region \`${region}\``, fix }]
}

/**
 * Checks the order of the mesh degrees that the gossipsub specification requires (v1.1, "parameters"), if the layer
 * sets any.
 */
function checkDegrees(
  { gossipsub }: Settings,
  layer: NonNullable<SettingsLayer['network']>,
  path: Path,
): RuleViolation[] {
  if (!layer.gossipsub) return []
  const { d, dLow, dHigh, dOut, dScore } = gossipsub
  const rules: readonly (readonly [holds: boolean, message: string])[] = [
    [dLow <= d && d <= dHigh, `dLow ${dLow}, d ${d}, dHigh ${dHigh} are out of order`],
    [
      dOut === 0 || (dOut < dLow && dOut <= d / 2),
      `dOut ${dOut} must be below dLow ${dLow} and at most half of d ${d}`,
    ],
    [dScore <= d, `dScore ${dScore} is above d ${d}`],
  ]
  return rules.flatMap(([holds, message]) =>
    holds
      ? []
      : [
          {
            path: [...path, 'gossipsub'],
            atKey: true,
            message,
            fix: 'keep dLow <= d <= dHigh, dOut < dLow, dOut <= d/2, dScore <= d',
          },
        ],
  )
}

/**
 * Refuses a request of CPU or memory above its limit, after the layers are merged. `path` is that of the last layer.
 */
export function checkResources(path: Path, ...layers: readonly PodSettingsLayer[]): RuleViolation[] {
  const { requests, limits } = mergeResources(...layers)
  return (['cpu', 'memory'] as const).flatMap(field => {
    const size = field === 'cpu' ? milliCores : memoryBytes
    const request = requests[field]
    const limit = limits[field]
    if (request === undefined || limit === undefined || size(request) <= size(limit)) return []
    return [
      {
        path: [...path, 'resources'],
        message: `requests ${request} of ${field} and limits it to ${limit}`,
        fix: `lower requests.${field}, or raise limits.${field}`,
      },
    ]
  })
}

function checkNames(groups: readonly TestnetGroup[]): RuleViolation[] {
  return groups.flatMap(({ name }, index) => {
    const first = groups.findIndex(group => group.name === name)
    if (first === index) return []
    return [
      {
        path: ['spec', 'groups', index, 'name'],
        message: `\`${name}\` is already the name of spec.groups[${first}]`,
        fix: 'give each group its own name',
      },
    ]
  })
}

function checkCounts(groups: readonly TestnetGroup[]): RuleViolation[] {
  const path: Path = ['spec', 'groups']
  const violations: RuleViolation[] = []
  const total = groups.reduce((sum, { count }) => sum + count, 0)
  const miners = groups.filter(isProducer).reduce((sum, { count }) => sum + count, 0)
  if (total > MAX_NODES)
    violations.push({ path, message: `${total} nodes are more than ${MAX_NODES}`, fix: 'lower the counts' })
  if (miners === 0 && !hasListedNodes({ groups }))
    violations.push({ path, message: 'no group produces blocks', fix: 'add a group of role miner or validator' })
  if (miners > MAX_VALIDATORS) {
    violations.push({
      path,
      message: `${miners} validators are more than ${MAX_VALIDATORS}`,
      fix: 'lower the counts of the groups of role miner or validator',
    })
  }
  return violations
}
