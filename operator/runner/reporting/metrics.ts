// The runner's /metrics (api/metrics/runner.ts). They are fed from the run's progress reports and by wrapping its
// stores of link rules and machine faults, so that the run itself does not depend on them.

import { runnerMetrics } from '../../../api/metrics/runner.ts'
import type { CountedFault } from '../../../chaos/progress/progress.ts'
import type { FaultStore } from '../../../chaos/target/target.ts'
import { type MetricsRegistry, registerMetrics } from '../../../foundation/metrics/metrics-registry.ts'

export interface RunLabels {
  readonly namespace: string
  readonly experiment: string
}

export class RunnerMeters {
  readonly #registered: MetricsRegistry<typeof runnerMetrics>
  readonly #labels: RunLabels
  /** When each fault was first sent to each node, by the name of the fault and then of the node. */
  readonly #puts = new Map<string, Map<string, number>>()
  readonly #now: () => number

  /** `now` returns monotonic milliseconds. */
  constructor(labels: RunLabels, now: () => number = () => performance.now()) {
    this.#registered = registerMetrics(runnerMetrics, { labels: { ...labels }, ofProcess: true })
    this.#labels = labels
    this.#now = now
  }

  /** Adds the label `testnet`, whose value is known only after the experiment has been read. */
  set testnet(testnet: string) {
    this.#registered.registry.setDefaultLabels({ ...this.#labels, testnet })
  }

  scrape(): Promise<string> {
    return this.#registered.scrape()
  }

  /** Sets the gauges of the faults. `kinds` maps the name of each fault to its kind. */
  show(faults: readonly CountedFault[], kinds: ReadonlyMap<string, string>): void {
    const active = this.#registered.get('trellis_runner_faults_active')
    const targets = this.#registered.get('trellis_runner_targets')
    for (const { name: fault, state, targets: selected, injected, recovered } of faults) {
      active.set({ fault, kind: kinds.get(fault) ?? '' }, state === 'active' || state === 'lifting' ? 1 : 0)
      targets.set({ fault, state: 'selected' }, selected.length)
      targets.set({ fault, state: 'injected' }, injected)
      targets.set({ fault, state: 'recovered' }, recovered)
    }
  }

  /**
   * Returns a store that does the same as `holder`, and feeds the metrics. `faults` maps the id of each link rule or
   * machine fault to the name of its fault.
   */
  metered<Item extends { readonly id: string; readonly endsAt: number }, Status>(
    holder: FaultStore<Item, Status>,
    faults: ReadonlyMap<string, string>,
  ): FaultStore<Item, Status> {
    return {
      put: async (node, item, options) => {
        const fault = faults.get(item.id) ?? ''
        const puts = this.#puts.get(fault) ?? new Map<string, number>()
        this.#puts.set(fault, puts)
        const renews = puts.has(node)
        const renewals = this.#registered.get('trellis_runner_lease_renewals_total')
        const status = await holder.put(node, item, options).catch(error => {
          if (renews) renewals.inc({ outcome: 'failed' })
          throw error
        })
        if (renews) {
          renewals.inc({ outcome: 'renewed' })
          return status
        }
        puts.set(node, this.#now())
        const times = [...puts.values()]
        const skewMs = times.reduce((a, b) => Math.max(a, b)) - times.reduce((a, b) => Math.min(a, b))
        this.#registered.get('trellis_runner_injection_skew_seconds').set({ fault }, skewMs / 1_000)
        return status
      },
      end: (node, id, options) => holder.end(node, id, options),
      inForce: (node, options) => holder.inForce(node, options),
    }
  }
}
