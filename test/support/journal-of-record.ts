// Turns a stored record back into the entries that its runner would have written, in the order of their times.

import type { FaultEvidence, JournalEntry } from '../../chaos/journal/entries.ts'
import { journalInto } from '../../chaos/journal/lines.ts'
import type { FaultWindow, RunRecord } from '../../chaos/journal/record.ts'
import { SamplePacker } from '../../chaos/journal/sample-packer.ts'

type Dated = readonly [at: number, entry: JournalEntry]

/** The record must have neither services nor commands. */
export function entriesOf(record: RunRecord): JournalEntry[] {
  const { phases, samples, events, windows, gaps, usage, history, steady, aborted, ...others } = record
  const {
    exits = [],
    statusErrors = [],
    contention = [],
    runnerStalls = [],
    starts = [],
    operations = [],
    blockReadings = [],
    ...rest
  } = others
  const enteredAt = (name: string): number => phases.find(({ phase }) => phase === name)?.at ?? Infinity
  const dated: Dated[] = [[enteredAt('inject'), { kind: 'facts', facts: { steady } }]]
  /** Adds the entries of a list in the list's own order, even where its times go back a little. */
  const add = <T>(items: Iterable<T>, date: (item: T) => Dated): void => {
    let latest = 0
    for (const [at, entry] of Array.from(items, date)) {
      latest = Math.max(latest, at)
      dated.push([latest, entry])
    }
  }
  add(phases, phase => [phase.at, { kind: 'phase', ...phase }])
  add(starts, ({ fault, ...start }) => [start.cause?.at ?? enteredAt('inject'), { kind: 'start', fault, start }])
  const waitsForHalt = (window: FaultWindow): boolean =>
    record.experiment.faults.some(({ name, when }) => name === window.fault && when?.halt)
  dated.push(...windows.flatMap(window => datedWindow(window, waitsForHalt(window))))
  const packer = new SamplePacker(list => dated.push([0, list]))
  add(
    Map.groupBy(samples, ({ round }) => round),
    ([round, own]) => [
      Math.max(...own.map(({ at }) => at)),
      { kind: 'round', round, samples: own.map(it => packer.pack(it)) },
    ],
  )
  add(gaps, gap => [gap.to, { kind: 'gap', gap }])
  add(events, each => [each.event.at, { kind: 'event', ...each }])
  add(exits, exit => [exit.at, { kind: 'exit', exit }])
  add(statusErrors, error => [error.at, { kind: 'status-error', error }])
  add(usage, each => [each.at, { kind: 'usage', usage: each }])
  add(contention, each => [each.at, { kind: 'contention', ...each }])
  add(runnerStalls, each => [each.to, { kind: 'runner-stall', ...each }])
  add(operations, each => [each.end, { kind: 'operations', operations: [each] }])
  add(blockReadings, reading => [reading.end, { kind: 'block-reading', reading }])
  dated.push([enteredAt('done') - 1, { kind: 'facts', facts: { history, aborted } }])
  const nothing = { phases: [], samples: [], events: [], windows: [], gaps: [], usage: [], history: [] }
  return [
    { kind: 'run', record: { ...rest, ...nothing, steady: false, aborted: null } },
    ...dated.sort(([a], [b]) => a - b).map(([, entry]) => entry),
    { kind: 'end' },
  ]
}

function datedWindow(whole: FaultWindow, waitsForHalt: boolean): Dated[] {
  const { fault, plannedStart, plannedEnd, targets, sides, injectedAt, liftedAt, hits = [], ...atTheEnd } = whole
  const open = { injectedAt: null, liftedAt: null, endedAt: null, failures: [], counters: [] }
  const evidence = (at: number | null, evidence: FaultEvidence): Dated => [
    Math.max(plannedStart, at ?? Number.MAX_VALUE),
    { kind: 'evidence', fault, evidence },
  ]
  // A hit is announced before it is made, but the record has only the time at which it was confirmed.
  // A fault that waits for a halt announces each node when that node halts, which may be long after the fault's start.
  const announced = hits.map(({ node, at }, turn) => {
    if (waitsForHalt) return { node, at: Math.max(plannedStart, at - 500), until: null }
    const isInFirstTurn = injectedAt !== null && at <= injectedAt
    return { node, at: isInFirstTurn ? plannedStart : Math.max(hits[turn - 1]?.at ?? 0, at - 500), until: null }
  })
  return [
    [plannedStart, { kind: 'window', window: { fault, plannedStart, plannedEnd, targets, sides, ...open } }],
    ...announced.map(hit => evidence(hit.at, { hits: [hit] })),
    ...hits.flatMap(hit => [
      evidence(hit.at, { hits: [{ ...hit, until: null }] }),
      evidence(hit.until, { hits: [hit] }),
    ]),
    evidence(injectedAt, { injectedAt }),
    evidence(liftedAt, { liftedAt }),
    evidence(atTheEnd.endedAt, atTheEnd),
  ]
}

export function linesOf(entries: readonly JournalEntry[]): string[] {
  const lines: string[] = []
  entries.forEach(journalInto(line => lines.push(line)).append)
  return lines
}
