// Lets other processes follow the runs on a testnet. Its folder lists only where their journals and verdicts are.
// A run appends all that happens to its *journal*. Its *claim* is the lock that keeps other runs off the testnet.

import { appendFileSync, existsSync } from 'node:fs'
import { StringDecoder } from 'node:string_decoder'
import { z } from 'zod'
import { resultFormat } from '../../api/results/format.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { JournalReader } from '../../chaos/journal/lines.ts'
import { ProgressFold } from '../../chaos/progress/fold.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { StoredFormat } from '../../foundation/stored-format.ts'
import { claimed, type ExperimentClaim } from './experiment-claim.ts'
import { readAt, sizeOf, tailLog } from './log-file.ts'
import { readJson, runListFile } from './state-folder.ts'

/** Only the latest runs are read. */
const MAX_RUNS = 64
const PIECE_BYTES = 1_024 * 1_024

const listedFormat = new StoredFormat({ name: 'run list' })

const pathsSchema = z.object({ journal: z.string(), verdict: z.string() })
export type RunPaths = z.infer<typeof pathsSchema>
/** A line of the list has the run's paths and the fields of its claim. */
const listedSchema = pathsSchema.extend({ experiment: z.string(), pid: z.int(), since: z.number() })

/** Lists the run that has claimed the testnet. */
export function listRun(folder: string, paths: RunPaths): void {
  try {
    appendFileSync(runListFile(folder), `${JSON.stringify(listedFormat.stamp({ ...claimed(folder), ...paths }))}\n`)
  } catch {
    // A full disk must not end the run.
  }
}

/** Reads the list of a testnet's runs, and keeps a `FollowedRun` for each. */
export class ListedRuns {
  readonly #folder: string
  #byLine = new Map<string, FollowedRun>()

  /** `folder` is that of the testnet. */
  constructor(folder: string) {
    this.#folder = folder
  }

  /**
   * Returns the present claim, the run that holds it (once that has a journal), and the earlier runs whose journals
   * still exist, oldest first.
   * @throws NewerFormatError
   */
  read(): { claim: ExperimentClaim | undefined; running: FollowedRun | undefined; ended: FollowedRun[] } {
    const known = this.#byLine
    this.#byLine = new Map()
    for (const line of tailLog(runListFile(this.#folder), MAX_RUNS)) {
      const { data } = listedSchema.safeParse(listedFormat.open(tryParseJson(line), runListFile(this.#folder)))
      if (data && existsSync(data.journal)) this.#byLine.set(line, known.get(line) ?? new FollowedRun(data))
    }
    // The claim is read after the list. A run claims the testnet before it is listed, so a listed run without the claim
    // has ended.
    const claim = claimed(this.#folder)
    const runs = [...this.#byLine.values()]
    const running = runs.findLast(({ listed }) => listed.pid === claim?.pid && listed.since === claim.since)
    return { claim, running, ended: runs.filter(run => run !== running) }
  }
}

/** Reads the journal of one run as it grows. */
export class FollowedRun {
  readonly listed: z.infer<typeof listedSchema>
  readonly #decoder = new StringDecoder()
  readonly #reader = new JournalReader({
    skipsObservations: true,
    onEntry: (entry, record) => {
      this.#progress ??= new ProgressFold(record)
      this.#progress.apply(entry)
    },
  })
  #progress: ProgressFold | undefined
  #position = 0

  constructor(listed: FollowedRun['listed']) {
    this.listed = listed
  }

  /** Reads what is new in the journal, and returns the run's progress. Returns undefined while the journal is empty. */
  follow(): ProgressFold | undefined {
    try {
      for (const size = sizeOf(this.listed.journal); this.#position < size;) {
        const length = Math.min(PIECE_BYTES, size - this.#position)
        this.#reader.feed(this.#decoder.write(readAt(this.listed.journal, this.#position, length)))
        this.#position += length
      }
    } catch {
      // A journal that is damaged, or of a later version, is shown up to that line.
      this.#position = Number.POSITIVE_INFINITY
    }
    return this.#progress
  }

  /** Returns the verdict of a run that has ended; undefined when its process has left none. */
  readVerdict(): Verdict | undefined {
    try {
      return resultFormat.open(readJson(this.listed.verdict)) as Verdict | undefined
    } catch {
      return undefined
    }
  }
}
