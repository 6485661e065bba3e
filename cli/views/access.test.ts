import { expect, test } from 'vitest'
import { exposureLines } from './access.ts'

test('only the pods that Trellis starts are said to be closed', () => {
  expect(exposureLines({ status: {} })).toEqual([expect.stringContaining('closed to other pods')])
  expect(exposureLines({ status: { members: [] } })).toEqual([])
})
