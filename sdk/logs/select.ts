// Selects the lines that `trellis logs` shows, on this machine and in a cluster.
import { type LogLine, marksGap } from '../../api/observing/log-line.ts'

export interface LogSelection {
  readonly source: LogLine['source'] | 'all'
  /** At most this many lines of each node are shown. */
  readonly tail?: number | undefined
  /** Returns the time of the first line to show, given the current time on the testnet's clock. */
  readonly since?: ((now: number) => number) | undefined
}

/** A gap concerns all sources. */
export const isFromSource = (line: LogLine, { source }: LogSelection): boolean =>
  source === 'all' || line.source === source || marksGap(line)

/** Returns the chosen lines of one node. */
export function selectLines(lines: readonly LogLine[], selection: LogSelection, now: number): LogLine[] {
  const from = selection.since?.(now) ?? 0
  const chosen = lines.filter(line => line.at >= from && isFromSource(line, selection))
  return chosen.slice(Math.max(0, chosen.length - (selection.tail ?? chosen.length)))
}

/** Tells whether the end of a log has all the chosen lines, so that the rest need not be read. */
export const hasAllChosen = (end: readonly LogLine[], selection: LogSelection, now: number): boolean =>
  selectLines(end, selection, now).length === selection.tail ||
  (end[0] !== undefined && end[0].at < (selection.since?.(now) ?? 0))
