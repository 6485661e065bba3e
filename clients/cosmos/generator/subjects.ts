// Tracks the *subjects*: objects that transactions have made or changed, such as an order or a delegation, each with
// its history. A *call* (a type of message or query) is filled with the values of one subject, so sequences of messages
// grow around it. A subject is preferred if the call has not yet been tried after such a history. A *key* is a value
// that identifies an object, and a *fact* is any known value of a subject. README.md explains the other terms. Pure.
import { dropOldest } from '../../../foundation/bounded-map.ts'
import type { Chance } from '../../../foundation/math/chance.ts'
import type { ChainCall } from './catalog.ts'
import { Odds, type OddsDecision, pickWeighted } from './odds.ts'
import { affinity, isSerial, namesSpan, qualifiedName, type ValueSlot } from './slots.ts'

/**
 * Each module keeps this many subjects. That is enough for some to outlive a restart of a node, or their own expiry.
 */
const MAX_PER_MODULE = 150
const MAX_NAMES = 48
const MAX_VALUES_PER_NAME = 6
/** A subject remembers this many of its last steps. A call is preferred if it was seldom tried after those steps. */
const REMEMBERED_STEPS = 3
/**
 * This many of the newest subjects of each other module are candidates too. For example, a message of distribution
 * needs a validator of staking.
 */
const OF_OTHER_MODULES = 3
/** A subject is half as likely to be chosen once this many others have changed after it. */
const RECENT_SUBJECTS = 15
/**
 * A subject is half as likely to be chosen after this many changes, because a failure with a short history shrinks to
 * few transactions.
 */
const SHORT_PAST = 5
const MAX_ERROR_CHARS = 60
/** Two keys with at least this affinity are taken to name objects of one kind. */
const SAME_KIND = 0.45
/** A subject keeps this part of its weight if only a simulation or a rolled back message has made it. */
const UNREAL_WEIGHT = 0.1
/** A subject keeps this part of its weight if the call asks for its parent, or for an id that the subject lacks. */
const INDIRECT_WEIGHT = 0.15

export interface ChainClock {
  readonly height: number
  readonly timeMs: number
}

/** A value that the chain has taken or shown. */
export interface KnownValue extends ValueSlot {
  /** How a draft writes it, such as `{12.order_id}`. */
  readonly text: string
  readonly actual: string
  /** The account that signed the message which gave or showed it. */
  readonly signer: number
}

export interface Subject {
  readonly module: string
  /** The account that made the subject. */
  readonly owner: number
  /** Whether the subject was made in a block, and not only in a simulation or before a rollback. */
  readonly isReal: boolean
  readonly hasParent: boolean
  /** These keys distinguish the subject from its parent. */
  readonly ownKeys: readonly KnownValue[]
  /** The newest values of each name. */
  readonly facts: Map<string, readonly KnownValue[]>
  /** The names of the keys that identify the subject and its parents. Their values never change. */
  readonly identity: ReadonlySet<string>
  /**
   * These are the last calls about the subject that succeeded, including simulations and calls that were rolled back.
   */
  steps: readonly string[]
  /** This is the last of those calls that changed the state. */
  state: string
  /** How many messages have changed the subject since it was made. */
  changes: number
  /** The kind of error of the last call, if it failed. After "the auction has ended" few calls are worth a try. */
  error: string
  /** This counts how often each call has failed on the subject since that call last succeeded. */
  readonly failures: Map<string, number>
  /**
   * This says when the subject was made or last given a deadline. `span` is the distance to that deadline, in blocks or
   * seconds.
   */
  term: ChainClock & { readonly span?: number | undefined }
  /** This caches how well the subject suits each call. */
  readonly relevance: Map<ChainCall, number>
}

/** A deed is a call that succeeded, with the values that it was given and those that it showed. */
export interface Deed {
  readonly call: ChainCall
  readonly signer: number
  readonly at: ChainClock
  readonly subject: Subject | undefined
  readonly given: readonly KnownValue[]
  readonly shown: readonly KnownValue[]
  /** This says why the call has left no trace in the state, provided that the chain is sound. */
  readonly undone?: 'simulated' | 'rolled back' | 'asked' | undefined
}

const factsOf = (subject: Subject | undefined): KnownValue[] => [...(subject?.facts.values() ?? [])].flat()

const hasKey = (facts: readonly KnownValue[], key: KnownValue, leastAffinity: number): boolean =>
  facts.some(fact => fact.isKey && fact.actual === key.actual && affinity(key, fact) >= leastAffinity)

