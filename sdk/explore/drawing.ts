// Decides what each run of a search tries: its theme, the variant of the testnet, and the kinds of fault. A theme is a
// recipe for the stages of a run (chaos/explore/). Every choice derives from the search's seed. A *find* is a failure
// that the search reports. *Life events* are epoch boundaries, forks, and changes of the validators, releases or date.
// The *corpus* holds earlier runs with the functions of the client that they reached.

import type { SearchKind } from '../../api/results/search.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import { runsClients, type Testnet } from '../../api/testnet/testnet.ts'
import { milliseconds } from '../../api/values/units.ts'
import {
  type Candidate,
  type CandidateCheck,
  checkedOf,
  kindsOfLastStage,
  nameOfKind,
  type WrittenFault,
  type WrittenTestnet,
  withSeed,
} from '../../chaos/explore/candidate.ts'
import { notePairs, withMostNewPairs } from '../../chaos/explore/combinations.ts'
import { reservePoints } from '../../chaos/explore/crash-points.ts'
import { drawOne } from '../../chaos/explore/draw.ts'
import { type CorpusRun, nextSource } from '../../chaos/explore/functions/corpus.ts'
import { functionsTheme, HOLD, strikesAmong } from '../../chaos/explore/functions/theme.ts'
import { lifeTheme, lifeThemesOf } from '../../chaos/explore/life/stories.ts'
import { interleaved, type PlaceInSearch, placeAmongTransactions, placeOfRun } from '../../chaos/explore/order.ts'
import { possibleStates } from '../../chaos/explore/reached.ts'
import type { SearchPlan } from '../../chaos/explore/search.ts'
import { OPENING, owedThemes, type Theme, themeOf } from '../../chaos/explore/themes.ts'
import { TRANSACTIONS, transactionsTheme, withTransactions } from '../../chaos/explore/transactions/theme.ts'
import type { SearchSpace } from '../../chaos/faults/choices.ts'
import { lifeKinds } from '../../chaos/faults/life-events.ts'
import { searchKinds } from '../../chaos/faults/table.ts'
import { withCoverage } from '../../chaos/faults/testnet-for.ts'
import { disturbsForGood } from '../../chaos/model/network/link-rules.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { gapWarnings } from '../../chaos/verdict/gaps.ts'
import { Chance } from '../../foundation/math/chance.ts'
import { required } from '../../foundation/required.ts'
import { clientOf } from '../../testnet/expand.ts'
import { canAt, chosenWorld } from '../../testnet/experiments/abilities.ts'
import { plannedFacts } from '../../testnet/experiments/facts.ts'
import { UsageError } from '../errors.ts'
import { expandWritten, planCandidate, whyNotExpectedToPass, withPromisedLimits } from './check.ts'
import { crashedGroupsOf, crashPointPlan } from './crash-points.ts'
import { drawRun, MAX_DRAW_ATTEMPTS } from './draw-run.ts'
import { findDrawableLife } from './life.ts'
import { readLimits } from './limits.ts'
import type { SearchRequest } from './run-search.ts'
import type { ExploreSettings, SearchedTestnet } from './settings.ts'
import { type DrawnTestnet, testnetsFor } from './testnets.ts'

const DEFAULT_FINDS = 10
/** The testnet of one run is drawn at most this many times. */
const SETTING_ATTEMPTS = 6
/**
 * These are the timers of the built-in node: the timeout of a dial, the backoff after a prune, the idle time of a sync,
 * and the longest backoff of a dial.
 */
const BUILT_IN_TIMERS_MS = [5_000, 15_000, 30_000, 60_000]
/** Many clients drop a silent peer after about this time. */
const USUAL_TIMER_MS = 30_000
/** Outside the simulator, a fault that lasts as long as a timer may take at most this share of the search's time. */
const LONGEST_FAULT_SHARE = 0.1
/** One in this many simulated runs uses the whole testnet, and the others use a reduced one. */
const WHOLE_EVERY = 5
/** This many drawn testnets show which events in the life of the chain the variations make possible. */
const LIFE_SAMPLES = 8
/**
 * A search should try this many different faults. A bug that 6 in 100 faults trigger then stays hidden in fewer than 1
 * in 20 searches.
 */
