import { spawn } from 'node:child_process'
import { expect, onTestFinished, test } from 'vitest'
import { stopUntilStill, threadStates } from './freeze.ts'

test.runIf(process.platform === 'linux')(
  'stops a process that appears only after a round in which nothing ran',
  async () => {
    const child = spawn('sleep', ['60'])
    onTestFinished(() => void child.kill('SIGKILL'))
    const pid = child.pid ?? expect.unreachable()
    let rounds = 0
    const running = await stopUntilStill(() => {
      if (++rounds === 1) return []
      child.kill('SIGSTOP')
      return [pid]
    })
    expect(running).toBe(0)
    await expect.poll(() => threadStates(pid)).toEqual(['T'])
  },
)
