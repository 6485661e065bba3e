const USUAL_MAX_CHARS = 128 * 1_024
/** After a cut, the end of the first line is searched within this many characters, which is more than any key has. */
const EDGE_CHARS = 4 * 1_024

/** Keeps the end of an output of any length. */
export class OutputTail {
  readonly #maxChars: number
  #text = ''
  #isCut = false

  /** Whenever the text exceeds `maxChars`, only the last half of that many characters stays. */
  constructor(maxChars = USUAL_MAX_CHARS) {
    this.#maxChars = maxChars
  }

  add(text: string): void {
    this.#text += text
    if (this.#text.length <= this.#maxChars) return
    this.#text = this.#text.slice(-this.#maxChars / 2)
    this.#isCut = true
  }

  clear(): void {
    this.#text = ''
    this.#isCut = false
  }

  get isCut(): boolean {
    return this.#isCut
  }

  /**
   * Returns the kept output. After a cut it begins with a whole line if possible, because redaction would not recognize
   * half of a key.
   */
  get text(): string {
    const lineEnd = this.#isCut ? this.#text.slice(0, EDGE_CHARS).indexOf('\n') : -1
    return this.#text.slice(lineEnd + 1)
  }
}
