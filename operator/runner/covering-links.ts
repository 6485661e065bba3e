// Keeps link rows up to date with the pods. Rows contain the addresses of nodes. When a pod is replaced and has another
// address, every row with that node is put again, and the new pod gets its own rows. The runner does not notice.
import pLimit, { type LimitFunction } from 'p-limit'
import type { LinkRow } from '../../api/link.ts'
import type { FaultStatus } from '../../api/observation.ts'
import type { NodeCallOptions } from '../../chaos/target/node-client.ts'
import type { FaultStore } from '../../chaos/target/target.ts'
import { pause } from '../../foundation/pause.ts'

/** Retry interval, because a pod may not listen yet when it gets its address. */
const AGAIN_MS = 200
const PUT_TIMEOUT_MS = 1_000

export interface NodeHosts {
  /** The node's present IP address; empty when it has none. */
  hostOf(node: string): string
  onChange(listener: (node: string) => void): void
}

export class CoveringLinks implements FaultStore<LinkRow> {
  readonly #inner: FaultStore<LinkRow>
  readonly #addresses: NodeHosts
  readonly #signal: AbortSignal
  /** The rows in force, by node and id. */
  readonly #rows = new Map<string, Map<string, LinkRow>>()
  /** Requests to each node are sent one after the other, so that no row arrives after its removal. */
  readonly #turns = new Map<string, LimitFunction>()
  /** Counts the changes of addresses in each node's rows, so that an outdated attempt stops. */
  readonly #versions = new Map<string, number>()

  /** The same classes stay the same object until an address changes, by which the inner store recognises a renewal. */
  #withAddresses = new WeakMap<LinkRow['classes'], LinkRow['classes']>()

  /** Works until the signal aborts. */
  constructor(inner: FaultStore<LinkRow>, addresses: NodeHosts, signal: AbortSignal) {
    this.#inner = inner
    this.#addresses = addresses
    this.#signal = signal
    addresses.onChange(node => {
      this.#withAddresses = new WeakMap()
      for (const [holder, rows] of this.#rows)
        if (holder === node || [...rows.values()].some(row => names(row, node))) void this.#again(holder)
    })
  }

  async put(node: string, row: LinkRow, options: NodeCallOptions): Promise<void> {
    const rows = this.#rows.get(node) ?? new Map<string, LinkRow>()
    this.#rows.set(node, rows.set(row.id, row))
    await this.#next(node, () => this.#inner.put(node, this.#addressed(row), options))
  }

  async end(node: string, id: string, options: NodeCallOptions): Promise<FaultStatus | undefined> {
    this.#rows.get(node)?.delete(id)
    return await this.#next(node, () => this.#inner.end(node, id, options))
  }

  inForce(node: string, options: NodeCallOptions): Promise<readonly string[]> {
    return this.#inner.inForce(node, options)
  }

  async #again(node: string): Promise<void> {
    const version = (this.#versions.get(node) ?? 0) + 1
    this.#versions.set(node, version)
    const due = new Set(this.#rows.get(node)?.keys())
    while (due.size > 0 && !this.#signal.aborted && this.#versions.get(node) === version) {
      for (const id of due) {
        await this.#next(node, async () => {
          const row = this.#rows.get(node)?.get(id)
          // The row or its lease has ended in the meantime.
          if (!row || row.endsAt <= Date.now()) return void due.delete(id)
          try {
            await this.#inner.put(node, this.#addressed(row), { signal: this.#signal, timeoutMs: PUT_TIMEOUT_MS })
            due.delete(id)
          } catch {
            // Retried below.
          }
        })
      }
      if (due.size > 0) await pause(AGAIN_MS, this.#signal)
    }
  }

  #addressed({ classes, ...row }: LinkRow): LinkRow {
    return {
      ...row,
      classes: this.#withAddresses.getOrInsertComputed(classes, () =>
        classes.map(({ peers, ...same }) => ({
          ...same,
          peers: peers.map(peer => ({ ...peer, host: this.#addresses.hostOf(peer.name) })),
        })),
      ),
    }
  }

  #next<T>(node: string, work: () => Promise<T>): Promise<T> {
    return this.#turns.getOrInsertComputed(node, () => pLimit(1))(work)
  }
}

const names = ({ classes }: LinkRow, node: string): boolean =>
  classes.some(({ peers }) => peers.some(({ name }) => name === node))
