import { appendFileSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { appendToLog, boundLog, tailLog } from './log-file.ts'

let folder: string
let path: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'trellis-test-'))
  path = join(folder, 'node.log')
})
afterEach(() => rmSync(folder, { recursive: true }))

test('a log that is too large is copied and truncated, and writing continues', () => {
  writeFileSync(path, 'a\n'.repeat(100))
  expect(boundLog(path, 200)).toBe(false)
  appendFileSync(path, 'b\n')
  expect(boundLog(path, 200)).toBe(true)
  expect(statSync(path).size).toBe(0)
  expect(readFileSync(`${path}.1`, 'utf8')).toMatch(/a\nb\n$/)
  appendFileSync(path, 'c\n')
  expect(tailLog(path, 5)).toEqual(['c'])
})

test('the beginning of a log stays when later lines are deleted', () => {
  for (const line of ['first\n', 'second\n', 'third\n', 'fourth\n']) {
    appendFileSync(path, line)
    boundLog(path, 1)
  }
  expect(['.0', '.1'].map(suffix => readFileSync(path + suffix, 'utf8'))).toEqual(['first\n', 'fourth\n'])
})

test('a line of the supervisor ends an unfinished one, and is not quoted as the last words of the node', () => {
  writeFileSync(path, '1970-01-01T00:00:00.000Z client ready\nout of mem')
  appendToLog(path, 1, 'ended')
  expect(readFileSync(path, 'utf8')).toMatch(/mem\n1970-01-01T00:00:00.001Z trellis ended\n$/)
  expect(tailLog(path, 5)).toEqual(['ready', 'out of mem'])
})

test('the tail has only whole lines', () => {
  writeFileSync(path, Array.from({ length: 50_000 }, (_, index) => `line ${index}`).join('\n'))
  expect(tailLog(path, 2)).toEqual(['line 49998', 'line 49999'])
  expect(tailLog(path, 20_000)[0]).toMatch(/^line \d+$/)
  expect(tailLog(join(folder, 'none'), 2)).toEqual([])
})

test('skips what the log had at an earlier size, unless it was truncated since', () => {
  writeFileSync(path, 'old\nnew\n')
  expect([4, 8, 100].map(from => tailLog(path, 5, from))).toEqual([['new'], [], ['old', 'new']])
})
