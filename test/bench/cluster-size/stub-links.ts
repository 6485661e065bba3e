// The table of link rules for a stub node. A real node's table indexes each rule by host and by id, which is too slow
// for 500 nodes in one process.
import type { LinkRow } from '../../../api/control/link.ts'
import type { FaultStatus } from '../../../api/observing/observation.ts'
import type { NodeControl } from '../../../runtime/http/view.ts'

/** The stub reports traffic with this many of the peers that are cut off, in each direction. */
const BUSY_PEERS = 4

type Rows = NodeControl['faults']

/** Keeps a single link rule, which must be a cut. */
export class StubLinks implements Rows {
  #row: LinkRow | undefined

  isCut(peerId: string): boolean {
    return this.#inForce?.classes[0]?.peers.some(peer => peer.peerId === peerId) ?? false
  }

  /** The names of the peers that are cut off. */
  get cut(): string[] {
    return this.#inForce?.classes[0]?.peers.map(({ name }) => name) ?? []
  }

  apply(row: LinkRow): 'applied' | 'replaced' {
    const change = this.#inForce ? 'replaced' : 'applied'
    this.#row = row
    return change
  }

  remove(id: string): FaultStatus | undefined {
    if (this.#inForce?.id !== id) return undefined
    this.#row = { ...this.#inForce, endsAt: Date.now() }
    return this.find(id)
  }

  find(id: string): FaultStatus | undefined {
    if (this.#row?.id !== id) return undefined
    const links = this.#row.classes.flatMap(({ direction, peers }) =>
      peers.map(({ name }, at) => ({
        peer: name,
        direction,
        heldBytes: at < BUSY_PEERS ? 7_500 : 0,
        delayedBytes: 0,
        leakedBytes: 0,
      })),
    )
    return { id, endsAt: this.#row.endsAt, links }
  }

  status(): FaultStatus[] {
    return this.#inForce ? [this.find(this.#inForce.id)!] : []
  }

  clear(): FaultStatus[] {
    return this.status().flatMap(({ id }) => this.remove(id) ?? [])
  }

  get #inForce(): LinkRow | undefined {
    return this.#row && this.#row.endsAt > Date.now() ? this.#row : undefined
  }
}
