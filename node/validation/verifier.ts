// Verifies signatures in short slices between the other events of the node. When many wait, as during a sync, threads help.
import type { SignatureJob } from '../chain/types.ts'
import { isSigned } from './signature.ts'
import { type SignatureThread, signatureThreads } from './signature-thread.ts'

/** Signatures of each queue in one turn of the event loop, or in one message to a thread: about 3 ms. */
const SLICE_JOBS = 50
/** Slices that a thread gets ahead, so that it stays busy during a long turn of the event loop. */
const SLICES_PER_THREAD = 8
/** The main thread verifies fewer waiting signatures sooner than a thread starts. */
const MIN_JOBS_FOR_THREADS = 512
/** Batches up to this size come first: they are headers and votes, which other nodes wait for. */
const URGENT_JOBS = 4

interface Batch {
  readonly resolve: (isValid: boolean) => void
  /** Signatures that are not known to be valid yet. */
  open: number
  isForged: boolean
}

interface Slice {
  readonly batch: Batch
  readonly jobs: readonly SignatureJob[]
}

/** The limits of the importer and of gossip bound its queues. */
export class Verifier {
  readonly #threads: readonly SignatureThread[]
  readonly #urgent: Slice[] = []
  readonly #bulk: Slice[] = []
  #waitingJobs = 0

  constructor(threads: readonly SignatureThread[] = signatureThreads()) {
    this.#threads = threads
  }

  /**
   * True when every signature is valid. After an invalid one the rest is skipped. Each result is an event of its own, so that
   * one caller has acted on it before the next continues.
   */
  verify(jobs: readonly SignatureJob[]): Promise<boolean> {
    if (jobs.length === 0) return Promise.resolve(true)
    return new Promise(resolve => {
      const batch = { resolve, open: jobs.length, isForged: false }
      const queue = jobs.length <= URGENT_JOBS ? this.#urgent : this.#bulk
      for (let at = 0; at < jobs.length; at += SLICE_JOBS) queue.push({ batch, jobs: jobs.slice(at, at + SLICE_JOBS) })
      if (this.#waitingJobs === 0) setImmediate(() => this.#work())
      this.#waitingJobs += jobs.length
    })
  }

  #work(): void {
    for (const thread of this.#threads) this.#feed(thread)
    // Some of both, so that a flood of small batches does not stop the import of blocks.
    for (const queue of [this.#urgent, this.#bulk]) {
      for (let done = 0; done < SLICE_JOBS; ) {
        const slice = this.#take(queue)
        if (slice === undefined) break
        settle(slice, slice.jobs.every(isSigned))
        done += slice.jobs.length
      }
    }
    if (this.#waitingJobs > 0) setImmediate(() => this.#work())
  }

  #feed(thread: SignatureThread): void {
    // A sync adds one block for each that was executed, so after its start few signatures wait at a time.
    if (thread.pending === 0 && this.#waitingJobs < (thread.isRunning ? SLICE_JOBS : MIN_JOBS_FOR_THREADS)) return
    while (thread.pending < SLICES_PER_THREAD) {
      const slice = this.#take(this.#bulk)
      if (slice === undefined) return
      void thread.verify(slice.jobs).then(isValid => settle(slice, isValid))
    }
  }

  #take(queue: Slice[]): Slice | undefined {
    for (let slice = queue.shift(); slice; slice = queue.shift()) {
      this.#waitingJobs -= slice.jobs.length
      if (!slice.batch.isForged) return slice
    }
    return undefined
  }
}

function settle({ batch, jobs }: Slice, isValid: boolean): void {
  if (isValid) batch.open -= jobs.length
  else batch.isForged = true
  if (batch.isForged || batch.open === 0) setImmediate(batch.resolve, !batch.isForged)
}
