// Decides which transactions, simulations and queries come next, and learns from what became of them. A *draft* is one
// of these before it is signed, and a *plan* is a draft that has no label (its number in the run) yet. An *attempt* is
// one message with filled fields, and its *subject* is the object on the chain that it is about, such as an order. A
// *script* is a fixed sequence of messages. README.md explains the other terms. Pure.
import type { Coin } from '@cosmjs/proto-signing'
import type { Draft, ProposalRequest } from '../../../api/workload/generator.ts'
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { Chance } from '../../../foundation/math/chance.ts'
import { ImpossibleDraft } from '../../generator/ledger.ts'
import { TypeChoice } from '../../generator/type-choice.ts'
import { BoundTries } from './bound-tries.ts'
import { BANK_SEND, type ChainCall, type ChainMessage, isStandard } from './catalog.ts'
import { asItems, type MessageFields, type ProtoCodec, type Typed } from './codec.ts'
import { type FillerParts, type FillRequest, fillCall } from './field-filler.ts'
import { clientSettings, imaginaryCounterparty, localChannel } from './ibc-scripts.ts'
import { anyAccount, makesUpWord, SIGNING_ACCOUNTS } from './inventions.ts'
import { type Attempt, type Correction, isBlamed, Knowledge } from './knowledge.ts'
import { pickWeighted } from './odds.ts'
import {
  accountLife,
  type MessageScript,
  type ScriptStep,
  throughGrant,
  validatorLife,
  withFeeGrant,
} from './scripts.ts'
import type { SlotValue } from './slots.ts'
import { withSmallStake } from './stake.ts'
import { type ChainClock, type Subject, spanIn, subjectMadeBy, suits, youthOf } from './subjects.ts'

/** A message gets this much gas until one of its type has run out of gas. */
export const MESSAGE_GAS = 400_000
const MAX_GAS = 16 * MESSAGE_GAS
const MAX_OPEN_PLANS = 5_000
const MAX_QUEUED_PLANS = 200
/**
 * From this length on, the queue is worked off before a new sequence begins, because its plans would come too late. The
 * next step of a subject is planned only while the queue has less than half of this length.
 */
const LONG_QUEUE = 40
/**
 * In this share of the cases a new *sequence* (a random message and the steps that follow from it) begins although the
 * queue has steps. So a module in which everything succeeds cannot crowd out the others.
 */
const FRESH_SHARE = 0.15
/** This share of the drafts goes to the chain's own modules, if it has any. */
const OWN_SHARE = 0.85
/**
 * In this share of the cases two types are drawn. The second wins if it has succeeded before, but less often than the
 * first. Otherwise most objects would only be created, and never used.
 */
const SECOND_DRAW_SHARE = 0.8
/** This share of the successes is repeated immediately, while their subject still takes such messages. */
const REPEATED_SHARE = 0.1
/**
 * After this share of the messages, the subject gets a next step immediately, before it expires or other messages
 * change it.
 */
const FOLLOWED_SHARE = { ofSuccesses: 0.95, ofFailures: 0.2 }
/** Before this share of those steps, the subject is queried or a message about it is simulated. */
const OBSERVED_SHARE = 0.5
/** This share of the failures is sent again as the error suggests. */
const CORRECTED_SHARE = 0.6
/** In this share of the cases a message may be tried although no object is known for its id. */
const BLIND_SHARE = 0.15
/** For each transaction, the planner adds this many simulations and queries on average. */
const BESIDES = { simulations: 0.4, queries: 0.3 }
/** The queries without arguments come first. Each call of `propose` makes this many of them. */
const FIRST_QUERIES_AT_ONCE = 8
const SCRIPTS = [validatorLife, localChannel, imaginaryCounterparty, clientSettings, accountLife]
/** Each script runs at the start. Later, one begins beside this share of the generated messages. */
const SCRIPT_SHARE = 0.004
const SCRIPT_TRIES = 3
/** These errors say nothing about the fields of a message. */
const UNRELATED_ERROR =
  /account sequence mismatch|signature verification failed|mempool is full|insufficient fee|ECONNREFUSED/
