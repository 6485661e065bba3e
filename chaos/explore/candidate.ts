// What a search runs: an ordinary Testnet and ChaosExperiment, as a user would write them.
import type { z } from 'zod'
import type { SearchKind } from '../../api/search.ts'
import type { testnetSchema } from '../../api/testnet.ts'
import { secondsText } from '../../foundation/format.ts'
import { limitsFor } from '../experiment/limits.ts'
import type { experimentSchema } from '../experiment/schema.ts'
import type { CompiledFault } from '../link-rules.ts'
import type { TestnetFacts } from '../record.ts'

export type WrittenTestnet = z.input<typeof testnetSchema>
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
  readonly testnet: TestnetFacts
  /** The faults, with their repetitions. */
  readonly faults: readonly CompiledFault[]
}

/** Checks a candidate, and may adjust its limits to its faults. Returns the reason when it must not run. */
export type CandidateCheck = (candidate: Candidate) => CheckedCandidate | string

/** Replaces the faults. The limits on a fault that is gone go with it. */
export function withFaults({ testnet, experiment }: Candidate, faults: readonly WrittenFault[]): Candidate {
  const { spec } = experiment
  const limits = spec.limits && { limits: limitsFor(spec.limits, faults) }
  return { testnet, experiment: { ...experiment, spec: { ...spec, faults: [...faults], ...limits } } }
}

/** In a simulated run every random choice follows from the seed of the testnet. */
export const withSeed = ({ testnet, experiment }: Candidate, seed: string): Candidate => ({
  testnet: { ...testnet, spec: { ...testnet.spec, seed } },
  experiment,
})

/** Returns the name under which a search draws and lists the fault. */
export const searchKindOf = ({ fault, traits }: CompiledFault): SearchKind => traits.searchKind ?? fault.action.kind

export const kindsOf = ({ faults }: CheckedCandidate): string[] => [...new Set(faults.map(searchKindOf))]

/** Writes a duration to a tenth of a second. */
export const tenthsText = (ms: number): string => secondsText(Math.round(ms / 100) * 100)

/** Begins the names of drawn faults: `power-loss`. */
export const nameOfKind = (kind: string): string => kind.replace(/[A-Z]/g, letter => `-${letter.toLowerCase()}`)
