/** A value for stdout, and notes for stderr. */
export interface WithNotes<T> {
  readonly value: T
  /** Sentences: what is wrong, and the fix. */
  readonly notes: readonly string[]
}