/**
 * Returns whether the subject has this key. Small ids of different kinds are often equal, so the names must agree well
 * unless the key was copied from the subject.
 */
const knows = (subject: Subject | undefined, key: KnownValue): boolean =>
  hasKey(factsOf(subject), key, isSerial(key) ? SAME_KIND : 0.1) ||
  (key.text !== key.actual && factsOf(subject).some(({ text }) => text === key.text))

/** Returns the longest span that a message has named, in blocks or seconds. */
export function spanIn(given: readonly KnownValue[]): number | undefined {
  const spans = given.flatMap(({ form, name, text }) => {
    const isSpan = form === 'duration' || (form === 'integer' && namesSpan(name))
    return (isSpan ? /^(?:\{\w+\+)?(\d+)/ : /^\{(?:height|now)\+(\d+)/).exec(text)?.[1] ?? []
  })
  return spans.length > 0 ? Math.max(...spans.map(Number)) : undefined
}

/**
 * Returns a label for the subject's phase: whether its deadline has passed when read as blocks, and when read as
 * seconds. Without a deadline, the label is its rough age.
 */
function phaseOf({ term: { height, timeMs, span } }: Subject, now: ChainClock): string {
  const blocks = now.height - height
  if (span === undefined) return String(Math.round(Math.log2(1 + Math.max(0, blocks))))
  return `${blocks >= span} ${now.timeMs - timeMs >= 1_000 * span}`
}

/** Adds values to a subject as the newest of their names, within the limits on names and values. */
function addFacts({ facts, relevance }: Subject, added: readonly KnownValue[]): void {
  relevance.clear()
  for (const fact of added) {
    const name = qualifiedName(fact)
    // A repeated value is kept only once. An equal amount of another signer stays, so that each signer has its own.
    const others = (facts.get(name) ?? []).filter(
      ({ actual, signer }) => actual !== fact.actual || (fact.form === 'amount' && signer !== fact.signer),
    )
    if (facts.has(name) || facts.size < MAX_NAMES) facts.set(name, [...others, fact].slice(-MAX_VALUES_PER_NAME))
  }
}

/**
 * Returns the subject that a deed makes. A child, such as a bid in an auction, also inherits the known values of its
 * parent.
 */
export function subjectMadeBy({ call, signer, at, given, shown, undone }: Deed, parent?: Subject): Subject {
  const own = [...shown.filter(({ isKey }) => isKey), ...given, ...shown]
  const step = undone ? `${undone} ${call.name}` : call.name
  const span = spanIn(given)
  const subject: Subject = {
    module: call.module,
    owner: signer,
    hasParent: parent !== undefined,
    isReal: undone === undefined,
    ownKeys: own.filter(fact => fact.isKey && !knows(parent, fact)),
    facts: new Map<string, readonly KnownValue[]>(),
    identity: new Set([...own.filter(({ isKey }) => isKey).map(qualifiedName), ...(parent?.identity ?? [])]),
    steps: parent?.steps ?? [step],
    state: step,
    changes: 0,
    error: '',
    failures: new Map(),
    term: span === undefined && parent ? parent.term : { ...at, span },
    relevance: new Map(),
  }
  addFacts(subject, own)
  const inherited = factsOf(parent).filter(fact => !subject.facts.has(qualifiedName(fact)))
  addFacts(subject, inherited)
  return subject
}

/** Returns how well the subject has what the call asks for, from 0 to 1. */
function relevanceOf({ keys, module }: ChainCall, subject: Subject): number {
  // A subject of another module counts little. Each key of the call is then matched with the subject's own keys, and at
  // a lower weight with all that it knows, such as its parent's. The best match counts.
  const nearness = subject.module === module ? 1 : 0.15
  if (keys.length === 0) return nearness ** 2
  const known = factsOf(subject).filter(({ isKey }) => isKey)
  const fitOf = (key: ValueSlot, facts: readonly KnownValue[]) => Math.max(0, ...facts.map(fact => affinity(key, fact)))
  const fits = keys.map(key => Math.max(fitOf(key, subject.ownKeys) ** 2.5, INDIRECT_WEIGHT * fitOf(key, known) ** 2.5))
  const lacking = keys.filter(key => isSerial(key) && fitOf(key, known) < SAME_KIND)
  return nearness * Math.max(...fits) * (lacking.length > 0 && keys.length > 1 ? INDIRECT_WEIGHT : 1)
}

/** Returns a weight that falls from 1 as the past of the subject grows. */
export const youthOf = ({ changes }: Subject): number => 1 / (1 + (changes / SHORT_PAST) ** 2)

const relevanceTo = (call: ChainCall, subject: Subject): number =>
  subject.relevance.getOrInsertComputed(call, () => relevanceOf(call, subject))

/** Returns whether the subject has one of the keys that the call asks for, if it asks for any. */
export const suits = (call: ChainCall, subject: Subject): boolean => relevanceTo(call, subject) > 0.1

/**
 * Returns the circumstances that may decide whether the call succeeds on this subject: its enums and flags, the last
 * call that changed it, the roles of the accounts in it, its phase and its last error. The last two entries are counted
 * for the whole module and not for each call, so that they are learned sooner.
 */
function circumstancesOf({ name, module }: ChainCall, subject: Subject, now: ChainClock): OddsDecision[] {
  const phase = phaseOf(subject, now)
  const parties = [...subject.facts].flatMap(([party, [first]]) => (first?.form === 'account' ? party : []))
  const choices = factsOf(subject).filter(({ form }) => form === 'enum' || form === 'flag')
  return [
    { question: `${name} on`, name: choices.map(({ text }) => text).join() },
    { question: `${name} after`, name: subject.state },
    { question: `${name} with`, name: parties.toSorted().join() },
    { question: `${name} in phase`, name: phase },
    { question: `${module} despite`, name: subject.error },
    { question: `${module} after`, name: `${subject.state} ${subject.term.span === undefined ? '' : phase}` },
  ]
}

const sequenceOf = ({ name }: ChainCall, { steps }: Subject): OddsDecision => ({ question: name, name: steps.join() })

/** Stores the subjects of all modules, and learns in which circumstances each call succeeds on them. */
export class Subjects {
  /** In each set, the subject that was changed last comes last. */
  readonly #byModule = new Map<string, Set<Subject>>()
  readonly #circumstances = new Odds()
  readonly #sequences = new Odds()

  /** Draws a subject for the call. It prefers one that is recent, and on which the call is promising. */
  choose(chance: Chance, call: ChainCall, now: ChainClock): Subject | undefined {
    const candidates = [...this.#byModule].flatMap(([module, all]) =>
      [...all]
        .reverse()
        .slice(0, module === call.module ? undefined : OF_OTHER_MODULES)
        .map((subject, rank) => ({ subject, rank })),
    )
    const weightOf = ({ subject, rank }: (typeof candidates)[number]) =>
      (this.promiseOf(call, subject, now) * youthOf(subject)) / (1 + rank / RECENT_SUBJECTS)
    return pickWeighted(chance, candidates, weightOf)?.subject
  }

  /**
   * Returns a weight that is high in circumstances in which the call has worked, and after a history with which the
   * call has not been tried.
   */
  promiseOf(call: ChainCall, subject: Subject, now: ChainClock): number {
    const relevance = relevanceTo(call, subject) * (subject.isReal ? 1 : UNREAL_WEIGHT)
    if (relevance === 0) return 0
    const novelty = 0.15 + 1 / Math.sqrt(1 + this.#sequences.triesOf(sequenceOf(call, subject)))
    const factors = circumstancesOf(call, subject, now).map(each => this.#circumstances.factorOf(each))
    const patience = 1 / (1 + (subject.failures.get(call.name) ?? 0))
    return factors.reduce((product, factor) => product * factor, relevance * novelty * patience)
  }

  /** Returns whether the call asks for the id of an object, and no message has made one that suits it. */
  lacksObjectFor(call: ChainCall): boolean {
    return call.keys.some(isSerial) && !this.#realOnesOf(call.module).some(subject => suits(call, subject))
  }

  /** Returns the newest real subject that this key identifies. */
  identifiedBy(module: string, key: KnownValue): Subject | undefined {
    return this.#realOnesOf(module).findLast(({ ownKeys }) => hasKey(ownKeys, key, SAME_KIND))
  }

  /**
   * Records that a call has failed on its subject. A call that has named another object tells nothing about the
   * subject, and is ignored.
   */
  noteFailure({ call, at, subject, given }: Omit<Deed, 'shown'>, error: string): void {
    const keys = given.filter(({ isKey }) => isKey)
    const isNamed = factsOf(subject).some(fact => fact.isKey && keys.some(({ text }) => text === fact.text))
    if (!subject || (call.keys.length > 0 && !isNamed)) return
    this.#noteResult(call, subject, at, 'failed')
    // The kind of error is its text without the values, which are the words with digits or in quotes.
    const words = error.split(' ').filter(word => !/[\d"']/.test(word) && !keys.some(({ text }) => word.includes(text)))
    subject.error = words.join(' ').slice(0, MAX_ERROR_CHARS)
  }

  /**
   * Adds the deed to the history of the subject that it was about, and stores a new subject if it has named a new
   * object. Returns the new subject, or else the one that it was about.
   */
  noteDeed(deed: Deed): Subject | undefined {
    const { call, at, given, shown, undone } = deed
    const subject = this.#subjectOf(deed)
    const isNew = [...given, ...shown].some(fact => fact.isKey && !knows(subject, fact))
    if (deed.subject && (deed.subject === subject || call.keys.length === 0))
      this.#noteResult(call, deed.subject, at, 'succeeded')
    if (subject) this.#addStep(subject, deed, isNew)
    // A query makes no subject. A call without a new key makes one only if it changed the state and was about none.
    if (undone === 'asked' || (!isNew && (subject || undone))) return subject
    const made = subjectMadeBy(deed, subject)
    this.#keep(made)
    return made
  }

  /** Returns the subject that the deed was about. It need not be the one from which the call was filled. */
  #subjectOf({ call, signer, subject, given, shown }: Deed): Subject | undefined {
    const showsNewKey = shown.some(fact => fact.isKey && !knows(subject, fact))
    // If the call has shown a new key, a denomination does not tie it to a subject: a new order in `stake` has nothing
    // to do with an older order in `stake`.
    const keys = given.filter(({ isKey, form }) => isKey && !(form === 'denom' && showsNewKey))
    if (keys.length === 0) {
      // A message without keys is about what its signer has in the module.
      const isOfSigner = factsOf(subject).some(({ text }) => text === `{account.${signer}}`)
      return isOfSigner && !showsNewKey && subject?.module === call.module ? subject : undefined
    }
    const isNamed = keys.some(key => knows(subject, key))
    if (isNamed && subject?.isReal) return subject
    const identified = keys.map(key => this.identifiedBy(call.module, key)).find(each => each !== undefined)
    return identified ?? (isNamed && showsNewKey ? subject : undefined)
  }

  /** Appends the deed to the subject's history, and updates its state, its deadline and its values. */
  #addStep(subject: Subject, { call, at, given, shown, undone }: Deed, hasMadeChild: boolean): void {
    subject.steps = [...subject.steps, undone ? `${undone} ${call.name}` : call.name].slice(-REMEMBERED_STEPS)
    if (!undone) {
      subject.state = call.name
      subject.changes++
    }
    if (undone !== 'asked') subject.error = ''
    const span = undone || hasMadeChild ? undefined : spanIn(given)
    if (span !== undefined) subject.term = { ...at, span }
    // A call that was undone has not changed the subject, so its values, such as a new owner, are not added. Only a
    // query shows true values, and of those the keys are left out.
    const isUntrue = (fact: KnownValue) => undone !== undefined && (fact.isKey || undone !== 'asked')
    const isAdded = (fact: KnownValue) =>
      !subject.identity.has(qualifiedName(fact)) && !isUntrue(fact) && !(fact.isKey && knows(subject, fact))
    addFacts(subject, [...given, ...shown].filter(isAdded))
    this.#keep(subject)
  }

  #realOnesOf(module: string): Subject[] {
    return [...(this.#byModule.get(module) ?? [])].filter(({ isReal }) => isReal)
  }

  /** Counts the result for the subject's circumstances and for its history. */
  #noteResult(call: ChainCall, subject: Subject, at: ChainClock, result: 'succeeded' | 'failed'): void {
    for (const each of circumstancesOf(call, subject, at)) this.#circumstances.note(each, result)
    this.#sequences.note(sequenceOf(call, subject), result)
    subject.failures.set(call.name, result === 'failed' ? 1 + (subject.failures.get(call.name) ?? 0) : 0)
  }

  /** Stores the subject as the newest of its module. */
  #keep(subject: Subject): void {
    const all = this.#byModule.getOrInsert(subject.module, new Set())
    all.delete(subject)
    all.add(subject)
    dropOldest(all, MAX_PER_MODULE)
  }
}
