// One simulation in several processes of the operating system, called shards. No packet arrives sooner than WIRE_MS, so all shards
// run a window of that length on their own and then exchange packets: conservative parallel simulation, without rollback (ADR 23).
import { type ChildProcess, fork } from 'node:child_process'
import type { SimulationJob } from '../chaos/runner/simulation-job.ts'
import { nextEventAt, play } from './clock.ts'
import { WIRE_MS } from './costs.ts'
import { deliverEnvelope, type Envelope } from './wire.ts'

interface TimeWindow {
  /** Virtual time; events at it belong to the next window. */
  readonly endsAt: number
  readonly envelopes: readonly Envelope[]
}

interface WindowReport {
  readonly nextEventAt: number
  /** For other shards. */
  readonly envelopes: readonly Envelope[]
}

/** The shard of this process. Shard 0 has the runner's host, and leads the others. */
export class Shard {
  readonly #index: number
  readonly #count: number
  /** Sent to other shards in the current window. */
  readonly #outbox: Envelope[] = []
  #followers: readonly Follower[] = []

  constructor(index: number, count: number) {
    this.#index = index
    this.#count = count
  }

  route(envelope: Envelope): void {
    if (envelope.to % this.#count === this.#index) deliverEnvelope(envelope)
    else this.#outbox.push(envelope)
  }

  /** Runs this program again for each other shard, with its index as the argument. They exit when this process does. */
  startFollowers(job: SimulationJob, onLost: (error: Error) => void): void {
    this.#followers = Array.from({ length: this.#count - 1 }, (_, index) => new Follower(index + 1, job, onLost))
  }

  /** Runs all shards until `isOver`. Rejects with what an event throws, and when no event is left. */
  async lead(isOver: () => boolean): Promise<void> {
    const followers = this.#followers
    if (followers.length === 0) return await play(isOver)
    while (!isOver()) {
      const endsAt = Math.min(nextEventAt(), ...followers.map(follower => follower.nextEventAt)) + WIRE_MS
      if (!Number.isFinite(endsAt)) throw new Error('nothing is left to happen in the simulation')
      const running = followers.filter(follower => follower.nextEventAt < endsAt).map(follower => follower.run(endsAt))
      await play(isOver, endsAt)
      for (const envelope of this.#outbox.splice(0).concat(...(await Promise.all(running)))) {
        const index = envelope.to % this.#count
        if (index === 0) deliverEnvelope(envelope)
        else followers[index - 1]!.post(envelope)
      }
    }
  }

  /** Runs the windows that the leader asks for, until it is gone. */
  async follow(messages: AsyncIterable<unknown[]>): Promise<void> {
    for await (const [message] of messages) {
      const { endsAt, envelopes } = message as TimeWindow
      for (const envelope of envelopes) deliverEnvelope(envelope)
      await play(() => false, endsAt)
      const report: WindowReport = { nextEventAt: nextEventAt(), envelopes: this.#outbox.splice(0) }
      // It fails only when the leader has exited, which ends this process.
      process.send!(report, () => {})
    }
  }
}

/** Another shard, as the leader sees it. */
class Follower {
  nextEventAt = Number.POSITIVE_INFINITY
  readonly #child: ChildProcess
  /** Sent with its next window. */
  readonly #inbox: Envelope[] = []

  constructor(index: number, job: SimulationJob, onLost: (error: Error) => void) {
    this.#child = fork(process.argv[1]!, [`${index}`], { serialization: 'advanced' })
    this.#child.send(job)
    this.#child.once('exit', (code, signal) =>
      onLost(new Error(`process ${index + 1} of the simulator ended with ${signal ?? `code ${code}`}`)),
    )
  }

  post(envelope: Envelope): void {
    this.#inbox.push(envelope)
    this.nextEventAt = Math.min(this.nextEventAt, envelope.at)
  }

  /** Resolves to what its hosts sent to other shards. */
  async run(endsAt: number): Promise<readonly Envelope[]> {
    this.#child.send({ endsAt, envelopes: this.#inbox.splice(0) } satisfies TimeWindow)
    const report = await new Promise<WindowReport>(resolve => this.#child.once('message', resolve))
    this.nextEventAt = report.nextEventAt
    return report.envelopes
  }
}
