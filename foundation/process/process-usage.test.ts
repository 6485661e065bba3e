import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, onTestFinished, test } from 'vitest'
import { CpuWaits, processTree, readAnonymousBytes, readProcFile } from './process-usage.ts'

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

// Not every kernel counts the waits.
test.runIf(/ [1-9]\d*$/m.test(readProcFile(process.pid, 'schedstat')))(
  'waits for a CPU count once, and stay when their process ends',
  async () => {
    const [, cpu] = /^Cpus_allowed_list:\s*(\d+)/m.exec(readProcFile(process.pid, 'status'))!
    const script = 'spin() { while :; do :; done; }; spin & a=$!; spin & b=$!; read line; kill $a $b; wait'
    const shell = spawn('taskset', ['-c', cpu!, 'sh', '-c', script])
    onTestFinished(() => void shell.stdin.end())
    const waits = new CpuWaits()
    const began = performance.now()
    const read = (): number => waits.read(processTree([shell.pid!])) ?? 0
    await expect.poll(read, { timeout: 30_000 }).toBeGreaterThan(100)
    for (let again = 0; again < 50; again++) read()
    const before = read()
    expect(before).toBeLessThan(3 * (performance.now() - began) + 1_000)
    shell.stdin.end()
    await once(shell, 'exit')
    expect(read()).toBe(before)
    expect(new CpuWaits().read([shell.pid!])).toBeUndefined()
  },
)
