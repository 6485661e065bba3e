// The objects that transactions have made or changed, such as an order or a delegation, each with what was done to it.
// Sequences grow on them: a message is filled from one subject, and that is preferred where the message would be news. Pure.
import { dropOldest } from '../../../foundation/bounded-map.ts'
import type { Chance } from '../../../foundation/chance.ts'
import type { ChainCall } from './catalog.ts'
import { Odds, type OddsDecision, pickWeighted } from './odds.ts'
import { affinity, namesSpan, qualifiedName, type ValueSlot } from './slots.ts'

/** Enough that some are older than a restart of a node, or than their own expiry. */
const MAX_PER_MODULE = 150
const MAX_NAMES = 48
const MAX_VALUES_PER_NAME = 4
/** The steps before a message that make it a new sequence. With the first and the message, that is five. */
const REMEMBERED_STEPS = 3
/** The newest subjects of each other module compete too, as a validator of staking does for a message of distribution. */
const OF_OTHER_MODULES = 3
/** A subject is half as likely after so many others have changed. */
const RECENT_SUBJECTS = 15
const MAX_ERROR_CHARS = 60

export interface ChainClock {
  readonly height: number
  readonly timeMs: number
}

/** A value that the chain has taken or shown. */
export interface KnownValue extends ValueSlot {
  /** How a draft writes it, such as `{12.order_id}`. */
  readonly text: string
  readonly actual: string
}

export interface Subject {
  readonly module: string
  /** The account that made it. */
  readonly owner: number
  /** The newest values of each name. */
  readonly facts: Map<string, readonly KnownValue[]>
  /** The names of the keys that identify it and its parents. Their values never change. */
  readonly identity: ReadonlySet<string>
  /** The last calls about it that went through, also in a simulation or before a rollback. */
  steps: readonly string[]
  /** The last of them that changed the state. */
  state: string
  /** The kind of error of the last call, if it failed. After "the auction has ended" few calls are worth a try. */
  error: string
  /** When it was made or last given a deadline, and in how many blocks or seconds that was. */
  term: ChainClock & { readonly span?: number | undefined }
  /** How well it suits each call. It is computed when it is needed. */
  readonly relevance: Map<ChainCall, number>
}

/** A call that went through. */
export interface Deed {
  readonly call: ChainCall
  readonly signer: number
  readonly at: ChainClock
  readonly subject: Subject | undefined
  readonly given: readonly KnownValue[]
  readonly shown: readonly KnownValue[]
  /** Why it has left no trace in the state, if the chain is sound. */
  readonly undone?: 'simulated' | 'rolled back' | 'asked' | undefined
}

const factsOf = (subject: Subject | undefined): KnownValue[] => [...(subject?.facts.values() ?? [])].flat()

