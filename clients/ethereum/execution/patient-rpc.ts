// Repeats each call until the execution client answers it. The chain cannot skip a call, and a timeout says nothing
// about a block: the client may be starting, or a fault may have paused both processes.
import type { z } from 'zod'
import { pause } from '../../../foundation/async/pause.ts'
import { steadyNow } from '../../../runtime/clock.ts'
import { ETHEREUM_ANSWER_WITHIN_MS, EthereumError, type EthereumRpc } from '../rpc.ts'

const RETRY_MS = 200
/** The engine API allows a call this much time (execution-apis, engine/paris.md). */
const FAILED_AFTER_MS = 8_000
/**
 * The node gives up after this time, because blocks and votes queue up behind a call. A client that hangs must also not
 * go unnoticed just because it recovers.
 */
const GIVE_UP_AFTER_MS = { starting: 120_000, running: 16_000 }

/** An error that the client gives this many times in a row counts as its answer. */
const MAX_ERRORS = 5

interface Call {
  readonly method: string
  readonly since: number
  error: string
}

export class PatientRpc {
  readonly #rpc: EthereumRpc
  readonly #signal: AbortSignal
  readonly #giveUp: (reason: string) => never
  readonly #isSlowed: () => boolean
  readonly #waiting = new Set<Call>()
  #phase: keyof typeof GIVE_UP_AFTER_MS = 'starting'

  constructor(rpc: EthereumRpc, signal: AbortSignal, giveUp: (reason: string) => never, isSlowed = () => false) {
    this.#rpc = rpc
    this.#signal = signal
    this.#giveUp = giveUp
    this.#isSlowed = isSlowed
  }

  /** Notes that the client has started. From now on it has less time for each call. */
  started(): void {
    this.#phase = 'running'
  }

  /** Describes the oldest open call if it has waited for too long. */
  silence(startTimeoutMs: number): string | undefined {
    const afterMs = this.#phase === 'starting' ? startTimeoutMs : FAILED_AFTER_MS
    const [oldest] = this.#waiting
    return oldest && steadyNow() - oldest.since > afterMs ? describe(oldest) : undefined
  }

  /** Makes a call without which the node cannot work. @throws the reason of the signal once it has aborted */
  ask<S extends z.ZodType>(schema: S, method: string, ...params: readonly unknown[]): Promise<z.infer<S>> {
    return this.#repeat(method, () => this.#rpc.ask(schema, method, ...params))
  }

  /** Works like `ask`, but resolves with an error that the client keeps answering with. */
  attempt<S extends z.ZodType>(
    schema: S,
    method: string,
    ...params: readonly unknown[]
  ): Promise<z.infer<S> | EthereumError> {
    let errors = 0
    return this.#repeat(method, () =>
      this.#rpc.ask(schema, method, ...params).catch(error => {
        errors = error instanceof EthereumError ? errors + 1 : 0
        if (errors < MAX_ERRORS) throw error
        return new EthereumError(`answers ${method} with an error: ${error.message}`)
      }),
    )
  }

  /** Calls `send` until it resolves. Once GIVE_UP_AFTER_MS has passed, it calls `giveUp`, which ends the process. */
  async #repeat<T>(method: string, send: () => Promise<T>): Promise<T> {
    const call: Call = { method, since: steadyNow(), error: 'no answer yet' }
    this.#waiting.add(call)
    try {
      let waitedMs = 0
      while (waitedMs < GIVE_UP_AFTER_MS[this.#phase]) {
        this.#signal.throwIfAborted()
        const sentAt = steadyNow()
        try {
          return await send()
        } catch (error) {
          call.error = (error as Error).message
        }
        // A try counts for at most its timeout, so that a pause of this process adds little. It does not count at all
        // while a fault slows the client.
        if (!this.#isSlowed()) waitedMs += Math.min(steadyNow() - sentAt, ETHEREUM_ANSWER_WITHIN_MS) + RETRY_MS
        await pause(RETRY_MS, this.#signal)
      }
      return this.#giveUp(describe(call))
    } finally {
      this.#waiting.delete(call)
    }
  }
}

const describe = ({ method, error }: Call): string => `does not answer ${method}: ${error}`
