// Puts the nodes of a chain into groups, for the Testnet that `trellis init` writes. Nodes share a group if they have
// the same role, weight and API port.
import { nodeNameFor } from '../../testnet/selected.ts'
import type { ChainDraft } from './draft.ts'
import type { StudiedNode } from './findings.ts'
import type { NodeSelection } from './source.ts'

/** A group's `weight` can be at most this. */
const MAX_WEIGHT = 1_000_000
/** This is a placeholder for a label that the user has yet to add to a pod. */
const UNSET_LABEL = 'node'

export interface DraftGroup {
  readonly name: string
  readonly role: 'validator' | 'full'
  /** This is undefined if all validators have the same weight. */
  readonly weight: number | undefined
  readonly nodes: readonly [StudiedNode, ...StudiedNode[]]
  /** For pods, these labels select the group's pods and no others. */
  readonly labels?: Readonly<Record<string, string>>
}

/**
 * Returns the groups of a chain. `others` are the services, containers or pods that are not nodes of this chain. No
 * group gets the name of one of them, or of a node.
 */
export function groupNodes(
  { nodes, validators }: ChainDraft,
  selection: NodeSelection,
  others: readonly Pick<StudiedNode, 'name' | 'labels'>[],
): DraftGroup[] {
  const taken = new Set([...nodes, ...others].map(({ name }) => name))
  // A selection cannot separate the replicas of a service, so all follow the first.
  const firstOf = (node: StudiedNode): StudiedNode => nodes.find(({ service }) => service === node.service) ?? node
  const byRole = Object.groupBy(nodes, node => (validators.value.includes(firstOf(node).name) ? 'validator' : 'full'))
  return (['validator', 'full'] as const).flatMap(role => {
    const nodesOfRole = byRole[role] ?? []
    const weightOf = role === 'validator' ? weightsOf(nodesOfRole) : () => undefined
    const settingsOf = (node: StudiedNode) => ({ role, weight: weightOf(firstOf(node)) })
    // A node with a URL has its own port and scheme.
    const placeOf = ({ port, url }: StudiedNode) => selection.kind !== 'urls' && [port, url?.startsWith('https')]
    const alike = [...Map.groupBy(nodesOfRole, node => JSON.stringify([settingsOf(node), placeOf(node)])).values()]
    const selected = alike.flatMap<{ members: StudiedNode[]; labels?: Record<string, string> }>(members =>
      selection.kind === 'pods' ? selectPods(members, [...nodes, ...others], selection.labels) : { members },
    )
    return selected.flatMap(({ members: [first, ...rest], labels }) => {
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

/**
 * Adds to the user's labels one that only these pods have. If there is none, each pod is selected by a label of its
 * own.
 */
function selectPods(
  members: StudiedNode[],
  all: readonly Pick<StudiedNode, 'labels'>[],
  userLabels: Readonly<Record<string, string>>,
): { members: StudiedNode[]; labels: Record<string, string> }[] {
  if (members.length === all.length) return [{ members, labels: userLabels }]
  const isExact = ([key, value]: [string, string]): boolean =>
    // A label with a hash changes with the next rollout.
    !key.endsWith('-hash') && all.every(pod => (pod.labels?.[key] === value) === members.includes(pod as StudiedNode))
  const label = Object.entries(members[0]?.labels ?? {}).find(isExact)
  if (label) return [{ members, labels: { ...userLabels, [label[0]]: label[1] } }]
  if (members.length > 1) return members.flatMap(pod => selectPods([pod], all, userLabels))
  return [{ members, labels: { ...userLabels, [UNSET_LABEL]: members[0]?.name ?? '' } }]
}
