import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempDisposableSync, readdirSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { exclusively, LockBusy } from './exclusively.ts'

const folder = mkdtempDisposableSync(join(tmpdir(), 'lock-'))
const left = join(folder.path, 'left')
const lock = join(folder.path, 'lock')
beforeAll(() => {
  const dies = `await (await import(process.argv[1])).exclusively(process.argv[2], 0, () => process.exit(7))`
  expect(spawnSync(process.execPath, ['-e', dies, join(import.meta.dirname, 'exclusively.ts'), left]).status).toBe(7)
})
afterAll(() => folder.remove())

test('a file in the place of the lock is replaced', async () => {
  writeFileSync(lock, '')
  expect(await exclusively(lock, 0, async () => 'done')).toBe('done')
})

test('the lock of a dead process is taken without a wait, and then keeps others out', async () => {
  cpSync(left, lock, { recursive: true })
  await exclusively(lock, 0, () => expect(exclusively(lock, 0, async () => {})).rejects.toThrow(LockBusy))
  expect(readdirSync(folder.path)).toEqual(['left'])
})

test('the lock of an earlier process with the same pid is taken, as in a new container', async () => {
  const holder = join(lock, `${process.pid}-earlier`)
  const takenAt = new Date(performance.timeOrigin - 3_000)
  mkdirSync(lock)
  writeFileSync(holder, '')
  utimesSync(holder, takenAt, takenAt)
  expect(await exclusively(lock, 0, async () => 'done')).toBe('done')
})

test('only one of those that find the same dead holder gets the lock', async () => {
  for (let round = 0; round < 10; round++) {
    cpSync(left, lock, { recursive: true })
    const answers: string[] = []
    const allAnswered = Promise.withResolvers<void>()
    const answer = (text: string): void => void (answers.push(text) === 8 && allAnswered.resolve())
    const hold = (): Promise<void> => {
      answer('holds')
      return allAnswered.promise
    }
    const tries = []
    for (let index = 0; index < 8; index++) {
      tries.push(exclusively(lock, 0, hold).catch(error => answer(error.name)))
      await nextTurn()
    }
    await Promise.all(tries)
    expect(answers.filter(text => text !== 'LockBusy')).toEqual(['holds'])
  }
})
