// Formats the table of `trellis nodes`, with one line for each node.

import type { Endpoints } from '../../api/access.ts'
import type { Paint } from '../../foundation/text/theme.ts'
import type { NodeRow } from '../../sdk/model/node-rows.ts'
import { stateLabel } from '../../sdk/model/state-label.ts'
import { type Column, formatTable } from './table.ts'

type Row = NodeRow & { readonly endpoints: Endpoints }

export function nodeTable(rows: readonly Row[], options: { wide: boolean; columns: number; paint: Paint }): string {
  const number = (value: number | null): string => (value === null ? '-' : String(value))
  // Clients get a column for each endpoint. The built-in node has only the API of Trellis, which the column `URL`
  // shows.
  const ofClients = ({ endpoints }: Row): string[] =>
    endpoints.rpc === endpoints.trellis ? [] : Object.keys(endpoints).filter(name => name !== 'trellis')
  const columns: Column<Row>[] = [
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
    ...[...new Set(rows.flatMap(ofClients))].map(
      (name): Column<Row> => ({ title: name.toUpperCase(), cell: row => row.endpoints[name] ?? '-', wide: true }),
    ),
    { title: 'PEER ID', cell: row => row.peerId, wide: true },
    { title: 'REASON', cell: row => stateLabel(row).reason },
  ]
  const anyReason = rows.some(row => stateLabel(row).reason !== '')
  return formatTable(rows, anyReason ? columns : columns.filter(column => column.title !== 'REASON'), options)
}

/** Returns the pid of a node on this machine, or its pod and Kubernetes node in a cluster. */
function processOf({ pid, pod, machine }: NodeRow): string {
  if (pid !== null) return String(pid)
  if (pod === '') return '-'
  return machine === '' ? pod : `${pod} on ${machine}`
}
