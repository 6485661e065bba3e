// last-run.json: the record and the verdict of the last experiment on a testnet, from which the page makes its report.
import { join } from 'node:path'
import { readJson, writeFileWhole } from '../../local/state-folder.ts'
import type { FinishedRun } from '../driver.ts'

const fileIn = (folder: string): string => join(folder, 'last-run.json')

/** Errors are ignored, so that a full disk does not cost the verdict. */
export function keepLastRun(folder: string, { record, verdict }: FinishedRun): void {
  try {
    writeFileWhole(fileIn(folder), JSON.stringify({ record, verdict }))
  } catch {
    // The page then says that there is no record.
  }
}

/** @throws Error when the last run is another one, or was not kept */
export function readLastRun(folder: string, experiment: string): FinishedRun {
  let run: FinishedRun | undefined
  try {
    run = readJson(fileIn(folder)) as FinishedRun
  } catch {
    // Reported below.
  }
  if (run?.verdict?.experiment === experiment) return run
  throw new Error('this machine keeps only the last run of a testnet; `trellis chaos run --report FILE` keeps others')
}
