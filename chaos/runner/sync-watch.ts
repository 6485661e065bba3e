// A power loss can drop only the writes that it knows to be without a sync. So the machines of its targets watch writes and syncs
// before it, under a lease. That slows them, so they do it only while a power loss may be near.
import { pause } from '../../foundation/pause.ts'
import { type CompiledFault, rowId } from '../link-rules.ts'
import { RENEW_MS } from '../run-length.ts'
import { NodeRefused } from './node-client.ts'
import type { Session } from './session.ts'

/** No fault has this name. */
const NAME = 'unsynced.writes'
/** A power loss drops no older write: the kernel has written it back. */
const WATCH_BEFORE_MS = 30_000
/** Longer than that of a fault, so that a node which was down for a while is watched from its start. */
const WATCH_LEASE_MS = 30_000
const RETRY_MS = 500
/** A script announces a power loss only when it is due. Its targets are watched for this long first. */
const SCRIPTED_WATCH_MS = 3_000

export class SyncWatch {
  readonly #session: Session
  readonly #id: string
  #watched: ReadonlySet<string> = new Set()
  /** The last request to each node that was ever watched. The end waits for it: a lease must not arrive after its removal. */
  readonly #renewals = new Map<string, Promise<void>>()
  readonly #refused = new Set<string>()
  readonly #ended = new AbortController()
  #keeping: Promise<void> | undefined

  constructor(session: Session) {
    this.#session = session
    this.#id = rowId(session.experiment.name, NAME)
  }

  /** Does nothing in an experiment without a power loss. */
  start(): void {
    if (this.#session.compiled.some(({ traits }) => traits.dropsUnsyncedWrites)) this.#keeping ??= this.#keep()
  }

  /** Prepares a fault that a script has just added. Resolves with true when it had to wait. */
  async prepare(fault: CompiledFault): Promise<boolean> {
    if (this.#dueFor(fault).every(node => this.#watched.has(node))) return false
    if (this.#keeping) this.#renewAll()
    else this.start()
    await pause(SCRIPTED_WATCH_MS, this.#session.signal)
    return true
  }

  /** Ends the watch of each node when it answers, until the end of the run. After that the lease expires. */
  end(): void {
    this.#ended.abort()
    const { target, renewals, lasting } = this.#session
    renewals.delete(NAME)
    const over = new AbortController()
    const always = new AbortController().signal
    const ends = [...this.#renewals].map(async ([node, renewal]) => {
      await renewal
      do {
        try {
          return void (await target.machines.end(node, this.#id, { signal: always }))
        } catch {
          await pause(RETRY_MS, over.signal)
        }
      } while (!over.signal.aborted)
    })
    lasting.push(async () => {
      over.abort()
      await Promise.all(ends)
    })
  }

  /** Returns the nodes that may soon lose power by this fault. */
  #dueFor(compiled: CompiledFault): readonly string[] {
    const { record, testnet, now } = this.#session
    const { fault, targets, isTentative } = compiled
    const isOver = record.windows.some(window => window.fault === fault.name && window.endedAt !== null)
    const leftMs = (this.#session.enteredAt('inject') ?? now()) + fault.atMs - now()
    if (!compiled.traits.dropsUnsyncedWrites || isOver || leftMs > WATCH_BEFORE_MS + RENEW_MS) return []
    return isTentative ? testnet.nodes.map(({ name }) => name) : targets
  }

  async #keep(): Promise<void> {
    const { signal } = this.#ended
    this.#session.renewals.set(NAME, async node => this.#renew(node))
    for (; !signal.aborted; await pause(RENEW_MS, signal)) this.#renewAll()
  }

  #renewAll(): void {
    this.#watched = new Set(this.#session.compiled.flatMap(fault => this.#dueFor(fault)))
    for (const node of this.#watched) this.#renew(node)
  }

  #renew(node: string): void {
    const { target, now, recorder } = this.#session
    if (!this.#watched.has(node)) return
    const lease = { kind: 'powerLoss', id: this.#id, endsAt: Math.ceil(now() + WATCH_LEASE_MS) } as const
    const renewal = target.machines.put(node, lease, { signal: this.#ended.signal, timeoutMs: RENEW_MS }).then(
      () => {},
      error => {
        if (!(error instanceof NodeRefused) || error.status >= 500 || this.#refused.has(node)) return
        this.#refused.add(node)
        recorder.note(`a power loss cannot drop writes of ${node}: ${error.message}`)
      },
    )
    this.#renewals.set(node, renewal)
  }
}
