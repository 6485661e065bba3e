// Measures how late timers fire, which shows that the event loop or the machine was busy.

const TICK_MS = 500
/** Ticks that count, so that a status shows the last five seconds. */
const TICKS = 10

export class Lateness {
  readonly #late: number[] = []
  readonly #now: () => number
  readonly #whenRunning: (handle: () => void) => unknown
  /** Undefined once it has stopped. */
  #timer: NodeJS.Timeout | undefined
  #due = 0

  /** `now` runs forward, in milliseconds. Where the node is another process, `whenRunning` waits until that has had CPU time too. */
  constructor(now: () => number, whenRunning: (handle: () => void) => unknown = handle => handle()) {
    this.#now = now
    this.#whenRunning = whenRunning
    this.#wait()
  }

  /** Milliseconds by which a timer fired late at worst in the last seconds; one that is overdue now counts too. */
  get worstMs(): number {
    return Math.max(0, this.#now() - this.#due, ...this.#late)
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
  }

  #wait(): void {
    this.#due = this.#now() + TICK_MS
    this.#timer = setTimeout(() => this.#whenRunning(() => this.#tick()), TICK_MS).unref()
  }

  #tick(): void {
    this.#late.push(Math.max(0, this.#now() - this.#due))
    if (this.#late.length > TICKS) this.#late.shift()
    if (this.#timer) this.#wait()
  }
}