/**
 * This error means that the node has refused an earlier transaction of the account, so this one has not had its try.
 */
const WRONG_SEQUENCE = /account sequence mismatch/
const FAILED_MESSAGE = /message index: (\d+)/

/** Reports what came of a draft. It succeeded unless there is an `error`. */
interface DraftReport {
  readonly error?: string | undefined
  /** These are the messages or the query after their placeholders were replaced. */
  readonly filled: readonly MessageFields[]
  /** These are the values that each message showed. */
  readonly shown: readonly (readonly SlotValue[])[]
}

/** The next drafts depend on these facts, besides what was learned. */
interface PlanMoment {
  readonly now: ChainClock
  readonly stakePerMessage: bigint
  /** Whether the operators are free to vote on another proposal. */
  readonly mayPropose: boolean
}

interface Plan {
  readonly action?: 'simulate' | 'query'
  readonly from: number
  readonly attempts: readonly Attempt[]
  /** Whether a last message is added that fails, so that the others are rolled back. */
  readonly isRolledBack?: boolean
  /** This is set if the plan repeats a message with a correction. Such a message is not corrected again. */
  readonly correction?: Correction
  /** The fields of the draft beside its messages. */
  readonly settings?: MessageFields
  readonly script?: { readonly steps: MessageScript; readonly account: number; readonly triesLeft: number }
}

interface PlannerParts extends Omit<FillerParts, 'knowledge'> {
  readonly codec: ProtoCodec
  readonly shownBy: (label: number, name: string) => string | undefined
}

const typedMessageOf = ({ call, fields }: Attempt): Typed => ({ '@type': call.name, ...fields })

const withoutIndex = (error: string): string => error.replace(/^.*?message index: \d+: /, '')

const isSend = ({ action }: Plan): boolean => action === undefined

const planOf = (attempt: Attempt): Plan => ({ from: attempt.signer, attempts: [attempt] })

/** Draws one of the signing accounts other than this one. */
const otherAccount = (chance: Chance, account: number): number =>
  1 + ((account + chance.whole(0, SIGNING_ACCOUNTS - 2)) % SIGNING_ACCOUNTS)

/**
 * Returns the questions of the words that the attempt has made up as keys of a new subject. The same words would be
 * duplicates now.
 */
function chosenKeysOf({ fillings }: Attempt, made: Subject | undefined): string[] {
  const taken = made?.changes === 0 ? made.ownKeys.map(({ text }) => text) : []
  return fillings.flatMap(({ question, name, text = '', slot }) =>
    slot?.isKey && makesUpWord(name) && taken.includes(text) ? question : [],
  )
}

/**
 * Returns the next step of a script. Returns undefined at its end, and also if it encodes a type that this chain does
 * not have.
 */
function nextStep(steps: MessageScript, label: number): ScriptStep | undefined {
  try {
    return steps.next(label).value ?? undefined
  } catch (error) {
    if (error instanceof ImpossibleDraft) return undefined
    throw error
  }
}

/** Plans drafts with `propose`, and must be told the result of each with `learn`. */
export class MessagePlanner {
  readonly #parts: PlannerParts & FillerParts
  readonly #types: TypeChoice
  readonly #queries: Map<string, ChainCall>
  readonly #firstQueries: ChainCall[]
  readonly #unstartedScripts = [...SCRIPTS]
  /** These transactions are sent next. Those of a burst follow each other, so that they land in one block. */
  readonly #queue: Plan[] = []
  readonly #openPlans = new Map<number, Plan>()
  readonly #gas = new Map<string, number>()
  readonly #successes = new Map<string, number>()
  readonly #boundTries = new BoundTries()
  /**
   * These message types made an object without a parent at their last success. They are seldom chosen as the next step
   * for another object.
   */
  readonly #creators = new Set<string>()
  #refunds: Typed[] = []
  #chance = new Chance('')
  #now: ChainClock = { height: 0, timeMs: 0 }

