// Yields the experiments that are one step simpler than a given one, with the largest steps first. Some may not be
// valid, and the caller checks them.

import { isProducer } from '../../api/testnet/roles.ts'
import { joinTestnets, testnetsIn } from '../../api/testnet/several-testnets.ts'
import { milliseconds } from '../../api/values/units.ts'
import { required } from '../../foundation/required.ts'
import { SHORTEST_MS, tenthsText } from '../faults/choices.ts'
import { faultTypeOf, typesIn } from '../faults/table.ts'
import { testnetFor } from '../faults/testnet-for.ts'
import { hasBoundaries } from '../model/calendar/calendar.ts'
import type { CompiledFault } from '../model/network/link-rules.ts'
import { timeInStage } from '../model/stages.ts'
import { stopsNodes } from '../model/traits.ts'
import { isFailpoint, isFirst, writtenName } from '../model/values.ts'
import {
  type Candidate,
  type CheckedCandidate,
  nameOfKind,
  searchKindOf,
  stagesIn,
  type WrittenExperiment,
  type WrittenFault,
  type WrittenTestnet,
  withEnd,
  withFaults,
  withStages,
} from './candidate.ts'

export interface Simplification {
  /** Names the step. It stays the same while other steps are taken. */
  readonly step: string
  readonly candidate: Candidate
  /** True if the step only changes a time. */
  readonly isOfTime?: boolean
  /** True if the step leaves out drafts of a list. */
  readonly isOfList?: boolean
  /** True if the step changes what a draft needs. Steps of the list that were refused before may then be possible. */
  readonly changesDrafts?: boolean
  /** The step is refused only after at least this many real runs. */
  readonly tries?: number
}

/**
 * Shrinking keeps at least this many validators. A smaller testnet could easily fail the same finding for another
 * reason, and shrinking would then follow the wrong bug.
 */
const FEWEST_VALIDATORS = 3
/** This many targets of a fault are tried alone, and as many are left out one by one. */
const MAX_SINGLES = 3
const ROUND_SECONDS = [1, 2, 3, 5, 8, 10, 15, 20, 30, 45, 60, 90, 120, 180, 300, 600, 1_200, 1_800, 3_600]

/** Yields the simpler experiments. `lastFault` names the last fault that began before the failure, if that is known. */
export function* simplifications(checked: CheckedCandidate, lastFault?: string): Generator<Simplification> {
  const { candidate } = checked
  const { faults } = candidate.experiment.spec
  const compiled = checked.faults.filter(({ fault }) => isFirst(fault))
  function* ofEachFault(changes: typeof simplerForms, isOfTime = false): Generator<Simplification> {
    for (const [index, fault] of faults.entries())
      for (const [step, simpler] of changes(fault, required(compiled[index], 'compiled fault', fault.name)))
        yield {
          step: `${fault.name}: ${step}`,
          candidate: replaced(candidate, fault.name, onTestnetOf(fault, simpler)),
          isOfTime,
        }
  }
  // A chain may fail at a boundary of its calendar whatever has happened before.
  if (checked.testnet.calendar?.some(hasBoundaries) && faults.length > 0)
    yield { step: 'no faults', candidate: withFaults(candidate, []) }
  const stages = new Map(
    stagesIn(candidate).map(stage => [required(stage[0], 'the first fault of a stage').name, stage]),
  )
  for (const kept of smallerLists([...stages.keys()].reverse(), stages.size))
    yield {
      step: `only the stages of ${kept}`,
      candidate: withStages(
        candidate,
        kept.toReversed().map(name => required(stages.get(name), 'the stage of fault', name)),
      ),
    }
  // The nearer a fault is before the failure, the more likely it is the cause. Those that began later come last.
  const latestFirst = faults.map(({ name }) => name).reverse()
  const later = latestFirst.splice(0, Math.max(0, latestFirst.indexOf(lastFault ?? '')))
  for (const kept of smallerLists([...latestFirst, ...later], faults.length))
    yield { step: `only ${kept}`, candidate: withOnly(checked, kept) }
  yield* ofEachFault(simplerForms)
  yield* ofEachFault(fewerTargets)
  for (const [position, testnet] of testnetsIn(candidate.testnet).entries())
    yield* smallerTestnets(checked, testnet, position)
  yield* ofEachFault(rounderTimes, true)
}

