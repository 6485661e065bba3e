// What a search of one testnet draws: its kinds of faults, its settings and its limits.
import type { SearchKind } from '../../api/search.ts'
import { MAX_FAULTS } from '../../api/status.ts'
import { runsClients, type Testnet } from '../../api/testnet.ts'
import { milliseconds } from '../../api/units.ts'
import {
  type Candidate,
  type CandidateCheck,
  type CheckedCandidate,
  checkedOf,
  inStages,
  kindsOf,
  lastStage,
  nameOfKind,
  stagesIn,
  type WrittenFault,
  type WrittenTestnet,
  withSeed,
} from '../../chaos/explore/candidate.ts'
import { drawBareQuorum, drawCrash, drawFaults, drawOne } from '../../chaos/explore/draw.ts'
import { possibleStates } from '../../chaos/explore/reached.ts'
import type { SearchPlan } from '../../chaos/explore/search.ts'
import type { SearchSpace } from '../../chaos/faults/choices.ts'
import { searchKinds } from '../../chaos/faults/table.ts'
import { endOf, isLasting } from '../../chaos/model/link-rules.ts'
import { MAX_RUN_FAULTS } from '../../chaos/model/values.ts'
import { Chance } from '../../foundation/chance.ts'
import { clientOf } from '../../testnet/expand.ts'
import { firstFactor } from '../chosen-lapse.ts'
import { UsageError } from '../errors.ts'
import { expandWritten, planCandidate, whyNotExpectedToPass, withPromisedLimits } from './check.ts'
import { crashPointPlan } from './crash-points.ts'
import { readLimits } from './limits.ts'
import type { SearchRequest } from './run-search.ts'
import type { ExploreSettings, SearchedTestnet } from './settings.ts'
import { testnetsFor } from './testnets.ts'

const USUAL_FINDS = 10
/** Draws of one experiment, and of one kind of fault, before it is given up. */
const MAX_ATTEMPTS = 30
/** This many draws in a row have the same settings. */
const SETTING_ATTEMPTS = 5
/** Timeouts of dials, the backoff after a prune, the idle time of a sync, and the longest backoff of a dial. */
const OWN_TIMERS_MS = [5_000, 15_000, 30_000, 60_000]
/** Many clients drop a silent peer after about this time. */
const USUAL_TIMER_MS = 30_000
/** A real fault around a timer may take this share of the time limit. */
const LONGEST_FAULT_SHARE = 0.1
/** One of so many simulated runs has the whole testnet, and the others a reduced one. */
const WHOLE_EVERY = 5
/**
 * Only one of so many real runs has long faults, in this share of its stages. The longest stage sets the time limit of every heal in
 * its run, and a failure is known only when that is over.
 */
const LONG_FAULTS = { everyRun: 3, share: 0.2 }
/** The share of the real runs that end with a bare quorum. Nodes can stay down only in a last stage, so the deck alone would seldom bring one. */
const BARE_QUORUM_SHARE = 0.6
/** Block intervals that the heal between two stages usually takes. */
const HEAL_BLOCKS = 6
/** Nearly every stage adds so many blocks to the chain. */
const STAGE_BLOCKS = 4
/** Block intervals that the start and the end of a run usually take. */
const START_AND_END_BLOCKS = 30
/** A bug that 3 in 100 faults show stays hidden in fewer than 1 in 20 searches with so many. */
const LEAST_FAULTS = 100

/** The testnet of a run, and the kinds of faults that it may have. */
interface DrawnRun {
  readonly variant: WrittenTestnet
  readonly allowed: readonly SearchKind[]
  /** The share of its stages whose faults are not brief. */
  readonly longShare: number
}

type Drawing = Pick<SearchRequest, 'origins' | 'subject' | 'check' | 'goals' | 'planOf' | 'onRefusal'>

