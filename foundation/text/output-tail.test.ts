import { expect, test } from 'vitest'
import { OutputTail } from './output-tail.ts'

test('keeps the first line of the output that follows a cut and a clear', () => {
  const tail = new OutputTail(20)
  tail.add('a line that is too long\nend\n')
  expect(tail).toMatchObject({ isCut: true, text: 'end\n' })
  tail.clear()
  tail.add('first\nsecond\n')
  expect(tail).toMatchObject({ isCut: false, text: 'first\nsecond\n' })
})
