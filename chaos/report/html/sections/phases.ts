// The section with the targets of the faults, and with the figures before, during and after the faults.

import { h } from 'preact'
import type { Verdict } from '../../../../api/results/verdict.ts'
import { PHASES_NOTE, phaseTable, targetTexts } from '../../phase-table.ts'
import { Note, ReportTable, Section, TextList } from './elements.ts'

export const PhasesSection = ({ verdict }: { verdict: Verdict }) =>
  h(
    Section,
    { title: 'Before, during and after' },
    h(TextList, { texts: targetTexts(verdict) }),
    h(ReportTable, { class: 'phases', rows: phaseTable(verdict, true), hasRowHeadings: true }),
    verdict.targets.length > 0 && h(Note, null, PHASES_NOTE),
  )
