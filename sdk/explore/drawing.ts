// What a search of one testnet draws: its kinds of faults, its settings and its limits.
import { testnetKind } from '../../api/check/testnet.ts'
import { formatPath } from '../../api/errors.ts'
import { type Assignment, assignmentsText, TESTNET, valuesOf } from '../../api/experiment-matrix.ts'
import type { SearchKind } from '../../api/search.ts'
import { runsClients, type Testnet } from '../../api/testnet.ts'
import { milliseconds } from '../../api/units.ts'
import { vary, withValues } from '../../api/vary.ts'
import {
  type Candidate,
  type CandidateCheck,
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
import type { SearchState } from '../../chaos/explore/state.ts'
import { searchKinds } from '../../chaos/faults/table.ts'
import { Chance } from '../../foundation/chance.ts'
import { clientOf } from '../../testnet/expand.ts'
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
  const settingsOf = variations(varied, searched)
  // The user's limits, and the scripts of a real client, may hold only for the testnet as it is written.
  const mayReduce = settings.simulated === true && settings.limits === undefined
  const timersMs = [
    ...timers.map(milliseconds),
    ...timersOf(testnet).filter(
      ms => settings.simulated || ms <= LONGEST_FAULT_SHARE * limitMs * (settings.timeLapse ?? 1),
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
    return whyNotExpectedToPass(planned) ?? planCandidate(withPromisedLimits(planned, limits.spec), settings)
  }
  const kinds = [...new Set(wanted ?? searchKinds)]

  /** Returns why no fault of the kind can be drawn; undefined when one can. */
  const whyNotDrawn = (kind: SearchKind): string | undefined => {
    let why: string | undefined
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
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

  const planOf = (state: SearchState): SearchPlan => {
    Object.assign(state.notDrawn, Object.fromEntries(notDrawn))
    const { seed } = state
    let empty = 0
    const draw: SearchPlan['draw'] = number => {
      const left = kinds.filter(kind => !(kind in state.notDrawn))
      if (left.length === 0) throw new UsageError(Object.values(state.notDrawn).join('; '), 'choose other faults')
      for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
        // Not every combination of the settings is a valid testnet, or can have the fault that is due.
        const { variant, values, isReduced } = settingsOf(
          new Chance(`${seed}/${number}/settings/${Math.floor(attempt / SETTING_ATTEMPTS)}`),
          mayReduce && number % WHOLE_EVERY !== 0 && attempt < SETTING_ATTEMPTS,
        )
        const own = settings.simulated ? withSeed(candidateOf(variant, []), `${seed}-${number + 1}`).testnet : variant
        const space = spaceOf(own)
        const checked = space && check(candidateOf(own, drawFaults(space, left, { seed, number, attempt })))
        if (typeof checked !== 'object') continue
        empty = 0
        return { ...checked, values, isReduced }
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
      '--timers': settings.timers,
      '--time-lapse': settings.timeLapse,
      '--limits': settings.limits && limits.spec,
    },
    check,
    goals: { states: possibleStates(spaceOf(written)!.testnet), kinds },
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

function timersOf(testnet: Testnet): number[] {
  const { spec } = testnet
  if (!runsClients(spec)) return OWN_TIMERS_MS
  return [...new Set(spec.groups.flatMap(group => clientOf(testnet, group)?.client.timersMs ?? []))]
}

/**
 * Returns a function that draws one value for each field. With `reduce` it also makes the testnet small, in the fields that are not varied.
 * @throws UsageError when a field or a value is not valid
 */
function variations(varied: Readonly<Record<string, readonly (string | number)[]>>, { written }: SearchedTestnet) {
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
    const result = withValues(testnetKind, written, assignments)
    return { variant: 'value' in result ? result.value : written, values: valuesOf(assignments), isReduced }
  }
}
