import { expect, test } from 'vitest'
import { experimentStatusSchema } from '../../../api/cluster/status.ts'
import { statusWithReceipt } from './evidence.ts'

const passed = { phase: 'Passed', reason: 'Healed', message: 'one head' } as const

test('a status names its result, and says nothing else when all is kept', () => {
  expect(statusWithReceipt(passed, { record: 'id', problems: [] })).toEqual({ ...passed, record: 'id' })
})

test('evidence that was not kept changes no verdict, and the longest message still says so', () => {
  const status = statusWithReceipt({ ...passed, message: 'x'.repeat(2_048) }, { problems: ['no answer'] })
  expect(experimentStatusSchema.parse(status)).toEqual({
    ...passed,
    message: expect.stringMatching(/x; the evidence was not kept: no answer$/),
    evidence: 'no answer',
  })
})