/** `limitMs`: the time limit of the search. @throws InputError or UsageError when it cannot draw what the settings ask for */
export function drawingFor(searched: SearchedTestnet, settings: ExploreSettings, limitMs: number): Drawing {
  const { testnet, written, folder } = searched
  const { faults: wanted, timers = [], runs = Number.POSITIVE_INFINITY, finds = USUAL_FINDS } = settings
  const limits = readLimits(settings.limits, searched, settings)
  const settingsOf = testnetsFor(searched, settings)
  // The user's limits, and the scripts of a real client, may hold only for the testnet as it is written.
  const mayReduce = settings.simulated === true && settings.limits === undefined
  const timersMs = [
    ...timers.map(milliseconds),
    ...timersOf(testnet).filter(
      ms => settings.simulated || ms <= LONGEST_FAULT_SHARE * limitMs * (firstFactor(settings.timeLapse, testnet) ?? 1),
    ),
  ]
  const spaceOf = (variant: WrittenTestnet): SearchSpace | undefined => {
    const expanded = expandWritten(variant)
    if (typeof expanded !== 'string') return { testnet: expanded.facts, timersMs, ...expanded.storage }
  }
  const candidateOf = (variant: WrittenTestnet, faults: WrittenFault[]): Candidate => {
    const spec = { testnet: testnet.metadata.name, faults, ...limits.spec }
    const { apiVersion } = written
    return { testnet: variant, experiment: { apiVersion, kind: 'ChaosExperiment', metadata: { name: 'drawn' }, spec } }
  }
  const check: CandidateCheck = candidate => {
    const planned = planCandidate(candidate, settings)
    if (typeof planned === 'string') return planned
    const limited = whyNotExpectedToPass(planned) ?? planCandidate(withPromisedLimits(planned, limits.spec), settings)
    // With longer limits the run may outlast the testnet's `ttl`.
    return typeof limited === 'string' ? limited : (limited.warnings[0]?.text ?? limited)
  }
  const kinds = [...new Set(wanted ?? (settings.crashPoints ? ['kill', 'powerLoss'] : searchKinds))]

  /** Returns why no fault of the kind can be drawn; undefined when one can. */
  const whyNotDrawn = (kind: SearchKind): string | undefined => {
    let why: string | undefined
    for (const attempt of attempts()) {
      const { variant } = settingsOf(new Chance(`${attempt}`))
      const space = spaceOf(variant)
      if (!space) continue
      const checked = check(candidateOf(variant, drawOne(space, kind, attempt)))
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
      return crashPointPlan(state, { testnet: spaceOf(written)!.testnet, mayLosePower, runWith, finds })
    }
    /** A frequent bug ends most runs before another shows. So every second run lacks one kind of fault from the last stage of each find. */
    const kindsOfRun = (number: number): SearchKind[] => {
      const chance = new Chance(`${seed}/${number}/avoided`)
      const finds = number % 2 === 1 ? state.finds : []
      const avoided = finds.map(({ candidate }) => chance.pick(kindsOf(checkedOf({ check }, lastStage(candidate)))))
      const others = kindsLeft().filter(kind => !avoided.includes(kind))
      return others.length > 0 ? others : kindsLeft()
    }
    /** `position`: the number of stages before it in its run. */
    const drawStage = (
      { variant, allowed, longShare }: DrawnRun,
      number: number,
      attempt: number,
      position = 0,
    ): CheckedCandidate | undefined => {
      const space = spaceOf(variant)
      if (!space) return undefined
      const isBrief = !new Chance(`${seed}/${number}/long`).is(longShare)
      const height = STAGE_BLOCKS * position
      const crash = drawCrash(state.crashPoints ?? [], space, allowed, new Chance(`${seed}/${number}/${attempt}/crash`))
      const faults = crash ?? drawFaults({ ...space, isBrief, height }, allowed, { seed, number, attempt })
      const checked = check(candidateOf(variant, faults))
      return typeof checked === 'object' ? checked : undefined
    }
    /** Puts the stages with these numbers before the last one, as far as an experiment holds them and the time that is left has room. */
    const withEarlierStages = (run: DrawnRun, last: CheckedCandidate, numbers: readonly number[]): CheckedCandidate => {
      const needsTrueTime = ({ faults }: CheckedCandidate): boolean => faults.some(({ traits }) => traits.needsTrueTime)
      // One such fault would take the time lapse from the whole run.
      const fits = (stage: CheckedCandidate): boolean =>
        !stage.faults.some(isLasting) && !(settings.timeLapse && needsTrueTime(stage) && !needsTrueTime(last))
      const stages = [last]
      const faultsOf = (some: readonly CheckedCandidate[]) =>
        inStages(some.map(({ candidate }) => candidate.experiment.spec.faults))
      for (const number of numbers) {
        const stage = attempts()
          .map(attempt => drawStage(run, number, attempt, stages.length - 1))
          .find(each => each && fits(each))
        if (!stage) continue
        const more = [...stages, stage]
        const otherMs = (START_AND_END_BLOCKS + HEAL_BLOCKS * more.length) * last.testnet.blockIntervalMs
        const faults = more.flatMap(({ faults }) => faults)
        const ms = more.reduce((sum, { faults }) => sum + endOf(faults), otherMs)
        if (faultsOf(more).length > MAX_FAULTS || faults.length > MAX_RUN_FAULTS || ms > leftMs()) break
        stages.splice(-1, 0, stage)
      }
      // Some rules are about the whole experiment, such as that it has only one attack.
      for (let count = stages.length; count > 1; count = Math.floor(count / 2)) {
        const checked = check(candidateOf(run.variant, faultsOf(stages.slice(-count))))
        if (typeof checked !== 'string') return checked
      }
      return last
    }
    /** Adds a last stage with a bare quorum, in place of the last one where the experiment is full. Returns `whole` if it cannot have one. */
    const withBareQuorum = (
      { variant, allowed }: DrawnRun,
      whole: CheckedCandidate,
      chance: Chance,
    ): CheckedCandidate => {
      const stages = stagesIn(whole.candidate)
      if (stages.length === 1 || whole.faults.some(isLasting) || !allowed.includes('kill')) return whole
      const ending = drawBareQuorum({ ...spaceOf(variant)!, isBrief: true }, chance)
      const kept = stages.flat().length + ending.length > MAX_FAULTS ? stages.slice(0, -1) : stages
      const checked = check(candidateOf(variant, inStages([...kept, ending])))
      return typeof checked === 'string' ? whole : checked
    }
    let empty = 0
    const draw: SearchPlan['draw'] = number => {
      if (kindsLeft().length === 0)
        throw new UsageError(Object.values(state.notDrawn).join('; '), 'choose other faults')
      const allowed = kindsOfRun(number)
      const longShare = settings.simulated ? 1 : (number + 1) % LONG_FAULTS.everyRun === 0 ? LONG_FAULTS.share : 0
      const [last, ...earlier] = settings.simulated ? [number] : stageNumbers(number)
      for (const attempt of attempts()) {
        // Not every combination of the settings is a valid testnet, or can have the fault that is due.
        const { variant, values, isReduced } = settingsOf(
          new Chance(`${seed}/${number}/settings/${Math.floor(attempt / SETTING_ATTEMPTS)}`),
          mayReduce && number % WHOLE_EVERY !== 0 && attempt < SETTING_ATTEMPTS,
        )
        const own = settings.simulated ? withSeed(candidateOf(variant, []), `${seed}-${number + 1}`).testnet : variant
        const run = { variant: own, allowed, longShare }
        const checked = drawStage(run, last!, attempt)
        if (!checked) continue
        empty = 0
        const whole = withEarlierStages(run, checked, earlier)
        const chance = new Chance(`${seed}/${number}/end`)
        return { ...(chance.is(BARE_QUORUM_SHARE) ? withBareQuorum(run, whole, chance) : whole), values, isReduced }
      }
      if (++empty < MAX_ATTEMPTS) return undefined
      throw new UsageError(
        `none of ${empty} experiments in a row could be drawn`,
        'vary fewer settings, or allow more faults',
      )
    }
    return { draw, runs, finds }
  }
  return {
    origins: { testnet: folder, experiment: limits.folder },
    subject: {
      'the testnet': written,
      'spec.variations': Object.keys(searched.variations).length > 0 ? searched.variations : undefined,
      '--faults': wanted,
      '--crash-points': settings.crashPoints,
      '--as-written': settings.asWritten,
      '--timers': settings.timers,
      '--time-lapse': settings.timeLapse,
      '--limits': settings.limits && limits.spec,
    },
    check,
    goals: settings.crashPoints
      ? { states: [], kinds: [], leastFaults: 0, everyCrashPoint: true }
      : { states: possibleStates(spaceOf(written)!.testnet), kinds, leastFaults: LEAST_FAULTS },
    planOf,
    onRefusal: (state, reason) => {
      // Only the nodes know what their kernel allows.
      for (const [, name, why] of reason.matchAll(/\bfault ([a-z-]+)-\d+: (.*)/g))
        for (const kind of kinds.filter(each => nameOfKind(each) === name)) {
          if (wanted) throw new UsageError(`the nodes refuse the fault \`${kind}\`: ${why}`, 'leave it out of --faults')
          state.notDrawn[kind] = why!
        }
    },
  }
}

const attempts = () => Array(MAX_ATTEMPTS).keys()

/**
 * Returns the numbers of the stages of a real run. The first runs have 3, 6 and 9, so that a plain bug is soon reported, and the search
 * learns how many runs the machine carries. A simulated run costs no start, and has one.
 */
function stageNumbers(run: number): number[] {
  const countOf = (number: number): number => Math.min(MAX_FAULTS / 2, 3 * (number + 1))
  let first = 0
  for (let before = 0; before < run; before++) first += countOf(before)
  return Array.from({ length: countOf(run) }, (_, index) => first + index)
}

function timersOf(testnet: Testnet): number[] {
  const { spec } = testnet
  if (!runsClients(spec)) return OWN_TIMERS_MS
  return [...new Set(spec.groups.flatMap(group => clientOf(testnet, group)?.client.timersMs ?? [USUAL_TIMER_MS]))]
}
