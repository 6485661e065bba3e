// The targets of the faults, and the figures before, during and after them.
import type { Verdict } from '../../../api/results/verdict.ts'
import { PHASES_NOTE, phaseTable, targetTexts } from '../phase-table.ts'
import { element, textElement } from './markup.ts'
import { note, section } from './sections.ts'

export function phasesSection(verdict: Verdict): string {
  const [head = [], ...rows] = phaseTable(verdict, true)
  return section(
    'Before, during and after',
    element('ul', {}, ...targetTexts(verdict).map(text => textElement('li', {}, text))),
    element(
      'table',
      { class: 'phases' },
      element('thead', {}, element('tr', {}, ...head.map(cell => textElement('th', { scope: 'col' }, cell)))),
      element(
        'tbody',
        {},
        ...rows.map(([title = '', ...cells]) =>
          element(
            'tr',
            {},
            textElement('th', { scope: 'row' }, title),
            ...cells.map(cell => textElement('td', {}, cell)),
          ),
        ),
      ),
    ),
    ...(verdict.targets.length > 0 ? [note(PHASES_NOTE)] : []),
  )
}
