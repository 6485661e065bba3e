// Merges the logs of nodes by time, within a limit on lines that all nodes share.

import type { LogLine } from '../../api/observing/log-line.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { required } from '../../foundation/required.ts'
import { plural } from '../../foundation/text/format.ts'

/** The merged log of all nodes has at most this many lines. */
export const MAX_MERGED_LINES = 250_000
/** A line that is longer than this counts as several. */
const USUAL_LINE_CHARS = 250
/**
 * When a log is cut, the first line of each kind ranks like a line that is this many lines away from an important
 * moment.
 */
const NEW_KIND_DISTANCE = 100
/** Lines are of one kind if their first this many characters agree, apart from words that contain a digit. */
const KIND_CHARS = 120

interface NodeLog {
  /** This is any measure of size by which the logs can be ordered before they are read. */
  readonly size: number
  read(): readonly LogLine[]
}

type RunMoments = Pick<RunRecord, 'phases' | 'exits'>

export const byTime = (a: LogLine, b: LogLine): number => a.at - b.at

/** Returns a line from Trellis itself, with the time and node of another line. */
export const noticeAt = ({ at, node }: Pick<LogLine, 'at' | 'node'>, text: string): LogLine => ({
  at,
  node,
  source: 'trellis',
  text,
})

/**
 * Returns the lines of all logs, sorted by time. Each node gets an equal share of the limit, and larger logs get what
 * smaller ones leave unused.
 */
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

/**
 * Leaves out the lines of earlier runs, each given as `[start, end]`. The report points out the kinds of lines that are
 * new since the first fault, and would miss those that the faults of an earlier run had already caused.
 */
export const withoutRuns = (lines: readonly LogLine[], runs: readonly (readonly number[])[]): LogLine[] =>
  keepLines(lines, ({ at }) => !runs.some(([from = 0, to = 0]) => from <= at && at <= to), 'an earlier experiment ran')

/** Returns the lines for which `isKept` holds. Each gap gets a line that says how many were left out, and why. */
function keepLines(
  lines: readonly LogLine[],
  isKept: (line: LogLine, index: number) => boolean,
  why: string,
): LogLine[] {
  const kept: LogLine[] = []
  let gap: { readonly first: LogLine; count: number } | undefined
  const closeGap = (): void => {
    if (gap) kept.push(noticeAt(gap.first, `${plural(gap.count, 'line')} left out here: ${why}`))
    gap = undefined
  }
  for (const [index, line] of lines.entries()) {
    if (isKept(line, index)) {
      closeGap()
      kept.push(line)
    } else {
      gap ??= { first: line, count: 0 }
      gap.count++
    }
  }
  closeGap()
  return kept
}

const weight = ({ text }: LogLine): number => Math.max(1, text.length / USUAL_LINE_CHARS)
const weightOf = (lines: readonly LogLine[]): number => lines.reduce((sum, line) => sum + weight(line), 0)

/**
 * Cuts a log to its share. It keeps the first line of each kind, and the lines nearest to the ends of the log, the
 * phases of the run and the node's exits.
 */
function cutTo(share: number, lines: readonly LogLine[], run: RunMoments | undefined): LogLine[] {
  const ownNode = required(lines[0], 'the first line').node
  const exits = run?.exits?.filter(({ node }) => node === ownNode) ?? []
  const ranked = withDistances([...(run?.phases ?? []), ...exits], lines)
  const kinds = new Set<string>()
  for (const entry of ranked) {
    const kind = entry.line.text.slice(0, KIND_CHARS).replace(/\b\w*\d\w*/g, '')
    if (!kinds.has(kind)) entry.distance = Math.min(entry.distance, NEW_KIND_DISTANCE)
    kinds.add(kind)
  }
  const kept = new Set<number>()
  let left = share
  for (const { line, index } of ranked.sort((a, b) => a.distance - b.distance)) {
    left -= weight(line)
    if (left < 0) break
    kept.add(index)
  }
  return keepLines(lines, (_, index) => kept.has(index), 'the log is too long')
}

/** Returns each line with its distance, in lines, from the nearest moment or the nearer end of the log. */
function withDistances(moments: readonly { readonly at: number }[], lines: readonly LogLine[]) {
  const ahead = moments.map(({ at }) => at).sort((a, b) => b - a)
  const isMomentBefore = (at: number): boolean => {
    const moment = ahead.at(-1)
    return moment !== undefined && moment < at
  }
  let last = 0
  const entries = lines.map((line, index) => {
    for (; isMomentBefore(line.at); ahead.pop()) last = index
    return { line, index, distance: index - last }
  })
  let next = lines.length - 1
  for (const entry of entries.toReversed()) {
    if (entry.distance === 0) next = entry.index
    entry.distance = Math.min(entry.distance, next - entry.index)
  }
  return entries
}
