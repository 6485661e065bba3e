// Generates unusual payments for a Bitcoin chain (ADR 22). They spend coins of the *starting blocks*, the first blocks
// of the chain, which Trellis makes itself. The `DraftLedger` fills in placeholders and tracks the pending drafts.
import { setImmediate } from 'node:timers/promises'
import { z } from 'zod'
import { replacePlaceholders } from '../../../api/workload/draft-placeholders.ts'
import type {
  Draft,
  DraftOutcome,
  DraftStep,
  FillerRequest,
  GeneratorPreparation,
  GeneratorRequest,
  OutcomeRequest,
  ProposalRequest,
  TransactionGenerator,
} from '../../../api/workload/generator.ts'
import { FillerBacklog } from '../../generator/filling.ts'
import { type DraftAttempt, DraftLedger, ImpossibleDraft } from '../../generator/ledger.ts'
import type { BitcoinDialect } from '../dialect.ts'
import { CoinAccount, PAYMENT_PATIENCE_BLOCKS, type Payment, type PaymentState, totalValue } from './account.ts'
import { BlockFollower } from './block-follower.ts'
import { bitcoinFiller } from './bulk.ts'
import { MAX_INPUTS, type PaymentContent, paymentSchema, UNCONFIRMED_ID } from './notation.ts'
import { PaymentProposer } from './proposer.ts'
import { CoinReserve } from './reserve.ts'
import { locks, type ScriptName } from './scripts.ts'
import { OPENING_VALUE, sequences } from './sequences.ts'
import { type PaymentInput, signPayment } from './signing.ts'

/** Each account runs one sequence of drafts at a time, which takes about two blocks. */
const ACCOUNTS = 32
const softForkNames = { segwit: 'SegWit', taproot: 'Taproot' }
/**
 * With the placeholder `{N.unconfirmed_id}`, a draft spends or replaces the payment of draft N before that is in a
 * block. The ledger would wait for a block if it saw a placeholder, so `markUnconfirmed` rewrites it as a text of this
 * form, and `#withUnconfirmedId` puts in the transaction id when the draft is signed.
 */
const UNCONFIRMED_DRAFT = /^draft (\d+)/

interface SignedPayment {
  readonly account: CoinAccount
  readonly payment: Payment
  readonly alsoTypes: readonly string[]
}

/** Proposes and signs Bitcoin payments, and follows them into blocks. A *draft* is a payment before it is signed. */
export class BitcoinGenerator implements TransactionGenerator {
  readonly #rpc: BitcoinDialect
  readonly #hasStartingBlocks: boolean
  readonly #accounts = Array.from({ length: ACCOUNTS }, () => new CoinAccount())
  readonly #ledger = new DraftLedger<SignedPayment>()
  readonly #chain: BlockFollower
  #proposer: PaymentProposer | undefined
  #reserve: CoinReserve | undefined
  /** `propose` gives these accounts no new drafts until their earlier ones are signed. */
  #accountsWithUnsignedDrafts = new Set<Draft['from']>()
  #filling: FillerBacklog | undefined

  constructor(rpc: BitcoinDialect, hasStartingBlocks: boolean) {
    this.#rpc = rpc
    this.#hasStartingBlocks = hasStartingBlocks
    this.#chain = new BlockFollower(rpc, this.#accounts)
  }

  /** Takes nothing from the funder, because the starting blocks have coins to spare. */
  async prepare({ options }: GeneratorRequest): Promise<GeneratorPreparation> {
    if (!this.#hasStartingBlocks)
      return { state: 'unable', reason: 'generated payments need the coins of `api.startingBlocks`' }
    await this.#chain.step()
    this.#proposer ??= new PaymentProposer(options, type => this.#whyRefused(type))
    return { state: 'ready', types: this.#proposer.types }
  }

  async propose(request: ProposalRequest): Promise<Draft[]> {
    const idle = this.#accounts.flatMap((account, index) =>
      this.#accountsWithUnsignedDrafts.has(index) || account.hasPendingAt(this.#chain.height) ? [] : index,
    )
    const drafts = this.#proposer?.propose(request, idle) ?? []
    for (const { from } of drafts) this.#accountsWithUnsignedDrafts.add(from)
    return drafts
  }

  async carryOut(drafts: readonly Draft[]): Promise<DraftStep[]> {
    const moment = {
      lists: {},
      height: this.#chain.height,
      nowMs: Date.now(),
      formatTime: (ms: number) => String(Math.floor(ms / 1_000)),
    }
    const steps = await this.#ledger.carryOut(drafts.map(markUnconfirmed), moment, draft => this.#sign(draft))
    this.#accountsWithUnsignedDrafts = new Set(
      drafts.filter((_, index) => steps[index]?.kind === 'waiting').map(({ from }) => from),
    )
    return steps
  }

