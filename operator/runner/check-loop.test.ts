import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, onTestFinished, test } from 'vitest'
import { checkLoop, readCheckLoop } from './check-loop.ts'

test('a real shell reports each try with its exit code, its output and its timeout', { timeout: 60_000 }, async () => {
  const HOME = mkdtempSync(join(tmpdir(), 'trellis-check-'))
  const script = `echo >> ~/count; case $(($(wc -l < ~/count))) in
    1) echo quiet;; 2) printf 'end 2 0\\nstale' >&2; exit 3;; 3) echo waiting; exec sleep 600;; 4) kill -9 $$;; *) exec nothing;; esac`
  const [program = '', ...args] = checkLoop({ command: ['sh', '-c', script], timeoutMs: 1_500 }, 100)
  const shell = spawn(program, args, { env: { ...process.env, HOME }, detached: true })
  onTestFinished(() => {
    process.kill(-shell.pid!, 'SIGKILL')
    rmSync(HOME, { recursive: true, maxRetries: 3 })
  })
  let log = ''
  createInterface(shell.stdout).on('line', line => {
    log += `${new Date().toISOString().replace('Z', '123456Z')} ${line}\n`
  })
  await expect.poll(() => readCheckLoop(log).tries.length, { timeout: 50_000 }).toBeGreaterThan(4)
  const { tries } = readCheckLoop(log)
  expect(tries.slice(0, 5).map(({ number, exitCode, output }) => [number, exitCode, output])).toEqual([
    [1, 0, ''],
    [2, 3, 'end 2 0\nstale'],
    [3, undefined, 'waiting'],
    [4, 137, ''],
    [5, 127, expect.stringContaining('not found')],
  ])
  expect(tries[2]!.to).toBeGreaterThan(tries[2]!.from)
  expect(readCheckLoop(log.slice(0, log.indexOf('| waiting')))).toMatchObject({ tries: [{}, {}], isBusy: true })
})
