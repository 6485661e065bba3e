import { expect, test } from 'vitest'
import { ends, runWith } from '../../test/fixtures/chaos/record-changes.ts'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { MAX_RUN_BYTES } from './record.ts'
import { parseRunRecord } from './record-file.ts'

test.each([healthyRun(), runWith(ends(['a'], 1))])('a record is read from its file as it was (%#)', run => {
  expect(parseRunRecord(JSON.stringify(run))).toEqual(run)
})

test.each([
  ['not JSON', '{', 'not JSON'],
  ['another version', JSON.stringify({ ...healthyRun(), version: 2 }), 'version'],
  ['no samples', JSON.stringify({ ...healthyRun(), samples: 3 }), 'samples'],
  [
    'a broken event',
    JSON.stringify({ ...healthyRun(), events: [{ node: 'a', event: { at: 1, kind: 'block' } }] }),
    'events.0.event',
  ],
  ['a broken experiment', JSON.stringify({ ...healthyRun(), experiment: {} }), 'experiment'],
])('refuses a run file: %s', (_, text, expected) => expect(() => parseRunRecord(text)).toThrow(expected))

const { experiment: recorded } = healthyRun()
const withFault = (fields: object) => ({ faults: [{ ...recorded.faults[0], ...fields }] })

test.each([
  { during: { finality: 'stalls' } },
  { heal: { ...recorded.heal, maxReorgDepth: 0 } },
  { heal: { ...recorded.heal, phase: { lag: { atMost: 1 } } } },
  withFault({ during: { lag: { atMost: 1 } } }),
  withFault({ whenHeight: 5 }),
  withFault({ action: { kind: 'kill', loss: { kind: 'powerLoss' } } }),
  withFault({ action: { kind: 'partition', shape: 'groups', twins: { togetherMs: 0 } } }),
  withFault({ action: { kind: 'partition', shape: 'isolate', reorg: { depth: 2 } } }),
])('refuses a run file with former fields that the judge would ignore: %j', fields => {
  const text = JSON.stringify({ ...healthyRun(), experiment: { ...recorded, ...fields } })
  expect(() => parseRunRecord(text)).toThrow('judge it with the version of Trellis that recorded it')
})

test('reads a run file with a loss of packets', () => {
  const experiment = { ...recorded, ...withFault({ action: { kind: 'loss', loss: 0.1 } }) }
  expect(parseRunRecord(JSON.stringify({ ...healthyRun(), experiment })).experiment).toEqual(experiment)
})

test('a message that is too long is cut, and the run can still be judged', () => {
  const long = 'full-100, '.repeat(1_000)
  const { notes, aborted } = parseRunRecord(JSON.stringify({ ...healthyRun(), notes: [long], aborted: long }))
  expect([...notes, aborted]).toEqual(Array(2).fill(`${long.slice(0, 4_095)}…`))
})

test('refuses a run file that is too large before reading it', () => {
  expect(() => parseRunRecord({ length: MAX_RUN_BYTES + 1 } as string)).toThrow('more than')
})
