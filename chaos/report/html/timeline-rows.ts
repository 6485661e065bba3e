// A row of the timeline. The report draws a few for paper, and its script (web/report) draws those that the reader looks at.

import { utcTimeText } from '../../../foundation/text/format.ts'
import type { Severity } from '../../../foundation/text/log-message.ts'
import { offset } from './axes.ts'
import { element, escaped, textElement } from './markup.ts'

/** An entry as a tuple, which keeps the file small. The node is empty for what concerns the whole testnet. */
export type TimelineRow = readonly [at: number, node: string, kind: string, level: Severity, isNew: 0 | 1, text: string]

/** What the report gives its script, as JSON in gzip and base64. */
export interface TimelineData {
  /** The times at both ends of the chart of heads, and that of the first fault. */
  readonly from: number
  readonly to: number
  readonly zero: number
  /** The index of the row at which the timeline opens. */
  readonly opening: number
  /** The index that the first of these rows has among all. */
  readonly first: number
  readonly rows: readonly TimelineRow[]
}

/** The checkboxes of the timeline, with the kinds of their entries. All other kinds belong to `other events`. */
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

export const rowHtml = ([at, node, kind, level, isNew, text]: TimelineRow, zero: number): string =>
  element(
    'div',
    { class: `entry is-${kind} is-${level}` },
    textElement('span', {}, utcTimeText(at)),
    textElement('span', { class: 'since' }, offset(at, zero)),
    textElement('span', {}, node),
    textElement('span', { class: 'kind' }, kind),
    element('span', { class: 'text' }, isNew ? '<mark>new</mark> ' : '', escaped(text)),
  )
