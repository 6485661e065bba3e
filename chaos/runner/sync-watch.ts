// A power loss can drop only the writes that it knows to be without a sync. So the machines of its targets watch writes and syncs,
// under a lease, from the start of the run until the faults are over.
import { pause } from '../../foundation/pause.ts'
import { type CompiledFault, rowId } from '../matrix.ts'
import { LEASE_MS, RENEW_MS } from './fault.ts'
import { NodeRefused } from './node-client.ts'
import type { Session } from './session.ts'

/** No fault has this name. */
const NAME = 'unsynced.writes'
/** A script announces a power loss only when it is due. Its targets are watched for this long first. */
const SCRIPTED_WATCH_MS = 3_000

const targetsOf = (
  { testnet }: Session,
  { fault: { action }, targets, isTentative }: CompiledFault,
): readonly string[] =>
  action.kind !== 'kill' || action.loss?.kind !== 'powerLoss'
    ? []
    : isTentative
      ? testnet.nodes.map(({ name }) => name)
      : targets

export class SyncWatch {
  readonly #session: Session
  readonly #id: string
  readonly #watched = new Set<string>()
  readonly #refused = new Set<string>()
  /** One at a time for each node. The end waits for them: a lease must not arrive after its removal. */
  readonly #renewals = new Map<string, Promise<void>>()
  readonly #ended = new AbortController()

  constructor(session: Session) {
    this.#session = session
    this.#id = rowId(session.experiment.name, NAME)
  }

  /** Watches the targets of the power losses among these faults. Returns whether some were not watched before. */
  add(faults: readonly CompiledFault[]): boolean {
    const session = this.#session
    const nodes = new Set(faults.flatMap(fault => targetsOf(session, fault))).difference(this.#watched)
    if (nodes.size === 0) return false
    const isFirst = this.#watched.size === 0
    for (const node of nodes) this.#watched.add(node)
    if (isFirst) void this.#keep()
    else for (const node of nodes) this.#renew(node)
    return true
  }

  /** For the fault of a script. Resolves with true when it had to wait. */
  async prepare(fault: CompiledFault): Promise<boolean> {
    if (!this.add([fault])) return false
    await pause(SCRIPTED_WATCH_MS, this.#session.signal)
    return true
  }

  /** Never rejects: the lease of a node that does not answer expires. */
  async end(): Promise<void> {
    this.#ended.abort()
    const { target, renewals } = this.#session
    renewals.delete(NAME)
    await Promise.all(this.#renewals.values())
    const signal = new AbortController().signal
    await Promise.allSettled([...this.#watched].map(node => target.machines.end(node, this.#id, { signal })))
  }

  async #keep(): Promise<void> {
    const { signal } = this.#ended
    this.#session.renewals.set(NAME, async node => this.#renew(node))
    for (; !signal.aborted; await pause(RENEW_MS, signal)) for (const node of this.#watched) this.#renew(node)
  }

  #renew(node: string): void {
    const { target, now, recorder } = this.#session
    if (!this.#watched.has(node) || this.#renewals.has(node)) return
    const lease = { kind: 'powerLoss', id: this.#id, endsAt: Math.ceil(now() + LEASE_MS) } as const
    const renewal = target.machines.put(node, lease, { signal: this.#ended.signal, timeoutMs: RENEW_MS }).then(
      () => {},
      error => {
        if (!(error instanceof NodeRefused) || error.status >= 500 || this.#refused.has(node)) return
        this.#refused.add(node)
        recorder.note(`a power loss cannot drop writes of ${node}: ${error.message}`)
      },
    )
    this.#renewals.set(
      node,
      renewal.finally(() => this.#renewals.delete(node)),
    )
  }
}
