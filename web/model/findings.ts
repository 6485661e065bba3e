// The findings of an experiment, from the lines of its progress on this machine or of its status in a cluster. Pure.

export interface FindingLine {
  readonly outcome: 'failed' | 'warning' | 'open' | 'passed'
  readonly title: string
  readonly value: string
}

/** The marks with which lines begin, in the order in which the page lists them. */
const marks: readonly (readonly [FindingLine['outcome'], RegExp])[] = [
  ['failed', /^(✗|failed:) /],
  ['warning', /^(▲|warning:) /],
  ['open', /^(○|not measured:) /],
  ['passed', /^(✔|passed:) /],
]

/** Returns what needs attention first. */
export function orderedFindings(lines: readonly string[]): FindingLine[] {
  const findings = lines.map((line): FindingLine => {
    const [outcome, mark] = marks.find(([, mark]) => mark.test(line)) ?? ['open', '']
    const [title = '', ...value] = line.replace(mark, '').split(': ')
    return { outcome, title, value: value.join(': ') }
  })
  return marks.flatMap(([wanted]) => findings.filter(({ outcome }) => outcome === wanted))
}
