// Defines the columns of the dashboard's lists of experiments and of ready-made experiments. On a narrow screen, the
// column with the greatest `priority` is left out first.

import type { LibraryEntry, WatchedExperiment } from '../../../sdk/watch/picture.ts'
import { type StatusTone, statusGlyph } from '../../theme.ts'
import type { ListColumn } from './column.ts'

export const experimentColumns: readonly ListColumn<WatchedExperiment>[] = [
  { title: 'NAME', priority: 0, maxWidth: 40, cell: row => row.name },
  { title: 'PHASE', priority: 0, cell: row => `${statusGlyph(phaseTone(row))} ${row.phase}`, tone: phaseTone },
  {
    title: 'FAULTS',
    priority: 1,
    maxWidth: 60,
    minWidth: 12,
    cell: row => row.faults.map(({ name }) => name).join(', '),
  },
  { title: 'MESSAGE', priority: 2, maxWidth: 80, minWidth: 16, cell: row => row.message },
]

export const libraryColumns: readonly ListColumn<LibraryEntry>[] = [
  { title: 'NAME', priority: 0, maxWidth: 40, cell: row => row.name },
  { title: 'WHAT IT DOES', priority: 1, maxWidth: 160, minWidth: 30, cell: row => row.summary },
  { title: 'FAULTS', priority: 2, maxWidth: 40, minWidth: 16, cell: row => row.faults },
]

function phaseTone({ phase, over }: WatchedExperiment): StatusTone {
  const word = phase.toLowerCase()
  if (word === 'passed') return 'good'
  if (word === 'failed') return 'bad'
  return over || word === 'pending' ? 'dim' : 'warn'
}
