/** The time limit for one request to a client. One that it ends is the event `timeout`. */
export const QUERY_WITHIN_MS = 3_000
