// Verifies signatures in short slices between the other events of the node. When many wait, as during a sync,
// threads help.
import type { SignatureJob } from '../chain/types.ts'
import { areSigned } from './signature.ts'
import { type SignatureThread, signatureThreads } from './signature-thread.ts'

/**
 * A caller's signatures are split into slices of this size, which take about 3 ms. One turn of the event loop verifies
 * about this many urgent signatures.
 */
const SLICE_JOBS = 50
/** One turn of the event loop verifies this many signatures that are not urgent, in at most about 15 ms. */
const JOBS_PER_TURN = 250
/** The number of signatures in one message to a thread. Larger batches are hardly faster. */
const JOBS_PER_MESSAGE = 1_000
/** A thread gets this many messages ahead, so that it stays busy during a long turn of the event loop. */
const MESSAGES_PER_THREAD = 4
/** With fewer waiting signatures than this, the main thread is done before a thread has started. */
const MIN_JOBS_FOR_THREADS = 1_536
/** Requests up to this size come first: they are headers and votes, which other nodes wait for. */
const URGENT_JOBS = 4

/** One call of `verify`. */
interface Request {
  readonly resolve: (isValid: boolean) => void
  /** Signatures that are not known to be valid yet. */
  open: number
  isForged: boolean
}

interface Slice {
  readonly request: Request
  readonly jobs: readonly SignatureJob[]
}

/** Verifies signatures by priority. The limits of the importer and of the mempool bound its queues. */
export class Verifier {
  readonly #threads: readonly SignatureThread[]
  readonly #urgent: Slice[] = []
  readonly #bulk: Slice[] = []
  readonly #forPool: Slice[] = []
  #waitingJobs = 0

  constructor(threads: readonly SignatureThread[] = signatureThreads()) {
    this.#threads = threads
  }

  /**
   * True when every signature is valid. After an invalid one the rest is skipped. Each result is an event of its own,
   * so that one caller has acted on it before the next continues. Signatures `forPool` wait for those of blocks, votes
   * and sync.
   */
  verify(jobs: readonly SignatureJob[], { forPool = false } = {}): Promise<boolean> {
    if (jobs.length === 0) return Promise.resolve(true)
    return new Promise(resolve => {
      const request = { resolve, open: jobs.length, isForged: false }
      const bySize = jobs.length <= URGENT_JOBS ? this.#urgent : this.#bulk
      const queue = forPool ? this.#forPool : bySize
      for (let at = 0; at < jobs.length; at += SLICE_JOBS)
        queue.push({ request, jobs: jobs.slice(at, at + SLICE_JOBS) })
      if (this.#waitingJobs === 0) setImmediate(() => this.#work())
      this.#waitingJobs += jobs.length
    })
  }

  /** Does one turn's share: it hands slices to the threads, verifies some itself, and schedules the next turn. */
  #work(): void {
    for (const thread of this.#threads) this.#feed(thread)
    // Each turn takes both urgent and other signatures, so that a flood of small requests does not stop the import of
    // blocks.
    for (const slice of this.#take(this.#urgent, SLICE_JOBS)) settle(slice, areSigned(slice.jobs))
    void verifyTogether(this.#take(this.#bulk[0] ? this.#bulk : this.#forPool, JOBS_PER_TURN), areSigned)
    if (this.#waitingJobs > 0) setImmediate(() => this.#work())
  }

  /** Gives a thread waiting signatures, if there are enough of them to be worth it. */
  #feed(thread: SignatureThread): void {
    if (thread.pending === 0 && this.#waitingJobs < (thread.isRunning ? SLICE_JOBS : MIN_JOBS_FOR_THREADS)) return
    while (thread.pending < MESSAGES_PER_THREAD && this.#bulk.length > 0)
      void verifyTogether(this.#take(this.#bulk, JOBS_PER_MESSAGE), jobs => thread.verify(jobs))
    // A thread gets only one message for the pool at a time, because a block could not overtake it there.
    if (thread.pending === 0)
      void verifyTogether(this.#take(this.#forPool, JOBS_PER_MESSAGE), jobs => thread.verify(jobs))
  }

  /** Removes slices until they have `enough` signatures, and leaves out those of requests that have failed. */
  #take(queue: Slice[], enough: number): Slice[] {
    const slices: Slice[] = []
    for (let taken = 0; taken < enough;) {
      const slice = queue.shift()
      if (!slice) break
      this.#waitingJobs -= slice.jobs.length
      if (slice.request.isForged) continue
      slices.push(slice)
      taken += slice.jobs.length
    }
    return slices
  }
}

/**
 * Verifies slices as one batch. A batch does not say which signature is forged, so after a failure its slices are
 * verified one by one, and no other caller fails.
 */
async function verifyTogether(
  slices: readonly Slice[],
  verify: (jobs: readonly SignatureJob[]) => boolean | Promise<boolean>,
): Promise<void> {
  const areAllValid = slices.length > 1 && (await verify(slices.flatMap(({ jobs }) => jobs)))
  async function settleAll(ofRequest: readonly Slice[]): Promise<void> {
    for (const slice of ofRequest) if (!slice.request.isForged) settle(slice, areAllValid || (await verify(slice.jobs)))
  }
  await Promise.all(
    Map.groupBy(slices, ({ request }) => request)
      .values()
      .map(settleAll),
  )
}

/** Records the result of a slice, and resolves its request once all slices are valid or one is not. */
function settle({ request, jobs }: Slice, isValid: boolean): void {
  if (isValid) request.open -= jobs.length
  else request.isForged = true
  if (request.isForged || request.open === 0) setImmediate(request.resolve, !request.isForged)
}
