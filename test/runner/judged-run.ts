import { expect } from 'vitest'
import type { JournalEntry } from '../../chaos/journal/entries.ts'
import { RecordFold } from '../../chaos/journal/fold.ts'
import { cutOff, journalInto, parseJournal } from '../../chaos/journal/lines.ts'
import { type ExperimentOptions, type RunChain, recordExperiment } from '../../chaos/runner/chains/run.ts'
import { judge } from '../../chaos/verdict/judge.ts'

export type OneChainOptions = RunChain & Omit<ExperimentOptions, 'chains'>

/** Runs the experiment, and returns its record with the verdict on it. It fails if anything but an entry has changed the record. */
export async function runAndJudge({ experiment, target, ...options }: OneChainOptions) {
  const lines: string[] = []
  const record = await recordExperiment({
    ...options,
    chains: [{ experiment, target }],
    journal: journalInto(line => lines.push(line)),
  })
  expect(parseJournal(lines.join(''))).toEqual(record)
  const verdict = judge(record)
  if (verdict.result === 'passed') expectNoVerdictWhenCut(lines)
  return { record, verdict }
}

/** Cuts the journal of a sound run after each entry about a phase, a fault or a command, and after some rounds. */
function expectNoVerdictWhenCut(lines: readonly string[]): void {
  const [first, ...entries] = lines.map(line => JSON.parse(line) as JournalEntry)
  const fold = new RecordFold(first!)
  for (const [index, entry] of entries.entries()) {
    fold.apply(entry)
    if (
      entry.kind === 'round'
        ? entry.round % 8 !== 0
        : ['event', 'recent', 'operations', 'block-reading', 'wait', 'traffic'].includes(entry.kind)
    )
      continue
    const { result, reason } = judge(cutOff(fold.record))
    expect(result, `after line ${index + 2}: ${reason}`).toBe('inconclusive')
  }
}
