// Keeps running totals of dropped and shaped packets for the net agent's metrics. The kernel's own counters cannot
// serve as totals, because they disappear with their rules. Pure.

/** Packets dropped by direction, and packets that were delayed or limited. */
export type PacketKind = 'in' | 'out' | 'shaped'

export interface PacketCounter {
  readonly metered: PacketKind
  /** The packets since the counter was created. */
  readonly packets: number
}

export class PacketTotals {
  /** The packets of the counters that are gone or were reset. */
  readonly #over: Record<PacketKind, number> = { in: 0, out: 0, shaped: 0 }
  #last: ReadonlyMap<string, PacketCounter> = new Map()

  /**
   * Updates the totals from all present counters, by name. Counters that are gone or were reset still count with their
   * last value.
   */
  update(meters: ReadonlyMap<string, PacketCounter>): void {
    for (const [name, { metered, packets }] of this.#last) {
      const now = meters.get(name)
      if (!now || now.packets < packets) this.#over[metered] += packets
    }
    this.#last = meters
  }

  /** Returns the total, which never decreases. */
  total(metered: PacketKind): number {
    return [...this.#last.values()].reduce(
      (sum, meter) => (meter.metered === metered ? sum + meter.packets : sum),
      this.#over[metered],
    )
  }
}
