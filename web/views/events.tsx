// Recent events of nodes and experiments, the newest first.
import { utcTimeText } from '../../foundation/text/format.ts'
import { condensed, type EventLine } from '../../sdk/watch/event-text.ts'
import { Card } from './elements.tsx'

const SHOWN_EVENTS = 50

export const EventsCard = ({ events }: { events: readonly EventLine[] }) => (
  <Card id="events" title="Events" beside={<span class="note">UTC</span>}>
    {events.length === 0 && <p class="note">None yet. Faults, reorgs and lost peers are listed here.</p>}
    <ol class="scrolling">
      {condensed(events)
        .slice(0, SHOWN_EVENTS)
        .map(({ at, node, tone, text }) => (
          <li key={`${at} ${node} ${text}`}>
            <span class="soft">{utcTimeText(at)}</span>
            <span>
              <b>{node}</b> <span class={tone}>{text}</span>
            </span>
          </li>
        ))}
    </ol>
  </Card>
)
