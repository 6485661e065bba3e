// The columns of the node table.

import type { Branch } from '../../api/observing/branch.ts'
import type { Style } from '../../foundation/text/theme.ts'
import { stateLabel } from '../../sdk/model/state-label.ts'
import { branchByNode } from '../../sdk/watch/branches.ts'
import type { WatchedNode } from '../../sdk/watch/picture.ts'
import { branchTone } from './branch-tone.ts'
import type { ListColumn } from './columns.ts'
import { numberColumn } from './columns.ts'

export interface NodeLine extends WatchedNode {
  /** Blocks behind the highest head; null when it does not answer. */
  readonly lag: number | null
  /** Name of its branch; empty when it does not answer. */
  readonly branch: string
  /** Undefined while nobody follows a rival of its branch. */
  readonly branchTone: Style | undefined
}

export function nodeLines(nodes: readonly WatchedNode[], branches: readonly Branch[]): NodeLine[] {
  const branchOf = branchByNode(branches)
  const top = nodes.reduce((most, { height }) => Math.max(most, height ?? 0), 0)
  return nodes.map(node => {
    const branch = branchOf.get(node.name)
    const lag = node.height === null ? null : top - node.height
    return { ...node, lag, branch: branch?.name ?? '', branchTone: branch?.colour ? branchTone(branch) : undefined }
  })
}

const number = (value: number | null): string => (value === null ? '-' : String(value))
const peersOf = ({ inbound, outbound }: NodeLine): number | null =>
  inbound === null ? null : inbound + (outbound ?? 0)
/** A node this many blocks behind is marked: fewer are normal while a block travels. */
export const MARKED_LAG = 3

export const nodeColumns: readonly ListColumn<NodeLine>[] = [
  { title: 'NAME', priority: 0, max: 32, cell: node => node.name },
  {
    title: 'STATE',
    priority: 1,
    max: 32,
    cell: node => `${stateLabel(node).glyph} ${stateLabel(node).text}`,
    tone: node => stateLabel(node).tone,
    value: node => node.state,
  },
  numberColumn('HEIGHT', 0, node => node.height),
  numberColumn('LAG', 2, node => node.lag, {
    cell: node => (node.lag !== null && node.lag >= MARKED_LAG ? `▲ ${node.lag}` : number(node.lag)),
    tone: node => (node.lag !== null && node.lag >= MARKED_LAG ? 'warn' : undefined),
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
    cell: node => (node.reorgs ? `${node.reorgs} (max ${node.deepestReorg})` : number(node.reorgs)),
  }),
  numberColumn('POOL', 10, node => node.pool),
  { title: 'REASON', priority: 11, max: 48, min: 16, cell: node => stateLabel(node).reason },
]
