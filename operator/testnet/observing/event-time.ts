// Reads the time of a Kubernetes event, which may be in any of several fields.
import type { Event } from '../../runtime/resource.ts'

/** Returns when the event last occurred, in milliseconds since the epoch, or 0 if it does not say. */
export const eventTime = ({ series, eventTime: first, deprecatedLastTimestamp, metadata }: Event): number =>
  Date.parse(series?.lastObservedTime ?? deprecatedLastTimestamp ?? first ?? metadata.creationTimestamp ?? '') || 0
