// The texts that findings and reports share.

import type { Result, Verdict } from '../../api/verdict.ts'
import { span } from '../../foundation/format.ts'
import type { TimeSpan } from '../connectivity.ts'

export const resultWords: Readonly<Record<Result, string>> = {
  passed: '✔ Passed',
  failed: '✘ Failed',
  inconclusive: '○ Inconclusive',
}

/** Returns a time as the logs of clients have it: `12:00:41 UTC`. */
export const clockText = (at: number): string => `${new Date(at).toISOString().slice(11, 19)} UTC`

/** Returns a time of the run as `3.2 s after the last fault (12:00:41 UTC)`, or relative to the first. */
export function moment({ faults }: { readonly faults: TimeSpan | null }, at: number): string {
  if (!faults || at < faults.from) return `before the faults (${clockText(at)})`
  const [since, what] = at < faults.to ? [faults.from, 'the first fault began'] : [faults.to, 'the last fault']
  return `${span(at - since)} after ${what} (${clockText(at)})`
}

/** Returns at most so many lines, of which the last counts those that are left out. */
export const firstLines = (lines: readonly string[], most: number): readonly string[] =>
  lines.length <= most ? lines : [...lines.slice(0, most - 1), `and ${lines.length - most + 1} more`]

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

export const fidelityLines: Readonly<Record<Verdict['fidelity'], string>> = {
  kernel: 'fidelity: kernel (faults on links act on real packets)',
  userspace: 'fidelity: userspace (the nodes or their sidecars held and delayed bytes, below encryption)',
  simulated: 'fidelity: simulated (the code of the nodes in virtual time)',
}

/** What follows the fidelity of a simulated run or a time lapse; empty for other runs. */
export const fidelityDetails = ({ simulation, timeLapse }: Pick<Verdict, 'simulation' | 'timeLapse'>): string =>
  simulation ? `; seed ${simulation.seed}, hash ${simulation.hash}` : timeLapse ? `; ${timeLapseText(timeLapse)}` : ''

export const timeLapseText = (factor: number): string => `time lapse of ${factor}: all times are those of the chain`
