// Notes what a search has tried, and which notable states its runs have reached. These are states in which bugs hide,
// such as a reorg. The report lists those that no run has reached, so that "nothing found" has a meaning.

import type { Verdict } from '../../api/results/verdict.ts'
import type { CalendarEntry } from '../../api/testnet/calendar.ts'
import { isFinalByVotes } from '../../api/testnet/promises.ts'
import { required } from '../../foundation/required.ts'
import { crossingsOf, positionAt } from '../history/chain/boundaries.ts'
import { reportsRounds } from '../history/chain/consensus-rounds.ts'
import type { RunHistory } from '../history/history.ts'
import { timelinesOf } from '../history/nodes/timeline.ts'
import { heightAt } from '../history/rounds.ts'
import { highestHead } from '../model/chain/convergence.ts'
import type { Weights } from '../model/chain/quorum.ts'
import type { CompiledFault } from '../model/network/link-rules.ts'
import { stagesOf } from '../model/stages.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { isSynced } from '../model/triggers.ts'
import { writtenName } from '../model/values.ts'
import { effectsOf } from '../verdict/effects.ts'
import { isTestedBy } from '../verdict/gaps.ts'
import { searchKindOf } from './candidate.ts'
import { noteCrashPoints } from './crash-points.ts'
import type { SearchState } from './state.ts'

interface NotableState {
  /** Returns whether the chain can have the state. By default any chain can. */
  readonly canHave?: (testnet: TestnetFacts) => boolean
  isIn(history: RunHistory): boolean
}

const DEEP_BLOCKS = 5
/** Further assertions of a client are not counted. */
const MAX_ASSERTIONS = 256
const BEHIND_BLOCKS = 20
/** A stall of finality lasts at least this many checkpoints. */
const STALLED_CHECKPOINTS = 4

const OPERATION_FINDINGS: readonly string[] = ['transactions', 'reads', 'lookups']

const hasForks = ({ finality }: TestnetFacts): boolean => finality !== 'instant'

const states: Readonly<Record<string, NotableState>> = {
  'a reorg': { canHave: hasForks, isIn: ({ events }) => events('reorg').length > 0 },
  [`a reorg of ${DEEP_BLOCKS} blocks or more`]: {
    canHave: hasForks,
    isIn: ({ events }) => events('reorg').some(({ event }) => event.depth >= DEEP_BLOCKS),
  },
  [`a node that fetched ${BEHIND_BLOCKS} blocks to catch up`]: {
    isIn: ({ events, injecting }) => {
      const fetched = events('block').filter(({ event }) => event.at > injecting && isSynced(event))
      return [...Map.groupBy(fetched, ({ node }) => node).values()].some(own => own.length >= BEHIND_BLOCKS)
    },
  },
  'a sync from scratch': {
    isIn: ({ events, injecting, windows, newcomers }) =>
      newcomers.size > 0 ||
      events('block').some(({ event }) => event.height === 1 && event.at > injecting) ||
      windows.some(({ compiled }) => compiled.traits.loses === 'chain'),
  },
  'a stall of finality': {
    canHave: ({ finality }) => isFinalByVotes(finality),
    isIn: ({ events, faults, checkpointBlocks, record }) => {
      if (!faults) return false
      // Finality advances when the first node reports a height as final. Look for a long gap between two such times
      // during the faults.
      const firsts = Map.groupBy(events('finalized'), ({ event }) => event.height).values()
      const advances = [...firsts].map(reports => Math.min(...reports.map(({ event }) => event.at)))
      const times = [faults.from, ...advances.filter(at => at > faults.from && at < faults.to), faults.to].sort(
        (a, b) => a - b,
      )
      const stallMs = STALLED_CHECKPOINTS * checkpointBlocks * record.testnet.blockIntervalMs
      return times.some((at, index) => index > 0 && at - required(times[index - 1], 'time', index - 1) >= stallMs)
    },
  },
  'all nodes down at once': {
    isIn: ({ rounds, injecting }) => rounds.some(({ at, digests }) => at > injecting && digests.size === 0),
  },
  'a node that lost all its peers': {
    isIn: ({ rounds, injecting }) =>
      rounds.some(({ at, digests }) => at > injecting && digests.values().some(({ peers }) => peers === 0)),
  },
  'a ban that a node reported': {
    isIn: ({ events }) => events('peer').some(({ event }) => event.penalty !== undefined),
  },
  'a proof of double signing': {
    canHave: ({ reportsDoubleSigning = false }) => reportsDoubleSigning,
    isIn: ({ events }) => events('equivocation').length > 0,
  },
  'a change of the validators': {
    canHave: ({ validators }) => validators === 'changing',
    isIn: ({ eras }) => eras.length > 1,
  },
  'two changes of the validators in one block': {
    canHave: ({ validatorChanges = [] }) => validatorChanges.length > 0,
    isIn: ({ eras }) =>
      eras.some(({ weights }, index) => changedWeights(eras[index - 1]?.weights ?? weights, weights) > 1),
  },
  'a write that was lost with the power': {
    isIn: ({ windows }) =>
      windows.some(
        ({ compiled, record }) =>
          compiled.traits.loses === 'unsynced-writes' &&
          record.hits?.some(({ lost }) => lost?.bytes || lost?.unsynced?.length),
      ),
  },
  'a write that failed': {
    isIn: ({ record }) => record.windows.some(({ machines }) => machines?.some(({ failedCalls }) => failedCalls > 0)),
  },
}

const changedWeights = (before: Weights, after: Weights): number =>
  [...new Set([...before.keys(), ...after.keys()])].filter(name => before.get(name) !== after.get(name)).length

