// The entries of a run's journal. The runner appends an entry for each thing that has just become known, and fold.ts
// says how each entry changes the record.

import { z } from 'zod'
import { checkRunSchema } from '../../api/experiment/user-checks.ts'
import { consensusRoundSchema, validatorSetSchema } from '../../api/observing/read-node.ts'
import { trafficSchema } from '../../api/results/traffic.ts'
import { digestSchema, type FaultStart, type FaultWindow, routeRecordSchema, runRecordSchema } from './record.ts'

const { shape } = runRecordSchema
const position = z.int().min(0)
const fault = shape.windows.element.shape.fault

const entry = <Kind extends string, Shape extends z.ZodRawShape>(kind: Kind, fields: Shape) =>
  z.object({ kind: z.literal(kind), ...fields })
/** Returns the schema of an entry that is recorded for both nodes and services. */
const observation = <Kind extends string, Shape extends z.ZodRawShape>(kind: Kind, fields: Shape) =>
  entry(kind, { ...fields, ofService: z.literal(true).optional() })

/** The fields of the record that an entry replaces as a whole. */
const factsSchema = runRecordSchema
  .pick({
    experiment: true,
    testnet: true,
    injector: true,
    simulation: true,
    previous: true,
    sampleMs: true,
    steady: true,
    aborted: true,
    cutShortAt: true,
    images: true,
    imagesBefore: true,
    diskCalls: true,
    coverage: true,
    history: true,
    historyBefore: true,
    workload: true,
    funding: true,
    ownWorkload: true,
    generator: true,
    disagreement: true,
    upstream: true,
    timeJumps: true,
  })
  .partial()

/** A sample whose long lists are left out or empty. `lists` refers to them by number (sample-packer.ts). */
const packedSampleSchema = shape.samples.element.omit({ round: true }).extend({
  lists: z.object({ recent: position, members: position, missing: position }).partial().optional(),
})

const chainEntrySchema = z.discriminatedUnion('kind', [
  /** The first entry, with the record from which the fold starts. */
  entry('run', { record: runRecordSchema }),
  entry('facts', { facts: factsSchema }),
  entry('phase', shape.phases.element.shape),
  /**
   * What the run waits for from now on, and until when at the latest. Only the screens read this entry. The user's last
   * checks run after the phase `done`, and are shown as part of the phase before it.
   */
  entry('wait', {
    phase: shape.phases.element.shape.phase,
    message: shape.notes.element,
    until: z.number().nullable(),
  }),
  /** The figures of the workload so far. Only the screens read this entry, because they skip the operations. */
  entry('traffic', { traffic: trafficSchema }),
  entry('note', { text: shape.notes.element }),
  entry('start', { fault, start: shape.starts.unwrap().element.omit({ fault: true }) }),
  entry('window', { window: shape.windows.element }),
  entry('evidence', { fault, evidence: shape.windows.element.omit({ fault: true }).partial() }),
  entry('command', { command: shape.commands.unwrap().element }),
  /** The `passes` and `misses` of this entry are only those since the previous entry of the check. */
  entry('check', { check: checkRunSchema.partial().required({ name: true }) }),
  entry('operations', { operations: shape.operations.unwrap() }),
  entry('block-reading', { reading: shape.blockReadings.unwrap().element }),
  entry('drafts', { drafts: shape.drafts.unwrap() }),
  entry('draft-results', { results: shape.draftResults.unwrap() }),
  entry('draft-obstacle', { obstacle: shape.notes.element }),
  entry('filling', { filling: shape.fillings.unwrap().element }),
  entry('answers', { check: shape.answerChecks.unwrap().element }),
  entry('interruption', { interruption: shape.interruptions.unwrap().element, position }),
  /** The interruptions from this position on were taken back. */
  entry('interruptions-end', { position }),
  entry('contention', shape.contention.unwrap().element.shape),
  entry('runner-stall', shape.runnerStalls.unwrap().element.shape),
  entry('reading', { reading: shape.services.unwrap().shape.readings.element }),
  /**
   * The next three entries hold the long lists to which samples refer. Each kind is numbered from 0. `rest` names the
   * part of an earlier list with which this list continues.
   */
  entry('recent', {
    recent: digestSchema.shape.recent.unwrap(),
    rest: z.object({ list: position, from: position, to: position }).optional(),
  }),
  entry('members', { members: validatorSetSchema.shape.members }),
  entry('missing', { missing: consensusRoundSchema.shape.missing.unwrap() }),
  observation('round', { round: position, samples: z.array(packedSampleSchema) }),
  /** `replaces` and `drops` are positions in the record's list. */
  observation('event', { ...shape.events.element.shape, replaces: position.optional() }),
  observation('gap', { gap: shape.gaps.element, replaces: position.optional() }),
  observation('exit', { exit: shape.exits.unwrap().element }),
  observation('status-error', { error: shape.statusErrors.unwrap().element, drops: position.optional() }),
  observation('usage', { usage: shape.usage.element }),
  /** The last entry. A journal without it belongs to a run that is still going on, or whose runner was lost. */
  entry('end', {
    /** Whether the caller has aborted the run. */
    isRequested: z.boolean().optional(),
  }),
])

export const entrySchema = z.discriminatedUnion('kind', [
  ...chainEntrySchema.options,
  /** An entry of another testnet of the run. */
  entry('other', { testnet: shape.testnet.shape.name, entry: chainEntrySchema }),
  /** Routes are numbered from 0. */
  entry('route', { route: routeRecordSchema }),
  entry('route-limit', { route: position, withinMs: routeRecordSchema.shape.withinMs }),
  entry('route-send', { route: position, send: routeRecordSchema.shape.sends.element }),
  entry('route-reading', { route: position, reading: routeRecordSchema.shape.readings.element }),
])

export type JournalEntry = z.infer<typeof entrySchema>
export type EntryOf<Kind extends JournalEntry['kind']> = Extract<JournalEntry, { kind: Kind }>
export type PackedSample = z.infer<typeof packedSampleSchema>
/**
 * What has become known about a fault. `failures` and the links of `counters` are appended to the earlier ones. An item
 * of `hits`, `applied` or `attacks` replaces the item of the same node, and an item of `machines` replaces the item of
 * the same process. Every other field replaces its earlier value.
 */
export type FaultEvidence = Partial<Omit<FaultWindow, 'fault'>>
export type StartEvidence = Omit<FaultStart, 'fault'>

/** Where a run writes its journal. */
export interface JournalSink {
  /** Appends the entry, and returns it as it is stored: without secrets. Must not throw. */
  append(entry: JournalEntry): JournalEntry
  /**
   * Resolves when the entries so far would outlive this process, and never rejects. It is absent if `append` already
   * ensures that.
   */
  flush?(): Promise<void>
}
