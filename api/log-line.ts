// A line of a node's log, in the one form in which all three worlds deliver it.

export interface LogLine {
  /** When it was written, in milliseconds on the clock of the run's record. */
  readonly at: number
  readonly node: string
  /** `client`: the program under test wrote it, which may be our own node. `trellis`: its sidecar or supervisor did. */
  readonly source: 'client' | 'trellis'
  /** Without the line break and without colour codes. */
  readonly text: string
}
