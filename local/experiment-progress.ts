// progress.json: the progress of the experiment on a testnet, or the result of the last one, for other commands. Only the
// process that holds the claim (experiment-claim.ts) writes it.
import { z } from 'zod'
import { attackFiguresSchema } from '../api/attack.ts'
import type { Verdict } from '../api/verdict.ts'
import type { RunLength } from '../chaos/model/run-length.ts'
import { attackFiguresOf } from '../chaos/report/attack-figures.ts'
import { figureOf } from '../chaos/report/outcome.ts'
import { statusLines } from '../chaos/report/status-lines.ts'
import type { FaultProgress, RunProgress } from '../chaos/runner/progress.ts'
import { progressFile, readJson, writeFileWhole } from './state-folder.ts'

/** Least time between two writes. RunProgress reports come twice a second and may be skipped. */
const EVERY_MS = 250
const MAX_FAULTS = 64
/** Allows for judging the record. */
const JUDGE_MS = 10_000
/** Entries of the timeline; the oldest are dropped. */
const MAX_TIMELINE = 256

const fault = z.object({
  name: z.string(),
  state: z.string(),
  until: z.number().nullable(),
  /** Number of nodes. */
  targets: z.number(),
  /** Number of nodes on each side of a partition. */
  sides: z.array(z.number()),
  /** Their names. */
  members: z.array(z.array(z.string())),
})
const run = z.object({
  experiment: z.string(),
  pid: z.number(),
  /** Milliseconds since the epoch. */
  startedAt: z.number(),
  fidelity: z.enum(['kernel', 'userspace', 'commands']),
  phase: z.string(),
  message: z.string(),
  until: z.number().nullable(),
  /** Latest end. */
  endsBy: z.number(),
  faults: z.array(fault).max(MAX_FAULTS),
  /** The findings and remarks as in the status of a ChaosExperiment; null while it runs. */
  verdict: z.array(z.string()).nullable(),
  /** The result; null while it runs. */
  outcome: z
    .object({
      verdict: z.enum(['passed', 'failed', 'inconclusive', 'aborted']),
      /** Milliseconds from the end of the last fault to one head on all nodes; null when that was not observed. */
      healMs: z.number().nullable(),
      attack: attackFiguresSchema.optional(),
    })
    .nullable(),
  /** Changes of the phase and of faults, oldest first; times are milliseconds since the epoch. */
  timeline: z.array(z.object({ at: z.number(), text: z.string() })).max(MAX_TIMELINE),
})
const endedRun = run.pick({ experiment: true, pid: true, startedAt: true, outcome: true })
/** `previous` is the run before this one: a queued run replaces its result sooner than the metrics may read it. */
const progress = run.extend({ previous: endedRun.optional() })
export type StoredProgress = z.infer<typeof progress>
export type StoredRun = z.infer<typeof endedRun>

/** The last progress; undefined when there is none, or none that this version can read. */
export function readProgress(folder: string): StoredProgress | undefined {
  try {
    return progress.parse(readJson(progressFile(folder)))
  } catch {
    return undefined
  }
}

/** Writes the progress of one run. Errors are ignored, so that a full disk does not end the run. */
export class ProgressWriter {
  readonly #folder: string
  readonly #experiment: string
  readonly #startedAt = Date.now()
  readonly #length: RunLength
  readonly #fidelity: StoredProgress['fidelity']
  readonly #previous: StoredRun | undefined
  #endsBy: number
  #writtenAt = 0
  #key = ''
  #written = ''
  #last: RunProgress | undefined
  readonly #timeline: { at: number; text: string }[] = []

  constructor(folder: string, experiment: string, length: RunLength, fidelity: StoredProgress['fidelity']) {
    this.#fidelity = fidelity
    this.#folder = folder
    this.#experiment = experiment
    this.#length = length
    this.#previous = endedRun.safeParse(readProgress(folder)).data
    this.#endsBy = this.#startedAt + length.steadyMs + length.restMs + JUDGE_MS
  }

  update(progress: RunProgress): void {
    const now = Date.now()
    for (const text of newsOf(this.#last, progress)) this.#note(now, text)
    // The steady state may have come early, which makes the end earlier too.
    if (progress.phase === 'inject' && this.#last?.phase !== 'inject')
      this.#endsBy = Math.min(this.#endsBy, now + this.#length.restMs + JUDGE_MS)
    this.#last = progress
    const key = [progress.phase, ...progress.faults.map(({ state }) => state)].join()
    if (key === this.#key && now - this.#writtenAt < EVERY_MS) return
    this.#key = key
    this.#writtenAt = now
    this.#write(progress.phase, progress.message, progress.until, null, null)
  }

  /** `verdict`: undefined when the run ended without one. `aborted`: the run was ended by request. */
  close(verdict: Verdict | undefined, aborted: boolean): void {
    const lines = verdict && statusLines(verdict)
    this.#note(Date.now(), verdict?.result ?? 'ended without a verdict')
    const outcome = {
      verdict: aborted ? 'aborted' : (verdict?.result ?? 'inconclusive'),
      healMs: (verdict && figureOf(verdict, 'healed', 'tookMs')) ?? null,
      attack: verdict && attackFiguresOf(verdict),
    } as const
    this.#write(verdict?.result ?? 'ended', verdict?.reason ?? 'without a verdict', null, lines ?? [], outcome)
  }

  #note(at: number, text: string): void {
    if (this.#timeline.push({ at, text }) > MAX_TIMELINE) this.#timeline.shift()
  }

  #write(
    phase: string,
    message: string,
    until: number | null,
    verdict: readonly string[] | null,
    outcome: StoredProgress['outcome'],
  ): void {
    const faults = (this.#last?.faults ?? []).slice(0, MAX_FAULTS).map(({ targets, sides, ...rest }) => ({
      ...rest,
      targets: targets.length,
      sides: sides.map(({ length }) => length),
      members: sides,
    }))
    const own = { experiment: this.#experiment, pid: process.pid, startedAt: this.#startedAt, fidelity: this.#fidelity }
    const now = { phase, message, until, endsBy: this.#endsBy, faults, verdict, outcome, timeline: this.#timeline }
    const text = JSON.stringify({ ...own, ...now, previous: this.#previous })
    if (text === this.#written) return
    try {
      writeFileWhole(progressFile(this.#folder), text)
      this.#written = text
    } catch {
      // The testnet's folder was deleted, or the disk is full.
    }
  }
}

const phaseNews: Readonly<Record<RunProgress['phase'], string>> = {
  preflight: 'checking the testnet',
  'steady-state': 'waiting for a steady state',
  inject: 'the faults begin',
  heal: 'the faults are over; waiting for the heal',
  observe: 'healed; observing until the evidence suffices',
  done: 'judging the record',
}
/** The states of a fault that get an entry in the timeline. */
const faultNews: Partial<Record<FaultProgress['state'], string>> = { active: 'begins', over: 'ends', failed: 'failed' }

/** One line for each change. */
function newsOf(before: RunProgress | undefined, now: RunProgress): string[] {
  const states = new Map(before?.faults.map(({ name, state }) => [name, state]))
  const phase = before?.phase === now.phase ? [] : [phaseNews[now.phase]]
  return [
    ...phase,
    ...now.faults.flatMap(({ name, state }) =>
      faultNews[state] && states.get(name) !== state ? [`${name} ${faultNews[state]}`] : [],
    ),
  ]
}