const LEAST_FAULTS = 50

interface DueTheme {
  readonly theme: Theme
  /** All random choices of the run derive from this key. */
  readonly key: string
  /** This is the run's position among the ordinary runs. */
  readonly number?: number
  /** If this is set, the run reuses the testnet of this earlier run from the corpus. */
  readonly source?: CorpusRun | undefined
}

export type Drawing = Pick<SearchRequest, 'origins' | 'subject' | 'check' | 'goals' | 'planOf' | 'onRefusal'>

/**
 * Prepares the drawing of runs for one testnet. `limitMs` is the time limit of the search.
 * @throws InputError or UsageError if it cannot draw what the settings ask for
 */
export function drawingFor(searched: SearchedTestnet, settings: ExploreSettings, limitMs: number): Drawing {
  const { testnet, written, folder } = searched
  const { faults: wanted, timers = [], runs = Number.POSITIVE_INFINITY, finds = DEFAULT_FINDS } = settings
  const limits = readLimits(settings.limits, searched, settings)
  const drawVariant = testnetsFor(searched, settings)
  // The user's limits, and the scripts of a real client, may hold only for the testnet as it is written.
  const mayReduce = settings.simulated === true && settings.limits === undefined
  const timersMs = [
    ...timers.map(milliseconds),
    ...timersOf(testnet).filter(ms => settings.simulated || ms <= LONGEST_FAULT_SHARE * limitMs),
  ]
  // Returns what the drawing of faults must know about a variant, or undefined if the variant is invalid.
  const spaceOf = (variant: WrittenTestnet): SearchSpace | undefined => {
    const expanded = expandWritten(variant)
    if (typeof expanded !== 'string') return { testnet: expanded.facts, timersMs, ...expanded.storage }
  }
  const writtenFacts = (): TestnetFacts => required(spaceOf(written), 'the expanded testnet').testnet
  const smallest = spaceOf(drawVariant(new Chance(''), { isAsWritten: true, hasOneValidator: true }).variant)
  const mayHaveOneValidator = smallest?.testnet.nodes.filter(({ weight }) => weight > 0).length === 1
  const candidateOf = (variant: WrittenTestnet, faults: WrittenFault[]): Candidate => {
    const spec = { testnet: testnet.metadata.name, faults, ...limits.spec }
    const { apiVersion } = written
    return { testnet: variant, experiment: { apiVersion, kind: 'ChaosExperiment', metadata: { name: 'drawn' }, spec } }
  }
  // Accepts only a candidate that a healthy network must pass, and gives it its time limits. A string is a refusal.
  const check: CandidateCheck = candidate => {
    const planned = planCandidate(candidate, settings)
    if (typeof planned === 'string') return planned
    // No transfer could be judged without the node that a relayer uses.
    if (written.others && planned.faults.some(disturbsForGood))
      return 'it does not end, and another testnet may need its nodes'
    const limited = whyNotExpectedToPass(planned) ?? planCandidate(withPromisedLimits(planned, limits.spec), settings)
    // With longer limits the run may outlast the testnet's `ttl`.
    return typeof limited === 'string' ? limited : (limited.warnings[0]?.text ?? limited)
  }
  const kinds = [...new Set(wanted ?? (settings.crashPoints ? ['kill', 'powerLoss'] : searchKinds))]

  const isDeterministic = canAt(testnet, 'determinism', chosenWorld(settings))
  const termsOn = (variant: WrittenTestnet) => {
    const space = spaceOf(variant)
    return space && { space, check: (faults: WrittenFault[]) => check(candidateOf(variant, faults)) }
  }
  const samples = Array.from({ length: settings.crashPoints ? 0 : LIFE_SAMPLES }, (_, sample) =>
    drawVariant(new Chance(`${sample}`), { isAsWritten: sample === 0 }),
  )
  const life = findDrawableLife(samples.flatMap(({ variant }) => termsOn(variant) ?? []))

  /** Returns why no fault of the kind can be drawn; undefined when one can. */
  const whyNotDrawn = (kind: SearchKind): string | undefined => {
    if (lifeKinds.includes(kind)) return life.refusals.get(kind)
    if (kind === HOLD) {
      if (written.others) return 'a search of several testnets learns no functions'
      if (kinds.length === 1) return 'it needs another kind, whose runs show the functions of the client'
      const when = { event: 'function', name: 'any' } as const
      const held = { name: kind, when, duration: '1s', select: { pick: 'event-node' }, hold: {} } as const
      const checked = check(candidateOf(written, [held]))
      if (typeof checked === 'string') return checked
      return withCoverage(written).spec.chaos?.coverage
        ? undefined
        : 'only `chaos.coverage` shows the functions of the client'
    }
    if (kind === TRANSACTIONS) {
      const checked = check(candidateOf(written, [{ name: kind, duration: '30s', transactions: {} }]))
      return typeof checked === 'string' ? checked : undefined
    }
    let why: string | undefined
    for (const attempt of attempts()) {
      const { variant } = drawVariant(new Chance(`${attempt}`))
      const space = spaceOf(variant)
      if (!space) continue
      const checked = check(candidateOf(variant, drawOne(space, kind, new Chance(`${kind}/${attempt}`))))
      if (typeof checked !== 'string') return undefined
      why ??= checked
    }
    return why ?? 'hardly any combination of the varied settings is a valid testnet'
  }
  const notDrawn = kinds.map(kind => [kind, whyNotDrawn(kind)] as const).filter(([, why]) => why !== undefined)
  const [first] = notDrawn
  if (first && (wanted || notDrawn.length === kinds.length))
    throw new UsageError(
      `no fault \`${first[0]}\` can be drawn for ${testnet.metadata.name}: ${first[1]}`,
      wanted ? 'leave it out of --faults, or change the testnet' : 'change the testnet or the limits',
    )

  // A gap that the user has not accepted must stop the search. Otherwise it would rule out a kind of fault, and the
  // search would pass without that kind.
  const gaps = wanted ? [] : testnetsIn(testnet).flatMap(each => gapWarnings(plannedFacts(each, chosenWorld(settings))))
  if (gaps.length > 0)
    throw new UsageError(
      gaps.map(gap => `the search cannot pass, because ${gap}`).join('\n'),
      'change the Testnet, or choose faults that do not test this with --faults',
    )

  const drawnKinds = kinds.filter(kind => notDrawn.every(([other]) => other !== kind))
  const lifeThemes = lifeThemesOf(drawnKinds, life.hasNearBoundary)
  const generates = drawnKinds.includes(TRANSACTIONS)
  const usualPlaceOf = (run: number): PlaceInSearch =>
    (generates ? placeAmongTransactions : placeOfRun)(run, lifeThemes, ordinaryAmong(drawnKinds).length > 0)

  const planOf: Drawing['planOf'] = (state, leftMs) => {
    Object.assign(state.notDrawn, Object.fromEntries(notDrawn))
    const { seed } = state
    const kindsLeft = (): SearchKind[] => kinds.filter(kind => !(kind in state.notDrawn))
    if (settings.crashPoints) {
      const watched = { ...written, spec: { ...written.spec, chaos: { ...written.spec.chaos, watchWrites: true } } }
      const runWith = (faults: WrittenFault[]) => {
        const checked = check(candidateOf(watched, faults))
        return typeof checked === 'string' ? checked : { ...checked, values: {} }
      }
      const mayLosePower = kindsLeft().includes('powerLoss')
      return crashPointPlan(state, { testnet: writtenFacts(), mayLosePower, runWith, finds })
    }
    /**
     * Returns the kinds of fault for a run. A frequent bug ends most runs before another bug can show. So every second
     * run avoids one kind of fault from the last stage of each find.
     */
    const kindsOfRun = (number: number): SearchKind[] => {
      const chance = new Chance(`${seed}/${number}/avoided`)
      const finds = number % 2 === 1 ? state.finds : []
      const avoided = finds.map(({ candidate }) => chance.pick(kindsOfLastStage(checkedOf({ check }, candidate))))
      const others = kindsLeft().filter(kind => !avoided.includes(kind))
      return others.length > 0 ? others : kindsLeft()
    }
    const placeOf = (run: number): PlaceInSearch =>
      interleaved('functions', state.firstFunctionRun ?? Number.POSITIVE_INFINITY, usualPlaceOf)(run)
    // Returns the theme of the run with this number.
    const themeAt = (run: number): DueTheme => {
      const source = nextSource(state.corpus)
      // Runs that have begun keep their places, even if they begin again. So only the newest run may become the first
      // one about functions.
      const isNewest = run >= state.next - 1
      if (source && isNewest && strikesAmong(kindsLeft()).length > 0) state.firstFunctionRun ??= run
      const place = placeOf(run)
      const kinds = kindsOfRun(run)
      const inUse = (theme: Theme): Theme => (kinds.includes(TRANSACTIONS) ? withTransactions(theme) : theme)
      if ('theme' in place) {
        const { theme: name, turn } = place
        const key = `${name}-${turn}`
        const chance = new Chance(`${seed}/${key}`)
        if (name === 'functions') {
          const allowed = strikesAmong(kinds).length > 0 ? kinds : kindsLeft()
          const terms = { kinds: allowed, drawn: state.drawnFunctions, chance }
          return { theme: source ? functionsTheme(source, terms) : { name, stages: [], closing: [] }, key, source }
        }
        const theme =
          name === 'transactions' ? transactionsTheme(turn, kinds, chance) : inUse(lifeTheme(name, turn, kinds, chance))
        return { theme, key }
      }
      const { number } = place
      const { crashPoints = [] } = state
      if (crashPoints.length > 0 && number >= OPENING.length) state.firstCrashRun ??= number
      const theme = themeOf(number, {
        seed,
        kinds: ordinaryAmong(kinds).length > 0 ? ordinaryAmong(kinds) : ordinaryAmong(kindsLeft()),
        isDeterministic,
        mayHaveOneValidator,
        timersMs,
        crashPoints,
        firstCrashRun: state.firstCrashRun,
        unfinished: state.unfinished.map(placeOf).flatMap(each => ('number' in each ? each.number : [])),
      })
      return { theme: theme.name === 'mixed' ? inUse(theme) : theme, key: `${number}`, number }
    }
    let emptyDraws = 0
    const draw: SearchPlan['draw'] = run => {
      if (kindsLeft().length === 0)
        throw new UsageError(Object.values(state.notDrawn).join('; '), 'choose other faults')
      const { theme, key, number, source } = themeAt(run)
      const { crashPoints = [], reportsRounds } = state
      const startMs = Math.max(0, ...crashPoints.map(({ startMs = 0 }) => startMs))
      const due = { theme: theme.name, run }
      // Draws the run's variant of the testnet. Attempts after the first drop most of the theme's preferences.
      const testnetAt = (attempt: number): DrawnTestnet => {
        if (source) return { variant: source.testnet, values: source.values, levels: {}, isReduced: false }
        const terms = {
          reduce: mayReduce && (number ?? run) % WHOLE_EVERY !== 0 && attempt === 0,
          isAsWritten: theme.isAsWritten && attempt === 0,
          needsAllFaults: theme.needsAllFaults && attempt === 0,
          hasOneValidator: theme.hasOneValidator,
          hasSnapshotNode: theme.hasSnapshotNode && attempt === 0,
        }
        const drawOther = (other: number) =>
          drawVariant(new Chance(`${seed}/${key}/settings/${attempt}/${other}`), terms)
        return attempt === 0 ? withMostNewPairs(drawOther, state.metPairs, due) : drawOther(0)
      }
      if (source) source.uses++
      // Not every combination of the settings is a valid testnet, or can have the faults that are due.
      for (const attempt of Array(SETTING_ATTEMPTS).keys()) {
        const { variant, values, levels, isReduced } = testnetAt(attempt)
        const seededVariant = isDeterministic
          ? withSeed(candidateOf(variant, []), `${seed}-${number === undefined ? key : number + 1}`).testnet
          : variant
        const terms = termsOn(seededVariant)
        const checked =
          terms &&
          drawRun(theme, {
            ...terms,
            space: { ...terms.space, startMs, reportsRounds },
            key: `${seed}/${key}/${attempt}`,
            leftMs: leftMs(),
          })
        if (!checked) continue
        emptyDraws = 0
        if (number !== undefined) reservePoints(crashPoints, checked, number)
        notePairs(state.metPairs, levels, due)
        for (const name of checked.faults.flatMap(({ fault }) => fault.when?.name ?? []))
          state.drawnFunctions[name] = (state.drawnFunctions[name] ?? 0) + 1
        return { ...checked, values, isReduced }
      }
      if (++emptyDraws < MAX_DRAW_ATTEMPTS) return undefined
      throw new UsageError(
        `none of ${emptyDraws} experiments in a row could be drawn`,
        'vary fewer settings, or allow more faults',
      )
    }
    return { draw, runs, finds }
  }
  return {
    origins: { testnet: folder, experiment: limits.folder },
    subject: {
      'the testnet': written,
      'spec.variations': searched.variations.size > 0 ? Object.fromEntries(searched.variations) : undefined,
      '--faults': wanted,
      '--crash-points': settings.crashPoints,
      '--as-written': settings.asWritten,
      '--timers': settings.timers,
      '--limits': settings.limits && limits.spec,
    },
    check,
    goals: settings.crashPoints
      ? { states: [], kinds: [], leastFaults: 0, crashedGroups: [...crashedGroupsOf(writtenFacts()).keys()] }
      : {
          states: possibleStates(writtenFacts()),
          kinds,
          leastFaults: LEAST_FAULTS,
          themes: [
            ...owedThemes(ordinaryAmong(drawnKinds)),
            ...lifeThemes,
            ...(generates ? (['transactions'] as const) : []),
          ],
        },
    planOf,
    onRefusal: (state, reason) => {
      // Only the nodes know what their kernel allows.
      for (const [, name, why] of reason.matchAll(/\bfault ([a-z-]+)-\d+: (.*)/g))
        for (const kind of kinds.filter(each => nameOfKind(each) === name)) {
          if (wanted) throw new UsageError(`the nodes refuse the fault \`${kind}\`: ${why}`, 'leave it out of --faults')
          state.notDrawn[kind] = required(why, 'the reason for the refusal')
        }
    },
  }
}

/** Leaves out the kinds that have themes of their own: transactions, holds at functions, and life events. */
const ordinaryAmong = (kinds: readonly SearchKind[]): SearchKind[] =>
  kinds.filter(kind => kind !== TRANSACTIONS && kind !== HOLD && !lifeKinds.includes(kind))

const attempts = () => Array(MAX_DRAW_ATTEMPTS).keys()

/** Returns the timeouts of the testnet's clients, in milliseconds. Some faults are drawn to last about that long. */
function timersOf(testnet: Testnet): number[] {
  const { spec } = testnet
  if (!runsClients(spec)) return BUILT_IN_TIMERS_MS
  return [...new Set(spec.groups.flatMap(group => clientOf(testnet, group)?.client.timersMs ?? [USUAL_TIMER_MS]))]
}
