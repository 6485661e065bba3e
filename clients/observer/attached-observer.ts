// Observes an *attached* node, which somebody else has started. No supervisor reports when it ends, so that is inferred
// from its API.
import { pause } from '../../foundation/async/pause.ts'
import { Lateness } from '../../runtime/observe/lateness.ts'
import { NodeObserver, type NodeObserverParts } from './node-observer.ts'

/**
 * A running node answers within this time. A slower one is taken for silent, but shows up again in the next samples.
 */
const ANSWERS_WITHIN_MS = 1_500
/** The node gets this time to fall silent, because a command may return before the node has ended. */
const SILENT_WITHIN_MS = 5_000
const RETRY_MS = 100

export class AttachedObserver {
  readonly observer: NodeObserver
  readonly #lateness = new Lateness(() => performance.now())

  /** Begins to ask the node immediately. */
  constructor(parts: Pick<NodeObserverParts, 'config' | 'createApi' | 'log' | 'node'>) {
    this.observer = new NodeObserver({
      ...parts,
      onGone: () => this.beginAgain(),
      lagMs: () => this.#lateness.worstMs,
    })
    void this.observer.start()
  }

  /**
   * Waits for the effect of a command that should have ended the node (`hasEnded`) or paused it. Returns false if the
   * node still answers.
   */
  async confirmSilence(hasEnded: boolean): Promise<boolean> {
    // The node's last answer is expired first, so that samples taken during this wait do not show it as new.
    if (!hasEnded) this.observer.watch.expire()
    // An end needs two unanswered requests in a row. It makes the observer forget the node, which later answers cannot
    // undo, so one lost request must not count.
    const answers = async (): Promise<boolean> =>
      (await this.#isAnswering()) || (hasEnded && (await this.#isAnswering()))
    for (const deadline = Date.now() + SILENT_WITHIN_MS; await answers(); await pause(RETRY_MS))
      if (Date.now() >= deadline) return false
    if (hasEnded) this.beginAgain()
    else this.observer.watch.expire()
    return true
  }

  stop(): void {
    this.observer.stop()
    this.#lateness.stop()
  }

  async #isAnswering(): Promise<boolean> {
    const head = this.observer.api.head().catch(() => undefined)
    return (await Promise.race([head, pause(ANSWERS_WITHIN_MS)])) !== undefined
  }

  /** Forgets what the node has said, because it has ended. */
  beginAgain(): void {
    this.observer.reset()
    void this.observer.start()
  }
}
