// Keeps pasted text from acting as keys, which could start a fault. Ink recognizes a paste by the marks that a terminal
// puts around it (bracketed paste). That is not enough: some terminals send no marks, and the text itself may contain
// an end mark. So the guard also looks at how much input arrives at once, and how soon after a paste.
// Times are in milliseconds of a monotonic clock.
import type { UserInput } from './apply-input.ts'

/** Only this many characters of a paste are kept, which is enough for a path. */
export const MAX_PASTE_CHARS = 1_024
/** Nobody types more characters than this between two reads, so a longer read is a paste. */
const MAX_TYPED_CHARS = 256
/** Input that is read this soon after a paste belongs to that paste. */
const SAME_PASTE_MS = 100

/** Collects what Ink reports for one read of the terminal, and then decides whether it was typed or pasted. */
export class PasteGuard {
  #keyNames: string[] = []
  #pastedText: string | undefined
  #isReadPasted = false
  #lastPasteAt = Number.NEGATIVE_INFINITY

  /** Notes a read before Ink parses it. Ink reports a trailing escape later, and that still belongs to this read. */
  noteRead(length: number, now: number): void {
    const isLong = length > MAX_TYPED_CHARS
    this.#isReadPasted = isLong || now - this.#lastPasteAt < SAME_PASTE_MS
    if (isLong) this.#lastPasteAt = now
  }

  /** Adds the keys of one call of `useInput`. `text` has their characters, for the case that they were pasted. */
  addKeys(names: readonly string[], text: string): void {
    if (this.#isReadPasted) this.#keep(text)
    else this.#keyNames.push(...names)
  }

  /** Adds a paste that the terminal has marked. The rest of the same read counts as pasted too. */
  addPaste(text: string, now: number): void {
    this.#keep(text)
    this.#isReadPasted = true
    this.#lastPasteAt = now
  }

  /** Returns the input that was added since the last call. */
  flush(): UserInput[] {
    const inputs: UserInput[] = []
    if (this.#keyNames.length > 0) inputs.push({ kind: 'keys', names: this.#keyNames })
    if (this.#pastedText !== undefined) inputs.push({ kind: 'paste', text: this.#pastedText })
    this.#keyNames = []
    this.#pastedText = undefined
    return inputs
  }

  #keep(text: string): void {
    const kept = this.#pastedText ?? ''
    this.#pastedText = kept + text.slice(0, MAX_PASTE_CHARS - kept.length)
  }
}
