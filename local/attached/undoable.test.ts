import { spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runUndoable } from './undoable.ts'

function run(first: string[], second: string[], cwd = '.') {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-undo-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const log = join(folder, 'log')
  const held = runUndoable({ name: 'kill', words: first }, { name: 'start', words: second }, join(folder, cwd), log)
  return { ...held, output: () => readFileSync(log, 'utf8') }
}

test('passes the words as they are, and undoes only on request', async () => {
  const { done, undo, output } = run(['echo', `it's $(exit) "so"`], ['echo', '*'])
  await done
  expect(output()).toBe(`it's $(exit) "so"\n`)
  await undo()
  expect(output()).toMatch(/\n\*\n$/)
})

test('reports a command that fails, and still undoes it', async () => {
  const { done, undo } = run(['sh', '-c', 'echo no such node; exit 3'], ['sh', '-c', 'exit 4'])
  await expect(done).rejects.toThrow(/`kill`.*3.*no such node/)
  await expect(undo()).rejects.toThrow(/`start`.*4/)
})

test('does not try the first command if the shell of the second cannot be started', async () => {
  const { done, undo } = run(['true'], ['true'], 'missing')
  await expect(done).rejects.toThrow('the command `start` could not be started')
  await expect(undo()).resolves.toBeUndefined()
})

test('a command that finds processes by their arguments does not find the shell that undoes it', async () => {
  const { done, undo, output } = run(['sh', '-c', 'ps -ww -o args= -p $PPID', 'node-7'], ['true', 'node-7'])
  await done.finally(undo)
  expect(output()).toContain('/bin/sh')
  expect(output()).not.toContain('node-7')
})

test('undoes a command after its end, also when the runner dies while it runs', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-undo-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const program = `const { runUndoable } = await import(${JSON.stringify(`${import.meta.dirname}/undoable.ts`)})
    runUndoable({ words: ['sh', '-c', 'sleep 0.5; echo done'] }, { words: ['echo', 'undone'] }, '.', 'log')
    process.kill(process.pid, 'SIGKILL')`
  spawn(process.execPath, ['--input-type=module', '--eval', program], { cwd: folder, stdio: 'inherit' })
  await expect.poll(() => readFileSync(join(folder, 'log'), 'utf8'), { timeout: 20_000 }).toBe('done\nundone\n')
})
