// Finds the node whose generator a run uses, and prepares that generator before the first fault. A *generator* runs in
// a node's sidecar, and proposes and signs the transactions of the fault `transactions`. To prepare it means above all
// to fund its accounts.

import type { GeneratorOptions, GeneratorPreparation } from '../../../api/workload/generator.ts'
import type { WalletPreparation } from '../../../api/workload/wallet.ts'
import { unlessAborted } from '../../../foundation/async/unless-aborted.ts'
import type { GeneratorPlan } from '../../model/drafts.ts'
import type { SendingNode } from '../sender.ts'
import type { GeneratedLoadParts } from './generated-load.ts'

/** The next node is tried after this many failures. */
const TRIES_PER_NODE = 3
/**
 * The next node is also tried after this many steps in a row in which the node was down or behind. They take at least
 * ten seconds.
 */
const MAX_ABSENT_STEPS = 35

interface OpeningParts {
  readonly plan: GeneratorPlan
  readonly run: string
  readonly options: GeneratorOptions
  readonly maySpend: boolean
  /** Takes a step that spends, within the limit of the file. Never rejects. */
  readonly spend: <Step extends WalletPreparation>(
    step: (budget: string | undefined) => Promise<Step>,
  ) => Promise<Step | WalletPreparation>
  readonly signal: AbortSignal
}

export type ReadyGenerator = Pick<GeneratedLoadParts, 'node' | 'generator' | 'types' | 'prepare'>

export class GeneratorOpening {
  /** This says why no generator is ready yet. It is undefined until one was asked. */
  reason: string | undefined
  readonly #parts: OpeningParts
  /** Counts the failures of each node that may still provide the generator. The best node comes first. */
  readonly #failures: Map<string, number>
  #absentSteps = 0

  constructor(parts: OpeningParts) {
    this.#parts = parts
    this.#failures = new Map(parts.plan.nodes.map(name => [name, 0]))
  }

  /** True if no node is left to try. */
  get isHopeless(): boolean {
    return this.#failures.size === 0
  }

  /**
   * Takes the next step at the best node that is left, if it has the newest blocks. Returns the generator once it
   * is ready.
   */
  async step(nodes: readonly SendingNode[]): Promise<ReadyGenerator | undefined> {
    const { run, options, maySpend, spend, signal } = this.#parts
    const [best] = this.#failures
    const node = nodes.find(({ name }) => name === best?.[0])
    if (!best) return undefined
    if (!node?.isCurrent) return void this.#noteAbsent(best[0])
    this.#absentSteps = 0
    const { name, wallet, terms } = node
    const generator = wallet.generator?.(run)
    // The last of the workload's accounts funds those of the generator.
    const funder = Math.max(0, terms.accounts - 1)
    const prepare = async (): Promise<GeneratorPreparation> => {
      if (!generator) return { state: 'unable', reason: 'Trellis has no generator for it' }
      if (terms.whyNoSending) return { state: 'unable', reason: terms.whyNoSending }
      if (terms.accounts === 1)
        return { state: 'unable', reason: 'the transfers need its only account; add one to `exec.accounts`' }
      return await spend(budget => unlessAborted(generator.prepare({ funder, budget, maySpend, options }), signal))
    }
    const { state, reason = 'it is still funding its accounts', types = [] } = await prepare()
    if (generator && state === 'ready') return { node: name, generator, types: [...types], prepare }
    this.reason = `at ${name}, ${reason}`
    const failures = best[1] + Number(state === 'failed')
    if (state === 'unable' || failures === TRIES_PER_NODE) this.#failures.delete(name)
    else this.#failures.set(name, failures)
    return undefined
  }

  /** Counts a step in which the node was down or behind, and gives up on the node after `MAX_ABSENT_STEPS`. */
  #noteAbsent(name: string): void {
    this.reason = `${name} is down or behind`
    if (++this.#absentSteps < MAX_ABSENT_STEPS) return
    this.#absentSteps = 0
    this.#failures.delete(name)
  }
}
