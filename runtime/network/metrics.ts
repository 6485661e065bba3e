// The metrics of the link rules in the kernel, which the net agent serves (api/metrics/agent.ts). /metrics needs no
// token, so they contain only numbers and the names of nodes.
import { AggregatorRegistry } from 'prom-client'
import { agentMetrics } from '../../api/metrics/agent.ts'
import { type MetricsRegistry, registerMetrics } from '../../foundation/metrics/metrics-registry.ts'
import { type PacketCounter, PacketTotals } from './nftables/tally.ts'

/** Reading the kernel's counters starts processes: scrapes trigger it at most this often. */
const READ_EVERY_MS = 1_000

export interface KernelLinksLoad {
  readonly rows: number
  /** When the last lease ends, milliseconds since the epoch; 0 without one. */
  readonly until: number
}

export class KernelLinksMeters {
  readonly #metrics: MetricsRegistry<typeof agentMetrics>
  readonly #totals = new PacketTotals()

  /** Every scrape calls `held`, and `read` at most once a second. When `read` fails, the counters keep their values. */
  constructor(
    held: () => KernelLinksLoad,
    read: () => Promise<ReadonlyMap<string, PacketCounter>>,
    labels: Readonly<Record<string, string>> = {},
  ) {
    this.#metrics = registerMetrics(agentMetrics, { labels })
    let readAt = Number.NEGATIVE_INFINITY
    this.#metrics.onScrape(async () => {
      const { rows, until } = held()
      this.#metrics.get('trellis_agent_rows').set(rows)
      this.#metrics.get('trellis_agent_lease_end_timestamp_seconds').set(until / 1_000)
      if (performance.now() - readAt < READ_EVERY_MS) return
      readAt = performance.now()
      const meters = await read().catch(() => undefined)
      if (meters) this.counted(meters)
    })
  }

  /** Updates the totals from the kernel's counters; also called before counters are removed. */
  counted(meters: ReadonlyMap<string, PacketCounter>): void {
    this.#totals.update(meters)
    const { raise } = this.#metrics
    for (const direction of ['in', 'out'] as const)
      raise('trellis_agent_packets_dropped_total', { direction }, this.#totals.total(direction))
    raise('trellis_agent_packets_shaped_total', {}, this.#totals.total('shaped'))
  }

  renewed(): void {
    this.#metrics.get('trellis_agent_lease_renewals_total').inc()
  }

  lapsed(leases: number): void {
    this.#metrics.get('trellis_agent_leases_lapsed_total').inc(leases)
  }

  applied(ms: number): void {
    this.#metrics.get('trellis_agent_apply_seconds').observe(ms / 1_000)
  }

  /** Counts a refused request by the error code of its answer. */
  refused(code: string): void {
    this.#metrics.get('trellis_agent_requests_refused_total').inc({ code })
  }

  /** Returns the text for /metrics, with the series of all pods and those of the whole machine. */
  static async scrape(
    all: readonly KernelLinksMeters[],
    others: Pick<MetricsRegistry<typeof agentMetrics>, 'registry'>,
  ): Promise<string> {
    await Promise.all(all.map(meters => meters.#metrics.scrape()))
    const registries = [others.registry, ...all.map(meters => meters.#metrics.registry)]
    const series = await Promise.all(registries.map(registry => registry.getMetricsAsJSON()))
    return await AggregatorRegistry.aggregate(series).metrics()
  }
}
