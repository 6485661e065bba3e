// Turns the state of a search into its report.
//
// A *find* is a failure that the search has confirmed. A *crash point* is a write, sync or rename at which the search
// crashes a client.

import { stringify } from 'yaml'
import { summarizeCoverage } from '../../api/observing/coverage.ts'
import {
  type Find,
  faultsTried,
  type ReportedFailure,
  type SearchKind,
  type SearchReport,
  survivedText,
  type ThemeName,
} from '../../api/results/search.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import { plural } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { exactYaml } from '../../foundation/text/yaml-options.ts'
import type { WrittenDraft } from '../faults/transactions/action.ts'
import { isSent } from '../model/drafts.ts'
import { acceptedClause, gapSentence } from '../verdict/gaps.ts'
import { knownClause } from '../verdict/known-bugs.ts'
import type { WrittenFault } from './candidate.ts'
import { type CrashPoint, crashPointText, groupsWithoutPoints, MAX_CRASH_POINTS, MAX_TRIES } from './crash-points.ts'
import { notDrawnOf } from './functions/note.ts'
import { type Confirmed, distinctFinds, type SearchState, type UnconfirmedFailure } from './state.ts'
import { draftsIn, draftsOf } from './transactions/lists.ts'

const LISTED_REASONS = 3
const LISTED_TYPES = 5

/** Returns the folder of a failure and the command that repeats it. */
export type PlaceOfFailure = (name: string) => Pick<ReportedFailure, 'folder' | 'command'>

/** Returns `2 transactions (MsgCreate, MsgCancel)`, or the like. */
function listText(drafts: readonly WrittenDraft[]): string {
  const sent = drafts.filter(isSent).length
  const asked = sent < drafts.length ? ` and ${drafts.length - sent} to simulate or query` : ''
  const types = new Set(drafts.map(({ type }) => type))
  return `${plural(sent, 'transaction')}${asked} (${listed([...types], LISTED_TYPES)})`
}

/** Returns `pause-2: on miner-0 for 5s at 3s`, or the like. */
function faultText(fault: WrittenFault): string {
  const { name, stage, at, when, duration, repeat, select, ...action } = fault
  const inline = (value: unknown): string =>
    stringify(value, { ...exactYaml, collectionStyle: 'flow', lineWidth: 0 }).trim()
  const [[kind, fields] = []] = Object.entries(action)
  const drafts = draftsOf(fault)
  const details = drafts.length > 0 ? listText(drafts) : Object.keys(fields ?? {}).length > 0 && inline(fields)
  const someOf = select?.names && select.count ? `${select.count} of ` : ''
  return [
    `${name}: ${name.startsWith(`${kind}-`) ? '' : `${kind} `}${details ? `${details} ` : ''}`,
    `on ${someOf}${select ? (select.names?.join(', ') ?? inline(select)) : 'all nodes'}`,
    select?.names && select.testnet ? ` of ${select.testnet}` : '',
    duration ? ` for ${duration}` : '',
    stage ? ` in stage ${stage}` : '',
    at ? ` at ${at}` : '',
    when ? ` when ${inline(when)}` : '',
    repeat ? `, ${repeat.times} times` : '',
  ].join('')
}

/** Returns the report on one find. `all` has the finds of the search, among which it looks for the related ones. */
export function findOf(find: Confirmed, all: readonly Confirmed[], placeOf: PlaceOfFailure): Find {
  const { name, finding, candidate, values, fails, of, isRepeatable, isShrunk, seen, verdict } = find
  const faults = candidate.experiment.spec.faults.map(faultText)
  const drafts = draftsIn(candidate)
  const nodes = testnetsIn(candidate.testnet)
    .flatMap(({ spec }) => spec.groups)
    .reduce((sum, { count = 1 }) => sum + count, 0)
  return {
    ...placeOf(name),
    finding,
    faults,
    ...(drafts.length > 0 && { transactions: drafts.filter(isSent).length }),
    nodes,
    values,
    fails,
    of,
    isRare: isRepeatable === false,
    isShrunk,
    seen,
    related: all.filter(({ parent }) => parent === name).map(other => findOf(other, [], placeOf)),
    verdict,
  }
}

