// Gives the nodes of a testnet different time zones, numbers of cores and caches. None of that may matter to the chain,
// so nodes that then disagree have shown non-deterministic code (ADR 22). Pure.

import { overrideClient } from '../../api/client/preset.ts'
import { isHonest } from '../../api/control/attack.ts'
import { hasAlternatives, withPresetVariations } from '../../api/experiment/variations.ts'
import { valueAt } from '../../api/parsing/explain.ts'
import type { ClientSettings } from '../../api/testnet/protocols.ts'
import type { NodeDifference, Testnet } from '../../api/testnet/testnet.ts'
import { isOlder } from '../../foundation/text/versions.ts'
import type { NodeSpec } from '../spec.ts'
import { presetVariations } from './preset-variations.ts'

/** One way in which one node differs. */
interface Difference {
  readonly kind: NodeDifference
  /** A verdict shows it by its kind's name and this value. */
  readonly value: string
  /** The fields of `client` that it sets. */
  readonly client: Readonly<Record<string, unknown>>
}

const names: Readonly<Record<NodeDifference, string>> = { timeZone: 'time zone', cores: 'cores', cache: 'cache' }

/**
 * At any moment one of these has another date than UTC. The second is also 45 minutes off, and has daylight
 * saving time.
 */
const TIME_ZONES = ['Etc/GMT+12', 'Pacific/Chatham']

/**
 * The first variable makes the tracer keep the programs that it starts on one core. The tracer does not start an
 * execution client, so GOMAXPROCS limits Go programs too.
 */
const ONE_CORE_VARIABLES = { TRELLIS_ONE_CORE: '1', GOMAXPROCS: '1' }
const ONE_CORE: Difference = { kind: 'cores', value: '1', client: { env: ONE_CORE_VARIABLES } }

/** The variables that the time zones and the cores set. */
export const DIFFERING_VARIABLES = ['TZ', ...Object.keys(ONE_CORE_VARIABLES)]

/**
 * Returns the nodes with the differences of `spec.chaos.differences`. The first node stays as it is written, and the
 * others get them in turn, so that each has as few as possible. A variable that the file sets for a node is
 * not changed.
 */
export function withDifferences(nodes: readonly NodeSpec[], spec: Testnet['spec']): NodeSpec[] {
  const wanted = spec.chaos?.differences ?? []
  const others = nodes.filter(node => node.client && isHonest(node) && !node.twinOf).slice(1)
  if (wanted.length === 0) return [...nodes]
  const zones = TIME_ZONES.map((TZ): Difference => ({ kind: 'timeZone', value: TZ, client: { env: { TZ } } }))
  // The kinds that are not wanted are assigned too, and dropped afterwards, so that a node keeps its differences when
  // shrinking leaves out another kind.
  const dealt = Map.groupBy([...zones, ONE_CORE, ...otherCaches(spec)], (_, turn) => others[turn % others.length])
  return nodes.map(node => {
    const own = (dealt.get(node) ?? []).filter(each => wanted.includes(each.kind) && !setsVariableOf(node, each, spec))
    const onePerKind = own.filter((each, index) => own.findLastIndex(({ kind }) => kind === each.kind) === index)
    return onePerKind.reduce(withDifference, node)
  })
}

/**
 * Returns the alternatives of the variation `cache`, unless the file has chosen those settings or the release
 * lacks them.
 */
function otherCaches(spec: Testnet['spec']): Difference[] {
  const { cache } = withPresetVariations(spec.variations ?? {}, presetVariations(spec), spec)
  if (!cache || !hasAlternatives(cache)) return []
  const { since, oneOf } = cache
  if (since && spec.groups.some(group => isOlder(group.client?.version, since))) return []
  return Object.entries(oneOf).map(([value, { client }]) => ({
    kind: 'cache',
    value,
    client: { ...(client as object) },
  }))
}

/** Returns whether the Testnet or the node's Compose service sets a variable that the difference would set. */
function setsVariableOf({ name, client }: NodeSpec, difference: Difference, { groups }: Testnet['spec']): boolean {
  const { variables = [] } = groups.flatMap(({ nodes = [] }) => nodes).find(node => node.name === name) ?? {}
  return Object.keys(valueAt(difference.client, ['env']) ?? {}).some(
    variable => client?.settings.env[variable] !== undefined || variables.includes(variable),
  )
}

function withDifference(node: NodeSpec, { kind, value, client }: Difference): NodeSpec {
  if (!node.client) return node
  const settings = overrideClient(node.client.settings, client) as ClientSettings
  return { ...node, client: { ...node.client, settings }, differences: { ...node.differences, [names[kind]]: value } }
}
