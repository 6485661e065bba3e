/** A value for stdout, and notes for stderr. */
export interface WithNotes<T> {
  readonly value: T
  /** Each note is a sentence that says what is wrong, and how to fix it. */
  readonly notes: readonly string[]
}
