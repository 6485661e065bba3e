import { execFileSync } from 'node:child_process'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { hostileTexts } from '../../test/support/hostile-text.ts'
import { shellLine, trellis } from './command-line.ts'
import { printable } from './printable.ts'

test.each(['sh', 'bash'])('%s reads the words of a line that a terminal has shown', async shell => {
  const words = [
    "my dir's (é)",
    '',
    '~',
    '*',
    'a[1]',
    'section_end:1',
    ...(await fc.sample(hostileTexts, { seed: 1, numRuns: 60 })),
  ]
  const line = printable(shellLine('printf', '%s\\0', ...words))
  expect(execFileSync(shell, ['-c', line], { encoding: 'utf8' }).split('\0')).toEqual([...words, ''])
})

test.each([
  [trellis`up ${'my net.yaml'} --name ${'a'}`, "trellis up 'my net.yaml' --name a"],
  [trellis`up ${'-net.yaml'} -d`, 'trellis up ./-net.yaml -d'],
  [trellis`chaos run ${'-'} --seed ${-1}`, 'trellis chaos run - --seed -1'],
  [trellis`down ${'a'} ${['--context', 'my cluster']}`, "trellis down a --context 'my cluster'"],
  [trellis`down ${[]} ${'a'} ${[]}`, 'trellis down a'],
])('%s', (line, expected) => expect(line).toBe(expected))
