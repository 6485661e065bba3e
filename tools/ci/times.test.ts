import { expect, test } from 'vitest'
import { describeTimes } from './times.ts'

test('lists the slowest files first, and counts the CPU time of all', () => {
  const files = new Map(Array.from({ length: 20 }, (_, index) => [`file-${index}`, { cpu: 6, wall: index * 10 }]))
  const lines = describeTimes(90, files).split('\n')
  expect(lines.slice(0, 2)).toEqual(['   wall     CPU  slowest files', '  190 s     6 s  file-19'])
  expect(lines.slice(-2)).toEqual([
    '   50 s     6 s  file-5',
    'the run took 1.5 minutes, and its test files used 2.0 minutes of CPU time',
  ])
})
