// The times in which a node answered but had no new block, so that a halt does not look like a growing chain.

import { span } from '../../../foundation/format.ts'
import type { RunHistory } from '../../history/history.ts'
import type { TimeSpan } from '../../model/connectivity.ts'
import type { TimeAxis } from './axes.ts'
import { NAME_WIDTH, ROW } from './head-run.ts'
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

/** Hollows out the node's bar, and says so if there is room beside the name of a branch. */
export function stallMark({ from, to, height }: Stall, node: string, y: number, { x }: TimeAxis): string {
  const box = { x: x(from), y: y + 2.5, width: x(to) - x(from), height: ROW - 5 }
  const labels = [`stayed at height ${height} for ${span(to - from)}`, 'no new block']
  const label = labels.find(({ length }) => length * LETTER + NAME_WIDTH <= box.width)
  const place = { x: box.x + (box.width + NAME_WIDTH) / 2, y: y + 13, 'text-anchor': 'middle' }
  return (
    element('rect', { class: 'stall', ...box }, textElement('title', {}, `${node} ${labels[0]}`)) +
    (label ? textElement('text', { class: 'name', ...place }, label) : '')
  )
}
