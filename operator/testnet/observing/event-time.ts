// When an event last occurred.
import type { Event } from '../../runtime/resource.ts'

/** Milliseconds since the epoch. */
export const eventTime = ({ series, eventTime: first, deprecatedLastTimestamp, metadata }: Event): number =>
  Date.parse(series?.lastObservedTime ?? deprecatedLastTimestamp ?? first ?? metadata.creationTimestamp ?? '') || 0
