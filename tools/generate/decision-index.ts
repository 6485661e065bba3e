// Writes the index of the design decisions, docs/adr/README.md.

import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const folder = join(import.meta.dirname, '../../docs/adr')

/** The headings of the index in reading order, each with the numbers of its ADRs. */
const subjects: Record<string, readonly number[]> = {
  Foundations: [1, 2, 3],
  'The built-in node': [4, 5, 6, 7, 8],
  'Observing and the verdict': [9, 10, 11, 12, 13, 14, 15],
  Faults: [16, 17, 18, 19, 20, 21, 22],
  Clients: [23, 24, 25, 26],
  'Containers and attached nodes': [27, 28],
  Kubernetes: [29, 30, 31],
  'The search and suites': [32, 33],
  'User interfaces': [34],
  'Tests and releases': [35, 36],
}

interface Decision {
  readonly file: string
  readonly number: number
  readonly title: string
  /** The sentence below the title. */
  readonly summary: string
}

function readDecision(file: string): Decision {
  const text = readFileSync(join(folder, file), 'utf8')
  const [, number, title, summary] = /^# (\d+)\. (.+)\n\n([^#\n].*)/.exec(text) ?? []
  if (!title || !summary)
    throw new Error(`docs/adr/${file} must begin with a title such as "# 12. The workload", and a line that sums it up`)
  return { file, number: Number(number), title, summary }
}

/**
 * Returns docs/adr/README.md, from the title and the summary of each ADR.
 * @throws An `Error` if an ADR lacks one of these, or is listed under no subject.
 */
export function decisionIndex(): string {
  const decisions = globSync('[0-9]*.md', { cwd: folder }).sort().map(readDecision)
  const listed = Object.values(subjects).flat()
  const unlisted = decisions.find(({ number }) => !listed.includes(number))
  if (unlisted) throw new Error(`add docs/adr/${unlisted.file} to a subject in tools/generate/decision-index.ts`)

  const sections = Object.entries(subjects).map(([subject, numbers]) => {
    const lines = decisions
      .filter(({ number }) => numbers.includes(number))
      .map(({ file, number, title, summary }) => `- [${number}. ${title}](${file}): ${summary}`)
    return `## ${subject}\n\n${lines.join('\n')}\n`
  })
  return `# Design decisions (ADRs)

Each architecture decision record (ADR) explains why one part of Trellis is as it is today. It states the problem and the decisions, and says what was measured and what was rejected.
When a decision changes, its ADR is edited, and git has the history.

Read [the architecture](../architecture.md) first. You can then read the ADRs in order, or only the one about the part that you want to change.

${sections.join('\n')}`
}