  constructor(parts: PlannerParts) {
    const { catalog, view } = parts
    this.#parts = { ...parts, knowledge: new Knowledge(catalog.schema, view) }
    this.#types = new TypeChoice(catalog.types)
    this.#queries = new Map(catalog.queries)
    const needsNothing = ({ input }: ChainCall) => input.fields.every(({ name }) => name === 'pagination')
    const first = [...catalog.queries.values()].filter(each => needsNothing(each) || each.name.endsWith('.Params'))
    this.#firstQueries = first.toSorted((a, b) => Number(isStandard(a.name)) - Number(isStandard(b.name)))
  }

  /** Returns the next drafts: at most `count` transactions, with queries and simulations between them. */
  propose({ seed, count, firstLabel }: ProposalRequest, moment: PlanMoment): Draft[] {
    const chance = new Chance(seed)
    this.#chance = chance
    this.#now = moment.now
    const first = this.#firstQueries.splice(0, FIRST_QUERIES_AT_ONCE)
    const plans: Plan[] = first.map(call => ({
      ...planOf({ call, at: moment.now, signer: 0, fields: {}, fillings: [] }),
      action: 'query',
    }))
    if (count > 0 && this.#refunds.length > 0)
      this.#queue.unshift({ from: 0, attempts: [], settings: { messages: this.#refunds.splice(0) } })
    let { mayPropose } = moment
    for (let sent = 0; sent < count; sent++) {
      if (chance.is(BESIDES.queries)) plans.push(...this.#planQuery())
      if (chance.is(BESIDES.simulations)) plans.push(...this.#planSimulation())
      const isFresh = !this.#queue.some(isSend) || (this.#queue.length < LONG_QUEUE && chance.is(FRESH_SHARE))
      if (isFresh) this.#planTransactions(mayPropose && this.#firstQueries.length === 0)
      // The queries and simulations before the next transaction do not count towards `count`.
      const next = this.#queue.splice(0, 1 + this.#queue.findIndex(isSend))
      if (next.at(-1)?.settings?.governance) mayPropose = false
      plans.push(...next)
    }
    return plans.map((plan, index) => {
      this.#openPlans.set(firstLabel + index, plan)
      dropOldest(this.#openPlans, MAX_OPEN_PLANS)
      return this.#draftOf(plan, firstLabel + index, moment)
    })
  }

  /**
   * Lets account 0 pay these coins to the accounts with the next transaction. The list replaces any refunds that are
   * still to be made.
   */
  refund(refunds: readonly { readonly account: number; readonly coins: readonly Coin[] }[]): void {
    this.#refunds = refunds.map(({ account, coins }) => ({
      '@type': BANK_SEND,
      from_address: '{account.0}',
      to_address: `{account.${account}}`,
      amount: coins.map(coin => ({ ...coin })),
    }))
  }

  /** Learns from the result of a draft that `propose` has returned. */
  learn(label: number, report: DraftReport): void {
    const plan = this.#openPlans.get(label)
    if (!plan) return
    this.#openPlans.delete(label)
    const { error } = report
    if (error === undefined) this.#learnFromSuccess(plan, label, report)
    else if (!UNRELATED_ERROR.test(error)) this.#learnFromError(plan, label, { ...report, error })
    if (error !== undefined) this.#noteMissedBound(plan, error)
    if (!plan.script) return
    const { steps, account, triesLeft } = plan.script
    // A failed step is repeated until its tries are used up, and a wrong sequence costs no try. The script then goes on
    // anyway, because another message may have done the step's work. A later step that needs its values ends it.
    const spent = Number(!WRONG_SEQUENCE.test(error ?? ''))
    if (error === undefined || triesLeft < spent) this.#continueScript(steps, account, label)
    else this.#enqueue({ ...plan, script: { steps, account, triesLeft: triesLeft - spent } })
  }

  /** Records the values that the draft has shown, and plans what follows it, such as the next step of its subject. */
  #learnFromSuccess(plan: Plan, label: number, { filled, shown }: DraftReport): void {
    const { knowledge } = this.#parts
    const chance = this.#chance
    const undone = plan.action && ({ simulate: 'simulated', query: 'asked' } as const)[plan.action]
    const subjects = plan.attempts.map((attempt, index) =>
      knowledge.noteSuccess(attempt, { label, undone, filled: filled[index] ?? {}, shown: shown[index] ?? [] }),
    )
    const [first] = plan.attempts
    const subject = subjects.at(-1)
    if (undone === 'simulated') this.#planAfterSimulation(plan, subject)
    if (undone || !first) return
    for (const [index, { call }] of plan.attempts.entries()) {
      const { name } = call
      this.#types.noteSuccess(name)
      if (subjects[index]?.hasParent === false && subjects[index].steps.length === 1) this.#creators.add(name)
      else this.#creators.delete(name)
      this.#successes.set(name, (this.#successes.get(name) ?? 0) + 1)
    }
    if (plan.script || plan.settings) return
    // If the message is repeated on the same subject with a number at its bound, no next step is planned. That step
    // could overwrite the number before the module's work at the end of a block has computed with it.
    const isProbed = !plan.correction && this.#planAtBound(first, subjects[0]) && subject === first.subject
    if (isProbed || plan.correction?.atBound) return
    if (subject && chance.is(FOLLOWED_SHARE.ofSuccesses)) this.#planNextStep(subject)
    if (first.subject && chance.is(REPEATED_SHARE)) this.#enqueue(...this.#repetitions(first).map(planOf))
  }

