// Gives the blocks of a client's recorded run the timestamps of skewed clocks. The judge must still know when they were made.

import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { POLL_MS } from '../../chaos/history/constants.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { blockDelays } from '../../chaos/report/html/figures/delays.ts'

const text = gunzipSync(
  readFileSync(new URL('../mutants/records/sound-slots.halves.json.gz', import.meta.url)),
).toString()
const truth = historyOf(parseRunRecord(text))
const { from, to } = truth.faults!

/** The timestamp of a block of this node that is made at this time. */
type Stamp = (madeAt: number, maker: string | undefined) => number
const skewOf =
  (offsetMs: number, node?: string): Stamp =>
  (madeAt, maker) =>
    madeAt > from && madeAt < to && (node ?? maker) === maker ? madeAt + offsetMs : madeAt

function skewedRecord(offsetMs: number, stamp: Stamp) {
  const record = parseRunRecord(text)
  const [fault] = record.experiment.faults
  const skew = { ...fault!, name: 'skew', select: { names: ['miner-1'] }, action: { kind: 'clock', offsetMs } } as const
  record.experiment = { ...record.experiment, faults: [fault!, skew] }
  record.windows.push({ ...record.windows[0]!, fault: 'skew', targets: ['miner-1'] })
  for (const { event } of record.events) {
    if (event.kind !== 'block') continue
    const { madeAt, maker } = truth.blocks.known.get(event.hash)!
    Object.assign(event, { delayMs: event.receivedAt! - stamp(madeAt, maker) })
  }
  return record
}

/** A sidecar asks this client every second. */
const BETWEEN_POLLS_MS = 1_500

test.each<[string, number, Stamp]>([
  ['all clocks are right', 0, skewOf(0)],
  ['a block has the time of its template', 0, at => at - 3_000],
  ['one clock is behind', -5_000, skewOf(-5_000, 'miner-1')],
  ['one clock is ahead', 3_600_000, skewOf(3_600_000, 'miner-1')],
  ['all blocks have the time of a clock that is behind', -3_600_000, skewOf(-3_600_000)],
  ['no block has the time of the skewed clock', -5_000, skewOf(0)],
  ['times stand still until a clock has caught up', -60_000, at => (at > from && at < to ? from : at)],
  ['times stay ahead after the fault', 60_000, at => (at > from ? Math.min(at, to) + 60_000 : at)],
])('dates blocks when %s', (_, offsetMs, stamp) => {
  const blocks = [...historyOf(skewedRecord(offsetMs, stamp)).blocks.known.values()]
  const made = blocks.filter(({ notBefore }) => notBefore > truth.began)
  expect(made.length).toBeGreaterThan(30)
  for (const { hash, notBefore, seenAt, madeAt } of made) {
    // The headers of the unchanged record have the true times.
    const { stampedAt, ...bounds } = truth.blocks.known.get(hash)!
    expect(bounds).toMatchObject({ notBefore, seenAt })
    expect([notBefore <= stampedAt + POLL_MS, stampedAt <= seenAt]).toEqual([true, true])
    expect(Math.abs(madeAt - stampedAt)).toBeLessThanOrEqual(BETWEEN_POLLS_MS)
  }
})

test('peers of a node that reports a block as its own get their delays from that report', () => {
  const [plain, skewed] = [skewOf(0), skewOf(-60_000)].map(stamp => {
    const record = skewedRecord(-60_000, stamp)
    for (const { node, event } of record.events)
      if (event.kind === 'block')
        Object.assign(event, { from: truth.blocks.known.get(event.hash)!.maker === node ? 'self' : 'peer' })
    const own = new Set(
      record.events.flatMap(({ event }) => (event.kind === 'block' && event.from === 'self' ? event.hash : [])),
    )
    record.events = record.events.filter(({ event }) => event.kind !== 'block' || own.has(event.hash))
    return blockDelays(historyOf(record), { from, to })
  })
  expect(plain!.length).toBeGreaterThan(5)
  expect(skewed).toEqual(plain)
})
