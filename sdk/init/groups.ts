// Puts the nodes of a chain into the fewest groups that can say all that differs between them. Pure.
import { nodeNameFor } from '../../testnet/selected.ts'
import type { ChainDraft } from './draft.ts'
import type { StudiedNode } from './findings.ts'
import type { NodeSelection } from './source.ts'

/** The limit of `weight`. */
const MAX_WEIGHT = 1_000_000
/** Stands in for a label that the user has yet to give to a pod. */
const UNSET_LABEL = 'node'

export interface DraftGroup {
  readonly name: string
  readonly role: 'validator' | 'full'
  /** Absent where all validators weigh the same. */
  readonly weight: number | undefined
  readonly nodes: readonly [StudiedNode, ...StudiedNode[]]
  /** For pods: the labels that select these and no others. */
  readonly labels?: Readonly<Record<string, string>>
}

/** `others`: the members of the source that are no nodes of this chain. No group gets the name of a member. */
export function groupNodes(
  { nodes, validators }: ChainDraft,
  selection: NodeSelection,
  others: readonly Pick<StudiedNode, 'name' | 'labels'>[],
): DraftGroup[] {
  const taken = new Set([...nodes, ...others].map(({ name }) => name))
  // A selection cannot part the replicas of a service.
  const firstOf = (node: StudiedNode): StudiedNode => nodes.find(({ service }) => service === node.service) ?? node
  const byRole = Object.groupBy(nodes, node => (validators.value.includes(firstOf(node).name) ? 'validator' : 'full'))
  return (['validator', 'full'] as const).flatMap(role => {
    const own = byRole[role] ?? []
    const weightOf = role === 'validator' ? weightsOf(own) : () => undefined
    const settingsOf = (node: StudiedNode) => ({ role, weight: weightOf(firstOf(node)) })
    // A node with a URL has its own port and scheme.
    const placeOf = ({ port, url }: StudiedNode) => selection.kind !== 'urls' && [port, url?.startsWith('https')]
    const alike = [...Map.groupBy(own, node => JSON.stringify([settingsOf(node), placeOf(node)])).values()]
    const selected = alike.flatMap<{ some: StudiedNode[]; labels?: Record<string, string> }>(some =>
      selection.kind === 'pods' ? selectPods(some, [...nodes, ...others], selection.labels) : { some },
    )
    return selected.flatMap(({ some: [first, ...rest], labels }) => {
      const name = nodeNameFor(role === 'full' ? 'full' : 'validators', taken)
      taken.add(name)
      return first ? { name, ...settingsOf(first), nodes: [first, ...rest] as const, ...(labels && { labels }) } : []
    })
  })
}

/** Returns the weight that each validator gets in the file. A run reads the exact ones from the chain. */
function weightsOf(validators: readonly StudiedNode[]): (node: StudiedNode) => number | undefined {
  const weights = validators.map(({ weight = 0 }) => weight)
  if (weights.includes(0) || new Set(weights).size === 1) return () => undefined
  const scale = Math.min(1, MAX_WEIGHT / Math.max(...weights))
  return ({ weight = 0 }) => Math.max(1, Math.round(weight * scale))
}

/** Adds to the user's labels one that only these pods have. Failing that, each pod is selected by a label of its own. */
function selectPods(
  some: StudiedNode[],
  all: readonly Pick<StudiedNode, 'labels'>[],
  given: Readonly<Record<string, string>>,
): { some: StudiedNode[]; labels: Record<string, string> }[] {
  if (some.length === all.length) return [{ some, labels: given }]
  const isExact = ([key, value]: [string, string]): boolean =>
    // A label with a hash changes with the next rollout.
    !key.endsWith('-hash') && all.every(pod => (pod.labels?.[key] === value) === some.includes(pod as StudiedNode))
  const label = Object.entries(some[0]?.labels ?? {}).find(isExact)
  if (label) return [{ some, labels: { ...given, [label[0]]: label[1] } }]
  if (some.length > 1) return some.flatMap(pod => selectPods([pod], all, given))
  return [{ some, labels: { ...given, [UNSET_LABEL]: some[0]?.name ?? '' } }]
}
