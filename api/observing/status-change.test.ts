import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { applyStatusChange, type StreamedStatus, statusEncoder } from './status-change.ts'

const block = fc.record({ hash: fc.constantFrom('a', 'b'), height: fc.nat(1) })
const fields = { head: block, problem: fc.constantFrom('', 'x', undefined), recent: fc.array(block, { maxLength: 4 }) }

test('the changes of a stream give back each of its statuses', async () => {
  const property = fc.property(fc.array(fc.record(fields, { requiredKeys: ['recent'] })), statuses => {
    const encode = statusEncoder()
    let last: StreamedStatus = { recent: [] }
    for (const status of statuses) {
      last = applyStatusChange(last, JSON.parse(JSON.stringify(encode(status))))
      expect(last).toEqual(status)
    }
  })
  await fc.assert(property, { numRuns: 300 })
})

test('a change lists only the new blocks, and a reader keeps no unknown field', () => {
  const chain = (...heights: number[]) => heights.map(height => ({ hash: `h${height}`, height }))
  const encode = statusEncoder()
  encode({ recent: chain(3, 2, 1) })
  expect(encode({ recent: chain(4, 3, 2) })).toEqual({ fields: {}, added: chain(4), kept: 2 })
  expect(applyStatusChange({ recent: [] }, { fields: { other: 1 }, added: [], kept: 0 })).toEqual({ recent: [] })
})
