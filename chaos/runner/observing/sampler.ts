// Requests the status of every node again and again, until it is stopped. A *round* is one such request to all nodes.
// The recorder stores the rounds, and the rest of the runner waits for conditions on them with `until`.

import { pause } from '../../../foundation/async/pause.ts'
import { eraReader, type ValidatorEra } from '../../history/chain/validator-eras.ts'
import type { RunRound } from '../../history/rounds.ts'
import { withoutNodes } from '../../model/chain/convergence.ts'
import { type NodeClient, NodeRefused } from '../../target/node-client.ts'
import type { Recorder } from '../recorder.ts'

/** A node that does not answer in this time counts as silent in the round. It is longer than a busy machine needs. */
const PATIENT_MS = 2_000
/** The timeout is shorter during faults, so that nodes which are expected to be silent do not delay the rounds. */
const IMPATIENT_MS = 800
/**
 * Requests go out in batches of this many nodes. The next batch follows when they are answered, or after `waitMs`.
 * Otherwise an answer could use up its time limit while it waits behind a thousand others in this process.
 */
const BATCH = { nodes: 100, waitMs: 300 }

export class Sampler {
  /** This is the time from the start of one round to the next. */
  intervalMs: number
  /**
   * These nodes are not expected to answer. A round waits for them for only one interval, or a paused node would delay
   * every round.
   */
  stopped: ReadonlySet<string> = new Set()
  readonly #clients: readonly NodeClient[]
  readonly #recorder: Recorder
  readonly #erasIn: ReturnType<typeof eraReader>
  readonly #stop = new AbortController()
  readonly #now: () => number
  #waiting: (() => void)[] = []
  #done: Promise<void> | undefined

  constructor(
    clients: readonly NodeClient[],
    recorder: Recorder,
    options: { readonly intervalMs: number; readonly now: () => number },
  ) {
    this.#clients = clients
    this.#recorder = recorder
    this.#erasIn = eraReader(recorder.record.testnet)
    this.intervalMs = options.intervalMs
    this.#now = options.now
  }

  get rounds(): readonly RunRound[] {
    return this.#recorder.rounds
  }

  /** Returns the validator sets that the rounds show, in the order of their heights. */
  get eras(): readonly ValidatorEra[] {
    return this.#erasIn(this.rounds)
  }

  /** Returns the timeout of a request to a node that is expected to answer. */
  get #patienceMs(): number {
    const { windows, phases } = this.#recorder.record
    const isInFault = phases.at(-1)?.phase === 'inject' && windows.some(({ endedAt }) => endedAt === null)
    return isInFault ? IMPATIENT_MS : PATIENT_MS
  }

  /**
   * Returns the last round in which a node answered. It leaves out the stopped nodes, because one that has halted still
   * answers with an old head.
   */
  get lastAnswered(): RunRound | undefined {
    const last = this.rounds.findLast(({ views }) => views.some(({ name }) => !this.stopped.has(name)))
    return last && withoutNodes(this.stopped, last)
  }

  start(onRound: (round: RunRound) => void): void {
    this.#done = this.#run(onRound)
  }

  async stop(): Promise<void> {
    this.#stop.abort()
    await this.#done
    this.#wake()
  }

  /**
   * Calls `find` now and after every round, and returns its first defined result. Returns undefined at the deadline, or
   * when the signal aborts.
   */
  async until<T>(
    find: (rounds: readonly RunRound[]) => T | undefined,
    deadline: number,
    signal: AbortSignal,
  ): Promise<T | undefined> {
    for (;;) {
      const seen = find(this.rounds)
      if (seen !== undefined || signal.aborted || this.#now() >= deadline || this.#stop.signal.aborted) return seen
      const waited = new AbortController()
      const next = new Promise<void>(resolve => this.#waiting.push(resolve))
      await Promise.race([next, pause(deadline - this.#now(), AbortSignal.any([signal, waited.signal]))])
      waited.abort()
    }
  }

  /** Takes one round after the other, and calls `onRound` with each, until `stop` is called. */
  async #run(onRound: (round: RunRound) => void): Promise<void> {
    const { signal } = this.#stop
    while (!signal.aborted) {
      const begun = this.#now()
      const batches = [this.#poll(0, signal)]
      for (let from = BATCH.nodes; from < this.#clients.length; from += BATCH.nodes) {
        await Promise.race([batches.at(-1), pause(BATCH.waitMs)])
        batches.push(this.#poll(from, signal))
      }
      const answers = (await Promise.all(batches)).flat()
      if (signal.aborted) return
      onRound(this.#recorder.round(1 + this.rounds.length, answers))
      this.#wake()
      await pause(this.intervalMs - (this.#now() - begun), signal)
    }
  }

  /** Requests the statuses of the batch that begins at this position. */
  #poll(from: number, signal: AbortSignal) {
    return Promise.all(
      this.#clients.slice(from, from + BATCH.nodes).map(async client => {
        const timeoutMs = Math.ceil(this.stopped.has(client.name) ? this.intervalMs : this.#patienceMs)
        const status = await client.status({ signal, timeoutMs }).catch(error => {
          this.#recorder.statusError(client.name, error instanceof NodeRefused ? error.message : undefined)
          return null
        })
        if (status) this.#recorder.statusError(client.name, undefined)
        return { node: client.name, at: this.#now() - (status?.ageMs ?? 0), status }
      }),
    )
  }

  /** Lets all calls of `until` test their conditions again. */
  #wake(): void {
    const waiting = this.#waiting
    this.#waiting = []
    for (const resolve of waiting) resolve()
  }
}
