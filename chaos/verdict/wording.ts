// The texts that findings and reports share, and the functions that make a finding.
import { type Finding, MAX_EVIDENCE, type Result, type Verdict } from '../../api/verdict.ts'
import { span } from '../../foundation/format.ts'
import type { TimeSpan } from '../connectivity.ts'

export const resultWords: Readonly<Record<Result, string>> = {
  passed: '✔ Passed',
  failed: '✘ Failed',
  inconclusive: '○ Inconclusive',
}

/** Returns a time of the run as `3.2 s after the last fault`, or relative to the first. */
export function moment({ faults }: { readonly faults: TimeSpan | null }, at: number): string {
  if (!faults || at < faults.from) return 'before the faults'
  return at < faults.to
    ? `${span(at - faults.from)} after the first fault began`
    : `${span(at - faults.to)} after the last fault`
}

/** A finding fails only for what happens to a healthy network in fewer runs than this. */
export const IMPOSSIBLE = 1e-9

/** Bytes per second as the field `rate` takes them: `24kbit/s`. */
export function rateText(bytesPerSecond: number, digits = 2): string {
  const bits = Math.max(8, Number((bytesPerSecond * 8).toPrecision(digits)))
  const [size, unit] =
    bits < 1e3
      ? [bits, 'bit']
      : bits < 1e6
        ? [bits / 1e3, 'kbit']
        : bits < 1e9
          ? [bits / 1e6, 'Mbit']
          : [bits / 1e9, 'Gbit']
  return `${size}${unit}/s`
}

type FindingFields = {
  value: string
  limit?: string
  figures?: Readonly<Record<string, number>>
  evidence?: readonly string[]
  output?: string | undefined
}

/** Functions that make the finding with this id and title, one for each outcome. */
export function finding(id: Finding['id'], title: string) {
  const make = (
    passed: boolean | null,
    needed: boolean,
    { value, limit = '', figures = {}, evidence = [], output }: FindingFields,
  ): Finding => ({
    id,
    title,
    value,
    limit,
    passed,
    needed,
    figures,
    evidence:
      evidence.length <= MAX_EVIDENCE
        ? evidence
        : [...evidence.slice(0, MAX_EVIDENCE - 1), `and ${evidence.length - MAX_EVIDENCE + 1} more`],
    ...(output && { output }),
  })
  return {
    /** It was measured against a limit. */
    measured: (passed: boolean, fields: FindingFields): Finding => make(passed, true, fields),
    /** It should have been measured and could not be. */
    unmeasured: (why: string, fields: Omit<FindingFields, 'value'> = {}): Finding =>
      make(null, true, { value: why, ...fields }),
    /** It could not be measured, and the run can be judged without it. */
    unknown: (why: string, fields: Omit<FindingFields, 'value'> = {}): Finding =>
      make(null, false, { value: why, ...fields }),
  }
}

export const fidelityLines: Readonly<Record<Verdict['fidelity'], string>> = {
  kernel: 'fidelity: kernel (faults on links act on real packets)',
  userspace: 'fidelity: userspace (the nodes or their sidecars held and delayed bytes, below encryption)',
  simulated: 'fidelity: simulated (the code of the nodes in virtual time)',
}

/** What follows the fidelity of a simulated run or a time lapse; empty for other runs. */
export const fidelityDetails = ({ simulation, timeLapse }: Pick<Verdict, 'simulation' | 'timeLapse'>): string =>
  simulation ? `; seed ${simulation.seed}, hash ${simulation.hash}` : timeLapse ? `; ${timeLapseText(timeLapse)}` : ''

export const timeLapseText = (factor: number): string => `time lapse of ${factor}: all times are those of the chain`
