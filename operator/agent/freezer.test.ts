import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { threadStates } from '../../foundation/process/freeze.ts'
import { processTree, readProcFile } from '../../foundation/process/process-usage.ts'
import { nativeBuild } from '../../foundation/programs/native-program.ts'
import { Freezer } from './freezer.ts'

const PROGRAM = join(import.meta.dirname, '../..', nativeBuild())
const LONG_MS = 600_000
const isLinux = process.platform === 'linux'
if (!isLinux) console.log('skipped: the native program needs Linux')

function startSleeper() {
  const child = spawn('sleep', ['600'])
  onTestFinished(() => void child.kill('SIGKILL'))
  return child
}

const expectStates = (pids: readonly number[], states: string) =>
  expect.poll(() => pids.flatMap(threadStates).join(''), { timeout: 10_000 }).toBe(states)

async function freezeTwo() {
  const pids = [startSleeper(), startSleeper()].map(({ pid }) => Number(pid))
  const freezer = new Freezer(PROGRAM, LONG_MS)
  onTestFinished(async () => void (await freezer.thaw()))
  expect(await freezer.stop([...pids, ...pids])).toBe(true)
  await expectStates(pids, 'TT')
  const child = processTree([process.pid]).find(pid => readProcFile(pid, 'cmdline') === `${PROGRAM}\0freeze\0`)
  return { pids, freezer, child: Number(child) }
}

describe.skipIf(!isLinux)('frozen processes', () => {
  test('run again after a thaw', async () => {
    const { pids, freezer } = await freezeTwo()
    expect(await freezer.thaw()).toBe(true)
    await expectStates(pids, 'SS')
  })

  test('run again when the freezer is killed, and the freeze counts as lapsed', async () => {
    const { pids, freezer, child } = await freezeTwo()
    process.kill(child, 'SIGKILL')
    await expectStates(pids, 'SS')
    expect(await freezer.renew(LONG_MS)).toBe(false)
    expect(await freezer.thaw()).toBe(false)
  })

  test('run again at the end of the last lease, even if the freezer is stopped', async () => {
    const { pids, freezer, child } = await freezeTwo()
    const renewedAt = performance.now()
    expect(await freezer.renew(2_000)).toBe(true)
    process.kill(child, 'SIGSTOP')
    await expectStates(pids, 'SS')
    expect(performance.now() - renewedAt).toBeGreaterThanOrEqual(2_000)
    expect(await freezer.ended).toBe('its lease has ended')
  })

  test('stay frozen when another one has ended before its turn', async () => {
    const { pids, freezer } = await freezeTwo()
    const other = startSleeper()
    other.kill()
    await once(other, 'exit')
    expect(await freezer.stop([Number(other.pid)])).toBe(true)
    await expectStates(pids, 'TT')
  })
})

test('a freezer that cannot start says why', async () => {
  const freezer = new Freezer(`${PROGRAM}-missing`, LONG_MS)
  expect(await freezer.renew(LONG_MS)).toBe(false)
  expect(await freezer.ended).toContain('ENOENT')
})
