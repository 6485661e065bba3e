// The times in which a node answered but had no new block, so that a halt does not look like a growing chain.

import { span } from '../../../foundation/text/format.ts'
import type { RunHistory } from '../../history/history.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import type { TimeAxis } from './axes.ts'
import { freeParts, ROW, type Stretch } from './head-run.ts'
import { element, textElement } from './markup.ts'

/** A shorter wait is usual. Where blocks come by chance, one gap in 400 is as long as six intervals. */
const MIN_STALL = { intervals: 6, ms: 3_000 }
/** Largest width of a letter of the label. */
const LETTER = 8

export interface Stall extends TimeSpan {
  readonly height: number
}

export function stallsByNode({ record, began, ended }: RunHistory): ReadonlyMap<string, readonly Stall[]> {
  const leastMs = Math.max(MIN_STALL.ms, MIN_STALL.intervals * record.testnet.blockIntervalMs)
  const byNode = Map.groupBy(record.samples, ({ node }) => node)
  return new Map(
    byNode.entries().map(([node, samples]) => {
      const waits: { from: number; to: number; height: number }[] = []
      for (const [index, { at, status }] of samples.entries()) {
        if (!status || at < began) continue
        const last = waits.at(-1)
        // As in the node's bar, its last sample holds until the end.
        const to = index === samples.length - 1 ? Math.max(at, ended) : at
        if (last && samples[index - 1]?.status?.head.hash === status.head.hash) last.to = to
        else waits.push({ from: at, to: at, height: status.head.height })
      }
      return [node, waits.filter(({ from, to }) => to - from >= leastMs)] as const
    }),
  )
}

const stallText = ({ from, to, height }: Stall): string => `stayed at height ${height} for ${span(to - from)}`

/** Hollows out the node's bar. */
export function stallMark(stall: Stall, node: string, y: number, { x }: TimeAxis): string {
  const box = { x: x(stall.from), y: y + 2.5, width: x(stall.to) - x(stall.from), height: ROW - 5 }
  return element('rect', { class: 'stall', ...box }, textElement('title', {}, `${node} ${stallText(stall)}`))
}

/** Says what the hollow means, if its widest free part has room. */
export function stallLabel(stall: Stall, y: number, { x }: TimeAxis, taken: readonly Stretch[]): string {
  const parts = freeParts([x(stall.from), x(stall.to)], taken)
  const [left, right] = parts.sort((a, b) => b[1] - b[0] - (a[1] - a[0]))[0] ?? [0, 0]
  const label = [stallText(stall), 'no new block'].find(({ length }) => length * LETTER <= right - left)
  const place = { x: (left + right) / 2, y: y + 13, 'text-anchor': 'middle' }
  return label ? textElement('text', { class: 'name', ...place }, label) : ''
}
