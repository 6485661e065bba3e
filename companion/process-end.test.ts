import { expect, test } from 'vitest'
import { endText } from './process-end.ts'

test('the reason of a Go program that panics is its message, not the end of its stack', () => {
  const written = 'started\npanic: wrong app hash\n\ngoroutine 1 [running]:\nmain.main()\n\t/src/main.go:9 +0x25\n'
  expect(endText(2, null, written)).toBe('ended with exit code 2: panic: wrong app hash')
})
