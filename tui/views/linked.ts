// The testnets that belong together, and the transfers between them.
import type { RouteProgress } from '../../api/testnet/bridge.ts'
import { glyphs } from '../../foundation/text/theme.ts'
import { activeFaultsText, latestRoutes, transferCounts } from '../../sdk/watch/linked.ts'
import type { LinkedTestnetRow } from '../../sdk/watch/picture.ts'
import { testnetNameOf, type WatchState } from '../../sdk/watch/state.ts'
import { type ListColumn, numberColumn } from '../model/columns.ts'
import { rule, type ScreenLine } from './line.ts'
import { tableLines } from './table.ts'

const routeColumns: ListColumn<RouteProgress>[] = [
  { title: 'BRIDGE', priority: 0, cell: ({ bridge, from, to }) => `${bridge}: ${from} → ${to}` },
  ...transferCounts.map(count => numberColumn<RouteProgress>(count.toUpperCase(), 0, route => route[count])),
  { title: '', priority: 0, cell: ({ isStale }) => (isStale ? 'stale' : ''), tone: () => 'warn' },
]

/** Returns at most `height` lines, but always a title. The testnets come first. A testnet that is alone has no lines. */
export function linkedLines({ linked, testnet, picture }: WatchState, width: number, height: number): ScreenLine[] {
  if (linked.length === 0) return []
  const experiments = picture?.experiments ?? []
  const columns: ListColumn<LinkedTestnetRow>[] = [
    {
      title: 'TESTNET',
      priority: 0,
      cell: ({ key }) => testnetNameOf(key),
      tone: ({ key }) => (key === testnet ? 'accent' : undefined),
    },
    { title: 'STATE', priority: 0, cell: ({ tone, state }) => `${glyphs[tone]} ${state}`, tone: ({ tone }) => tone },
    {
      title: 'READY',
      priority: 1,
      right: true,
      cell: ({ figures }) => (figures ? `${figures.ready}/${figures.nodes}` : '-'),
    },
    numberColumn('HEIGHT', 0, ({ figures }) => figures?.height?.max ?? null),
    numberColumn('FINAL', 2, ({ figures }) => figures?.finalized ?? null),
    {
      title: 'FAULTS',
      priority: 0,
      min: 10,
      cell: ({ key }) => activeFaultsText(testnetNameOf(key), experiments),
      tone: () => 'warn',
    },
  ]
  const table = <Row>(rows: readonly Row[], columns: ListColumn<Row>[], room: number): ScreenLine[] =>
    rows.length > 0 && room > 1
      ? tableLines({ rows, columns, all: rows.length, id: () => '' }, undefined, width, Math.min(room, rows.length + 1))
      : []
  const routes = latestRoutes(experiments)
  const first = table(linked, columns, height - 1)
  const second = table(routes, routeColumns, height - 1 - first.length)
  const hidden = linked.length + routes.length - first.slice(1).length - second.slice(1).length
  const hint = `${hidden > 0 ? `${hidden} more; ` : ''}tab opens the next`
  return [rule(`${linked.length} testnets`, width, hint), ...first, ...second]
}
