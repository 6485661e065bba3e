// Defines the columns of the dashboard's list of blocks. On a narrow screen, the column with the greatest `priority` is
// left out first. For `numberColumn`, that is the second argument.

import { shortHash } from '../../../api/values/hash.ts'
import { glyphs } from '../../../foundation/text/theme.ts'
import type { WatchedBlock } from '../../../sdk/watch/picture.ts'
import type { DashboardState } from '../state.ts'
import { type ListColumn, numberColumn } from './column.ts'

export function blockColumns({ blockBranches, delays }: DashboardState): ListColumn<WatchedBlock>[] {
  // A block that several branches share belongs to none of them.
  const branch = ({ heads }: WatchedBlock): string => {
    const [first, second] = blockBranches.filter(({ hash }) => heads.includes(hash))
    return second ? 'shared' : (first?.name ?? '')
  }
  // The delay is the median time that the block took to reach the nodes, in milliseconds.
  const delay = ({ hash }: WatchedBlock): number | null => median(delays.get(hash) ?? [])
  return [
    numberColumn('HEIGHT', 0, row => row.height),
    { title: 'BRANCH', priority: 0, cell: row => branch(row) || '-' },
    { title: 'BLOCK', priority: 0, cell: row => shortHash(row.hash) },
    { title: 'PARENT', priority: 5, cell: row => row.parent.slice(0, 10) },
    {
      title: 'PRODUCER',
      priority: 1,
      maxWidth: 32,
      cell: row => row.producerName ?? (row.producer.slice(0, 10) || '-'),
    },
    numberColumn('DELAY', 2, delay, { cell: row => (delay(row) === null ? '-' : `${delay(row)} ms`) }),
    numberColumn('TXS', 3, row => row.transactions),
    {
      title: 'FINAL',
      priority: 4,
      cell: row => (row.finalized ? `${glyphs.good} yes` : `${glyphs.idle} no`),
      tone: row => (row.finalized ? 'good' : 'dim'),
    },
  ]
}

/** Returns the rounded median, or null if there are no values. */
function median(values: readonly number[]): number | null {
  const middle = values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)]
  return middle === undefined ? null : Math.round(middle)
}
