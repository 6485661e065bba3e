// Parses the text lines of a verdict into sections, for the dashboard and the web page. A line is either the title of a
// section, or `OUTCOME: TITLE: VALUE` (chaos/report/formats/status-lines.ts).

import type { FindingOutcome } from '../../chaos/report/outcome.ts'
import { required } from '../../foundation/required.ts'

export interface VerdictLine {
  readonly outcome: FindingOutcome | 'remark'
  /** A remark has only a title. */
  readonly title: string
  readonly value: string
}

/** A group of findings, or the remarks. */
export interface VerdictSection {
  readonly title: string
  /** This is the worst outcome of the section's lines. */
  readonly outcome: VerdictLine['outcome']
  readonly lines: readonly VerdictLine[]
}

/** The worst outcome comes first. */
const outcomes = ['failed', 'unknown', 'passed', 'remark'] as const

/** Returns the sections. Those that need attention come first, because a screen may have no room for all. */
export function verdictSections(texts: readonly string[]): VerdictSection[] {
  const sections: { title: string; lines: VerdictLine[] }[] = []
  for (const text of texts) {
    const [word, title = '', ...value] = text.split(': ')
    const outcome = outcomes.find(each => each === word)
    if (!outcome) {
      sections.push({ title: text, lines: [] })
      continue
    }
    if (sections.length === 0) sections.push({ title: 'Findings', lines: [] })
    const { lines } = required(sections.at(-1), 'the last section')
    if (outcome === 'remark') lines.push({ outcome, title: [title, ...value].join(': '), value: '' })
    else lines.push({ outcome, title, value: value.join(': ') })
  }
  const worstOf = (lines: readonly VerdictLine[]) =>
    outcomes.find(outcome => lines.some(line => line.outcome === outcome)) ?? 'remark'
  return sections
    .map(section => ({ ...section, outcome: worstOf(section.lines) }))
    .sort((a, b) => outcomes.indexOf(a.outcome) - outcomes.indexOf(b.outcome))
}
