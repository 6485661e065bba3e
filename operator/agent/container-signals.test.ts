import { spawn, spawnSync } from 'node:child_process'
import { expect, onTestFinished, test } from 'vitest'
import { readProcFile } from '../../foundation/process/process-usage.ts'
import { discards } from './container-signals.ts'

const UNSHARE = ['--map-root-user', '--pid', '--kill-child']
const canRun = spawnSync('unshare', [...UNSHARE, 'tini', '--version']).status === 0
if (!canRun) console.log('skipped: this needs user namespaces and the program tini')
const childOf = (pid: number): number => Number.parseInt(readProcFile(pid, `task/${pid}/children`), 10)

test.skipIf(!canRun).each([
  ['sleep 60', 0, true],
  ['tini sleep 60', 0, false],
  ['env --block-signal=TERM sleep 60', 0, false],
  ['tini sleep 60', 1, false],
])('in a container that runs `%s`, SIGTERM to the process at depth %d is discarded: %s', async (line, depth, is) => {
  const parent = spawn('unshare', [...UNSHARE, ...line.split(' ')])
  onTestFinished(() => void parent.kill('SIGKILL'))
  const first = () => childOf(parent.pid!)
  const last = () => childOf(first()) || first()
  await expect.poll(() => readProcFile(last(), 'comm'), { timeout: 10_000 }).toBe('sleep\n')
  await expect.poll(() => discards(depth === 0 ? first() : last(), 'SIGTERM')).toBe(is)
})
