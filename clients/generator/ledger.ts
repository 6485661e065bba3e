// Follows the drafts of one run. A *draft* is a generated transaction before it is signed, or a query. The ledger knows
// which drafts wait for a block, which nonces they hold, and which values the finished ones *showed* in their events or
// answers. It fills those values into the placeholders of later drafts.
import { type DraftPlaceholder, labelsNeededBy, replacePlaceholders } from '../../api/workload/draft-placeholders.ts'
import type { Draft, DraftOutcome, DraftStep, OutcomeRequest } from '../../api/workload/generator.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'

/** With this many pending drafts, further ones wait until some have an outcome. */
const MAX_PENDING = 2_000
/** The values of this many drafts can be referred to. Those of the least recently used draft are dropped first. */
const MAX_SHOWING = 10_000
const MAX_SHOWN_VALUES = 64

/**
 * The values that a draft showed in its events, receipt or answer. A name consists of letters, digits, `_`, `.`
 * and `-`.
 */
export type ShownValues = Readonly<Record<string, string>>

/** Thrown for a draft that can never be carried out, such as one with an unknown type. */
export class ImpossibleDraft extends Error {
  override readonly name = 'ImpossibleDraft'
}

/** This says what the placeholders stand for at this moment. */
export interface ChainMoment {
  /** The lists for placeholders such as `{account.2}`: `account`, `validator`, and any other list of the family. */
  readonly lists: Readonly<Record<string, readonly string[]>>
  readonly height: number
  /** The chain's time, such as that of its newest block, in milliseconds since the epoch. */
  readonly nowMs: number
  /** Formats the time for a placeholder. The default is RFC 3339. */
  readonly formatTime?: (ms: number) => string
}

/** What a family has made of a draft. `detail` is whatever the family wants to get back with the outcome. */
export type DraftAttempt<Detail> =
  | {
      readonly kind: 'signed'
      readonly id: string
      readonly raw: string
      /** The sequence or nonce of `draft.from` that it uses. */
      readonly sequence?: number | undefined
      readonly detail: Detail
    }
  | { readonly kind: 'asked'; readonly failure?: string | undefined; readonly shown?: ShownValues | undefined }
  | Extract<DraftStep, { kind: 'waiting' | 'impossible' }>

export interface PendingDraft<Detail> {
  /** The draft still has its placeholders. */
  readonly draft: Draft
  readonly id: string
  readonly sequence: number | undefined
  /** The height of the chain when it was signed. */
  readonly signedAtHeight: number
  readonly detail: Detail
}

/** Keeps the pending drafts of a run. `Detail` is what a family stores with each of them. */
export class DraftLedger<Detail = undefined> {
  readonly #pending = new Map<number, PendingDraft<Detail>>()
  readonly #shown = new RecentMap<number, ShownValues>(MAX_SHOWING)
  #waiting = new Set<number>()

