// The columns of the lists of experiments and of the library.
import { glyphs, type Style } from '../../foundation/text/theme.ts'
import type { LibraryEntry, WatchedExperiment } from '../../sdk/watch/picture.ts'
import type { ListColumn } from './columns.ts'

export const experimentColumns: readonly ListColumn<WatchedExperiment>[] = [
  { title: 'NAME', priority: 0, max: 40, cell: row => row.name },
  { title: 'PHASE', priority: 0, cell: row => markOf(row).join(' '), tone: row => toneOf(row) },
  { title: 'FAULTS', priority: 1, max: 60, min: 12, cell: row => row.faults.map(({ name }) => name).join(', ') },
  { title: 'MESSAGE', priority: 2, max: 80, min: 16, cell: row => row.message },
]

export const libraryColumns: readonly ListColumn<LibraryEntry>[] = [
  { title: 'NAME', priority: 0, max: 40, cell: row => row.name },
  { title: 'WHAT IT DOES', priority: 1, max: 160, min: 30, cell: row => row.summary },
  { title: 'FAULTS', priority: 2, max: 40, min: 16, cell: row => row.faults },
]

function markOf({ phase, over }: WatchedExperiment): [string, string] {
  const word = phase.toLowerCase()
  if (word === 'passed') return [glyphs.good, phase]
  if (word === 'failed') return [glyphs.bad, phase]
  return [over || word === 'pending' ? glyphs.idle : glyphs.warn, phase]
}

function toneOf(row: WatchedExperiment): Style {
  const [glyph] = markOf(row)
  return glyph === glyphs.good ? 'good' : glyph === glyphs.bad ? 'bad' : glyph === glyphs.warn ? 'warn' : 'dim'
}
