// The share of the workload's answers that the judge could call neither right nor wrong.
import type { Finding } from '../../../api/results/verdict.ts'
import type { Row } from '../row.ts'

const MAX_PERCENT = 5

export interface AnswerCount {
  readonly run: string
  readonly finding: Finding['id']
  readonly all: number
  readonly unjudged: number
}

/** Counts the answers of the findings that say how many they could not judge. */
export function countAnswers(run: string, findings: readonly Finding[]): AnswerCount[] {
  return findings.flatMap(({ id, figures: { right = 0, wrong = 0, cannotTell } }) =>
    cannotTell === undefined ? [] : { run, finding: id, all: right + wrong + cannotTell, unjudged: cannotTell },
  )
}

const percentOf = (counts: readonly AnswerCount[]): number =>
  (100 * counts.reduce((sum, { unjudged }) => sum + unjudged, 0)) / counts.reduce((sum, { all }) => sum + all, 0)

/** Returns a row for each finding, because the many lookups would hide the reads. It names each run that is above the aim. */
export function unjudgedRows(title: string, counts: readonly AnswerCount[], say: (line: string) => void): Row[] {
  for (const { run, finding, all, unjudged } of counts.filter(count => percentOf([count]) > MAX_PERCENT))
    say(`${run}: \`${finding}\` could not judge ${unjudged} of ${all} answers`)
  return [...Map.groupBy(counts, ({ finding }) => finding)].map(([finding, same]) => ({
    name: `${title}: answers that \`${finding}\` could not judge`,
    value: percentOf(same),
    unit: '%',
    aim: `<= ${MAX_PERCENT} %`,
  }))
}
