// Trellis' own folder in a node's data. Small programs import this, so it loads no schemas.

/**
 * The folder in a node's data with the faults in force and the files of the tracer. No fault acts on it, and a wipe
 * keeps it.
 */
export const HOST_FOLDER = '.trellis-host'
/** The entries of that folder that a saved copy of a container's data keeps, because they stay valid elsewhere. */
export const PORTABLE_HOST_FILES = {
  initialData: 'initial',
  initialNote: 'initial-saved',
  finishedTask: 'finished',
  timeJumps: 'time-jumps.json',
  version: 'version.json',
}
