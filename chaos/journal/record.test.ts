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
  ['a newer version', JSON.stringify({ ...healthyRun(), version: 99 }), 'was written by a newer Trellis'],
  ['no samples', JSON.stringify({ ...healthyRun(), samples: 3 }), 'samples'],
  [
    'a broken event',
    JSON.stringify({ ...healthyRun(), events: [{ node: 'a', event: { at: 1, kind: 'block' } }] }),
    'events.0.event',
  ],
  ['a broken experiment', JSON.stringify({ ...healthyRun(), experiment: {} }), 'experiment'],
])('refuses a run file: %s', (_, text, expected) => expect(() => parseRunRecord(text)).toThrow(expected))

test('a message that is too long is cut, and the run can still be judged', () => {
  const long = 'full-100, '.repeat(1_000)
  const { notes, aborted } = parseRunRecord(JSON.stringify({ ...healthyRun(), notes: [long], aborted: long }))
  expect([...notes, aborted]).toEqual(Array(2).fill(`${long.slice(0, 4_095)}…`))
})

test('refuses a run file that is too large before reading it', () => {
  expect(() => parseRunRecord({ length: MAX_RUN_BYTES + 1 } as string)).toThrow('more than')
})