/**
 * Returns single items, the halves, and the list without one item (Zeller and Hildebrandt, "Delta Debugging", 2002).
 * Only the first `most` items are left out in turn. As many are tried alone, but at most five.
 */
function smallerLists(items: readonly string[], most: number): string[][] {
  const half = Math.ceil(items.length / 2)
  return [
    ...(items.length > 1 ? items.slice(0, Math.min(most, 5)).map(item => [item]) : []),
    ...(items.length > 3 ? [items.slice(0, half), items.slice(half)] : []),
    ...(items.length > 2 ? items.slice(0, most).map(item => items.filter(other => other !== item)) : []),
  ]
}

/**
 * Returns the experiment with only these faults. A fault that waited for a removed one begins at the time that was
 * planned for it, unless it has a failpoint, which it keeps.
 */
function withOnly({ candidate, faults }: CheckedCandidate, names: readonly string[]): Candidate {
  const planned = new Map(
    faults.filter(({ fault }) => isFirst(fault)).map(({ fault }) => [writtenName(fault), timeInStage(fault)]),
  )
  const stages = stagesIn(candidate).map(stage => {
    const keptBefore = (name: string | undefined): string | undefined =>
      name === undefined || names.includes(name)
        ? name
        : keptBefore(stage.find(each => each.name === name)?.when?.after)
    const kept = stage.flatMap((fault): WrittenFault[] => {
      if (!names.includes(fault.name)) return []
      const after = fault.when?.after
      if (after === undefined || names.includes(after)) return [fault]
      if (!fault.when || !isFailpoint(fault.when))
        return [startingAt(fault, required(planned.get(fault.name), 'the planned time of fault', fault.name))]
      const before = keptBefore(after)
      return [{ ...fault, when: { ...without(fault.when, 'after'), ...(before && { after: before }) } }]
    })
    // Nothing needs the wait before the first fault.
    const earliestMs = Math.min(...kept.flatMap(({ at = '0s', when }) => (when?.after ? [] : milliseconds(at))))
    return kept.map(fault => (fault.at ? startingAt(fault, milliseconds(fault.at) - earliestMs) : fault))
  })
  return withStages(
    candidate,
    stages.filter(stage => stage.length > 0),
  )
}

const startingAt = ({ name, at: _at, when: _when, ...rest }: WrittenFault, ms: number): WrittenFault => ({
  name,
  ...(ms > 0 && { at: tenthsText(ms) }),
  ...rest,
})

/** Keeps a simpler form, which may select its nodes anew, on the testnet of its fault. */
const onTestnetOf = ({ select }: WrittenFault, simpler: WrittenFault): WrittenFault =>
  select?.testnet ? { ...simpler, select: { testnet: select.testnet, ...simpler.select } } : simpler

/** Replaces one fault. Other faults and limits follow a change of its name. */
function replaced({ testnet, experiment }: Candidate, name: string, simpler: WrittenFault): Candidate {
  const faults = experiment.spec.faults.map(fault => {
    if (fault.name === name) return simpler
    return fault.when?.after === name ? { ...fault, when: { ...fault.when, after: simpler.name } } : fault
  })
  const limits = experiment.spec.limits?.map(limit =>
    limit.during === name ? { ...limit, during: simpler.name } : limit,
  )
  return { testnet, experiment: { ...experiment, spec: { ...experiment.spec, faults, ...(limits && { limits }) } } }
}

function without<T extends object>(fields: T, ...names: readonly string[]): T {
  return Object.fromEntries(Object.entries(fields).filter(([name]) => !names.includes(name))) as T
}

type Change = readonly [step: string, simpler: WrittenFault]

