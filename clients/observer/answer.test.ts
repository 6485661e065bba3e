import { expect, test } from 'vitest'
import { parseAnswer } from './answer.ts'
import { ContractError } from './contract-error.ts'

const block = { height: 5, hash: 'b', parent: 'a', time: 1_767_225_600_000 }
const withBlock = (change: object) => ({ height: 5, hash: 'b', blocks: [{ ...block, ...change }] })

function mistakeIn(answer: unknown): ContractError {
  try {
    parseAnswer(answer, 'it')
  } catch (error) {
    if (error instanceof ContractError) return error
  }
  throw new Error('no mistake was found')
}

test.each<[string | number, string]>([
  ['0xAB12', '0xAB12'],
  ['4sGjMW1sUnHzSxGspuhpqLDx6wiyjNtZAMdL4VZHirAn', '4sGjMW1sUnHzSxGspuhpqLDx6wiyjNtZAMdL4VZHirAn'],
  ['n4bQ/YhM+w==', 'n4bQ/YhM+w=='],
  [17, '17'],
])('keeps the hash %s as the client writes it', (hash, text) => {
  const answer = { height: 5, hash, blocks: [{ ...block, hash, transactions: [hash] }] }
  expect(parseAnswer(answer, 'it')).toMatchObject({
    hash: text,
    blocks: [{ hash: text, transactions: [{ id: text }] }],
  })
})

test('takes heights with gaps, and blocks without a time', () => {
  const blocks = [{ height: 2, hash: 'a', parent: 'genesis' }, block]
  expect(parseAnswer({ height: 5, hash: 'b', blocks }, 'it').blocks).toHaveLength(2)
})

test.each<[field: string, answer: unknown, message: string]>([
  ['finalised', { ...withBlock({}), finalised: {} }, 'unknown field `finalised`: did you mean `finalized`?'],
  ['blocks.0.parnet', withBlock({ parent: undefined, parnet: 'a' }), 'did you mean `parent`?'],
  ['blocks.0.gasUsed', withBlock({ gasUsed: 1 }), 'remove it, or write one of height, hash, parent'],
  ['blocks.0.time', withBlock({ time: 1_767_225_600 }), 'multiply seconds by 1000'],
  ['blocks.0.time', withBlock({ time: 1_767_225_600e6 }), 'divide microseconds by 1000'],
  ['blocks.0.time', withBlock({ time: 'noon' }), 'gave "noon" as `blocks.0.time`: expected milliseconds'],
  ['height', { height: '0x5', blocks: [] }, 'gave "0x5" as `height`: expected a whole number'],
  ['height', { height: '5', blocks: [] }, 'expected a whole number; write the number without quotes'],
  ['hash', { ...withBlock({}), hash: 'two words' }, 'without spaces'],
  ['hash', { ...withBlock({}), hash: 'B' }, 'two hashes for height 5'],
  ['blocks.1.height', { height: 5, hash: 'b', blocks: [block, { ...block, height: 4 }] }, 'lowest first'],
])('names the field %s and the fix', (field, answer, message) => {
  const mistake = mistakeIn(answer)
  expect([mistake.field, mistake.mayPass]).toEqual([field, false])
  expect(mistake.message).toContain(message)
})

test('a missing value may be that of a client that still loads', () => {
  expect(mistakeIn({ height: null, blocks: [] })).toMatchObject({ field: 'height', mayPass: true })
})
