const KEPT_CHARS = 64 * 1_024
/** Longer than any key. */
const EDGE_CHARS = 4 * 1_024

/** Keeps the end of an output of any length. */
export class OutputTail {
  #text = ''
  #isCut = false

  add(text: string): void {
    this.#text += text
    if (this.#text.length <= 2 * KEPT_CHARS) return
    this.#text = this.#text.slice(-KEPT_CHARS)
    this.#isCut = true
  }

  /** After a cut it begins with a whole line where it can, because half of a key would not be recognized as one. */
  get text(): string {
    const lineEnd = this.#isCut ? this.#text.slice(0, EDGE_CHARS).indexOf('\n') : -1
    return this.#text.slice(lineEnd + 1)
  }
}
