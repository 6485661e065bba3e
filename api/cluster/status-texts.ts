// The parts of an experiment's status that are stored as text, because `kubectl describe` prints a line for every field
// (ADR 29).
// They are the timetable of the faults and the series of the workload's traffic. This file writes and parses both.
import { plural } from '../../foundation/text/format.ts'
import { type TrafficSeries, trafficSchema, type Waits } from '../results/traffic.ts'
import type { ExperimentStatus } from './status.ts'

export interface TimetableEntry {
  readonly name: string
  readonly action: string
  readonly targets: number
  /** The earliest start of the fault and its latest end, counted from `startedAt`, such as `5s`. */
  readonly at: string
  readonly until: string
}

const TIMETABLE_LINE = /^(\S+): (\S+)(?: on ([\d,]+) nodes?)?, from (\d+(?:\.\d+)?s) until (\d+(?:\.\d+)?s)$/

/**
 * Returns the words that follow a fault, such as " on 2 nodes". A fault between testnets has no targets, and gets none.
 */
export const formatTargetCount = (targets: number): string => (targets > 0 ? ` on ${plural(targets, 'node')}` : '')

/** Returns a line of `plan.timetable`. */
export const formatTimetableEntry = ({ name, action, targets, at, until }: TimetableEntry): string =>
  `${name}: ${action}${formatTargetCount(targets)}, from ${at} until ${until}`

/** Returns the faults of a plan, without the lines that have another form. */
export const readTimetable = (plan: ExperimentStatus['plan']): TimetableEntry[] =>
  (plan?.timetable ?? []).flatMap(line => {
    const [, name, action = '', targets = '0', at = '', until = ''] = TIMETABLE_LINE.exec(line) ?? []
    return name ? { name, action, targets: Number(targets.replaceAll(',', '')), at, until } : []
  })

/** Returns the text of `status.traffic`, whose description explains its form. */
export function formatTraffic({ intervalMs, intervals }: TrafficSeries): string {
  const words = intervals.map(({ hasFault, sent, errors, included, inclusion, finality }) =>
    [Number(hasFault), sent, errors, included, formatWaits(inclusion), formatWaits(finality)].join(','),
  )
  return [`${intervalMs}ms`, ...words].join(' ')
}

/** Returns the series of a status. Returns undefined if it has none that can be read. */
export function readTraffic({ traffic }: ExperimentStatus): TrafficSeries | undefined {
  if (typeof traffic !== 'string') return undefined
  const [length = '', ...words] = traffic.split(' ')
  const intervals = words.map(word => {
    const [fault, sent, errors, included, inclusion, finality] = word.split(',')
    return {
      hasFault: fault === '1',
      sent: Number(sent),
      errors: Number(errors),
      included: Number(included),
      ...(inclusion && { inclusion: readWaits(inclusion) }),
      ...(finality && { finality: readWaits(finality) }),
    }
  })
  return trafficSchema.safeParse({ intervalMs: Number.parseInt(length, 10), intervals }).data
}

/** Returns `MEDIAN/P99` in milliseconds. A `+` marks a value that is only a lower bound. */
const formatWaits = (waits: Waits | undefined): string =>
  waits ? `${waits.medianMs}${waits.isMedianOpen ? '+' : ''}/${waits.p99Ms}${waits.isP99Open ? '+' : ''}` : ''

function readWaits(text: string): Waits {
  const [median = '', p99 = ''] = text.split('/')
  return {
    medianMs: Number.parseInt(median, 10),
    p99Ms: Number.parseInt(p99, 10),
    ...(median.endsWith('+') && { isMedianOpen: true }),
    ...(p99.endsWith('+') && { isP99Open: true }),
  }
}
