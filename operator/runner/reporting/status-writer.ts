// Writes the runner's part of the experiment's status, one write at a time. A status that equals the last written one
// is skipped.

import { pause } from '../../../foundation/async/pause.ts'
import { experiments } from '../../chaos/stored-experiment.ts'
import type { ObjectName } from '../../runtime/resource.ts'
import type { Writer } from '../../runtime/writer.ts'
import { withRetry } from '../with-retry.ts'
import type { RunnerStatus } from './outcome.ts'

/** Writes are at least this far apart, so that many short faults do not cause many writes. */
const MIN_INTERVAL_MS = 500
const LAST_WITHIN_MS = 30_000

export class StatusWriter {
  readonly #writer: Writer
  readonly #name: ObjectName & { readonly uid?: string | undefined }
  readonly #signal: AbortSignal
  readonly #onProblem: (error: unknown) => void
  #wanted: RunnerStatus | undefined
  #lastWritten = ''
  #writing: Promise<void> | undefined
  #over = false

  constructor(
    writer: Writer,
    name: ObjectName & { readonly uid?: string | undefined },
    options: { readonly signal: AbortSignal; readonly onProblem: (error: unknown) => void },
  ) {
    this.#writer = writer
    this.#name = name
    this.#signal = options.signal
    this.#onProblem = options.onProblem
  }

  /** Writes the status as soon as possible. A failed write is made up for with the next change. */
  say(status: RunnerStatus): void {
    this.#wanted = status
    this.#writing ??= this.#writeUntilCurrent().finally(() => {
      this.#writing = undefined
    })
  }

  /** Writes the final status. @throws the last error of the API server */
  async end(status: RunnerStatus): Promise<void> {
    this.#over = true
    await this.#writing
    await withRetry(LAST_WITHIN_MS, this.#signal, () => this.#write(status))
  }

  async #writeUntilCurrent(): Promise<void> {
    while (!this.#over && this.#wanted && JSON.stringify(this.#wanted) !== this.#lastWritten) {
      const status = this.#wanted
      const text = JSON.stringify(status)
      try {
        await this.#write(status)
        this.#lastWritten = text
      } catch (error) {
        this.#onProblem(error)
        return
      }
      await pause(MIN_INTERVAL_MS)
    }
  }

  async #write(status: RunnerStatus): Promise<void> {
    const { namespace, name, uid } = this.#name
    await this.#writer.applyStatus(experiments, { metadata: { namespace, name, uid }, status }, this.#signal)
  }
}
