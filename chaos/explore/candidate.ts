// A candidate is what a search runs: an ordinary Testnet and ChaosExperiment, as a user would write them. This file has
// its types, and functions that edit its faults and stages.

import type { z } from 'zod'
import type { SearchKind } from '../../api/results/search.ts'
import type { testnetSchema } from '../../api/testnet/testnet.ts'
import { required } from '../../foundation/required.ts'
import type { experimentSchema } from '../experiment/schema.ts'
import { writtenTraits } from '../faults/table.ts'
import type { RunRecord } from '../journal/record.ts'
import { limitsFor } from '../model/limits.ts'
import type { CompiledFault } from '../model/network/link-rules.ts'
import { stagesOf, writtenStages } from '../model/stages.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { stopsNodes } from '../model/traits.ts'

/**
 * A Testnet as its file has it. `others` are the further Testnets of the file. A search draws faults only for the first
 * Testnet.
 */
export type WrittenTestnet = z.input<typeof testnetSchema> & { readonly others?: readonly WrittenTestnet[] }
export type WrittenExperiment = z.input<typeof experimentSchema>
export type WrittenFault = WrittenExperiment['spec']['faults'][number]

/** The documents of a run. They have no defaults, so that the files of a find are short. */
export interface Candidate {
  readonly testnet: WrittenTestnet
  readonly experiment: WrittenExperiment
}

/** A candidate that can run. */
export interface CheckedCandidate {
  readonly candidate: Candidate
  /** This is the first testnet. */
  readonly testnet: TestnetFacts
  /** These are the faults with their repetitions, each compiled for the testnet that it hits. */
  readonly faults: readonly CompiledFault[]
  /** These are all testnets, in the order of the candidate. */
  readonly chains: readonly { readonly testnet: TestnetFacts }[]
}

/** Checks a candidate, and may adjust its limits to its faults. Returns the reason when it must not run. */
export type CandidateCheck = (candidate: Candidate) => CheckedCandidate | string

/** Checks a candidate that has passed the check before, and throws if it no longer does. */
export function checkedOf({ check }: { readonly check: CandidateCheck }, candidate: Candidate): CheckedCandidate {
  const checked = check(candidate)
  if (typeof checked === 'string') throw new Error(`an experiment that has run is refused: ${checked}`)
  return checked
}

/** Returns the candidate with other faults. It drops the limits that name a fault which is gone. */
export function withFaults({ testnet, experiment }: Candidate, faults: readonly WrittenFault[]): Candidate {
  const { spec } = experiment
  const limits = spec.limits && { limits: limitsFor(spec.limits, faults) }
  return { testnet, experiment: { ...experiment, spec: { ...spec, faults: [...faults], ...limits } } }
}

export const stagesIn = ({ experiment }: Candidate): WrittenFault[][] => writtenStages(experiment.spec.faults)

/**
 * Returns the faults of these stages as one list, in which each has the number of its `stage`. If an earlier stage
 * already has a fault of the same name, such as `kill-1`, the later one gets another number at the end of its name.
 */
export function inStages(stages: readonly (readonly WrittenFault[])[]): WrittenFault[] {
  const taken = new Set<string>()
  const unique = (name: string): string => {
    let free = name
    for (let number = taken.size + 1; taken.has(free); number++) free = `${name.replace(/-\d+$/, '')}-${number}`
    taken.add(free)
    return free
  }
  return stages.flatMap((faults, index) => {
    const names = new Map(faults.map(({ name }) => [name, unique(name)]))
    return faults.map(({ name, stage: _, ...fault }) => ({
      name: required(names.get(name), 'the new name of fault', name),
      ...(index > 0 && { stage: index + 1 }),
      ...fault,
      ...(fault.when?.after !== undefined && { when: { ...fault.when, after: names.get(fault.when.after) } }),
    }))
  })
}

export const withStages = (candidate: Candidate, stages: readonly (readonly WrittenFault[])[]): Candidate =>
  withFaults(candidate, inStages(stages))

/** Returns the candidate with only its last stage; itself if it has no other. */
export function lastStage(candidate: Candidate): Candidate {
  const stages = stagesIn(candidate)
  return stages.length > 1 ? withStages(candidate, stages.slice(-1)) : candidate
}

/**
 * Returns the run with a candidate that has only the stages which began. A failure ends a run before the later stages.
 */
export function withBegunStages<Run extends { readonly candidate: Candidate; readonly record?: RunRecord }>(
  run: Run,
): Run {
  const { candidate, record } = run
  const begun = record?.experiment.faults.filter(({ name }) => record.windows.some(({ fault }) => fault === name))
  const last = Math.max(1, ...(begun ?? []).map(({ stage }) => stage?.number ?? 1))
  const stages = stagesIn(candidate).filter(
    ([first], index) => index === 0 || required(first?.stage, 'the number of a later stage') <= last,
  )
  return record && stages.length < stagesIn(candidate).length
    ? { ...run, candidate: withStages(candidate, stages) }
    : run
}

/** Returns the fault with a duration if it would otherwise keep nodes down until the end of the run. */
export const withEnd = (fault: WrittenFault): WrittenFault =>
  stopsNodes(writtenTraits(fault)) ? { ...fault, duration: fault.duration ?? '10s' } : fault

/**
 * Returns the candidate with another seed for its testnet. In a simulated run, every random choice follows from that
 * seed.
 */
export const withSeed = ({ testnet, experiment }: Candidate, seed: string): Candidate => ({
  testnet: { ...testnet, spec: { ...testnet.spec, seed } },
  experiment,
})

/** Returns the name under which a search draws and lists the fault. */
export const searchKindOf = ({ fault, traits }: CompiledFault): SearchKind => traits.searchKind ?? fault.action.kind

export const kindsOf = ({ faults }: CheckedCandidate): string[] => [...new Set(faults.map(searchKindOf))]

export const kindsOfLastStage = (checked: CheckedCandidate): string[] =>
  kindsOf({ ...checked, faults: stagesOf(checked.faults).at(-1) ?? [] })

/** Returns the prefix for the names of drawn faults of this kind, such as `power-loss`. */
export const nameOfKind = (kind: string): string => kind.replace(/[A-Z]/g, letter => `-${letter.toLowerCase()}`)
