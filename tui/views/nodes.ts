// The table of `trellis nodes`: one line per node.
import type { NodeRow } from '../model/node-rows.ts'
import { glyphs, type Paint, type Style } from '../theme.ts'
import { type Column, formatTable } from './table.ts'

const marks: Readonly<Record<NodeRow['state'], readonly [string, Style]>> = {
  ready: [glyphs.good, 'good'],
  'not-joined': [glyphs.idle, 'dim'],
  pending: [glyphs.idle, 'accent'],
  starting: [glyphs.idle, 'accent'],
  unable: [glyphs.bad, 'bad'],
  waiting: [glyphs.warn, 'warn'],
  silent: [glyphs.warn, 'warn'],
  paused: [glyphs.paused, 'warn'],
  killed: [glyphs.idle, 'dim'],
  stopped: [glyphs.idle, 'dim'],
  failed: [glyphs.bad, 'bad'],
}

export interface StateLabel {
  /** Distinguishes states without colour. */
  readonly glyph: string
  readonly tone: Style
  readonly text: string
  readonly reason: string
}

/** A node's state for display. A node that joins later shows when, instead. */
export function stateLabel({ state, reason }: Pick<NodeRow, 'state' | 'reason'>): StateLabel {
  const [glyph, tone] = marks[state]
  return state === 'not-joined' ? { glyph, tone, text: reason, reason: '' } : { glyph, tone, text: state, reason }
}

export function nodeTable(rows: readonly NodeRow[], options: { wide: boolean; columns: number; paint: Paint }): string {
  const number = (value: number | null): string => (value === null ? '-' : String(value))
  const columns: Column<NodeRow>[] = [
    { title: 'NAME', cell: row => row.name },
    { title: 'ROLE', cell: row => (row.reachable === false ? `${row.role} (NAT)` : row.role) },
    { title: 'REGION', cell: row => row.region },
    {
      title: 'STATE',
      cell: row => `${stateLabel(row).glyph} ${stateLabel(row).text}`,
      paint: (row, text) => options.paint(stateLabel(row).tone, text),
    },
    { title: 'HEIGHT', cell: row => number(row.height), right: true },
    { title: 'HEAD', cell: row => row.head?.slice(0, 10) ?? '-' },
    { title: 'FINALIZED', cell: row => number(row.finalized), right: true },
    {
      title: 'PEERS IN+OUT',
      cell: row => (row.inbound === null ? '-' : `${row.inbound}+${row.outbound}`),
      right: true,
    },
    { title: 'POOL', cell: row => number(row.pool), right: true },
    {
      title: 'REORGS',
      cell: row => (row.reorgs ? `${row.reorgs} (max ${row.deepestReorg})` : number(row.reorgs)),
      right: true,
    },
    { title: 'RESTARTS', cell: row => String(row.restarts), right: true },
    { title: 'PROCESS', cell: processOf, wide: true },
    { title: 'URL', cell: row => row.url, wide: true },
    { title: 'PEER ID', cell: row => row.peerId, wide: true },
    { title: 'REASON', cell: row => stateLabel(row).reason },
  ]
  const anyReason = rows.some(row => stateLabel(row).reason !== '')
  return formatTable(rows, anyReason ? columns : columns.filter(column => column.title !== 'REASON'), options)
}

/** The pid on this machine, the pod and its machine in a cluster. */
const processOf = ({ pid, pod, machine }: NodeRow): string =>
  pid !== null ? String(pid) : pod === '' ? '-' : machine === '' ? pod : `${pod} on ${machine}`
