// Sets the Prometheus metrics of api/metrics/testnet.ts. They are the *outside view*: they describe whole testnets and
// experiments, unlike a node's own metrics. Gauges are reset before every scrape, so that those of deleted testnets
// disappear. The outcome of each experiment is counted once.

import type { AttackFigures } from '../../api/control/attack.ts'
import { type TestnetMetrics, testnetMetrics } from '../../api/metrics/testnet.ts'
import type { MetricsRegistry } from '../../foundation/metrics/metrics-registry.ts'
import { required } from '../../foundation/required.ts'
import {
  experimentSamples,
  type GaugeName,
  type SeenExperiment,
  type SeenTestnet,
  testnetSamples,
} from './outside-view.ts'

export interface OutsideView {
  readonly testnets: readonly SeenTestnet[]
  /** Experiments that are not over. */
  readonly experiments: readonly SeenExperiment[]
}

const verdicts = ['passed', 'failed', 'inconclusive', 'aborted'] as const

/** The result of a run. */
export interface RunOutcome {
  readonly namespace: string
  readonly testnet: string
  readonly verdict: (typeof verdicts)[number]
  /**
   * Time from the end of the last fault until the testnet had healed; undefined when it did not, or that is not known.
   */
  readonly healMs: number | undefined
  readonly attack?: AttackFigures | undefined
}

type Metrics = Pick<MetricsRegistry<TestnetMetrics>, 'get'>
type TestnetLabels = Pick<RunOutcome, 'namespace' | 'testnet'>

const gauges = Object.entries(testnetMetrics).flatMap(([name, { type }]) =>
  type === 'gauge' ? [name as GaugeName] : [],
)

/**
 * Keeps the metrics that describe whole testnets and experiments, as the operator or the testnet supervisor sees them
 * from outside.
 */
export class OutsideMetrics {
  readonly #metrics: Metrics
  /** Testnets with counters. */
  readonly #counted = new Map<string, TestnetLabels>()
  /** The last attack on each of them. */
  readonly #attacks = new Map<string, AttackFigures>()

  constructor(metrics: Metrics) {
    this.#metrics = metrics
  }

  /**
   * Sets the gauges; to be called before every scrape. Counters of a testnet start at 0 when it is first seen and are
   * removed with it.
   */
  show({ testnets, experiments }: OutsideView): void {
    const { get } = this.#metrics
    for (const name of gauges) get(name).reset()
    for (const { name, labels, value } of [
      ...testnets.flatMap(testnetSamples),
      ...experiments.flatMap(experimentSamples),
    ])
      get(name).set(labels, value)
    const there = new Set(testnets.map(keyOf))
    for (const [key, labels] of this.#counted) if (!there.has(key)) this.#removeCounters(key, labels)
    for (const testnet of testnets) this.#initCounters(testnet)
    for (const [key, figures] of this.#attacks)
      this.#showAttack(required(this.#counted.get(key), 'testnet', key), figures)
  }

  /** Counts a run that has ended. Call it once for each run. */
  count({ namespace, testnet, verdict, healMs, attack }: RunOutcome): void {
    const { get } = this.#metrics
    this.#initCounters({ namespace, testnet })
    get('trellis_experiments_total').inc({ namespace, testnet, verdict })
    if (attack) this.#attacks.set(keyOf({ namespace, testnet }), attack)
    if (healMs !== undefined) get('trellis_experiment_heal_seconds').observe({ namespace, testnet }, healMs / 1_000)
  }

  #showAttack(testnet: TestnetLabels, figures: AttackFigures): void {
    const set = (name: GaugeName, value: number | undefined, labels = {}): void => {
      if (value !== undefined) this.#metrics.get(name).set({ ...testnet, ...labels }, value)
    }
    set('trellis_attack_off_chain_seconds', figures.offChainMs && figures.offChainMs / 1_000)
    set('trellis_attack_deliveries', figures.deliveries, { state: 'due' })
    set('trellis_attack_deliveries', figures.timely, { state: 'timely' })
    set('trellis_attack_peers', figures.attacking, { state: 'attacking' })
    set('trellis_attack_peers', figures.dropped, { state: 'dropped' })
    set('trellis_attack_cost_bytes', figures.sentBytes, { side: 'attackers' })
    set('trellis_attack_cost_bytes', figures.servedBytes, { side: 'victims' })
  }

  #initCounters(of: TestnetLabels): void {
    const key = keyOf(of)
    if (this.#counted.has(key)) return
    const { namespace, testnet } = of
    this.#counted.set(key, { namespace, testnet })
    for (const verdict of verdicts)
      this.#metrics.get('trellis_experiments_total').inc({ namespace, testnet, verdict }, 0)
    this.#metrics.get('trellis_experiment_heal_seconds').zero({ namespace, testnet })
  }

  #removeCounters(key: string, labels: TestnetLabels): void {
    this.#counted.delete(key)
    this.#attacks.delete(key)
    for (const verdict of verdicts) this.#metrics.get('trellis_experiments_total').remove({ ...labels, verdict })
    this.#metrics.get('trellis_experiment_heal_seconds').remove(labels)
  }
}

const keyOf = ({ namespace, testnet }: TestnetLabels): string => `${namespace}/${testnet}`
