import { expect, test } from 'vitest'
import { NewerFormatError, StoredFormat } from './stored-format.ts'

const notes = new StoredFormat({
  name: 'note',
  first: 4,
  steps: {
    10: ({ lines }) => ({ lines, count: lines.length }),
    7: ({ text }) => ({ lines: text.split('\n') }),
  },
})
const today = { lines: ['a', 'b'], count: 2 }

test.each([
  ['without a version', { text: 'a\nb' }],
  ['of the first version', { version: 4, text: 'a\nb' }],
  ['of a version in between', { version: 7, writtenBy: { release: '0.1.0' }, lines: ['a', 'b'] }],
  ['of this release', JSON.parse(JSON.stringify(notes.stamp(today)))],
])('opens data %s', (_, stored) => {
  expect(notes.open(stored)).toEqual(today)
})

test('writes the current version first, also over an older one', () => {
  expect(JSON.stringify(notes.stamp({ count: 2, version: 4 }))).toBe('{"version":10,"writtenBy":{},"count":2}')
})

test('refuses newer data, and names the build that wrote it', () => {
  const open = () => notes.open({ version: 11, writtenBy: { release: '2.0.0', build: 'f00d' } }, 'a.json')
  expect(open).toThrow(NewerFormatError)
  expect(open).toThrow(
    'a.json was written by a newer Trellis (release 2.0.0, build f00d): its note format has version 11, ' +
      'and this Trellis reads up to version 10; upgrade Trellis to open it',
  )
})

test.each([undefined, null, 'text', { release: '\u001b[2J', build: 7 }])('names no writer that is %j', writtenBy => {
  expect(() => notes.open({ version: 11, writtenBy })).toThrow('the note was written by a newer Trellis: its')
})

test.each([[undefined], [null], ['text'], [[1]]])('leaves %j to the schema of the caller', stored => {
  expect(notes.open(stored)).toBe(stored)
})

test('keeps the writer of upgraded data where the header is a part of it', () => {
  const writtenBy = { release: '0.1.0' }
  expect(notes.openWithHeader({ writtenBy, text: 'a\nb' })).toEqual({ version: 10, writtenBy, ...today })
})

test('says so if data does not have the form of its version', () => {
  expect(() => notes.open({ version: 4, text: 3 })).toThrow('it does not have the form of a note of version 4')
})
