// Writes events (events.k8s.io/v1) about objects. `record` never waits and never fails; events that cannot be written
// are counted.

import { randomBytes } from 'node:crypto'
import { isTerminal, NotLeaderError } from './api-error.ts'
import { EventSeries, type ObjectEvent } from './event-series.ts'
import { type Event, type KubeObject, microTime, resources } from './resource.ts'
import type { Intent, Writer } from './writer.ts'

/** At most this many events wait to be written. Further ones are dropped. */
const MAX_PENDING_EVENTS = 256
/** The API's limit for a note. */
const MAX_NOTE_BYTES = 1_024
const MAX_TRIES = 3
/** Events about cluster-wide objects go into this namespace, as in client-go. */
const FALLBACK_NAMESPACE = 'default'

export interface EventInput extends Omit<ObjectEvent, 'uid'> {
  /** What was done or tried, such as `Reconcile`. */
  readonly action: string
}

interface EventSource {
  readonly program: 'operator' | 'runner'
  readonly instance: string
  /** How many events about one object it may write before a rate limits them. */
  readonly burst?: number
  readonly onDrop: (reason: string) => void
}

export class EventRecorder {
  readonly #writer: Writer
  readonly #source: EventSource
  readonly #series: EventSeries
  readonly #pending: Intent<Event>[] = []
  /** This goes into the names of this process's events, so that they do not overwrite those of an earlier process. */
  readonly #run = randomBytes(4).toString('hex')
  readonly #signal: AbortSignal
  #flushing: Promise<void> | undefined

  constructor(writer: Writer, source: EventSource, signal: AbortSignal) {
    this.#writer = writer
    this.#source = source
    this.#series = new EventSeries(source.burst)
    this.#signal = signal
  }

  record(about: KubeObject, { type, reason, note, action }: EventInput): void {
    const { apiVersion, kind, metadata } = about
    const cut = clip(note)
    const now = Date.now()
    const decision = this.#series.take({ uid: metadata.uid ?? '', type, reason, note: cut }, now)
    if (decision.kind === 'hold') return
    if (decision.kind === 'drop') {
      this.#source.onDrop('rate')
      return
    }
    const namespace = metadata.namespace ?? FALLBACK_NAMESPACE
    const event: Intent<Event> = {
      apiVersion: resources.events.apiVersion,
      kind: resources.events.kind,
      // `kubectl describe` lists these events in the order of their names.
      metadata: {
        namespace,
        name: `${metadata.name}.${decision.at}.${this.#run}.${String(decision.id).padStart(4, '0')}`,
      },
      eventTime: microTime(decision.at),
      reportingController: `trellis.dev/${this.#source.program}`,
      reportingInstance: this.#source.instance.slice(0, 128),
      action,
      reason,
      type,
      note: cut,
      // The resource version is left out, because only the series of a stored event may change.
      regarding: {
        ...(apiVersion && { apiVersion }),
        ...(kind && { kind }),
        name: metadata.name,
        ...(metadata.namespace && { namespace: metadata.namespace }),
        ...(metadata.uid && { uid: metadata.uid }),
      },
      ...(decision.kind === 'update' && { series: { count: decision.count, lastObservedTime: microTime(now) } }),
    }
    if (this.#pending.length >= MAX_PENDING_EVENTS) {
      this.#source.onDrop('queue')
      return
    }
    this.#pending.push(event)
    this.#flushing ??= this.#writePending().finally(() => {
      this.#flushing = undefined
    })
  }

  /** Resolves when the queue is empty. */
  async flush(): Promise<void> {
    while (this.#flushing) await this.#flushing
  }

  async #writePending(): Promise<void> {
    for (let event = this.#pending.shift(); event; event = this.#pending.shift()) {
      for (let attempt = 1; ; attempt++) {
        try {
          await this.#writer.apply(resources.events, event, this.#signal)
          break
        } catch (error) {
          if (attempt < MAX_TRIES && !isTerminal(error) && !(error instanceof NotLeaderError) && !this.#signal.aborted)
            continue
          this.#source.onDrop('failed')
          break
        }
      }
    }
  }
}

function clip(note: string): string {
  const bytes = Buffer.from(note, 'utf8')
  // A character that is cut in half becomes a replacement character of three bytes.
  return bytes.length <= MAX_NOTE_BYTES ? note : `${bytes.subarray(0, MAX_NOTE_BYTES - 6).toString('utf8')}…`
}
