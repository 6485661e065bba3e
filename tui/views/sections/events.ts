import { utcTimeText } from '../../../foundation/text/format.ts'
import { widthOf } from '../../../foundation/text/width.ts'
import type { EventLine } from '../../../sdk/watch/event-text.ts'
import { renderRows } from '../../components/row.ts'

/** The texts of the events are aligned after names up to this width. A longer name shifts only its own line. */
const MAX_ALIGNED_NAME_WIDTH = 24

interface EventRowsProps {
  readonly events: readonly EventLine[]
  readonly maxRows: number
}

/** Shows the time, the node and the text of the first events in the list. */
export function EventRows({ events, maxRows }: EventRowsProps) {
  if (events.length === 0)
    return renderRows([[{ tone: 'dim', text: 'none yet: faults, reorgs, lost peers and synced nodes are shown here' }]])
  const shown = events.slice(0, Math.max(0, maxRows))
  const nameWidth = Math.min(MAX_ALIGNED_NAME_WIDTH, Math.max(0, ...shown.map(({ node }) => widthOf(node))))
  return renderRows(
    shown.map(({ at, node, tone, text }) => {
      const time = utcTimeText(at)
      return [
        { text: time, tone: 'dim', width: time.length + 1 },
        { text: node, width: Math.max(nameWidth, widthOf(node)) + 1 },
        { text, tone },
      ]
    }),
  )
}