/** Yields simpler forms of one fault: fewer repetitions, a simpler action, a fixed start, an end, or fewer options. */
function* simplerForms(fault: WrittenFault, compiled: CompiledFault): Generator<Change> {
  const { kind, search = {} } = required(typesIn(fault)[0], 'the kind of fault', fault.name)
  const { simpler, extras = [] } = search
  if (fault.repeat) yield ['once', without(fault, 'repeat')]
  if (fault.repeat && fault.repeat.times > 2)
    yield ['fewer times', { ...fault, repeat: { ...fault.repeat, times: Math.ceil(fault.repeat.times / 2) } }]
  const drawnName = new RegExp(`^${nameOfKind(searchKindOf(compiled))}(?=-\\d+$)`)
  for (const [step, fields] of simpler?.(compiled) ?? []) {
    const simplerKind = required(typesIn(fields)[0], 'the kind of a simpler fault').kind
    const name = fault.name.replace(drawnName, nameOfKind(simplerKind))
    yield [step, { ...without(fault, kind), name, ...fields }]
  }
  // A fault keeps its failpoint, because at a fixed time it would fail only by chance.
  if (fault.when && !isFailpoint(fault.when))
    yield [
      'at a time',
      startingAt({ ...fault, ...(fault.select?.pick && named(compiled.selected)) }, timeInStage(compiled.fault)),
    ]
  if (fault.duration === undefined && stopsNodes(compiled.traits)) yield ['with an end', withEnd(fault)]
  const fields = required(fault[kind], 'the action of fault', fault.name)
  for (const extra of extras) if (extra in fields) yield [`no ${extra}`, { ...fault, [kind]: without(fields, extra) }]
}

const named = (names: Iterable<string>): Pick<WrittenFault, 'select'> => ({ select: { names: [...names] } })

function* fewerTargets(fault: WrittenFault, compiled: CompiledFault): Generator<Change> {
  if (compiled.isTentative) return
  const targets = faultTypeOf(compiled.fault.action).search?.shrinkableTargets?.(compiled) ?? [...compiled.selected]
  // If the seed chooses the targets, one more step writes out their names.
  const pickedBySeed = fault.select?.count === undefined ? [] : [[...compiled.selected]]
  for (const names of [...smallerLists(targets, MAX_SINGLES), ...pickedBySeed])
    yield [`only ${names}`, { ...fault, ...named(names) }]
}

function* rounderTimes(fault: WrittenFault): Generator<Change> {
  const { at, duration, when } = fault
  for (const ms of shorterAndRounder(duration, SHORTEST_MS))
    yield [`for ${ms} ms`, { ...fault, duration: tenthsText(ms) }]
  if (at) yield ['at the start', startingAt(fault, 0)]
  for (const ms of shorterAndRounder(at, 1_000)) yield [`at ${ms} ms`, startingAt(fault, ms)]
  if (when?.delay) yield ['no delay', { ...fault, when: without(when, 'delay') }]
  for (const ms of shorterAndRounder(when?.delay, 1_000))
    yield [`delay ${ms} ms`, { ...fault, when: { ...when, delay: tenthsText(ms) } }]
}

/**
 * Returns the times to try in place of this one: a round time of at most half of it, and the round times next to it.
 */
function shorterAndRounder(text: string | undefined, leastMs: number): number[] {
  if (text === undefined) return []
  const ms = milliseconds(text)
  const round = ROUND_SECONDS.map(seconds => seconds * 1_000).filter(each => each >= leastMs)
  const half = round.findLast(each => each <= ms / 2)
  const next = round.find(each => each >= ms)
  const whole = ms > 1_000 ? Math.round(ms / 1_000) * 1_000 : undefined
  const previous = round.includes(ms) ? round.findLast(each => each < ms) : undefined
  return [half, next, whole, previous].flatMap(each => (each === undefined || each === ms ? [] : each))
}

/**
 * Returns the JSON text of the fields of an experiment that are about one testnet, and a function that puts such a text
 * back. The nodes of another testnet may have the same names.
 */
