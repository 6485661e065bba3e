import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { damagedStore, type StoreError, storeErrorOf } from '../node/store/store-error.ts'
import { restartAdvice } from './advice.ts'

const inAFolder = (code: string, message: string): StoreError => {
  const error = storeErrorOf('/data', Object.assign(new Error(message), { code }))
  if (error === undefined) throw new Error(`${code} is not understood`)
  return error
}

test.each([
  ['damaged', damagedStore('/data', 'bad magic number'), '`trellis restart net miner-0 --wipe` deletes its data'],
  ['full', inAFolder('LEVEL_IO_ERROR', 'IO error: /data/1.log: No space left on device'), 'miner-0` starts it again'],
  ['unwritable', inAFolder('EROFS', 'EROFS: read-only file system'), 'miner-0` starts it again'],
] as const)('a node whose store is %s is brought back by a command that helps', (code, error, advice) => {
  expect(error.code).toBe(code)
  expect(restartAdvice('net', 'miner-0', error.message)).toContain(advice)
})

test('no message advises `trellis down` without saying that it deletes the data', () => {
  const root = join(import.meta.dirname, '..')
  const files = ['local', 'cli', 'sdk', 'tui'].flatMap(folder =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map(name => join(root, folder, name)),
  )
  const lines = files
    .filter(file => file.endsWith('.ts') && !file.endsWith('.test.ts'))
    .flatMap(file => readFileSync(file, 'utf8').split('\n'))
    .filter(line => /`trellis down|command\(`down/.test(line) && !/^\s*(\/\/|\/?\*)/.test(line))
  expect(lines.length).toBeGreaterThan(3)
  expect(lines.filter(line => !/delete|--keep-data|was ended by|runs until/.test(line))).toEqual([])
})
