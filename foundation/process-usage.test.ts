import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, onTestFinished, test } from 'vitest'
import { processTree, readAnonymousBytes } from './process-usage.ts'

test.runIf(process.platform === 'linux')('memory that processes share after a fork counts once', async () => {
  const script = 'held=$(head -c 8000000 /dev/zero | tr "\\0" x); for n in 1 2 3 4 5 6 7 8; do read line <&3 & done'
  const shell = spawn('sh', ['-c', `exec 3<&0; ${script}; echo; wait`])
  onTestFinished(() => void shell.stdin.end())
  await once(shell.stdout, 'data')
  expect(processTree([shell.pid!])).toHaveLength(9)
  const copies = readAnonymousBytes(shell.pid!) / 8_000_000
  expect(copies).toBeGreaterThan(0.9)
  // A shell may keep what it used to read the text.
  expect(copies).toBeLessThan(6)
})
