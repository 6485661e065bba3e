// Reads a pod's log piece by piece, although a request can only begin at a whole second. Pure.

export class LogCursor {
  /** The last line that was taken, with the kubelet's time, and how often it came in a row. */
  #last: { readonly line: string; readonly times: number } | undefined

  /** The parameters of the next request. */
  get query(): Readonly<Record<string, string>> {
    const at = this.#last ? Date.parse(this.#last.line.split(' ', 1)[0]!) : 0
    return { timestamps: 'true', sinceTime: new Date(Math.floor(at / 1_000) * 1_000).toISOString() }
  }

  /** Returns the new whole lines in the answer, without their times. @throws Error when some may be missing */
  take(log: string): string {
    const lines = log.split('\n').slice(0, -1)
    if (lines.length === 0) return ''
    const known = this.#last ? lines.indexOf(this.#last.line) : 0
    if (known < 0)
      throw new Error("the kubelet has rotated its log; print less, or raise the kubelet's containerLogMaxSize")
    const fresh = lines.slice(known + (this.#last?.times ?? 0))
    const line = lines.at(-1)!
    this.#last = { line, times: lines.length - lines.indexOf(line) }
    return fresh.map(each => `${each.slice(each.indexOf(' ') + 1)}\n`).join('')
  }
}
