// The rows of the timeline, as the report and its script (web/report) both know them. The report renders an excerpt for
// paper, and the script draws the rows that the reader looks at. This file does not import Preact, so that the script
// stays small.

import { utcTimeText } from '../../../../foundation/text/format.ts'
import type { Severity } from '../../../../foundation/text/log-message.ts'
import { timeOffsetText } from '../../charts/scale.ts'

/** An entry as a tuple, which keeps the file small. The node is empty for what concerns the whole testnet. */
export type TimelineRow = readonly [at: number, node: string, kind: string, level: Severity, isNew: 0 | 1, text: string]

/** What the report gives its script, as JSON in gzip and base64. */
export interface TimelineData {
  /** The report's chart of block heights spans the times `from` to `to`. Its labels count the seconds since `zero`. */
  readonly from: number
  readonly to: number
  readonly zero: number
  /** The timeline opens at the row with this index among all rows. */
  readonly opening: number
  /** The first of `rows` has this index among all rows. */
  readonly first: number
  readonly rows: readonly TimelineRow[]
}

/**
 * Each group is a checkbox of the timeline, with the kinds of its entries. All other kinds belong to `other events`.
 */
export const rowGroups: Readonly<Record<string, readonly string[]>> = {
  faults: ['fault', 'phase', 'change', 'boundary'],
  findings: ['finding', 'alarm', 'operation'],
  processes: ['process', 'status'],
  blocks: ['block'],
  reorgs: ['reorg', 'equivocation'],
  peers: ['peer'],
  transfers: ['transfer'],
  'logs of clients': ['log'],
  'logs of Trellis': ['trellis'],
  'other events': [],
}

const groupByKind = new Map(
  Object.entries(rowGroups).flatMap(([group, kinds]) => kinds.map(kind => [kind, group] as const)),
)
export const groupOfKind = (kind: string): string => groupByKind.get(kind) ?? 'other events'

interface TimelineCell {
  readonly text: string
  readonly className?: string
  /** This word is highlighted before the text. */
  readonly mark?: string
}

/** Returns the CSS classes and the cells of a row. */
export function layOutRow([at, node, kind, level, isNew, text]: TimelineRow, zero: number) {
  const cells: TimelineCell[] = [
    { text: utcTimeText(at) },
    { text: timeOffsetText(at, zero), className: 'since' },
    { text: node },
    { text: kind, className: 'kind' },
    { text, className: 'text', mark: isNew ? 'new' : undefined },
  ]
  return { className: `entry is-${kind} is-${level}`, cells }
}
