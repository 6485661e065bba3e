// The state of a soak test, which is hours of load and mild faults on one chain. Each *round* is an ordinary
// experiment, and the state is all that is kept of it. Its size does not depend on the number of rounds. The *spare
// node* is the one that the faults hit.

import type { SoakSummary } from '../../api/experiment/soak.ts'
import type { Finding, Remark, Result, Verdict } from '../../api/results/verdict.ts'
import type { RunHistory } from '../history/history.ts'
import type { PreviousRound } from '../journal/record.ts'
import { highestHead } from '../model/chain/convergence.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { extendWay, type SoakedWay } from './calendar.ts'
import { type SoakSeries, withMeasures } from './drift.ts'
import { endOfRound, measureRound } from './measure.ts'

/** Each list that rounds add to keeps this many different entries. */
const MAX_KEPT = 8

export interface JudgedRound {
  /** The first round has the number 1. */
  readonly number: number
  readonly verdict: Verdict
  /** The path is relative to the folder of the soak. */
  readonly folder?: string | undefined
}

export interface SoakState extends Pick<SoakSummary, 'startedAt' | 'plannedMs' | 'rounds' | 'spareNode' | 'faults'> {
  readonly experiment: string
  /** These facts have the block interval that the first round has measured. */
  readonly testnet: TestnetFacts
  /** This is true if the experiment lets any validator leave the set. Otherwise only the spare node may. */
  readonly allowsLeaving?: boolean
  readonly last?: JudgedRound | undefined
  /** These are the latest rounds that were inconclusive. */
  readonly doubted: readonly JudgedRound[]
  /** This is the time of all inconclusive rounds, plus the time between the rounds. */
  readonly unjudgedMs: number
  /** This has the latest pass of each check, with the number of rounds in which it has passed. */
  readonly passes: readonly Finding[]
  readonly kept: Required<Pick<Verdict, 'remarks' | 'gaps' | 'known' | 'payers' | 'blindSpots'>>
  /** This says why a fault is not made, by the name of the fault. */
  readonly skipped: Readonly<Record<string, string>>
  readonly series: readonly SoakSeries[]
  readonly previous?: PreviousRound | undefined
  /** The spare node had this weight at the end of the last round. */
  readonly spareWeight?: number | undefined
  /**
   * This has the heights and times that the chain has covered, and the boundaries of its calendar that it has crossed.
   */
  readonly way?: SoakedWay | undefined
  /** This says why the soak has ended early, unless the reason was a failure. */
  readonly aborted?: string | undefined
}

export const startOfSoak = (
  about: Pick<SoakState, 'experiment' | 'testnet' | 'startedAt' | 'plannedMs' | 'spareNode' | 'allowsLeaving'>,
): SoakState => ({
  ...about,
  rounds: { passed: 0, failed: 0, inconclusive: 0 },
  faults: {},
  doubted: [],
  unjudgedMs: 0,
  passes: [],
  kept: { remarks: [], gaps: [], known: [], payers: [], blindSpots: [] },
  skipped: {},
  series: [],
})

export const countRounds = ({ rounds }: Pick<SoakState, 'rounds'>): number =>
  rounds.passed + rounds.failed + rounds.inconclusive

/** Returns the state after a round. A round that was aborted counts only if it has failed. */
export function afterRound(state: SoakState, round: JudgedRound, history: RunHistory): SoakState {
  const { number, verdict } = round
  const { record } = history
  if (record.aborted !== null && verdict.result !== 'failed') return { ...state, aborted: record.aborted }
  const { kept } = state
  const faults = record.experiment.faults.map(({ name }) => name)
  const remarks = verdict.remarks.map(({ id, text }): Remark => ({ id, text: `round ${number}: ${text}` }))
  const blindSpots = (verdict.blindSpots ?? []).map(spot => ({ ...spot, text: `in round ${number}, ${spot.text}` }))
  return {
    ...state,
    testnet: record.testnet,
    last: round,
    rounds: withCounts<Result>(state.rounds, [verdict.result]),
    faults: withCounts(state.faults, faults, verdict.result === 'inconclusive' ? 0 : 1),
    doubted: verdict.result === 'inconclusive' ? [...state.doubted, round].slice(-MAX_KEPT) : state.doubted,
    unjudgedMs:
      // `countsFrom` is the end of the previous round. The time from there until this round began is unjudged, and so
      // is the round itself if it was inconclusive.
      state.unjudgedMs + (verdict.result === 'inconclusive' ? history.ended : history.began) - history.countsFrom,
    passes: withPasses(state.passes, verdict.findings),
    kept: {
      remarks: latestOfEach([...kept.remarks, ...remarks], ({ text }) => text),
      gaps: latestOfEach(
        [...(kept.gaps ?? []), ...(verdict.gaps ?? [])],
        ({ id, status }) => `${id} ${status}`,
        Infinity,
      ),
      known: latestOfEach([...(kept.known ?? []), ...(verdict.known ?? [])], ({ symptom }) => symptom),
      blindSpots: latestOfEach([...(kept.blindSpots ?? []), ...blindSpots], ({ id }) => id, Infinity),
      payers: [...new Set([...(kept.payers ?? []), ...(verdict.payers ?? [])])].slice(0, MAX_KEPT),
    },
    series: withMeasures(state.series, measureRound(history, state.spareNode), history.ended - state.startedAt),
    previous: { ...endOfRound(history), validators: stayingValidators(state, history) },
    spareWeight: history.nodes.find(({ name }) => name === state.spareNode)?.weight,
    way: extendWay(state.way, history),
  }
}

/** Returns the validators that must still be in the set in the next round. */
function stayingValidators(state: SoakState, { eras, names, rounds }: RunHistory): string[] {
  const sets = eras.filter(({ toHeight }) => toHeight >= highestHead(rounds.at(-1)))
  if (state.allowsLeaving || sets.length === 0) return []
  return names.filter(name => name !== state.spareNode && sets.every(({ weights }) => weights.has(name)))
}

/** Returns the counts with `by` added for each of the keys. */
function withCounts<Key extends string>(
  counts: Readonly<Record<Key, number>>,
  keys: readonly Key[],
  by = 1,
): Record<Key, number> {
  const sums: Record<Key, number> = { ...counts }
  for (const key of keys) sums[key] = (sums[key] ?? 0) + by
  return sums
}

/** Keeps the latest of the items whose texts differ only in their numbers. */
function latestOfEach<Item>(items: readonly Item[], textOf: (item: Item) => string, most = MAX_KEPT): Item[] {
  const byText = new Map(items.map(item => [textOf(item).replace(/[\d.]+/g, ''), item]))
  return [...byText.values()].slice(-most)
}

/**
 * Adds the passes of a round. They are counted in rounds, because each round checks the same nodes and old
 * blocks again.
 */
function withPasses(before: readonly Finding[], findings: readonly Finding[]): Finding[] {
  const byId = new Map(before.map(finding => [finding.id, finding]))
  for (const finding of findings.filter(({ passed }) => passed)) {
    const checked = { count: (byId.get(finding.id)?.checked?.count ?? 0) + 1, unit: 'round' }
    byId.set(finding.id, { ...finding, value: `most recently: ${finding.value}`, checked, figures: {}, evidence: [] })
  }
  return [...byId.values()]
}