function fieldsAbout(experiment: WrittenExperiment, testnet: string) {
  const { spec } = experiment
  const faults = spec.faults.map(fault => ((fault.select?.testnet ?? spec.testnet) === testnet ? fault : null))
  const withText = (text: string): WrittenExperiment => {
    const changed = JSON.parse(text) as { faults: typeof faults }
    const all = spec.faults.map((fault, index) => changed.faults[index] ?? fault)
    return { ...experiment, spec: { ...spec, ...changed, faults: all } }
  }
  return { text: JSON.stringify(testnet === spec.testnet ? { ...spec, faults } : { faults }), withText }
}

/**
 * Yields smaller forms of one testnet: without the load, without differences between nodes, and without groups and
 * nodes that no fault names. `position` is that of the testnet in the candidate.
 */
function* smallerTestnets(
  { candidate, chains }: CheckedCandidate,
  testnet: WrittenTestnet,
  position: number,
): Generator<Simplification> {
  const { metadata, spec } = testnet
  const all = testnetsIn(candidate.testnet)
  const { text, withText } = fieldsAbout(candidate.experiment, metadata.name)
  const validators = required(chains[position], 'chain', position).testnet.nodes.filter(
    ({ weight }) => weight > 0,
  ).length
  const withSpec = (step: string, smaller: typeof spec, experiment = candidate.experiment): Simplification => ({
    step: position > 0 ? `${step} of ${metadata.name}` : step,
    candidate: { testnet: joinTestnets(all.with(position, { ...testnet, spec: smaller })), experiment },
  })
  if (spec.load)
    yield withSpec('no load', { ...without(spec, 'load'), groups: spec.groups.filter(({ role }) => role !== 'load') })
  const { differences = [] } = testnetFor(testnet, [candidate.experiment]).spec.chaos ?? {}
  // `differences` are settings in which Trellis makes the nodes differ. Try none, and of several also each alone.
  for (const kept of differences.length > 1 ? [[], ...differences.map(kind => [kind])] : differences.map(() => []))
    yield withSpec(`nodes that differ in [${kept}]`, { ...spec, chaos: { ...spec.chaos, differences: kept } })
  for (const [index, group] of spec.groups.entries()) {
    const { name, count = 1 } = group
    const names = Array.from({ length: count }, (_, number) => `${name}-${number}`)
    const used = names.filter(node => text.includes(`"${node}"`))
    const spare = isProducer(group) ? Math.max(0, validators - FEWEST_VALIDATORS) : count
    const overridesBelow = (end: number) =>
      group.overrides && { overrides: group.overrides.filter(own => own.index < end) }
    if (group.overrides)
      yield withSpec(`no overrides in ${name}`, {
        ...spec,
        groups: spec.groups.with(index, without(group, 'overrides')),
      })
    // The group keeps the nodes that the experiment names. Try the smallest size, the size halfway to it, and one less.
    const fewest = Math.max(used.length, count - spare)
    for (const left of new Set([fewest, Math.ceil((fewest + count) / 2), count - 1])) {
      if (left < fewest || left >= count) continue
      const groups =
        left === 0
          ? spec.groups.toSpliced(index, 1)
          : spec.groups.with(index, { ...group, count: left, ...overridesBelow(left) })
      // A named node whose number no longer exists takes that of an unnamed one. If three nodes become two, a fault on
      // `miner-2` may move to `miner-0`.
      const free = names.slice(0, left).filter(node => !used.includes(node))
      const moved = used.filter(node => names.indexOf(node) >= left)
      const renamed = moved.reduce((json, node, turn) => json.replaceAll(`"${node}"`, `"${free[turn]}"`), text)
      yield withSpec(`${left} in ${name}`, { ...spec, groups }, withText(renamed))
    }
  }
  if (spec.network?.regions) {
    const groups = spec.groups.map(group => without(group, 'region'))
    yield withSpec('one region', { ...spec, network: without(spec.network, 'regions', 'links'), groups })
  }
}
