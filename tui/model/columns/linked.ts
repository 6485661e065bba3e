// The columns for linked testnets, which are the chains of one run, and for the transfers over their bridges.
import type { RouteProgress } from '../../../api/testnet/bridge.ts'
import { glyphs } from '../../../foundation/text/theme.ts'
import { activeFaultsText, transferCounts } from '../../../sdk/watch/linked.ts'
import type { LinkedTestnetRow } from '../../../sdk/watch/picture.ts'
import { testnetNameOf, type WatchState } from '../../../sdk/watch/state.ts'
import { type ListColumn, numberColumn } from './column.ts'

export const linkedColumns = ({ testnet, picture }: WatchState): ListColumn<LinkedTestnetRow>[] => [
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
    isRightAligned: true,
    cell: ({ figures }) => (figures ? `${figures.ready}/${figures.nodes}` : '-'),
  },
  numberColumn('HEIGHT', 0, ({ figures }) => figures?.height?.max ?? null),
  numberColumn('FINAL', 2, ({ figures }) => figures?.finalized ?? null),
  {
    title: 'FAULTS',
    priority: 0,
    minWidth: 10,
    cell: ({ key }) => activeFaultsText(testnetNameOf(key), picture?.experiments ?? []),
    tone: () => 'warn',
  },
]

export const routeColumns: readonly ListColumn<RouteProgress>[] = [
  { title: 'BRIDGE', priority: 0, cell: ({ bridge, from, to }) => `${bridge}: ${from} → ${to}` },
  ...transferCounts.map(count => numberColumn<RouteProgress>(count.toUpperCase(), 0, route => route[count])),
  { title: '', priority: 0, cell: ({ isStale }) => (isStale ? 'stale' : ''), tone: () => 'warn' },
]
