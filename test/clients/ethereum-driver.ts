// Drives the generator of an EVM chain as the workload does, at one node, with transfers beside it.
import type { Draft, DraftOutcome, DraftStep, GeneratorOptions, TransactionType } from '../../api/workload/generator.ts'
import type { WalletPreparation } from '../../api/workload/wallet.ts'
import { EthereumGenerator } from '../../clients/ethereum/generator/generator.ts'
import { ZERO_HASH } from '../../clients/ethereum/rpc.ts'
import { EthereumWallet } from '../../clients/ethereum/wallet/wallet.ts'
import { until } from '../cluster/until.ts'

const FUNDER = 31

/** What has last become known of a draft. */
export type DraftFate = DraftOutcome | DraftStep

export class EthereumDriver {
  readonly wallet: EthereumWallet
  readonly drafts = new Map<number, Draft>()
  readonly fates = new Map<number, DraftFate>()
  types: readonly TransactionType[] = []
  readonly #generator: EthereumGenerator
  #waiting: Draft[] = []
  #refused: { label: number; reason: string }[] = []
  #serial = 0

  constructor(url: string) {
    const node = { client: { speaks: { url } }, genesisHash: ZERO_HASH } as never
    this.wallet = new EthereumWallet(node)
    this.#generator = new EthereumGenerator(node)
  }

  async prepare(options: GeneratorOptions, budget?: string): Promise<void> {
    await untilReady(() => this.wallet.prepare({ budget }))
    // With a budget the user's account pays, and otherwise the funder.
    const request = { funder: FUNDER, options, budget, maySpend: budget !== undefined }
    this.types = (await untilReady(() => this.#generator.prepare(request))).types ?? []
  }

  /** Reads outcomes, and sends what waits, these drafts, so many generated ones, and a transfer. */
  async step(count: number, written: readonly Draft[] = []): Promise<void> {
    for (const outcome of await this.#generator.outcomes({ refused: this.#refused.splice(0) }))
      this.fates.set(outcome.label, outcome)
    const firstLabel = Math.max(0, ...this.drafts.keys()) + 1
    const proposed = count > 0 ? await this.#generator.propose({ seed: `${firstLabel}`, count, firstLabel }) : []
    // A draft crosses the network as JSON.
    const fresh: Draft[] = JSON.parse(JSON.stringify([...written, ...proposed]))
    for (const draft of fresh) this.drafts.set(draft.label, draft)
    const due = [...this.#waiting, ...fresh]
    const steps = await this.#generator.carryOut(due)
    this.#waiting = due.filter((_, index) => steps[index]?.kind === 'waiting')
    for (const [index, { label }] of due.entries()) {
      const step = steps[index] ?? { kind: 'waiting' }
      this.fates.set(label, step.kind === 'signed' ? { ...step, raw: '' } : step)
      const [{ outcome = 'ok', reason = '' } = {}] = step.kind === 'signed' ? await this.wallet.submit([step.raw]) : []
      if (outcome === 'failed') this.#refused.push({ label, reason })
    }
    const serial = this.#serial++
    await this.wallet.send({ run: 'test', payloadBytes: 0, orders: [{ serial, account: serial % FUNDER }] })
  }

  /** Returns the drafts of which the last known is one of these, each with that. */
  endedAs(...ends: readonly string[]): (Draft & { readonly fate: DraftFate })[] {
    return [...this.drafts.values()].flatMap(draft => {
      const fate = this.fates.get(draft.label)
      return fate && ends.includes('result' in fate ? fate.result : fate.kind) ? [{ ...draft, fate }] : []
    })
  }

  /** The types that are not left out, and have not succeeded. */
  get missing(): string[] {
    const succeeded = new Set(this.endedAs('succeeded').map(({ type }) => type))
    return this.types.filter(({ name, whyLeftOut }) => !whyLeftOut && !succeeded.has(name)).map(({ name }) => name)
  }
}

const untilReady = <Step extends WalletPreparation>(prepare: () => Promise<Step>): Promise<Step> =>
  until('it is ready', { withinMs: 120_000, everyMs: 250 }, async () => {
    const step = await prepare().catch((error: Error) => {
      if (error.name !== 'TimeoutError') throw error
    })
    if (step?.reason) throw new Error(step.reason)
    return step?.state === 'ready' && step
  })
