// The one place to ask who the validators are, at a height or at a time. The chain's own set counts, with validators
// that have no node. The weights of the file count only if no node has reported a set (ADR 10). An *era* is the range
// of heights that one set signs, and a *term* is the span of time in which it does so.

import { highestHead, type SampleRound } from '../../model/chain/convergence.ts'
import { votingPower, type Weights, weightsOf } from '../../model/chain/quorum.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import type { RunNode, TestnetFacts } from '../../model/testnet-facts.ts'
import { lastIndexUpTo } from '../spans.ts'
import type { ValidatorEra } from './validator-eras.ts'

/** A term is a time in which one validator set had to sign the next block. */
interface ValidatorTerm extends TimeSpan {
  readonly weights: Weights
  /** The previous set, if the samples do not show which of the two had to sign. */
  readonly orEarlier?: Weights | undefined
}

/** The terms of a run in order. They cover all time, without gaps. */
export type ValidatorTerms = readonly [ValidatorTerm, ...ValidatorTerm[]]

/** The part of a history that these functions need. It is not `RunHistory`, because that is built with them. */
interface SetHistory {
  readonly record: { readonly testnet: TestnetFacts }
  readonly eras: readonly ValidatorEra[]
  readonly terms: ValidatorTerms
  nodeOf(name: string): RunNode | undefined
}

type Terms = Pick<SetHistory, 'terms'>

const eraIndexAt = (eras: readonly ValidatorEra[], height: number): number =>
  lastIndexUpTo(eras, ({ fromHeight }) => fromHeight, height)

/**
 * Returns the terms of a run. At the time of each round of samples, the set in office is the one that signs the block
 * after the highest head.
 */
export function termsOf(
  testnet: TestnetFacts,
  eras: readonly ValidatorEra[],
  rounds: readonly SampleRound[],
): ValidatorTerms {
  const [first] = eras
  const always = { from: -Infinity, to: Infinity, weights: first?.weights ?? weightsOf(testnet.nodes) }
  if (!first || eras.length === 1) return [always]
  const starts: Omit<ValidatorTerm, 'to'>[] = []
  for (const round of rounds.filter(({ views }) => views.length > 0)) {
    const height = highestHead(round) + 1
    const index = Math.max(0, eraIndexAt(eras, height))
    const era = eras[index] ?? first
    // The height may lie in a gap between two eras, as 12 does if one is known up to 10 and the next begins at 15.
    // Either set may then have to sign it, so the term has the later one, and the earlier one in `orEarlier`.
    const { weights } = (height > era.toHeight && eras[index + 1]) || era
    const orEarlier = weights === era.weights ? undefined : era.weights
    const last = starts.at(-1)
    if (weights !== last?.weights || orEarlier !== last.orEarlier)
      starts.push({ from: last ? round.at : -Infinity, weights, orEarlier })
  }
  const [head = always, ...rest] = starts.map((start, index) => ({ ...start, to: starts[index + 1]?.from ?? Infinity }))
  return [head, ...rest]
}

const termIndexAt = ({ terms }: Terms, at: number): number => lastIndexUpTo(terms, ({ from }) => from, at)

/**
 * Returns the set that had to sign the next block at a time, by default at the end of the run. If two sets are
 * possible, it returns the later one.
 */
export const validatorsAt = (history: Terms, at = Infinity): Weights =>
  (history.terms[termIndexAt(history, at)] ?? history.terms[0]).weights

/** Returns every set that may have had to sign the next block at a moment, or at any moment of a span. */
export function validatorSetsIn(history: Terms, time: TimeSpan | number): Weights[] {
  const { from, to } = typeof time === 'number' ? { from: time, to: time } : time
  const [first, ...later] = history.terms.slice(
    termIndexAt(history, from),
    termIndexAt(history, Math.max(from, to)) + 1,
  )
  const terms = [first ?? history.terms[0], ...later.filter(term => term.from < to)]
  return [...new Set(terms.flatMap(({ orEarlier, weights }) => (orEarlier ? [orEarlier, weights] : [weights])))]
}

/** Returns the set that is known to sign the block of a height; undefined if the samples may have missed it. */
export function validatorsOfHeight({ eras, terms, record }: SetHistory, height: number): Weights | undefined {
  if (record.testnet.validators === 'fixed' && eras.length <= 1) return terms[0].weights
  const era = eras[eraIndexAt(eras, height)]
  return era && height <= era.toHeight ? era.weights : undefined
}

/**
 * Returns whether these nodes certainly hold the quorum throughout that time. A validator without a node does not count
 * for them, because nothing shows that it is working.
 */
export const holdsQuorum = (history: SetHistory, names: ReadonlySet<string>, time: TimeSpan | number): boolean =>
  validatorSetsIn(history, time).every(weights => votingPower(names, history.record.testnet, weights).hasQuorum)

/** Returns whether the node was a validator throughout that time. */
export const isValidatorIn = (history: Terms, name: string, time: TimeSpan | number): boolean =>
  validatorSetsIn(history, time).every(weights => weights.has(name))

/**
 * Returns since when the node has been a validator without a break, or Infinity if it is not a validator at the end.
 */
export const validatorSince = ({ terms }: Terms, name: string): number =>
  terms.findLast(({ weights, orEarlier = weights }) => !weights.has(name) || !orEarlier.has(name))?.to ?? -Infinity

/** Returns the part of a set that has no node in the testnet. */
export const validatorsWithoutNode = (history: Pick<SetHistory, 'nodeOf'>, weights: Weights): Weights =>
  new Map([...weights].filter(([name]) => !history.nodeOf(name)))
