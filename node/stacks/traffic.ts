// Counts bytes by protocol, with the protocol labels of api/metrics/node.ts.
import type { ProtocolBytes } from '../port/stack.ts'

export class Traffic {
  /** There is one entry for each protocol of the stack. */
  readonly #totals = new Map<string, { in: number; out: number }>()

  count(protocol: string, direction: 'in' | 'out', bytes: number): void {
    const total = this.#totals.get(protocol) ?? { in: 0, out: 0 }
    total[direction] += bytes
    this.#totals.set(protocol, total)
  }

  totals(): ProtocolBytes[] {
    return [...this.#totals].map(([protocol, total]) => ({ protocol, ...total }))
  }
}
