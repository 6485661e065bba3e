// Simulates how the sidecar of another project's client reports events: late, without the sender, and with whatever
// time the header has.
import { type NodeEvent, UNKNOWN_SENDER } from '../../api/observing/observation.ts'

export interface SimulatedClient {
  /** Whether its events come only when the sidecar polls it, once a second. */
  readonly isPolled: boolean
  /** The time in a header: that of its `production`, of the `template` made after the parent, or of a `skewed` clock. */
  readonly stamps: 'production' | 'template' | 'skewed'
  /** Which blocks name their producer. */
  readonly names: 'all' | 'some' | 'none'
}

const POLL_EVERY_MS = 1_000

/** Returns when the sidecar of the node with this index learns of an event, and what it reports; undefined when it never does. */
export function asClientEvent(
  { isPolled, names }: SimulatedClient,
  index: number,
  event: NodeEvent,
): NodeEvent | undefined {
  if (event.kind === 'mesh') return undefined
  const offsetMs = 137 * index
  const at = isPolled ? Math.ceil((event.at - offsetMs) / POLL_EVERY_MS) * POLL_EVERY_MS + offsetMs : event.at
  if (event.kind !== 'block' && event.kind !== 'head') return { ...event, at }
  const producer = names === 'all' || (names === 'some' && event.hash < 'c') ? event.producer : ''
  if (event.kind === 'head') return { ...event, at, producer }
  const delayMs = event.delayMs + at - (event.receivedAt ?? event.at)
  return { ...event, at, receivedAt: at, delayMs, producer, from: UNKNOWN_SENDER }
}
