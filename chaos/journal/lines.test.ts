import { execFileSync } from 'node:child_process'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { busyRun } from '../../test/fixtures/chaos/busy-run.ts'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { entriesOf, linesOf } from '../../test/support/journal-of-record.ts'
import { judge } from '../verdict/judge.ts'
import { RecordFold } from './fold.ts'
import { journalFormat, recordFormat } from './formats.ts'
import { JournalReader, parseJournal, RUNNER_LOST } from './lines.ts'
import { recordTexts, splitRecord } from './record-pieces.ts'
import { SamplePacker } from './sample-packer.ts'

const run = healthyRun()
const lines = linesOf(entriesOf(run))

test('the fold of a whole journal is its record', () => {
  expect(parseJournal(lines.join(''))).toEqual(run)
})

test.each([false, true])('a journal is read in pieces that end anywhere (skipping: %s)', skipsObservations => {
  const reader = new JournalReader({ skipsObservations })
  for (const piece of lines.join('').match(/.{1,97}/gs)!) reader.feed(piece)
  expect(reader.finish()).toEqual(
    skipsObservations ? { ...run, samples: [], events: [], operations: undefined, blockReadings: undefined } : run,
  )
})

test('reading a journal generates no function that is too large for V8 to optimize cheaply', () => {
  // This runs in a new process, because each schema is compiled only once.
  const script = `
    const lengths = []
    globalThis.Function = new Proxy(Function, {
      construct: (real, words) => (lengths.push(words.join().length), new real(...words)),
    })
    const { parseJournal } = await import(${JSON.stringify(new URL('lines.ts', import.meta.url))})
    parseJournal(fs.readFileSync(0, 'utf8'))
    console.log(Math.max(...lengths))`
  const options = { input: lines.join(''), encoding: 'utf8' } as const
  const longest = Number(execFileSync(process.execPath, ['--input-type=module', '--eval', script], options))
  expect(longest).toBeGreaterThan(0)
  expect(longest).toBeLessThan(100_000)
})

test('a journal of a newer release is refused as such, and not as damaged', () => {
  const newer = linesOf(entriesOf({ ...run, version: 99 })).join('')
  expect(() => parseJournal(newer)).toThrow(/^the journal was written by a newer Trellis: .* has version 99/)
})

test('a journal and a record have the same version', () => {
  expect(journalFormat.version).toBe(recordFormat.version)
})

test('a torn last line is left out, and the run counts as aborted', () => {
  const whole = lines.slice(0, 100).join('')
  expect(parseJournal(whole + lines[100]!.slice(0, -2))).toEqual({ ...parseJournal(whole), aborted: RUNNER_LOST })
})

const orphan = '{"line":3,"kind":"evidence","fault":"x","evidence":{}}\n'
test.each([
  ['a torn line in the middle', lines.with(2, '{"line":3,\n'), 'line 3 of the journal is damaged: it is not JSON'],
  ['a missing line', lines.toSpliced(2, 1), 'it was written as line 4'],
  ['a wrong field', lines.with(2, '{"line":3,"kind":"note","text":1}\n'), 'line 3 of the journal is damaged: text:'],
  ['evidence of no fault', lines.with(2, orphan), 'unknown fault; `head -n 2`'],
  ['an entry after the end', [...lines, `{"line":${lines.length + 1},"kind":"end"}\n`], 'has already ended'],
  ['no whole line', [lines[0]!.slice(0, 50)], 'has no entry'],
])('refuses a journal with %s', (_, damaged, expected) => {
  expect(() => parseJournal(damaged.join(''))).toThrow(expected)
})

test('any lists of blocks come back as the nodes reported them', async () => {
  const report = fc.tuple(fc.constantFrom('a', 'b'), fc.array(fc.constantFrom(...'wxyz'), { maxLength: 6 }))
  const property = fc.property(fc.array(report, { maxLength: 30 }), reports => {
    const fold = new RecordFold({ kind: 'run', record: { ...run, samples: [], events: [] } })
    const packer = new SamplePacker(list => fold.apply(list))
    const samples = reports.map(([node, recent]) =>
      packer.pack({ at: 0, node, status: { ...run.samples[0]!.status!, recent } }),
    )
    fold.apply({ kind: 'round', round: 1, samples })
    expect(fold.record.samples.map(({ node, status }) => [node, status!.recent])).toEqual(reports)
  })
  await fc.assert(property)
})

test('a record that is too long for one string is written as a journal', () => {
  const busy = busyRun(2_500)
  expect(parseJournal([...recordTexts(busy, () => 'x'.repeat(2 ** 30))].join(''))).toEqual(busy)
})

test('a reader with little memory drops all operations or none', () => {
  const busy = busyRun(2_500)
  const { rest, pieces } = splitRecord(busy)
  const read = (maxWorkloadChars: number) => {
    const reader = new JournalReader({ maxWorkloadChars })
    reader.feed(linesOf([{ kind: 'run', record: rest }, ...pieces, { kind: 'end' }]).join(''))
    return reader.finish()
  }
  expect(read(2_000_000)).toEqual(busy)
  expect(read(1_000_000)).toEqual({ ...busy, operations: [], blockReadings: [] })
  expect(judge(read(1_000_000)).result).not.toBe('failed')
})