/** The notable states that the chain can have, and the kinds of faults that the search was asked to draw. */
export interface SearchGoals {
  readonly states: readonly string[]
  readonly kinds: readonly SearchKind[]
  /** With fewer different faults that took effect, a search that finds nothing is inconclusive. */
  readonly leastFaults: number
  /** A pass needs a run of each of these themes. */
  readonly themes?: readonly ThemeName[]
  /** A pass needs crash points of each of these groups, and all must be survived. */
  readonly crashedGroups?: readonly string[]
}

interface Circumstances {
  readonly testnet: string
  readonly goals: SearchGoals
  /** This says why the search ended before its limits. */
  readonly cutShort: string | undefined
  readonly placeOf: PlaceOfFailure
}

export function reportOf(saved: SearchState, { testnet, goals, cutShort, placeOf }: Circumstances): SearchReport {
  const state = { ...saved, notDrawn: notDrawnOf(saved, goals.kinds) }
  const { seed, seconds, runs, reducedRuns, furtherRuns, tried } = state
  const missed = tried.assertions.filter(({ isReached }) => !isReached)
  const doubted = ({ name, finding, verdict }: UnconfirmedFailure, why: string) => ({
    ...placeOf(name),
    finding,
    why,
    verdict,
  })
  const unconfirmed = [
    ...state.unconfirmed.map(failure => doubted(failure, failure.why)),
    ...state.toConfirm.map(failure => doubted(failure, 'the search ended before it was confirmed')),
  ]
  const failing = Object.entries(tried.transactionTypes ?? {}).flatMap(([name, hasSucceeded]) =>
    hasSucceeded ? [] : name,
  )
  const idle = goals.kinds.filter(kind => !(kind in tried.faults) && !(kind in state.notDrawn))
  return {
    testnet,
    ...conclude(state, goals, unconfirmed.length, cutShort),
    tried: {
      ...tried,
      assertions: tried.assertions.length - missed.length,
      ...(state.heldFunctions && { functions: state.heldFunctions.length }),
      ...(reachable(state).length > 0 && { crashPoints: crashPointsOf(state) }),
    },
    seed,
    seconds,
    runs,
    reducedRuns,
    furtherRuns,
    finds: distinctFinds(state).map(find => findOf(find, state.finds, placeOf)),
    unconfirmed,
    inconclusive: Object.values(state.inconclusive)
      .sort((a, b) => b.runs - a.runs)
      .slice(0, LISTED_REASONS),
    gaps: state.gaps ?? [],
    unreached: [
      ...goals.states.filter(name => !state.reached.includes(name)),
      ...missed.map(({ message }) => `the assertion "${message}"`),
      ...(state.crashPoints ?? []).filter(isUnreached).map(point => `the crash point of ${crashPointText(point)}`),
      ...(failing.length > 0 ? [`a success of these types of transactions: ${failing.join(', ')}`] : []),
      ...(idle.length > 0 ? [`an effect of these faults: ${idle.join(', ')}`] : []),
    ],
    ...(state.coverage && { coverage: summarizeCoverage(state.coverage) }),
    notDrawn: Object.entries(state.notDrawn).map(([kind, why]) => ({ kind, why })),
  }
}

/** Returns whether the search has given up on the point, because `MAX_TRIES` runs waited for its call in vain. */
const isUnreached = ({ outcome, misses }: CrashPoint): boolean => !outcome && misses >= MAX_TRIES
const reachable = ({ crashPoints = [] }: SearchState): CrashPoint[] => crashPoints.filter(point => !isUnreached(point))

/** Counts the crash points, without those that did not come when awaited. */
export function crashPointsOf(state: SearchState) {
  const { survived = [], failed = [] } = Object.groupBy(reachable(state), ({ outcome }) => outcome ?? 'open')
  const onlyKilled = survived.filter(({ lacksPowerLoss }) => lacksPowerLoss).length
  return {
    known: reachable(state).length,
    survived: survived.length,
    ...(onlyKilled > 0 && { onlyKilled }),
    failed: failed.map(crashPointText),
  }
}

