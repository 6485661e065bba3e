// Finds the panic or fatal error with which Go has ended a process. Go prints the stack of one goroutine or of all
// after it, and those push it out of any short tail of the output.

import { GO_FATAL_ERROR } from '../text/alarm-patterns.ts'

/** These are the forms of the lines among the stacks: a heading, a call, its file, a register, or an empty line. */
const STACK_LINE = /^(?:goroutine \d+ |created by |\.\.\..*elided|\S+\(.*\)$|\t|\w{1,7} +0x[\da-f]+$|$)/
/**
 * Go adds a few remarks to the stacks, and a wrapper may report the exit. More lines show that the program went on, so
 * the crash was that of a helper which shares its output.
 */
const MAX_OTHER_LINES = 20

/** Reads the output of a process line by line, and keeps the first line of a crash while only stacks follow it. */
export class GoCrash {
  #line: string | undefined
  #otherLines = 0

  read(written: string): void {
    // A terminal ends each line with a carriage return too.
    const line = written.trimEnd()
    if (line.startsWith('panic: ') || GO_FATAL_ERROR.test(line)) {
      // One crash can have several such lines, and then the first is its cause.
      if (this.#line === undefined || this.#otherLines > 0) this.#line = line
      this.#otherLines = 0
    } else if (!STACK_LINE.test(line) && ++this.#otherLines > MAX_OTHER_LINES) this.#line = undefined
  }

  /** Returns the tail of the output, with the first line of the crash before it if there is one. */
  before(tail: string): string {
    return this.#line === undefined ? tail : `${this.#line}\n${tail}`
  }
}
