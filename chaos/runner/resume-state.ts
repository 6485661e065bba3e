// The state from which another runner can continue a run: the record without its events, and of its samples the rounds that the
// verdict compares. Its size never decides what it has.

import type { z } from 'zod'
import { type NodeExit, type RunRecord, runRecordSchema, type Sample, type StatusDigest } from '../journal/record.ts'
import { testnetFactsSchema } from '../model/testnet-facts.ts'

export const resumeStateSchema = runRecordSchema
  .pick({
    version: true,
    phases: true,
    steady: true,
    windows: true,
    starts: true,
    commands: true,
    probes: true,
    canaries: true,
    notes: true,
    exits: true,
    interruptions: true,
    historyBefore: true,
    images: true,
  })
  .extend({
    serviceExits: runRecordSchema.shape.exits,
    /** The block interval, once it has been measured. */
    interval: testnetFactsSchema.pick({ blockIntervalMs: true, blockIntervalError: true }).optional(),
    /** The last round of the steady state: peers, meshes and processes before the faults. */
    baseline: runRecordSchema.shape.samples,
    /** The last round of each fault so far, which shows whether its sides had forked. */
    during: runRecordSchema.shape.samples,
  })
export type ResumeState = z.infer<typeof resumeStateSchema>

/** Notes are for people: only the last ones are kept. */
const MAX_KEPT_NOTES = 32

export function resumeStateOf(record: RunRecord): ResumeState {
  const { version, phases, steady, windows, starts, commands, canaries, notes, exits, historyBefore } = record
  const { blockIntervalMs, blockIntervalError } = record.testnet
  const state = structuredClone({
    version,
    // Checks run after the record has ended. A runner that takes over then observes the network again.
    phases: phases.filter(({ phase }) => phase !== 'done'),
    steady,
    windows: windows.map(window => ({ ...window, counters: [] })),
    ...(starts && { starts }),
    ...(commands && { commands }),
    // Another runner does not continue them, so only what they have missed still counts.
    ...(record.probes && { probes: record.probes.map(run => ({ ...run, passes: run.passes.slice(0, 1) })) }),
    canaries,
    notes: notes.slice(-MAX_KEPT_NOTES),
    ...(exits && { exits: keptExits(exits) }),
    ...(record.interruptions && { interruptions: record.interruptions }),
    ...(record.services?.exits && { serviceExits: keptExits(record.services.exits) }),
    ...(historyBefore && { historyBefore }),
    ...(record.images && { images: record.images }),
    ...(blockIntervalError !== undefined && { interval: { blockIntervalMs, blockIntervalError } }),
  })
  // Samples and the counters of links are most of a large state. They never change, so they are not copied.
  return {
    ...state,
    windows: state.windows.map((window, index) => ({
      ...window,
      counters: windows[index]!.counters.map(each => ({ ...each })),
    })),
    baseline: baselineOf(record),
    during: lastRounds(record),
  }
}

const keptExits = (exits: readonly NodeExit[]): NodeExit[] => exits.map(({ output: _, ...exit }) => exit)

function blocksListedIn(digest: StatusDigest | undefined, most?: number): Pick<StatusDigest, 'recent' | 'heights'> {
  const { recent = [], heights } = digest ?? {}
  return { recent: recent.slice(0, most), ...(heights && { heights: heights.slice(0, most) }) }
}

/** For each window the last round before it was lifted, numbered from 1. */
function lastRounds({ samples, windows }: RunRecord): Sample[] {
  const rounds = new Map<number, Sample[]>()
  const recents = new Map<string, StatusDigest>()
  for (const sample of samples) {
    if (sample.status?.recent) recents.set(sample.node, sample.status)
    const listed = blocksListedIn(recents.get(sample.node))
    const whole = { ...sample, status: sample.status && { ...sample.status, ...listed } }
    rounds.getOrInsert(sample.round, []).push(whole)
  }
  const inOrder = [...rounds].sort(([a], [b]) => a - b)
  const chosen = new Map<number, Sample[]>()
  for (const { injectedAt, liftedAt } of windows.toReversed()) {
    const within = ({ at }: Sample): boolean => injectedAt !== null && at > injectedAt && at < (liftedAt ?? Infinity)
    const last = inOrder.findLast(([, round]) => round.every(within) && round.some(({ status }) => status !== null))
    if (last) chosen.set(...last)
  }
  return [...chosen]
    .sort(([a], [b]) => a - b)
    .flatMap(([, round], index) => round.map(sample => ({ ...sample, round: index + 1 })))
}

function baselineOf({ samples, phases }: RunRecord): Sample[] {
  const injecting = phases.find(({ phase }) => phase === 'inject')?.at
  if (injecting === undefined) return []
  const last = samples.findLast(({ at }) => at <= injecting)?.round
  const recents = new Map<string, StatusDigest>()
  const baseline: Sample[] = []
  for (const sample of samples) {
    if (last === undefined || sample.round > last) break
    if (sample.status?.recent) recents.set(sample.node, sample.status)
    if (sample.round !== last || sample.at > injecting) continue
    // The list of one node shows later how many of these blocks were replaced. Of the others, two hashes identify the chain.
    const listed = blocksListedIn(recents.get(sample.node), baseline.length === 0 ? undefined : 2)
    baseline.push({ ...sample, round: 0, status: sample.status && { ...sample.status, ...listed } })
  }
  // The set of one node is enough to see later who has left it.
  const { validators } = samples.findLast(({ at, status }) => at <= injecting && status?.validators)?.status ?? {}
  const first = baseline.find(({ status }) => status)
  if (first && validators) first.status = { ...first.status!, validators }
  return baseline
}