/**
 * Returns why the crash points of these groups are not all survived, or undefined if they are. `survived` is the
 * sentence that counts them.
 */
function whyNotAllPoints(state: SearchState, groups: readonly string[], survived: string): string | undefined {
  const { crashPoints = [] } = state
  const points = crashPointsOf(state)
  const unknown = groupsWithoutPoints(groups, reachable(state))
  if (crashPoints.length >= MAX_CRASH_POINTS)
    return `${survived}, but a search keeps only ${MAX_CRASH_POINTS}; use a testnet with fewer groups`
  if (unknown.length > 0)
    return `no run has shown a crash point of ${listed(unknown)}; the clients must write, sync or rename files in their data folders`
  const open = reachable(state).flatMap(point => (point.outcome === 'survived' ? [] : crashPointText(point)))
  if (open.length > 0) return `${survived}; not tested: ${listed(open, 3)}; \`--resume\` continues the search`
  // All points that could be reached were survived. That is too little if more than half of all never came.
  return crashPoints.length > 2 * points.known ? survived : undefined
}

/**
 * Returns the result of the search, with its reason. Any find fails it. It passes only if it has met its goals and left
 * no doubt, and is otherwise inconclusive.
 */
function conclude(
  state: SearchState,
  { leastFaults, crashedGroups, kinds, themes = [] }: SearchGoals,
  unconfirmed: number,
  cutShort: string | undefined,
): Pick<SearchReport, 'result' | 'reason'> {
  const {
    runs: { passed, failed, inconclusive },
    tried,
    gaps = [],
    tested = {},
    known = [],
  } = state
  const finds = distinctFinds(state)
  const points = crashPointsOf(state)
  const untried = kinds.filter(kind => !state.injected.includes(kind) && !(kind in state.notDrawn))
  const missing = themes.filter(theme => !tried.themes[theme]).map(theme => `"${theme}"`)
  // This is the first goal that the search has not met yet, as the end of the sentence "a pass needs".
  const lack =
    (tried.differentFaults < leastFaults && `${leastFaults} different ones, not ${tried.differentFaults}`) ||
    (untried.length > 0 && `a try of ${listed(untried)}`) ||
    (missing.length > 0 &&
      `a whole run with ${missing.length > 1 ? 'each of the themes' : 'the theme'} ${listed(missing)}`)
  const runs = plural(passed + failed + inconclusive, 'run')
  const effective = faultsTried(tried)
  const unreached = (state.crashPoints?.length ?? 0) - points.known
  const survived = `${survivedText(points)}${unreached > 0 ? `, and ${unreached} more did not come when awaited` : ''}`
  const nothing = crashedGroups ? survived : `nothing found with ${plural(effective, 'fault')} in ${runs}`
  if (finds.length > 0)
    return {
      result: 'failed',
      reason: `${plural(finds.length, 'distinct failure')} in ${runs}: ${listed(finds.map(({ name }) => name))}`,
    }
  const blocking = gaps.filter(({ status }) => status === 'blocking')
  // A *gap* is a rule that a run did not test. It prevents a pass only while some kind of fault has no other run that
  // tested the rule. Otherwise the reason merely mentions it.
  const open = blocking.find(({ id }) => Object.values(tested[id] ?? {}).includes(false))
  const closed = blocking.map(gap => `; ${plural(gap.runs, 'run')} did not test \`${gap.id}\``).join('')
  const why =
    cutShort ||
    (unconfirmed > 0 && `${plural(unconfirmed, 'failure')} could not be confirmed`) ||
    (passed + failed + inconclusive === 0 && 'no run ended in time') ||
    (open && `${nothing}, but ${gapSentence(open)}`) ||
    (inconclusive > passed && `${inconclusive} of ${runs} were inconclusive`) ||
    (crashedGroups && whyNotAllPoints(state, crashedGroups, survived)) ||
    (lack && `${nothing}, and a pass needs ${lack}; \`--resume\` continues the search`)
  return why
    ? { result: 'inconclusive', reason: why }
    : { result: 'passed', reason: nothing + closed + knownClause(known) + acceptedClause(gaps) }
}
