// Reads what an earlier run wrote.

import { readFileSync } from 'node:fs'
import { join, parse } from 'node:path'
import { faultTypeOf } from '../chaos/faults/table.ts'
import { isJournal, parseJournal } from '../chaos/journal/lines.ts'
import type { RunRecord } from '../chaos/journal/record.ts'
import { parseRunRecord } from '../chaos/journal/record-file.ts'
import { UsageError } from './errors.ts'

/** Returns the recorded run in a file. @throws UsageError */
export const readRun = (file: string): RunRecord => parseRun(readOutput(file), file)

/** Parses a journal or an exported record. `source` is for messages only. @throws UsageError */
export function parseRun(text: string, source: string): RunRecord {
  try {
    const record = isJournal(text) ? parseJournal(text) : parseRunRecord(text)
    // The journal knows no faults, so an unknown one is refused here.
    for (const { action } of record.experiment.faults) faultTypeOf(action)
    return record
  } catch (error) {
    const fix = 'name the journal of a run, or a file that `trellis chaos run --record` wrote'
    throw new UsageError(`${source}: ${(error as Error).message}`, fix, 'invalid-input')
  }
}

/** How long a run took. */
export function secondsOf(phases: readonly { readonly at: number }[]): number {
  const [first, last] = [phases[0], phases.at(-1)]
  return first && last ? (last.at - first.at) / 1_000 : 0
}

function readOutput(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    if (code === 'ENOENT')
      throw new UsageError(
        `${file} does not exist`,
        '`trellis chaos list` shows the runs that have left a folder',
        'not-found',
      )
    throw new UsageError(`${file} cannot be read: ${message}`, 'check the path and its permissions')
  }
}

/** Returns the file of one of several runs: `run.json` of the third run is `run-3.json`. */
export function numbered(file: string, number: number): string {
  const { dir, name, ext } = parse(file)
  return join(dir, `${name}-${number}${ext}`)
}
