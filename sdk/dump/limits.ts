// Bounds of an archive of `trellis dump`. The archive lists what was left out.

/** The end of each log file, as the last lines matter most. */
export const MAX_DUMPED_LOG_BYTES = 1024 * 1024
/** Any other file. */
export const MAX_FILE_BYTES = 4 * 1024 * 1024
/** All files together, before they are compressed. */
export const MAX_TOTAL_BYTES = 256 * 1024 * 1024
/** Nodes whose files are kept; nodes.json lists all. */
export const MAX_DUMPED_NODES = 256
/** Objects of one kind of a cluster. */
export const MAX_OBJECTS = 2_000
/** Nodes asked at a time. */
export const MAX_AT_ONCE = 16
/** A node that takes longer to answer counts as silent. */
export const DUMP_ANSWER_WITHIN_MS = 10_000
/** Notes about what is missing or was cut. */
export const MAX_NOTES = 2_000
