// Recent events, the newest first.

import { utcTimeText } from '../../foundation/text/format.ts'
import { padEnd } from '../../foundation/text/width.ts'
import type { EventLine } from '../../sdk/watch/event-text.ts'
import { line, type ScreenLine } from './line.ts'

export function eventLines(events: readonly EventLine[], height: number): ScreenLine[] {
  if (events.length === 0)
    return [line(['dim', ' none yet: faults, reorgs, lost peers and synced nodes are shown here'])]
  const shown = events.slice(0, Math.max(0, height))
  const names = Math.min(24, Math.max(0, ...shown.map(({ node }) => node.length)))
  return shown.map(({ at, node, tone, text }) =>
    line(['dim', ` ${utcTimeText(at)} `], [undefined, `${padEnd(node, names)} `], [tone, text]),
  )
}
