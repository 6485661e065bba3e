// The table of a node's peers, which the view of the node and its details both show.
import { age } from '../../foundation/text/format.ts'
import { glyphs } from '../../foundation/text/theme.ts'
import { widthOf } from '../../foundation/text/width.ts'
import type { NodeDetail } from '../../sdk/watch/picture.ts'
import type { CellRow } from './cells.ts'
import { MARKED_LAG } from './columns/nodes.ts'
import type { DashboardState } from './state.ts'

const MAX_NAME_WIDTH = 32

/** Returns a header and a row for each peer of the open node, or one row that says why the peers are unknown. */
export function peerRows({ detail, picture }: DashboardState, now: number): CellRow[] {
  if (!detail) return [[{ text: 'asking', tone: 'dim' }]]
  if (detail.peersError !== '') return [[{ text: `${glyphs.warn} ${detail.peersError}`, tone: 'warn' }]]
  const nameWidth = Math.min(MAX_NAME_WIDTH, Math.max(4, ...detail.peers.map(peer => widthOf(nameOf(peer)))))
  const columns = [
    { text: 'NAME', width: nameWidth + 2 },
    { text: 'DIRECTION', width: 10 },
    { text: 'SCORE', width: 7, isRightAligned: true },
    { text: 'LATENCY', width: 9, isRightAligned: true },
    { text: 'HEIGHT', width: 8, isRightAligned: true },
    { text: 'CONNECTED', width: 11, isRightAligned: true },
    { text: '  ADDRESS' },
  ]
  const highest = picture?.report.height?.max ?? 0
  // The height that a peer reports itself is newer than the one that this node last received from it.
  const heights = new Map(picture?.nodes.map(({ name, height }) => [name, height]))
  const rows = detail.peers.map((peer): CellRow => {
    const height = heights.get(peer.name) ?? peer.head?.height ?? null
    const isBehind = height !== null && highest - height >= MARKED_LAG
    const cells: CellRow = [
      { text: nameOf(peer) },
      { text: peer.direction === 'inbound' ? '← inbound' : '→ outbound' },
      { text: peer.score.toFixed(1), tone: peer.score < 0 ? 'warn' : undefined },
      { text: peer.latencyMs === null ? '-' : `${Math.round(peer.latencyMs)} ms` },
      { text: String(height ?? '-'), tone: isBehind ? 'warn' : undefined },
      { text: age(now - peer.connectedAt) },
      { text: `  ${peer.reachable === false ? 'NAT ' : ''}${peer.address}`, tone: 'dim' },
    ]
    return cells.map((cell, index) => ({ ...columns[index], ...cell }))
  })
  return [columns.map(column => ({ ...column, tone: 'dim' })), ...rows]
}

const nameOf = ({ name, id }: NodeDetail['peers'][number]): string => name || id.slice(-12)
