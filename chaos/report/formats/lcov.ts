// The coverage of clients in the format of lcov's `geninfo`, which other tools merge and show.

import { type Coverage, type FileCoverage, NEVER_RAN } from '../../../api/observing/coverage.ts'

/** A breakpoint is removed at its first hit, so code that ran has a count of 1. */
const countOf = (ranAfterMs: number): number => Number(ranAfterMs !== NEVER_RAN)

/** Returns the record of one source file: its functions and its lines, each with whether it ran. */
function sectionOf({ path, lines, ranAfterMs, functions }: FileCoverage): string[] {
  return [
    `SF:${path}`,
    ...functions.map(({ line, name }) => `FN:${line},${name}`),
    ...functions.map(({ ranAfterMs, name }) => `FNDA:${countOf(ranAfterMs)},${name}`),
    `FNF:${functions.length}`,
    `FNH:${functions.filter(each => countOf(each.ranAfterMs)).length}`,
    ...lines.map((line, index) => `DA:${line},${countOf(ranAfterMs[index] ?? NEVER_RAN)}`),
    `LF:${lines.length}`,
    `LH:${ranAfterMs.filter(countOf).length}`,
    'end_of_record',
  ]
}

/** Returns the file with only the code that first ran at a time which passes the test. */
const withOnlyRunAt = (file: FileCoverage, test: (ranAfterMs: number) => boolean): FileCoverage => {
  const kept = (ms: number): number => (test(ms) ? ms : NEVER_RAN)
  const functions = file.functions.map(each => ({ ...each, ranAfterMs: kept(each.ranAfterMs) }))
  return { ...file, ranAfterMs: file.ranAfterMs.map(kept), functions }
}

/** lcov shows each of these as a test. Together they cover all code that ran. */
const TESTS: Readonly<Record<string, (ranAfterMs: number) => boolean>> = {
  before_faults: ms => ms === 0,
  only_under_faults: ms => ms > 0,
}

/** Returns a tracefile with two tests: the code that ran before the faults, and the code that ran only afterwards. */
export function lcovOf({ programs }: Coverage): string {
  const files = programs.flatMap(program => program.files)
  const lines = Object.entries(TESTS).flatMap(([name, test]) =>
    files
      .filter(file => name === 'before_faults' || file.ranAfterMs.some(test))
      .flatMap(file => [`TN:${name}`, ...sectionOf(withOnlyRunAt(file, test))]),
  )
  return lines.map(line => `${line}\n`).join('')
}