/** Returns the states above, and one for each entry of the testnet's calendar. */
const statesOf = ({ calendar = [] }: TestnetFacts): typeof states => ({
  ...states,
  ...Object.fromEntries(calendar.map(stateOfEntry)),
})

function stateOfEntry({ name, unit, lasts }: CalendarEntry): [string, NotableState] {
  if (lasts === undefined)
    return [
      `a boundary of ${name}`,
      { isIn: history => crossingsOf(history).some(each => each.boundary.name === name) },
    ]
  const isIn = (history: RunHistory): boolean => {
    const from = positionAt(history, history.injecting)
    const to = positionAt(history, history.lastRoundAt)
    return (unit === 'blocks' ? to.height - from.height : to.time - from.time) >= lasts
  }
  return [`the whole length of ${name}`, { isIn }]
}

/** Adds what a drawn run has tried to the state. Returns the number of its faults that took effect. */
export function noteTried(state: SearchState, history: RunHistory, verdict: Verdict): number {
  const { record } = history
  const { tried } = state
  const reached = Object.entries(statesOf(record.testnet)).flatMap(([name, { isIn }]) => (isIn(history) ? name : []))
  state.reached = [...new Set([...state.reached, ...reached])]
  for (const { boundary } of crossingsOf(history))
    tried.boundaries = { ...tried.boundaries, [boundary.name]: (tried.boundaries?.[boundary.name] ?? 0) + 1 }
  const effective = effectsOf(history).flatMap(({ holds, window }) => (holds ? window.compiled : []))
  const kinds = effective.map(searchKindOf)
  for (const kind of kinds) tried.faults[kind] = (tried.faults[kind] ?? 0) + 1
  tried.differentFaults += new Set(effective.map(({ fault }) => writtenName(fault))).size
  tried.pairs = [...new Set([...tried.pairs, ...stagesOf(effective).flatMap(pairsIn)])].sort()
  state.injected = [...new Set([...state.injected, ...history.windows.map(({ compiled }) => searchKindOf(compiled))])]
  for (const { processes } of timelinesOf(history).values()) {
    tried.restarts += Math.max(0, processes.length - 1)
    const lives = processes.map(({ startedAt, answers }) => (answers.at(-1)?.at ?? startedAt) - startedAt)
    tried.longestLife = Math.max(tried.longestLife, ...lives.map(ms => Math.floor(ms / 1_000)))
  }
  for (const { id, checked } of verdict.findings)
    if (checked && OPERATION_FINDINGS.includes(id))
      tried.operations[checked.unit] = (tried.operations[checked.unit] ?? 0) + checked.count
  const heights = history.rounds.flatMap(round => (round.views.length > 0 ? highestHead(round) : []))
  tried.blocks += Math.max(0, history.blocksBetween(heights[0] ?? 0, heights.at(-1) ?? 0))
  tried.oldestChain = Math.max(tried.oldestChain, heightAt(history.rounds, Infinity))
  for (const { message, isReached } of verdict.assertions ?? []) {
    const known = tried.assertions.find(other => other.message === message)
    if (known) known.isReached ||= isReached
    else if (tried.assertions.length < MAX_ASSERTIONS) tried.assertions.push({ message, isReached })
  }
  for (const { name, succeeded, whyLeftOut } of verdict.exercised ?? []) {
    if (whyLeftOut !== undefined) continue
    tried.transactionTypes ??= {}
    tried.transactionTypes[name] ||= succeeded > 0
  }
  for (const { symptom } of verdict.known ?? []) state.known = [...new Set(state.known).add(symptom)]
  noteGaps(state, history, verdict)
  if (reportsRounds(record)) state.reportsRounds = true
  state.crashPoints ??= []
  noteCrashPoints(state.crashPoints, history, verdict)
  return kinds.length
}

/** Returns each pair of the kinds of faults in the stage, such as `kill + pause`. */
function pairsIn(stage: readonly CompiledFault[]): string[] {
  const kinds = [...new Set(stage.map(searchKindOf))].sort()
  return kinds.flatMap((kind, index) => kinds.slice(index + 1).map(other => `${kind} + ${other}`))
}

/**
 * Counts the run's gaps, which are the rules that it did not test, and notes which rules it has tested under which
 * kinds of faults.
 */
function noteGaps(state: SearchState, history: RunHistory, { findings, gaps = [] }: Verdict): void {
  // A failure or another doubt may have ended the run before it could test everything.
  if (findings.some(({ id, passed, cause }) => !passed && cause !== 'untested' && id !== 'effect')) return
  state.gaps ??= []
  state.tested ??= {}
  for (const [first] of Map.groupBy(gaps, ({ id, status }) => `${id} ${status}`).values()) {
    const gap = required(first, 'the first gap of a group')
    const known = state.gaps.find(({ id, status }) => id === gap.id && status === gap.status)
    if (known) known.runs++
    else state.gaps.push({ ...gap, runs: 1 })
  }
  for (const { id, passed } of findings) {
    const byKind = state.tested[id] ?? {}
    // A rule counts as tested under a kind of fault only if it has passed and the fault took effect. A rule that has
    // not passed, and so has a gap, is noted as untested under each kind that should have tested it.
    for (const { compiled } of effectsOf(history).flatMap(({ holds, window }) => (holds || !passed ? window : [])))
      if (isTestedBy(id, [compiled.traits])) byKind[searchKindOf(compiled)] ||= passed === true
    state.tested[id] = byKind
  }
}

export const possibleStates = (testnet: TestnetFacts): string[] =>
  Object.entries(statesOf(testnet)).flatMap(([name, { canHave }]) => ((canHave?.(testnet) ?? true) ? name : []))