  /**
   * Plans to repeat a successful message with one number at a bound, so that only this number can be the reason for a
   * refusal. Returns false if no number is due.
   */
  #planAtBound(worked: Attempt, made: Subject | undefined): boolean {
    const { call, subject, signer, fields: example, fillings } = worked
    const numbers = fillings.filter(({ slot }) => slot && !slot.isKey && ['amount', 'integer'].includes(slot.form))
    const due = numbers.filter(({ question }) => this.#boundTries.isDue(question))
    const atBound = this.#chance.pick(due)?.question
    if (atBound === undefined) return false
    this.#boundTries.noteSent(atBound)
    const correction = { amounts: new Map(), atBound, newKeys: chosenKeysOf(worked, made) }
    this.#enqueue({ ...planOf(this.#makeAttempt(call, { subject, example, signer, correction })), correction })
    return true
  }

  /**
   * Gives a number at its bound another try if the error does not blame it, because such an error says nothing about
   * the number.
   */
  #noteMissedBound({ correction, attempts }: Plan, error: string): void {
    const atBound = correction?.atBound
    if (atBound === undefined) return
    const own = attempts.flatMap(({ fillings }) => fillings).filter(({ question }) => question === atBound)
    if (!own.some(filling => isBlamed(filling, withoutIndex(error)))) this.#boundTries.noteMissed(atBound)
  }

  /**
   * Plans to send the messages of a successful simulation: always if their type has yet to succeed in a block, and
   * otherwise one time in five. In the latter case, if the simulation has made an object, a message that uses the
   * simulated id is added, so that one transaction makes an object and uses it.
   */
  #planAfterSimulation({ from, attempts }: Plan, subject: Subject | undefined): void {
    const isNews = attempts.some(({ call }) => !this.#types.hasSucceeded(call.name))
    if (!isNews && !this.#chance.is(0.2)) return
    const user = !isNews && subject && !subject.isReal ? this.#chooseStep(subject, this.#sendableMessages()) : undefined
    const uses = user ? [this.#makeAttempt(user, { subject, signer: from })] : []
    this.#enqueue({ from, attempts: [...attempts, ...uses] })
  }

  /**
   * Plans a message about the subject. A query or a simulation of the subject may come first, in case that leaves a
   * trace in the node.
   */
  #planNextStep(subject: Subject): void {
    const chance = this.#chance
    // Most next steps in the standard modules are skipped, which leaves the drafts to the chain's own modules.
    const isSkipped = isStandard(`${subject.module}.`) && chance.is(OWN_SHARE)
    if (isSkipped || !chance.is(youthOf(subject)) || this.#queue.length >= LONG_QUEUE / 2) return
    const type = this.#chooseStep(subject, this.#sendableMessages())
    if (!type) return
    const action = chance.is(0.5) ? 'query' : 'simulate'
    const observers = action === 'query' ? [...this.#queries.values()] : this.#sendableMessages()
    const observer = chance.is(OBSERVED_SHARE) ? this.#chooseStep(subject, observers) : undefined
    if (observer) this.#enqueue({ ...planOf(this.#makeAttempt(observer, { subject })), action })
    this.#planAround(this.#makeAttempt(type, { subject }))
  }

  /** Chooses a call that names the subject. It prefers the messages that have seldom succeeded. */
  #chooseStep(subject: Subject, calls: readonly ChainCall[]): ChainCall | undefined {
    const { subjects } = this.#parts.knowledge
    const suiting = calls.filter(call => call.module === subject.module && suits(call, subject))
    return pickWeighted(this.#chance, suiting, call => {
      const rarity = 1 / (5 + (this.#successes.get(call.name) ?? 0))
      return subjects.promiseOf(call, subject, this.#now) * rarity * (this.#creators.has(call.name) ? 0.1 : 1)
    })
  }

  /** Returns the messages that an account may send. */
  #sendableMessages(): ChainMessage[] {
    return [...this.#parts.catalog.messages.values()].filter(({ needsProposal }) => !needsProposal)
  }

  /** Records the failure, and raises the gas or plans a corrected message if the error suggests that. */
  #learnFromError(plan: Plan, label: number, { error, filled }: DraftReport & { error: string }): void {
    const { knowledge } = this.#parts
    const { attempts } = plan
    if (/out of gas/.test(error)) {
      for (const { call } of plan.settings?.gas ? [] : attempts)
        this.#gas.set(call.name, Math.min(MAX_GAS, 2 * this.#gasOf(call)))
      return
    }
    // The error for a transaction that is refused before its execution has no message index.
    const index = Number(FAILED_MESSAGE.exec(error)?.[1] ?? (attempts.length === 1 ? 0 : -1))
    // The messages before the failed one have worked, and were rolled back with it.
    const rolledBack = attempts
      .slice(0, Math.max(0, index))
      .map((attempt, position) =>
        knowledge.noteSuccess(attempt, { label, undone: 'rolled back', filled: filled[position] ?? {}, shown: [] }),
      )
    const touched = rolledBack.at(-1)
    if (touched?.isReal && !plan.action) this.#planNextStep(touched)
    const failed = attempts[index]
    if (!failed) return
    if (/unknown query path/.test(error)) this.#queries.delete(failed.call.name)
    const correction = knowledge.noteFailure(failed, withoutIndex(error))
    // A failed message may have changed what a node keeps in memory, which a next step on the subject can reveal.
    if (failed.subject && !plan.action && this.#chance.is(FOLLOWED_SHARE.ofFailures)) this.#planNextStep(failed.subject)
    const isCorrectable = plan.action !== 'query' && !plan.correction && !plan.script && !plan.settings
    if (!correction || !isCorrectable || !this.#chance.is(CORRECTED_SHARE)) return
    const { call, subject, fields: example } = failed
    const signer = correction.signer ?? failed.signer
    this.#enqueue({ ...planOf(this.#makeAttempt(call, { subject, example, signer, correction })), correction })
  }

  /** Keeps the answer to a query of parameters, from which proposals start. */
  noteAnswer({ name, output }: ChainCall, answer: MessageFields): void {
    if (name.endsWith('Params')) this.#parts.knowledge.noteParameters(output, answer)
  }

  #gasOf({ name }: ChainCall): number {
    return this.#gas.get(name) ?? MESSAGE_GAS
  }

  /** Turns a plan into its draft. A plan that is to be rolled back ends with a transfer that exceeds any balance. */
  #draftOf(plan: Plan, label: number, { stakePerMessage }: PlanMoment): Draft {
    const { action, from, attempts, isRolledBack, settings } = plan
    const [first] = attempts
    if (action === 'query' && first) return { label, action, type: first.call.name, content: first.fields }
    const own = `{account.${from}}`
    const overdraft = {
      from_address: own,
      to_address: own,
      amount: [{ denom: this.#parts.view.denom, amount: `1${'0'.repeat(70)}` }],
    }
    const messages = [...attempts.map(typedMessageOf), ...(isRolledBack ? [{ '@type': BANK_SEND, ...overdraft }] : [])]
    const gas = attempts.reduce((sum, { call }) => sum + this.#gasOf(call), isRolledBack ? MESSAGE_GAS : 0)
    const content = {
      messages: asItems(withSmallStake(messages, stakePerMessage)),
      ...(gas > messages.length * MESSAGE_GAS && { gas }),
      ...settings,
    }
    // The last message gives the type, so that an overdraft does not count as a failure of the messages before it.
    return { label, ...(action && { action }), type: messages.at(-1)?.['@type'] ?? BANK_SEND, from, content }
  }

  #enqueue(...plans: Plan[]): void {
    this.#queue.push(...plans.slice(0, Math.max(0, MAX_QUEUED_PLANS - this.#queue.length)))
  }

  /** Draws a message type. It prefers the chain's own modules, and the types with few successes. */
  #chooseType(isPossible: (message: ChainMessage) => boolean): ChainMessage | undefined {
    const { messages } = this.#parts.catalog
    const { subjects } = this.#parts.knowledge
    const mayBeBlind = this.#chance.is(BLIND_SHARE)
    const next = (isWanted: (name: string) => boolean) =>
      this.#types.next(this.#chance, name => {
        const message = messages.get(name)
        if (!message || !isWanted(name) || !isPossible(message)) return false
        return mayBeBlind || this.#types.hasSucceeded(name) || !subjects.lacksObjectFor(message)
      })
    const wantsOwn = this.#chance.is(OWN_SHARE)
    const draw = (): string => next(name => isStandard(name) !== wantsOwn) ?? next(() => true) ?? ''
    const first = draw()
    const second = this.#chance.is(SECOND_DRAW_SHARE) ? draw() : first
    const successesOf = (name: string): number => this.#successes.get(name) ?? 0
    const isRarer = successesOf(second) > 0 && successesOf(second) < successesOf(first)
    return messages.get(isRarer ? second : first)
  }

  /** Fills the fields of a call. A subject and an example may be drawn unless the request gives them. */
  #makeAttempt(call: ChainCall, request: Omit<FillRequest, 'call' | 'at'> = {}): Attempt {
    const { subjects, examples } = this.#parts.knowledge
    const chance = this.#chance
    const subject = request.subject ?? (chance.is(0.88) ? subjects.choose(chance, call, this.#now) : undefined)
    const example = request.example ?? (chance.is(0.2) ? examples.pick(call.name, chance) : undefined)
    return fillCall(this.#parts, chance, { ...request, call, at: this.#now, subject, example })
  }

  #planQuery(): Plan[] {
    const all = [...this.#queries.values()]
    const wantsOwn = this.#chance.is(OWN_SHARE)
    const wanted = all.filter(({ name }) => isStandard(name) !== wantsOwn)
    const call: ChainCall | undefined = this.#chance.pick(wanted.length > 0 ? wanted : all)
    return call ? [{ ...planOf(this.#makeAttempt(call)), action: 'query' }] : []
  }

  #planSimulation(): Plan[] {
    const type = this.#chooseType(({ needsProposal }) => !needsProposal)
    if (!type) return []
    const first = this.#makeAttempt(type)
    const attempts = [first, ...(this.#chance.is(0.15) ? this.#followers(first, 1, first.signer) : [])]
    return [{ action: 'simulate', from: first.signer, attempts }]
  }

  /** Begins a new sequence with a message of a random type, and sometimes starts a script as well. */
  #planTransactions(mayPropose: boolean): void {
    const chance = this.#chance
    const { view, codec } = this.#parts
    const script = this.#unstartedScripts.shift() ?? (chance.is(SCRIPT_SHARE) ? chance.pick(SCRIPTS) : undefined)
    const account = anyAccount(chance)
    const shownBy = (label: number, name: string) => this.#parts.shownBy(label, name) ?? ''
    if (script) this.#continueScript(script({ chance, view, codec, account, shownBy }), account)
    const type = this.#chooseType(({ needsProposal }) => mayPropose || !needsProposal)
    if (!type) return
    const first = this.#makeAttempt(type)
    if (type.needsProposal) this.#enqueue({ ...planOf(first), settings: { governance: true } })
    else this.#planAround(first)
  }

  /**
   * Plans a message in one of the arrangements in which modules go wrong: alone, repeated, with followers, rolled back,
   * with little gas, or through a grant.
   */
  #planAround(first: Attempt): void {
    const chance = this.#chance
    const { signer: from } = first
    const has = (type: string) => Number(this.#parts.catalog.messages.has(type))
    const works = Number(this.#types.hasSucceeded(first.call.name))
    const other = otherAccount(chance, from)
    // A message that creates an object with a deadline is repeated more often. Its objects then end in one block, which
    // shows whether all nodes process them in the same order.
    const hasTerm = this.#creators.has(first.call.name) && spanIn(this.#parts.knowledge.givenBy(first)) !== undefined
    const together = (followers: number): Plan => ({
      from,
      attempts: [first, ...this.#followers(first, followers, from)],
    })
    const arrangements: [weight: number, plan: () => void][] = [
      [60, () => this.#enqueue(planOf(first))],
      [(hasTerm ? 30 : 10) * works, () => this.#enqueue(planOf(first), ...this.#repetitions(first).map(planOf))],
      [7 * works, () => this.#enqueue(planOf(first), ...this.#followers(first, chance.whole(1, 2)).map(planOf))],
      [7 * works, () => this.#enqueue(together(chance.whole(1, 2)))],
      [10 * works, () => this.#enqueue({ ...together(chance.is(0.2) ? 1 : 0), isRolledBack: true })],
      [2 * works, () => this.#enqueue({ ...planOf(first), settings: { gas: chance.whole(40_000, 120_000) } })],
      [
        3 * works * has('cosmos.authz.v1beta1.MsgExec'),
        () => this.#continueScript(throughGrant(typedMessageOf(first), from, other), from),
      ],
      [
        2 * works * has('cosmos.feegrant.v1beta1.MsgGrantAllowance'),
        () => this.#continueScript(withFeeGrant(typedMessageOf(first), from, other), from),
      ],
    ]
    pickWeighted(chance, arrangements, ([weight]) => weight)?.[1]()
  }

  /**
   * Returns similar messages, most of them by other accounts: several bids on one auction, or auctions that
   * end together.
   */
  #repetitions({ call, subject, fields, signer }: Attempt): Attempt[] {
    const chance = this.#chance
    const isOpen = this.#parts.knowledge.mayAnybodySend(call)
    return Array.from({ length: chance.pick([1, 2, 2, 3, 4]) }, () => {
      if (chance.is(0.3)) return this.#makeAttempt(call, { example: fields })
      const other = chance.is(isOpen ? 0.8 : 0.1) ? otherAccount(chance, signer) : undefined
      return this.#makeAttempt(call, { example: fields, subject, signer: other })
    })
  }

  /**
   * Returns further messages of the module about the same subject, or about the one that the first message will make.
   */
  #followers(first: Attempt, count: number, signer?: number): Attempt[] {
    const given = this.#parts.knowledge.givenBy(first)
    const subject = subjectMadeBy({ ...first, subject: undefined, given, shown: [] }, first.subject)
    return Array.from({ length: count }).flatMap(() => {
      const type = this.#chooseStep(subject, this.#sendableMessages())
      if (!type) return []
      // The followers' results are credited to the stored subject, and not to the temporary one above.
      return { ...this.#makeAttempt(type, { subject, signer }), subject: first.subject }
    })
  }

  /** Plans the next step of a script. The script ends at a message that the chain lacks or the file leaves out. */
  #continueScript(steps: MessageScript, account: number, label = 0): void {
    const next = nextStep(steps, label)
    if (!next) return
    const { from = account, feeGranter, tries = SCRIPT_TRIES } = next
    const attempts = next.messages.flatMap(({ '@type': type, ...fields }) => {
      const call = this.#parts.catalog.messages.get(type)
      return call ? { call, at: this.#now, signer: from, fields, fillings: [] } : []
    })
    if (attempts.length < next.messages.length) return
    const settings: MessageFields = feeGranter ? { fee_granter: feeGranter } : {}
    this.#enqueue({ from, attempts, settings, script: { steps, account, triesLeft: tries - 1 } })
  }
}