  /** Returns the signed drafts without an outcome, the oldest first. */
  get pending(): PendingDraft<Detail>[] {
    return [...this.#pending.values()]
  }

  /**
   * Does the shared part of `TransactionGenerator.carryOut`. It calls `attempt` for one draft after the other, with its
   * placeholders filled, and notes the result. A draft waits while it needs one that has no outcome yet, or while an
   * earlier one of its account waits. If `attempt` throws, the draft waits too, unless the error is
   * an `ImpossibleDraft`.
   */
  async carryOut(
    drafts: readonly Draft[],
    moment: ChainMoment,
    attempt: (filled: Draft, original: Draft) => Promise<DraftAttempt<Detail>>,
  ): Promise<DraftStep[]> {
    // The workload passes all drafts that still wait with each call, before the new ones.
    this.#waiting = new Set()
    const heldAccounts = new Set<Draft['from']>()
    const steps: DraftStep[] = []
    for (const draft of drafts) {
      const isSend = (draft.action ?? 'send') === 'send'
      const isHeld = isSend && (heldAccounts.has(draft.from) || this.#pending.size >= MAX_PENDING)
      const step: DraftStep = isHeld ? { kind: 'waiting' } : await this.#carryOutOne(draft, moment, attempt)
      if (step.kind === 'waiting') this.#waiting.add(draft.label)
      if (step.kind === 'waiting' && isSend) heldAccounts.add(draft.from)
      steps.push(step)
    }
    return steps
  }

  /**
   * Returns the lowest sequence of the account, from the one that the chain expects next, that no pending draft uses.
   */
  nextSequence(account: number, onChain: number): number {
    const taken = new Set(this.pending.filter(({ draft }) => draft.from === account).map(({ sequence }) => sequence))
    let sequence = onChain
    while (taken.has(sequence)) sequence++
    return sequence
  }

  /** Ends the wait for a draft and returns its outcome. Later drafts may refer to what it showed, if it succeeded. */
  settle(outcome: DraftOutcome, shown: ShownValues = {}): DraftOutcome {
    this.#pending.delete(outcome.label)
    if (outcome.result === 'succeeded') this.#keepShown(outcome.label, shown)
    return outcome
  }

  /** Settles the pending drafts that their node has refused, and returns their outcomes. */
  settleRefused({ refused }: OutcomeRequest): DraftOutcome[] {
    return refused
      .filter(({ label }) => this.#pending.has(label))
      .map(({ label, reason }) => this.settle({ label, result: 'refused', reason }))
  }

  /** Gives up the drafts that were signed more than `blocks` below this height, and returns their outcomes. */
  dropOverdue(height: number, blocks: number): DraftOutcome[] {
    const reason = `it was in none of the next ${blocks} blocks`
    return this.pending
      .filter(({ signedAtHeight }) => height - signedAtHeight > blocks)
      .map(({ draft }) => this.settle({ label: draft.label, result: 'dropped', reason }))
  }

  /** Returns what a draft that has succeeded showed under this name. */
  shownBy(label: number, name: string): string | undefined {
    const shown = this.#shown.get(label)
    return shown && Object.hasOwn(shown, name) ? shown[name] : undefined
  }

  /** Fills the placeholders of one draft and attempts it, unless a draft that it refers to has no outcome yet. */
  async #carryOutOne(
    draft: Draft,
    moment: ChainMoment,
    attempt: (filled: Draft, original: Draft) => Promise<DraftAttempt<Detail>>,
  ): Promise<DraftStep> {
    const awaited = labelsNeededBy(draft).find(label => this.#pending.has(label) || this.#waiting.has(label))
    if (awaited !== undefined) return { kind: 'waiting', reason: 'a draft that it refers to has no outcome' }
    try {
      const content = replacePlaceholders(draft.content, (each, text) => this.#valueOf(each, text, moment))
      return this.#note(draft, await attempt({ ...draft, content }, draft), moment.height)
    } catch (error) {
      return { kind: error instanceof ImpossibleDraft ? 'impossible' : 'waiting', reason: (error as Error).message }
    }
  }

  /** Records a signed draft as pending, or keeps what a query has shown. Returns the step for the workload. */
  #note(draft: Draft, attempt: DraftAttempt<Detail>, signedAtHeight: number): DraftStep {
    if (attempt.kind === 'signed') {
      const { id, raw, sequence, detail } = attempt
      this.#pending.set(draft.label, { draft, id, sequence, signedAtHeight, detail })
      return { kind: 'signed', id, raw }
    }
    if (attempt.kind !== 'asked') return attempt
    const { failure, shown = {} } = attempt
    if (failure !== undefined) return { kind: 'asked', failure }
    this.#keepShown(draft.label, shown)
    return { kind: 'asked' }
  }

  #keepShown(label: number, shown: ShownValues): void {
    const values = Object.entries(shown).slice(0, MAX_SHOWN_VALUES)
    if (values.length > 0) this.#shown.set(label, Object.fromEntries(values))
  }

  /**
   * Returns the text for which a placeholder stands.
   * @throws ImpossibleDraft if it names something that does not exist
   */
  #valueOf(placeholder: DraftPlaceholder, text: string, moment: ChainMoment): string {
    const { lists, height, nowMs, formatTime = (ms: number) => new Date(ms).toISOString() } = moment
    switch (placeholder.kind) {
      case 'time':
        return formatTime(nowMs + placeholder.offsetMs)
      case 'height':
        return String(Math.max(0, height + placeholder.offset))
      case 'item': {
        if (!Object.hasOwn(lists, placeholder.list)) return text
        const item = lists[placeholder.list]?.[placeholder.index]
        if (item === undefined) throw new ImpossibleDraft(`this chain has no ${text}`)
        return item
      }
      case 'shown': {
        const value = this.shownBy(placeholder.label, placeholder.name)
        if (value === undefined) throw new ImpossibleDraft(`no draft has shown ${text}`)
        return value
      }
    }
  }
}
