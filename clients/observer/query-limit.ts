/** This is the time limit for one request to a client. A request that exceeds it causes the event `timeout`. */
export const QUERY_WITHIN_MS = 3_000
