// Observes the services of a run. Their processes are sampled like those of nodes, into a part of the record of their
// own. Their data is compared only before and after the faults, because those requests would count as traffic of
// their links.
//
// A *service* is a program beside the chain, such as an indexer. A *reading* asks it how far it has got, and compares
// its data with those of a node.

import type { ServiceReading } from '../../../api/testnet/service.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { truncated } from '../../../foundation/text/truncated.ts'
import { whyBehind } from '../../history/nodes/services.ts'
import { MAX_READINGS, type RecordedReading } from '../../journal/record.ts'
import { SAMPLE_MS, settleMs } from '../../model/run-length.ts'
import { servicesOf } from '../../model/select.ts'
import type { RunService } from '../../model/testnet-facts.ts'
import type { NodeClient } from '../../target/node-client.ts'
import { reasonOf } from '../../target/reason.ts'
import type { Recorder } from '../recorder.ts'
import type { Session } from '../session.ts'
import { sampleUsage } from './background.ts'
import { collectEvents } from './event-collector.ts'
import { Sampler } from './sampler.ts'

const READ_EVERY_MS = 500
/** The service is read more often during a reorg, because a branch that is to be reverted may last only a moment. */
const FORKED_READ_EVERY_MS = 200
/** A reading is up to five requests, of at most 3 s each. */
const READ_WITHIN_MS = 20_000
const MAX_REASON_CHARS = 400

export class ServiceWatch {
  readonly #session: Session
  readonly #clients: ReadonlyMap<string, NodeClient>
  readonly #services: readonly RunService[]
  readonly #recorder: Recorder
  readonly #stopped = new AbortController()

  constructor(session: Session) {
    this.#session = session
    this.#clients = session.services.clients
    this.#services = servicesOf(session.testnet.nodes)
    this.#recorder = session.services.recorder
  }

  get isEmpty(): boolean {
    return this.#services.length === 0
  }

  /** Samples the services, collects their events and takes their readings, until the signal aborts. */
  async watch(signal: AbortSignal): Promise<void> {
    if (this.isEmpty) return
    const session = this.#session
    const { now } = session
    const clients = [...this.#clients.values()]
    const sampler = new Sampler(clients, this.#recorder, { intervalMs: session.interval(SAMPLE_MS), now })
    sampler.start(round => {
      session.sampled(round)
      // Link rules are normally sent again when a process answers. But a service has no status while it waits for its
      // nodes, and must have its rules before it starts. So a silent service gets them in every round.
      for (const name of round.silent) for (const renew of session.renewals.values()) void renew(name)
    })
    await Promise.all([
      ...clients.map(client => collectEvents(client, this.#recorder, { signal, history: true, now })),
      sampleUsage(session, signal, session.services),
      ...this.#services.flatMap(service => [this.#readDuringReorgs(service), this.#readAfterFaults(service)]),
    ])
    await sampler.stop()
  }

  /** Ends the readings, so that the record ends with the one that the judge has seen. */
  stop(): void {
    this.#stopped.abort()
  }

  /**
   * Waits until each service has reached the height that its node has now. If one does not in time, this returns false
   * and records a note that says why.
   */
  async untilCaughtUp(): Promise<boolean> {
    const session = this.#session
    const { experiment, sampler, signal, now } = session
    const deadline = now() + experiment.steadyState.withinMs
    const digests = sampler.lastAnswered?.digests
    if (!this.isEmpty) session.waitUntil(deadline, 'the services to catch up')
    const waits = this.#services.filter(isRead).map(async service => {
      const goal = digests?.get(firstNodeOf(service))?.head.height ?? 0
      for (; ; await pause(READ_EVERY_MS, signal)) {
        const reading = await this.#read(service, signal)
        const why = service.hasProgress ? whyBehind(reading, goal) : undefined
        if (why && now() < deadline && !signal.aborted) continue
        this.#recorder.append({ kind: 'reading', reading })
        if (why) session.recorder.note(`the service ${service.name} ${why}`)
        return !why
      }
    })
    return (await Promise.all(waits)).every(Boolean)
  }

  /**
   * Records the service's height and hash while a fault builds two branches for a reorg. That shows the judge whether
   * the service had indexed blocks of the branch that is then reverted.
   */
  async #readDuringReorgs(service: RunService): Promise<void> {
    const { name, hasProgress } = service
    const { signal } = this.#stopped
    const { record, now } = this.#session
    let known: ServiceReading['progress']
    for (let count = 0; hasProgress && count < MAX_READINGS && !signal.aborted;) {
      await pause(FORKED_READ_EVERY_MS, signal)
      if (!record.windows.some(({ reorg, endedAt }) => reorg && endedAt === null)) continue
      const asked = this.#clientOf(name).reading(undefined, { signal, timeoutMs: READ_WITHIN_MS })
      const progress = (await asked.catch(() => undefined))?.progress
      if (!progress || (progress.height === known?.height && progress.hash === known?.hash)) continue
      // The faults may have ended during the request. The judge expects every later reading to include a comparison
      // with a node, and this one has none, so it is dropped.
      if (this.#session.enteredAt('heal') !== undefined) return
      this.#recorder.append({
        kind: 'reading',
        reading: { at: now(), service: name, node: firstNodeOf(service), progress },
      })
      known = progress
      count++
    }
  }

  /** Records readings of the service at intervals, from the end of the faults until `stop` is called. */
  async #readAfterFaults(service: RunService): Promise<void> {
    const session = this.#session
    const { signal } = this.#stopped
    for (let count = 1; isRead(service) && count < MAX_READINGS && !signal.aborted;) {
      const { experiment, testnet } = session
      const longestMs = experiment.heal.withinMs + settleMs(experiment, testnet) + (experiment.othersMs ?? 0)
      await pause(Math.max(READ_EVERY_MS, longestMs / MAX_READINGS), signal)
      if (session.enteredAt('heal') === undefined || session.stoppedForGood().has(service.name)) continue
      const reading = await this.#read(service, signal)
      if (!signal.aborted) this.#recorder.append({ kind: 'reading', reading })
      count++
    }
  }

  /** Compares the service with the first of its nodes that no fault keeps down. */
  async #read(service: RunService, signal: AbortSignal): Promise<RecordedReading> {
    const { name, uses } = service
    const stopped = this.#session.stoppedForGood()
    const node = uses.find(each => !stopped.has(each)) ?? firstNodeOf(service)
    const asked = { at: this.#session.now(), service: name, node }
    try {
      return { ...asked, ...(await this.#clientOf(name).reading(node, { signal, timeoutMs: READ_WITHIN_MS })) }
    } catch (error) {
      return { ...asked, silence: truncated(reasonOf(error), MAX_REASON_CHARS) }
    }
  }

  #clientOf(service: string): NodeClient {
    return required(this.#clients.get(service), 'the client of service', service)
  }
}

const firstNodeOf = ({ name, uses }: RunService): string => required(uses[0], 'the first node of service', name)

/** Returns whether the Testnet says how to read the service's progress or to compare its data. */
const isRead = ({ hasProgress, hasCompare }: RunService): boolean => hasProgress || hasCompare
