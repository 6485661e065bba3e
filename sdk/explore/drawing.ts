// What a search of one testnet draws: its kinds of faults, its settings and its limits.
import { testnetKind } from '../../api/check/testnet.ts'
import { formatPath } from '../../api/errors.ts'
import { type Assignment, assignmentsText, TESTNET, valuesOf } from '../../api/experiment-matrix.ts'
import type { SearchKind } from '../../api/search.ts'
import { MAX_FAULTS } from '../../api/status.ts'
import { runsClients, type Testnet } from '../../api/testnet.ts'
import { milliseconds } from '../../api/units.ts'
import { vary, withValues } from '../../api/vary.ts'
import {
  type Candidate,
  type CandidateCheck,
  type CheckedCandidate,
  inStages,
  nameOfKind,
  type WrittenFault,
  type WrittenTestnet,
  withSeed,
} from '../../chaos/explore/candidate.ts'
import type { SearchSpace } from '../../chaos/explore/choices.ts'
import { drawFaults, drawOne } from '../../chaos/explore/draw.ts'
import { possibleStates } from '../../chaos/explore/reached.ts'
import { reducedValues } from '../../chaos/explore/reduce.ts'
import type { SearchPlan } from '../../chaos/explore/search.ts'
import { drawTestnet } from '../../chaos/explore/variations.ts'
import { searchKinds } from '../../chaos/faults/table.ts'
import { endOf, isLasting } from '../../chaos/link-rules.ts'
import type { Client } from '../../clients/presets/client.ts'
import { Chance } from '../../foundation/chance.ts'
import { clientOf } from '../../testnet/expand.ts'
import { firstFactor } from '../chosen-lapse.ts'
import { UsageError } from '../errors.ts'
import { expandWritten, planCandidate, whyNotExpectedToPass, withPromisedLimits } from './check.ts'
import { readLimits } from './limits.ts'
import type { SearchRequest } from './run-search.ts'
import type { ExploreSettings, SearchedTestnet } from './settings.ts'

const USUAL_FINDS = 10
/** Draws of one experiment, and of one kind of fault, before it is given up. */
const MAX_ATTEMPTS = 30
/** This many draws in a row have the same settings. */
const SETTING_ATTEMPTS = 5
/** Timeouts of dials, the backoff after a prune, the idle time of a sync, and the longest backoff of a dial. */
const OWN_TIMERS_MS = [5_000, 15_000, 30_000, 60_000]
/** A real fault around a timer may take this share of the time limit. */
const LONGEST_FAULT_SHARE = 0.1
/** One of so many simulated runs has the whole testnet, and the others a reduced one. */
const WHOLE_EVERY = 5
/** The share of the stages of a real run whose faults are brief. */
const BRIEF_SHARE = 0.85
/** Block intervals that the heal between two stages usually takes. */
const HEAL_BLOCKS = 6
/** A bug that 3 in 100 faults show stays hidden in fewer than 1 in 20 searches with so many. */
const LEAST_FAULTS = 100

type Drawing = Pick<SearchRequest, 'origins' | 'subject' | 'check' | 'goals' | 'planOf' | 'onRefusal'>

