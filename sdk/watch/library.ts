// Lists the ready-made experiments in examples/chaos, which the dashboard and the page can start.
import { libraryFiles, readExperimentFile } from '../documents.ts'
import { planRuns, type TestnetUnderTest } from '../experiment-plan.ts'
import { readInput } from '../input-file.ts'
import { assertRunnable } from '../refusals.ts'
import type { LibraryEntry } from './picture.ts'

/** Returns the experiments that fit the testnet, sorted by file name. */
export const listLibraryEntries = (place: TestnetUnderTest): LibraryEntry[] =>
  libraryFiles().flatMap(file => entryOf(file, place) ?? [])

/** Returns the entry for a file, or undefined if it cannot be read or `trellis plan` would refuse it. */
function entryOf(file: string, place: TestnetUnderTest): LibraryEntry | undefined {
  try {
    const { parsed } = readExperimentFile(file)
    assertRunnable(planRuns(parsed, place, Date.now()))
    const { metadata, spec } = parsed.value
    const faults = spec.faults.map(({ name, duration }) => (duration ? `${name} ${duration}` : name)).join(', ')
    return { name: metadata.name, file, faults, summary: summaryOf(readInput(file)) }
  } catch {
    return undefined
  }
}

/** Returns the comment at the top of the file, up to the command that runs it. */
function summaryOf(text: string): string {
  const lines = text.split('\n')
  const end = lines.findIndex(line => !/^# \S/.test(line))
  return lines
    .slice(0, end)
    .map(line => line.slice(2))
    .join(' ')
}
