import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { keeperSocket } from '../../../api/cluster/pod-layout.ts'
import { ADOPTED_VARIABLE } from '../../../foundation/process/adopted.ts'
import { isProcessRunning, processTree } from '../../../foundation/process/process-usage.ts'
import { RunningCommand } from '../../../foundation/process/running-command.ts'
import { nodeWithLayout } from './spawn.ts'

const name = `test-${process.pid}`
const podProcess = nodeWithLayout({ containers: [{ process: name, program: 'sh' }] })

/** Starts a keeper that is no descendant of this process, as in another container. */
async function startKeeper(): Promise<number> {
  const command = [process.execPath, join(import.meta.dirname, 'keeper.ts'), keeperSocket(name)]
  const env = { ...process.env, OF_IMAGE: 'kept', UNWANTED: 'there' }
  const shell = spawn('sh', ['-c', '"$@" >/dev/null 2>&1 & echo $!', 'sh', ...command], { env })
  const pid = Number((await once(shell.stdout, 'data'))[0])
  const file = `${keeperSocket(name)}.adopted`
  vi.stubEnv(ADOPTED_VARIABLE, file)
  onTestFinished(() => {
    if (isProcessRunning(pid)) process.kill(pid, 'SIGKILL')
    for (const path of [keeperSocket(name), file]) rmSync(path, { force: true })
    vi.unstubAllEnvs()
  })
  return pid
}

function run(command: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const child = podProcess.spawn(command, {
    process: command[0] === 'sh' ? undefined : name,
    cwd: '/',
    env,
    hasInput: true,
  })
  return { child, command: new RunningCommand(child, {}) }
}

test.runIf(process.platform === 'linux')('runs programs in another container as if they were children', async () => {
  const keeper = await startKeeper()
  const script = 'read word; echo "$word $OF_IMAGE $ADDED $UNWANTED."; echo problem >&2; exit 7'
  const echo = run(['sh', '-c', script], { ADDED: 'added', UNWANTED: undefined })
  echo.child.stdin!.end('input\n')
  expect(await echo.command.ended).toEqual({ code: 7, signal: null })
  expect([echo.command.stdout.text, echo.command.stderr.text]).toEqual(['input kept added .\n', 'problem\n'])

  expect((await run(['no-such-program']).command.ended).error?.message).toBe('spawn no-such-program ENOENT')

  const sleeper = run(['sleep', '60'])
  await once(sleeper.child, 'spawn')
  expect(processTree([process.pid])).toContain(sleeper.child.pid)
  expect(await podProcess.askTracer('check')).toContain('an image of its own')
  sleeper.child.kill('SIGTERM')
  expect(await sleeper.command.ended).toEqual({ code: null, signal: 'SIGTERM' })
  expect(processTree([process.pid])).not.toContain(sleeper.child.pid)

  const orphan = run(['cat'])
  await once(orphan.child, 'spawn')
  process.kill(keeper, 'SIGKILL')
  expect(await orphan.command.ended).toEqual({ code: null, signal: 'SIGKILL' })
  expect(orphan.command.stderr.text).toContain(`the container process-${name} has ended`)
})