/** Returns the longest span that a message has named, in blocks or seconds. */
function spanIn(given: readonly KnownValue[]): number | undefined {
  const spans = given.flatMap(({ form, name, text }) => {
    const isSpan = form === 'duration' || (form === 'integer' && namesSpan(name))
    return (isSpan ? /^(?:\{\w+\+)?(\d+)/ : /^\{(?:height|now)\+(\d+)/).exec(text)?.[1] ?? []
  })
  return spans.length > 0 ? Math.max(...spans.map(Number)) : undefined
}

/** Returns whether the subject's deadline has passed if it is in blocks, and if it is in seconds. Without one, it tells its age. */
function phaseOf({ term: { height, timeMs, span } }: Subject, now: ChainClock): string {
  const blocks = now.height - height
  if (span === undefined) return String(Math.round(Math.log2(1 + Math.max(0, blocks))))
  return `${blocks >= span} ${now.timeMs - timeMs >= 1_000 * span}`
}

function addFacts({ facts, relevance }: Subject, added: readonly KnownValue[]): void {
  relevance.clear()
  for (const fact of added) {
    const name = qualifiedName(fact)
    const others = (facts.get(name) ?? []).filter(({ actual }) => actual !== fact.actual)
    if (facts.has(name) || facts.size < MAX_NAMES) facts.set(name, [...others, fact].slice(-MAX_VALUES_PER_NAME))
  }
}

/** Returns the subject that a deed makes. A child, such as a bid in an auction, also knows what its parent does. */
export function subjectMadeBy({ call, signer, at, given, shown, undone }: Deed, parent?: Subject): Subject {
  const own = [...shown.filter(({ isKey }) => isKey), ...given, ...shown]
  const step = undone ? `${undone} ${call.name}` : call.name
  const span = spanIn(given)
  const subject: Subject = {
    module: call.module,
    owner: signer,
    facts: new Map<string, readonly KnownValue[]>(),
    identity: new Set([...own.filter(({ isKey }) => isKey).map(qualifiedName), ...(parent?.identity ?? [])]),
    steps: parent?.steps ?? [step],
    state: step,
    error: '',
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
  const nearness = subject.module === module ? 1 : 0.15
  if (keys.length === 0) return nearness ** 2
  const known = factsOf(subject).filter(({ isKey }) => isKey)
  return nearness * Math.max(0, ...keys.flatMap(key => known.map(fact => affinity(key, fact)))) ** 1.5
}

/** Returns whether the subject has one of the keys that the call asks for, if it asks for any. */
export const suits = (call: ChainCall, subject: Subject): boolean => relevanceOf(call, subject) > 0.1

/** Returns what may decide whether the call succeeds on this subject. */
const circumstancesOf = ({ name }: ChainCall, subject: Subject, now: ChainClock): OddsDecision[] => [
  { question: `${name} after`, name: subject.state },
  { question: `${name} despite`, name: subject.error },
  { question: `${name} in phase`, name: phaseOf(subject, now) },
]

const sequenceOf = ({ name }: ChainCall, { steps }: Subject): OddsDecision => ({ question: name, name: steps.join() })

export class Subjects {
  /** The one that was changed last comes last. */
  readonly #byModule = new Map<string, Set<Subject>>()
  readonly #circumstances = new Odds()
  readonly #sequences = new Odds()

  /** Prefers a subject that is recent, in circumstances in which the call has worked, and with a past that the call has not met. */
  choose(chance: Chance, call: ChainCall, now: ChainClock): Subject | undefined {
    const candidates = [...this.#byModule].flatMap(([module, all]) =>
      [...all]
        .reverse()
        .slice(0, module === call.module ? undefined : OF_OTHER_MODULES)
        .map((subject, rank) => ({ subject, rank })),
    )
    return pickWeighted(chance, candidates, ({ subject, rank }) => {
      const relevance = subject.relevance.getOrInsertComputed(call, () => relevanceOf(call, subject))
      if (relevance === 0) return 0
      const novelty = 0.15 + 1 / Math.sqrt(1 + this.#sequences.triesOf(sequenceOf(call, subject)))
      const factors = circumstancesOf(call, subject, now).map(each => this.#circumstances.factorOf(each))
      return factors.reduce((product, factor) => product * factor, (relevance * novelty) / (1 + rank / RECENT_SUBJECTS))
    })?.subject
  }

  /** A call that has named another object tells nothing about its subject. */
  noteFailure({ call, at, subject, given }: Omit<Deed, 'shown'>, error: string): void {
    const keys = given.filter(({ isKey }) => isKey)
    const isNamed = factsOf(subject).some(fact => fact.isKey && keys.some(({ text }) => text === fact.text))
    if (!subject || (call.keys.length > 0 && !isNamed)) return
    this.#noteResult(call, subject, at, 'failed')
    // The words with digits or in quotes are its values.
    subject.error = error.replace(/\S*[\d"']\S*/g, '').slice(0, MAX_ERROR_CHARS)
  }

  /** Adds the deed to the past of its subject if it was about that, and keeps a new subject if it has named a new object. */
  noteDeed(deed: Deed): void {
    const { call, signer, at, subject, given, shown, undone } = deed
    const known = factsOf(subject)
    const isKnown = (key: KnownValue) =>
      known.some(fact => fact.isKey && fact.actual === key.actual && affinity(key, fact) > 0.1)
    const keys = given.filter(({ isKey }) => isKey)
    const isNew = [...keys, ...shown].some(fact => fact.isKey && !isKnown(fact))
    // A message without keys is about what its signer has in the module.
    const isOfSigner =
      !isNew && subject?.module === call.module && known.some(({ text }) => text === `{account.${signer}}`)
    const isAbout = keys.length > 0 ? keys.some(isKnown) : isOfSigner
    if (subject && (isAbout || call.keys.length === 0)) this.#noteResult(call, subject, at, 'succeeded')
    if (subject && isAbout) {
      subject.steps = [...subject.steps, undone ? `${undone} ${call.name}` : call.name].slice(-REMEMBERED_STEPS)
      if (!undone) subject.state = call.name
      if (undone !== 'asked') subject.error = ''
      const span = undone || isNew ? undefined : spanIn(given)
      if (span !== undefined) subject.term = { ...at, span }
      const isAdded = (fact: KnownValue) =>
        !subject.identity.has(qualifiedName(fact)) && !(fact.isKey && (undone || isKnown(fact)))
      addFacts(subject, [...given, ...shown].filter(isAdded))
      this.#keep(subject)
    }
    if (undone === 'asked') return
    if (isNew || (!isAbout && !undone)) this.#keep(subjectMadeBy(deed, isAbout ? subject : undefined))
  }

  #noteResult(call: ChainCall, subject: Subject, at: ChainClock, result: 'succeeded' | 'failed'): void {
    for (const each of circumstancesOf(call, subject, at)) this.#circumstances.note(each, result)
    this.#sequences.note(sequenceOf(call, subject), result)
  }

  #keep(subject: Subject): void {
    const all = this.#byModule.getOrInsert(subject.module, new Set())
    all.delete(subject)
    all.add(subject)
    dropOldest(all, MAX_PER_MODULE)
  }
}
