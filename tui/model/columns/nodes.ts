// Defines the columns of the dashboard's node table. On a narrow screen, the column with the greatest `priority` is
// left out first. A *tone* is a meaning, such as `warn`, to which the theme gives a colour.

import type { Branch } from '../../../api/observing/branch.ts'
import type { Style } from '../../../foundation/text/theme.ts'
import { stateLabel } from '../../../sdk/model/state-label.ts'
import { branchByNode } from '../../../sdk/watch/branches.ts'
import type { WatchedNode } from '../../../sdk/watch/picture.ts'
import { branchTone } from '../../theme.ts'
import { type ListColumn, numberColumn } from './column.ts'

export interface NodeLine extends WatchedNode {
  /** The node is this many blocks behind the highest head. It is null if the node does not answer. */
  readonly lag: number | null
  /** The node follows the branch of this name. It is empty if the node does not answer. */
  readonly branch: string
  /** A branch has a tone only while other nodes follow a rival branch. */
  readonly branchTone: Style | undefined
}

/** Adds to each node its lag and its branch, which depend on the other nodes. */
export function nodeLines(nodes: readonly WatchedNode[], branches: readonly Branch[]): NodeLine[] {
  const branchOf = branchByNode(branches)
  const highest = nodes.reduce((most, { height }) => Math.max(most, height ?? 0), 0)
  return nodes.map(node => {
    const branch = branchOf.get(node.name)
    const lag = node.height === null ? null : highest - node.height
    return { ...node, lag, branch: branch?.name ?? '', branchTone: branch?.colour ? branchTone(branch) : undefined }
  })
}

const numberText = (value: number | null): string => (value === null ? '-' : String(value))
const peersOf = ({ inbound, outbound }: NodeLine): number | null =>
  inbound === null ? null : inbound + (outbound ?? 0)

/** A node that is this many blocks behind is marked. A smaller lag is normal while a block spreads. */
export const MARKED_LAG = 3
const isLagging = ({ lag }: NodeLine): boolean => lag !== null && lag >= MARKED_LAG

export const nodeColumns: readonly ListColumn<NodeLine>[] = [
  { title: 'NAME', priority: 0, maxWidth: 32, cell: node => node.name },
  {
    title: 'STATE',
    priority: 1,
    maxWidth: 32,
    cell: node => `${stateLabel(node).glyph} ${stateLabel(node).text}`,
    tone: node => stateLabel(node).tone,
    sortBy: node => node.state,
  },
  numberColumn('HEIGHT', 0, node => node.height),
  numberColumn('LAG', 2, node => node.lag, {
    cell: node => (isLagging(node) ? `▲ ${node.lag}` : numberText(node.lag)),
    tone: node => (isLagging(node) ? 'warn' : undefined),
  }),
  { title: 'BRANCH', priority: 1, cell: node => node.branch || '-', tone: node => node.branchTone },
  { title: 'HEAD', priority: 3, cell: node => node.head?.slice(0, 8) ?? '-', tone: node => node.branchTone },
  numberColumn('PEERS', 3, peersOf, { tone: node => (peersOf(node) === 0 ? 'warn' : undefined) }),
  numberColumn('MESH', 5, node => node.mesh),
  numberColumn('FINAL', 4, node => node.finalized),
  { title: 'ROLE', priority: 6, cell: node => node.role },
  { title: 'REGION', priority: 7, cell: node => node.region },
  numberColumn('RESTARTS', 8, node => node.restarts),
  numberColumn('REORGS', 9, node => node.reorgs, {
    cell: node => (node.reorgs ? `${node.reorgs} (max ${node.deepestReorg})` : numberText(node.reorgs)),
  }),
  numberColumn('POOL', 10, node => node.pool),
  { title: 'REASON', priority: 11, maxWidth: 48, minWidth: 16, cell: node => stateLabel(node).reason },
]
