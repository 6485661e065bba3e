import { PassThrough } from 'node:stream'
import { expect, test } from 'vitest'
import { readExactly } from './read-exactly.ts'

test('waits for all bytes, and leaves the rest in the stream', async () => {
  const stream = new PassThrough()
  stream.write('ab')
  const reading = readExactly(stream, 3)
  stream.write('cd')
  expect(String(await reading)).toBe('abc')
  expect(String(stream.read())).toBe('d')
})

test('rejects if the stream ends too early', async () => {
  await expect(readExactly(new PassThrough().end('ab'), 5)).rejects.toThrow('ended after 2 of 5 bytes')
})
