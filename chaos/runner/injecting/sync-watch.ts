// Makes the targets of power losses watch their writes and syncs, because a power loss can drop only the writes that
// are known to lack a sync. The watch runs under a lease, from the start of the run until a node's last power loss.
import { pause } from '../../../foundation/async/pause.ts'
import { type CompiledFault, rowId } from '../../model/network/link-rules.ts'
import { RENEW_MS } from '../../model/run-length.ts'
import { stopsNodes } from '../../model/traits.ts'
import { NodeRefused } from '../../target/node-client.ts'
import type { Session } from '../session.ts'

/** The watch is stored under this name, which no fault can have. */
const NAME = 'unsynced.writes'
/** A lease lasts this long, plus the time for which faults may stop the node. The margin covers a slow start. */
const WATCH_LEASE_MS = 30_000
/** At most this much is added to a lease for stopped nodes, because a node refuses a lease of more than a day. */
const MAX_STOPPED_MS = 12 * 3_600_000
const RETRY_MS = 500
/**
 * A script announces a power loss only when it is due, so no writes have been watched yet. The fault waits this long
 * after the watch has begun, so that it has writes to drop.
 */
const SCRIPTED_WATCH_MS = 3_000

export class SyncWatch {
  readonly #session: Session
  readonly #id: string
  /**
   * Holds the last request to each node that was ever watched. `end` waits for it, so that no lease arrives after its
   * removal.
   */
  readonly #requests = new Map<string, Promise<void>>()
  /** Holds the last lease of each node, if the node has accepted it. */
  readonly #accepted = new Map<string, { readonly at: number; readonly lossesLeft: number }>()
  readonly #refused = new Set<string>()
  readonly #ended = new AbortController()
  #renewing: Promise<void> | undefined

  constructor(session: Session) {
    this.#session = session
    this.#id = rowId(session.experiment.name, NAME)
  }

  /**
   * Starts the watch, and resolves when the first request to each target is answered or has timed out. Does nothing in
   * an experiment without a power loss.
   */
  async start(): Promise<void> {
    if (this.#session.compiled.some(({ traits }) => traits.loses === 'unsynced-writes'))
      this.#renewing ??= this.#renewUntilEnd()
    await Promise.all(this.#requests.values())
  }

  /** Prepares a fault that a script has just added. Resolves with true when it had to wait. */
  async prepare(fault: CompiledFault): Promise<boolean> {
    if (this.#dueFor(fault).length === 0) return false
    if (this.#renewing) this.#renewAll()
    else void this.start()
    await pause(SCRIPTED_WATCH_MS, this.#session.signal)
    return true
  }

  /**
   * Ends the watch at each node, and retries until the node answers or the run ends. After that the lease expires by
   * itself.
   */
  end(): void {
    this.#ended.abort()
    const { target, renewals, lasting } = this.#session
    renewals.delete(NAME)
    const over = new AbortController()
    const always = new AbortController().signal
    const ends = [...this.#requests].map(async ([node, request]) => {
      await request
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

  /** Returns the nodes that may still lose power by this fault. */
  #dueFor({ fault, targets, traits, isTentative }: CompiledFault): readonly string[] {
    const { record, testnet } = this.#session
    if (traits.loses !== 'unsynced-writes') return []
    const { endedAt = null, hits = [] } = record.windows.find(window => window.fault === fault.name) ?? {}
    if (endedAt !== null) return []
    // A hit is recorded before the kill, and gets its `pid` once the node has lost power.
    const done = new Set(hits.flatMap(({ node, pid }) => (pid === undefined ? [] : node)))
    // A fault that has not picked its targets yet may hit any node.
    return (isTentative ? testnet.nodes.map(({ name }) => name) : targets).filter(node => !done.has(node))
  }

  /** Returns the power losses that each node may still have. */
  #due(): ReadonlyMap<string, readonly unknown[]> {
    return Map.groupBy(
      this.#session.compiled.flatMap(fault => this.#dueFor(fault)),
      node => node,
    )
  }

  /**
   * Renews each node's lease when it is getting old or its number of power losses has changed, until `end` is called.
   */
  async #renewUntilEnd(): Promise<void> {
    const { signal } = this.#ended
    this.#session.renewals.set(NAME, async node => this.#renew(node, this.#due().get(node)?.length ?? 0))
    for (; !signal.aborted; await pause(RENEW_MS, signal))
      for (const [node, { length }] of this.#due()) {
        const taken = this.#accepted.get(node)
        if (taken?.lossesLeft !== length || this.#session.now() - taken.at > WATCH_LEASE_MS / 4)
          this.#renew(node, length)
      }
  }

  #renewAll(): void {
    for (const [node, losses] of this.#due()) this.#renew(node, losses.length)
  }

  /**
   * Sends the node a new lease for the watch, unless it has no power loss left. A refusal is noted once for each node.
   */
  #renew(node: string, lossesLeft: number): void {
    if (lossesLeft === 0) return
    const { target, now, recorder, compiled } = this.#session
    // A node that is paused or down cannot accept a renewal, so the lease must outlast all faults that stop nodes.
    const stoppedMs = compiled.reduce(
      (sum, { fault, traits }) => sum + (stopsNodes(traits) ? (fault.durationMs ?? 0) : 0),
      0,
    )
    const endsAt = Math.ceil(now() + WATCH_LEASE_MS + Math.min(stoppedMs, MAX_STOPPED_MS))
    const lease = { kind: 'powerLoss', id: this.#id, endsAt, isLast: lossesLeft === 1 } as const
    this.#accepted.delete(node)
    const request = target.machines.put(node, lease, { signal: this.#ended.signal, timeoutMs: RENEW_MS }).then(
      () => void this.#accepted.set(node, { at: now(), lossesLeft }),
      error => {
        if (!(error instanceof NodeRefused) || error.status >= 500 || this.#refused.has(node)) return
        this.#refused.add(node)
        recorder.note(`${node} once refused the watch on its writes that a power loss needs: ${error.message}`)
      },
    )
    this.#requests.set(node, request)
  }
}
