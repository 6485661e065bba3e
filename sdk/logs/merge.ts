// Merges the logs of nodes by time, within a bound that they share. Pure.
import type { LogLine } from '../../api/observing/log-line.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { plural } from '../../foundation/text/format.ts'

/** The bound for all nodes together. */
export const MAX_MERGED_LINES = 250_000
/** A longer line counts as several. */
const USUAL_LINE_CHARS = 250
/** In a log that is cut, the first line of a kind is worth as much as one that is so many lines from an important moment. */
const NEW_KIND_DISTANCE = 100
/** Lines are of one kind if they agree in so many characters, without the words that have a digit. */
const KIND_CHARS = 120

interface NodeLog {
  /** Any measure by which the logs can be ordered before they are read. */
  readonly size: number
  read(): readonly LogLine[]
}

type RunMoments = Pick<RunRecord, 'phases' | 'exits'>

export const byTime = (a: LogLine, b: LogLine): number => a.at - b.at

/** Returns a line of Trellis at the time and node of another. */
export const noticeAt = ({ at, node }: Pick<LogLine, 'at' | 'node'>, text: string): LogLine => ({
  at,
  node,
  source: 'trellis',
  text,
})

/** Returns the lines of all logs by time. Each node gets an equal share of the bound, and the larger logs get what the smaller leave. */
export function mergeLogs(logs: readonly NodeLog[], run?: RunMoments, maxLines = MAX_MERGED_LINES): LogLine[] {
  let left = maxLines
  const kept = logs
    .toSorted((a, b) => a.size - b.size)
    .map((log, index) => {
      const all = log.read()
      const share = left / (logs.length - index)
      const lines = weightOf(all) <= share ? all : cutTo(share, all, run)
      left -= Math.min(share, weightOf(lines))
      return lines
    })
  return kept.flat().sort(byTime)
}

/** Leaves out the lines of earlier runs, each from its start to its end. Their faults would make the lines of this run look familiar. */
export const withoutRuns = (lines: readonly LogLine[], runs: readonly (readonly number[])[]): LogLine[] =>
  keepLines(lines, ({ at }) => !runs.some(([from = 0, to = 0]) => from <= at && at <= to), 'an earlier experiment ran')

/** Returns the lines for which `isKept` holds, and one for each gap that says how many were left out, and why. */
function keepLines(
  lines: readonly LogLine[],
  isKept: (line: LogLine, index: number) => boolean,
  why: string,
): LogLine[] {
  const kept: LogLine[] = []
  for (let index = 0; index < lines.length; index++) {
    const from = index
    while (index < lines.length && !isKept(lines[index]!, index)) index++
    if (index > from) kept.push(noticeAt(lines[from]!, `${plural(index - from, 'line')} left out here: ${why}`))
    if (index < lines.length) kept.push(lines[index]!)
  }
  return kept
}

const weight = ({ text }: LogLine): number => Math.max(1, text.length / USUAL_LINE_CHARS)
const weightOf = (lines: readonly LogLine[]): number => lines.reduce((sum, line) => sum + weight(line), 0)

/** Keeps the first line of each kind, and those nearest to the ends of the log, to the phases of the run, and to the node's exits. */
function cutTo(share: number, lines: readonly LogLine[], run: RunMoments | undefined): LogLine[] {
  const exits = run?.exits?.filter(({ node }) => node === lines[0]!.node) ?? []
  const distances = distancesFrom([...(run?.phases ?? []), ...exits], lines)
  const kinds = new Set<string>()
  for (const [index, { text }] of lines.entries()) {
    const kind = text.slice(0, KIND_CHARS).replace(/\b\w*\d\w*/g, '')
    if (!kinds.has(kind)) distances[index] = Math.min(distances[index]!, NEW_KIND_DISTANCE)
    kinds.add(kind)
  }
  const kept = new Set<number>()
  let left = share
  for (const index of [...lines.keys()].sort((a, b) => distances[a]! - distances[b]!)) {
    left -= weight(lines[index]!)
    if (left < 0) break
    kept.add(index)
  }
  return keepLines(lines, (_, index) => kept.has(index), 'the log is too long')
}

/** Returns for each line how many lines away the nearest of the moments is, or the nearer end. */
function distancesFrom(moments: readonly { readonly at: number }[], lines: readonly LogLine[]): number[] {
  const ahead = moments.map(({ at }) => at).sort((a, b) => b - a)
  let last = 0
  const distances = lines.map(({ at }, index) => {
    for (; ahead.length > 0 && ahead.at(-1)! < at; ahead.pop()) last = index
    return index - last
  })
  let next = lines.length - 1
  for (let index = next; index >= 0; index--) {
    if (distances[index] === 0) next = index
    distances[index] = Math.min(distances[index]!, next - index)
  }
  return distances
}
