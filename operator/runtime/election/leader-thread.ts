// Runs the operator's leader election (`Leader`) in a worker thread with its own connections. Planning a testnet keeps
// the main thread busy for a time that grows with the testnet, and the renewal of the lease must not wait for that.

import { once } from 'node:events'
import { extname, join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { threadChannel } from '../../../foundation/rpc/channels.ts'
import { connectRpc } from '../../../foundation/rpc/connection.ts'
import { NotLeaderError } from '../api-error.ts'
import type { LeaderNote, LeaderOptions, Leadership } from './leader.ts'

export const HEARTBEAT_MS = 1_000

/** Returns monotonic milliseconds that are the same in all threads. */
export const processClockMs = (): number => Number(process.hrtime.bigint() / 1_000_000n)

export interface LeaseWorkerInput {
  readonly options: Pick<LeaderOptions, 'lease' | 'identity' | 'times'>
  /**
   * Until when the process may write, by `processClockMs`. It is shared memory, because a busy thread reads
   * messages late.
   */
  readonly writesUntil: BigInt64Array
  /** The worker counts its heartbeats here, and the main thread resets the count to show that it does not hang. */
  readonly missedBeats: Int32Array
}

export interface LeaseListener {
  note(note: LeaderNote): void
}

/** Runs the election in a worker thread, which uses the credentials of the process. */
export class LeaderThread implements Leadership {
  readonly #options: LeaderOptions
  readonly #writesUntil = new BigInt64Array(new SharedArrayBuffer(8))
  readonly #term = new AbortController()
  readonly #elected = Promise.withResolvers<void>()
  #writes = new AbortController()
  #stop = async (): Promise<void> => {}

  constructor(options: LeaderOptions) {
    this.#options = options
  }

  get elected(): Promise<void> {
    return this.#elected.promise
  }

  get term(): AbortSignal {
    return this.#term.signal
  }

  get isLeader(): boolean {
    return !this.term.aborted && processClockMs() < Atomics.load(this.#writesUntil, 0)
  }

  check(): AbortSignal {
    if (this.isLeader) return this.#writes.signal
    throw this.#endWrites('this process does not lead')
  }

  /**
   * Starts the thread, which goes on renewing until `release`. An error in the thread is an uncaught exception of the
   * process.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { onNote, ...options } = this.#options
    const missedBeats = new Int32Array(new SharedArrayBuffer(4))
    const workerData: LeaseWorkerInput = { options, writesUntil: this.#writesUntil, missedBeats }
    const worker = new Worker(join(import.meta.dirname, `lease-worker${extname(import.meta.filename)}`), { workerData })
    const heartbeat = setInterval(() => Atomics.store(missedBeats, 0, 0), HEARTBEAT_MS)
    const served: LeaseListener = {
      note: note => {
        onNote?.(note)
        if (note.kind === 'leading') this.#elected.resolve()
        else if (note.kind === 'lapsed') this.#endWrites('the lease was not renewed in time')
        else if (note.kind === 'lost') this.#endTerm('another process may lead now')
      },
    }
    const { notify, closed } = connectRpc<{ release(): void }>(threadChannel(worker), served)
    const ended = closed.then(() => {
      clearInterval(heartbeat)
      this.#endTerm('another process may lead now')
    })
    this.#stop = async () => {
      notify('release')
      await ended
    }
    const until = AbortSignal.any([signal, this.term])
    if (!until.aborted) await once(until, 'abort')
  }

  async release(): Promise<void> {
    this.#endTerm('this process released the lease')
    await this.#stop()
  }

  /** Aborts the writes in flight, and returns the error that they get. */
  #endWrites(message: string): NotLeaderError {
    const writes = this.#writes
    const error = new NotLeaderError(message)
    this.#writes = new AbortController()
    writes.abort(error)
    return error
  }

  /** Ends this process's leadership permanently, and aborts the writes in flight. */
  #endTerm(message: string): void {
    this.#term.abort(new NotLeaderError(message))
    this.#endWrites(message)
  }
}