/** `limitMs`: the time limit of the search. @throws InputError or UsageError when it cannot draw what the settings ask for */
export function drawingFor(searched: SearchedTestnet, settings: ExploreSettings, limitMs: number): Drawing {
  const { testnet, written, folder } = searched
  const {
    faults: wanted,
    vary: varied = {},
    timers = [],
    runs = Number.POSITIVE_INFINITY,
    finds = USUAL_FINDS,
  } = settings
  const limits = readLimits(settings.limits, searched, settings)
  // A saved chain has its validators, and the user's limits may hold only for the testnet as it is written.
  const mayVary = !settings.asWritten && settings.limits === undefined && settings.from === undefined
  const settingsOf = variations(varied, searched, mayVary ? variationsOf(testnet) : undefined)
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
  const kinds = [...new Set(wanted ?? searchKinds)]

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
    const drawStage = (variant: WrittenTestnet, number: number, attempt: number): CheckedCandidate | undefined => {
      const space = spaceOf(variant)
      const isBrief = !settings.simulated && new Chance(`${seed}/${number}/brief/${attempt}`).is(BRIEF_SHARE)
      const checked =
        space && check(candidateOf(variant, drawFaults({ ...space, isBrief }, kindsLeft(), { seed, number, attempt })))
      return typeof checked === 'object' ? checked : undefined
    }
    /** Puts the stages with these numbers before the last one, as far as an experiment holds them and they take half of the time that is left. */
    const withEarlierStages = (last: CheckedCandidate, numbers: readonly number[]): CheckedCandidate => {
      const { testnet: variant } = last.candidate
      const needsTrueTime = ({ faults }: CheckedCandidate): boolean => faults.some(({ traits }) => traits.needsTrueTime)
      // One such fault would take the time lapse from the whole run.
      const fits = (stage: CheckedCandidate): boolean =>
        !stage.faults.some(isLasting) && !(settings.timeLapse && needsTrueTime(stage) && !needsTrueTime(last))
      const stages = [last]
      const faultsOf = (some: readonly CheckedCandidate[]) =>
        inStages(some.map(({ candidate }) => candidate.experiment.spec.faults))
      for (const number of numbers) {
        const stage = attempts()
          .map(attempt => drawStage(variant, number, attempt))
          .find(each => each && fits(each))
        if (!stage) continue
        const more = [...stages, stage]
        const healMs = HEAL_BLOCKS * last.testnet.blockIntervalMs
        const ms = more.reduce((sum, { faults }) => sum + endOf(faults) + healMs, 0)
        if (faultsOf(more).length > MAX_FAULTS || ms > leftMs() / 2) break
        stages.splice(-1, 0, stage)
      }
      // Some rules are about the whole experiment, such as that it has only one attack.
      for (let count = stages.length; count > 1; count = Math.floor(count / 2)) {
        const checked = check(candidateOf(variant, faultsOf(stages.slice(-count))))
        if (typeof checked !== 'string') return checked
      }
      return last
    }
    let empty = 0
    const draw: SearchPlan['draw'] = number => {
      if (kindsLeft().length === 0)
        throw new UsageError(Object.values(state.notDrawn).join('; '), 'choose other faults')
      const [last, ...earlier] = settings.simulated ? [number] : stageNumbers(number)
      for (const attempt of attempts()) {
        // Not every combination of the settings is a valid testnet, or can have the fault that is due.
        const { variant, values, isReduced } = settingsOf(
          new Chance(`${seed}/${number}/settings/${Math.floor(attempt / SETTING_ATTEMPTS)}`),
          mayReduce && number % WHOLE_EVERY !== 0 && attempt < SETTING_ATTEMPTS,
        )
        const own = settings.simulated ? withSeed(candidateOf(variant, []), `${seed}-${number + 1}`).testnet : variant
        const checked = drawStage(own, last!, attempt)
        if (!checked) continue
        empty = 0
        return { ...withEarlierStages(checked, earlier), values, isReduced }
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
      '--faults': wanted,
      '--vary': settings.vary,
      '--as-written': settings.asWritten,
      '--timers': settings.timers,
      '--time-lapse': settings.timeLapse,
      '--limits': settings.limits && limits.spec,
    },
    check,
    goals: { states: possibleStates(spaceOf(written)!.testnet), kinds, leastFaults: LEAST_FAULTS },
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
  return [...new Set(spec.groups.flatMap(group => clientOf(testnet, group)?.client.timersMs ?? []))]
}

/** Returns what the preset of all groups lets a search draw; undefined when the testnet must stay as it is, because the user's scripts may depend on it. */
function variationsOf(testnet: Testnet): Client['variations'] {
  const all = testnet.spec.groups.map(group =>
    group.client?.exec ? undefined : clientOf(testnet, group)?.client.variations,
  )
  return new Set(all).size === 1 ? all[0] : undefined
}

/**
 * Returns a function that draws the testnet if its preset has `variations`, and then one value for each field. With `reduce` it also makes the testnet small, in the fields that are not varied.
 * @throws UsageError when a field or a value is not valid
 */
function variations(
  varied: Readonly<Record<string, readonly (string | number)[]>>,
  { written }: SearchedTestnet,
  ofPreset: Client['variations'],
) {
  const fields = Object.entries(varied).map(([field, values]) =>
    values.map((value): Assignment => ({ field: field.replace(new RegExp(`^${TESTNET}`), ''), value, path: [] })),
  )
  const drawAll = (chance: Chance): Assignment[] => fields.map(values => chance.pick(values))
  for (const [index, values] of fields.entries())
    for (const assignment of values) {
      const alone = vary<object>(testnetKind, written, [assignment])
      if ('value' in alone) continue
      // It may be valid only with certain values of the other fields.
      const combinations = Array.from({ length: MAX_ATTEMPTS }, (_, attempt) =>
        drawAll(new Chance(`${attempt}`)).with(index, assignment),
      )
      if (combinations.some(each => 'value' in vary<object>(testnetKind, written, each))) continue
      const violation = alone.violations[0]!
      const place = violation.path[0] === 'spec' ? `${formatPath(violation.path)}: ` : ''
      throw new UsageError(
        `--vary ${assignmentsText([assignment])}: ${place}${violation.message}`,
        violation.fix,
        'invalid-input',
      )
    }
  const reduction = Object.entries(reducedValues(written))
    .filter(([name]) => !fields.flat().some(({ field }) => field === name))
    .map(([field, value]): Assignment => ({ field, value, path: [] }))
  return (chance: Chance, reduce = false) => {
    const isReduced = reduce && reduction.length > 0
    const assignments = [...drawAll(chance), ...(isReduced ? reduction : [])]
    const { testnet, values } = ofPreset ? drawTestnet(written, ofPreset, chance) : { testnet: written, values: {} }
    const result = withValues(testnetKind, testnet, assignments)
    return {
      variant: 'value' in result ? result.value : written,
      values: { ...values, ...valuesOf(assignments) },
      isReduced,
    }
  }
}