  async outcomes(request: OutcomeRequest): Promise<DraftOutcome[]> {
    const refusedLabels = new Set(request.refused.map(({ label }) => label))
    for (const { draft, detail } of this.#ledger.pending)
      if (refusedLabels.has(draft.label)) detail.payment.isRefused = true
    const refused = this.#ledger.settleRefused(request)
    // An error is ignored, because the refusals must be returned even while the node is down. The next call reads the
    // blocks.
    await this.#chain.step().catch(() => {})
    const states = new Map<CoinAccount, Map<Payment, PaymentState>>()
    const settled = this.#ledger.pending.flatMap(({ draft, detail }) => {
      const ofAccount = states.getOrInsertComputed(detail.account, each => each.statesAt(this.#chain.height))
      const state = ofAccount.get(detail.payment)
      return state === 'pending' ? [] : this.#settle(draft, detail, state)
    })
    return [...refused, ...settled]
  }

  async fill(request: FillerRequest) {
    this.#filling ??= new FillerBacklog(await bitcoinFiller(this.#rpc))
    return await this.#filling.fill(request)
  }

  /** Records the final outcome of a draft: it has succeeded if its payment is confirmed, and is dropped otherwise. */
  #settle({ label, type }: Draft, { payment, alsoTypes }: SignedPayment, state?: PaymentState): DraftOutcome {
    if (state !== 'confirmed') {
      const reason =
        state === 'replaced' ? 'it was replaced' : `it was in none of the next ${PAYMENT_PATIENCE_BLOCKS} blocks`
      return this.#ledger.settle({ label, result: 'dropped', reason })
    }
    for (const each of [type, ...alsoTypes]) this.#proposer?.noteSuccess(each)
    return this.#ledger.settle({ label, result: 'succeeded', height: payment.height, alsoTypes }, { id: payment.id })
  }

  /** Returns why the chain does not take this type or script now. A soft fork may begin during a run. */
  #whyRefused(name: string): string | undefined {
    const needs = Object.hasOwn(locks, name) ? locks[name as ScriptName].needs : undefined
    return needs && !this.#chain.isActive(needs) ? `${softForkNames[needs]} is not active` : undefined
  }

  /**
   * Signs a draft, or says that it has to wait for a block.
   * @throws ImpossibleDraft if the draft is malformed, or the chain does not take it
   */
  async #sign({ action = 'send', type, from = -1, content: written }: Draft): Promise<DraftAttempt<SignedPayment>> {
    if (action !== 'send') throw new ImpossibleDraft(`this chain has no drafts with \`action: ${action}\``)
    const account = this.#accounts[from]
    if (!account) throw new ImpossibleDraft(`\`from\` must be a number from 0 to ${ACCOUNTS - 1}`)
    const { data: content, error } = paymentSchema.safeParse(written)
    if (error) throw new ImpossibleDraft(z.prettifyError(error))
    for (const output of content.outputs) {
      const reason = typeof output === 'string' && this.#whyRefused(output)
      if (reason) throw new ImpossibleDraft(reason)
    }
    const inputs = this.#namedInputs(account, content) ?? (await this.#allInputs(account))
    if (!inputs) return { kind: 'waiting', reason: 'its account has a payment that is in no block yet' }
    // This yields to the event loop, because signing takes milliseconds, and the observer shares this process.
    await setImmediate()
    const { id, raw, coins } = signPayment(inputs, content)
    const payment = { id, spent: inputs.map(({ coin }) => coin), made: coins, waitsSince: this.#chain.height }
    account.add(payment)
    const scripts = new Set(payment.spent.map(({ script }) => script))
    const alsoTypes = [...scripts].filter(script => script !== type && sequences.has(script))
    return { kind: 'signed', id, raw, detail: { account, payment, alsoTypes } }
  }

  /**
   * Returns the inputs that a draft names. They are always coins of the draft's account, so a draft cannot spend a coin
   * of the workload's transfers.
   */
  #namedInputs(account: CoinAccount, { inputs, replaces }: PaymentContent): PaymentInput[] | undefined {
    if (replaces !== undefined) {
      const original = account.findPayment(this.#withUnconfirmedId(replaces))
      if (!original || account.statesAt(this.#chain.height).get(original) !== 'pending')
        throw new ImpossibleDraft('the payment that it replaces does not wait for a block')
      return original.spent.map(coin => ({ coin }))
    }
    return inputs?.map((input, index) => {
      const coin = account.findCoin(this.#withUnconfirmedId(input.coin))
      if (!coin) throw new ImpossibleDraft(`\`inputs[${index}].coin\` is no output of an earlier draft of its account`)
      return { ...input, coin }
    })
  }

  /**
   * Returns all coins of an account, with a new one if they run low. Returns undefined while it has a pending payment.
   */
  async #allInputs(account: CoinAccount): Promise<PaymentInput[] | undefined> {
    if (account.hasPendingAt(this.#chain.height)) return undefined
    // The first coin to try moves on by one coin for each account with every block, so that a later run on this testnet
    // usually begins past the coins that earlier runs have spent.
    this.#reserve ??= new CoinReserve(this.#rpc, this.#chain.height * ACCOUNTS)
    const newest = () => account.unspentCoins().slice(-MAX_INPUTS)
    if (totalValue(newest()) < OPENING_VALUE) account.fund(await this.#reserve.take())
    return newest().map(coin => ({ coin }))
  }

  /** Replaces a leading `draft N` by the transaction id of that draft. @throws ImpossibleDraft if it has none */
  #withUnconfirmedId(text: string): string {
    return text.replace(UNCONFIRMED_DRAFT, (_, digits: string) => {
      const label = Number(digits)
      const id =
        this.#ledger.pending.find(({ draft }) => draft.label === label)?.id ?? this.#ledger.shownBy(label, 'id')
      if (id === undefined) throw new ImpossibleDraft('a draft that it refers to is neither pending nor in a block')
      return id
    })
  }
}

/** Rewrites each `{N.unconfirmed_id}` in a draft as `draft N` (see UNCONFIRMED_DRAFT). */
const markUnconfirmed = (draft: Draft): Draft => ({
  ...draft,
  content: replacePlaceholders(draft.content, (placeholder, text) =>
    placeholder.kind === 'shown' && placeholder.name === UNCONFIRMED_ID ? `draft ${placeholder.label}` : text,
  ),
})
