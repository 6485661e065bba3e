// Reads the journal of a simulation as it arrives, for the run's folder, the screen and the judge.

import { Observations } from '../../chaos/history/observations.ts'
import type { JournalEntry } from '../../chaos/journal/entries.ts'
import { JournalReader } from '../../chaos/journal/lines.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { ProgressFold } from '../../chaos/progress/fold.ts'
import type { RunRequest } from '../driver.ts'
import { MAX_CARRIED_JOURNAL } from '../run-folder/files.ts'

/** At least this much real time passes between two reports of progress. */
const SHOW_EVERY_MS = 200

/** Returns `onText`, which takes each piece of the journal, and `finish`, which is called after the last one. */
export function receiveJournal({ onProgress, openJournalFile, needsFolder }: RunRequest) {
  const reader = new JournalReader({ onEntry: onProgress && showProgress(onProgress) })
  let journal = ''
  let append: ((text: string) => void) | undefined
  let damage: unknown
  return {
    onText: (text: string): void => {
      // With `needsFolder`, only a few of thousands of runs get a folder, and only at their end.
      if (!needsFolder) append ??= openJournalFile?.()
      append?.(text)
      if (journal.length <= MAX_CARRIED_JOURNAL) journal += text
      try {
        if (!damage) reader.feed(text)
      } catch (error) {
        damage = error
      }
    },
    /**
     * Returns the journal and its record, or undefined if not even one whole entry has arrived.
     * @throws Error if the journal is damaged
     */
    finish: () => {
      if (damage) throw damage
      if (!journal.includes('\n')) return undefined
      return { journal: journal.length <= MAX_CARRIED_JOURNAL ? journal : undefined, record: reader.finish() }
    },
  }
}

/**
 * Returns a listener for journal entries that reports the progress. It shows the remaining virtual time as if it were
 * real.
 */
function showProgress(onProgress: NonNullable<RunRequest['onProgress']>) {
  let fold: ProgressFold | undefined
  let observations: Observations | undefined
  let shownAt = 0
  return (entry: JournalEntry, record: RunRecord): void => {
    fold ??= new ProgressFold(record)
    observations ??= new Observations(record.testnet, record)
    if (!fold.apply(entry) || Date.now() - shownAt < SHOW_EVERY_MS) return
    shownAt = Date.now()
    // A fault may have begun after the last sample.
    const virtualNow = record.windows.reduce(
      (latest, { injectedAt }) => Math.max(latest, injectedAt ?? 0),
      Math.max(record.samples.at(-1)?.at ?? 0, record.phases.at(-1)?.at ?? 0),
    )
    const fromNow = <T extends { readonly until: number | null }>(wait: T): T => ({
      ...wait,
      until: wait.until && shownAt + Math.round(wait.until - virtualNow),
    })
    const progress = fold.read(observations.readRounds().rounds)
    onProgress({ ...fromNow(progress), faults: progress.faults.map(fromNow) })
  }
}
