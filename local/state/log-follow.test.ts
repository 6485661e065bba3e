import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, closeSync, copyFileSync, openSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { temporaryRoot } from '../../test/local/testnet-folder.ts'
import { boundLog } from './log-file.ts'
import { endOfLog, LogFollower, readLogUpTo } from './log-follow.ts'

let temporary: ReturnType<typeof temporaryRoot>
let path: string
beforeEach(() => {
  temporary = temporaryRoot()
  path = join(temporary.root, 'node.log')
})
afterEach(() => temporary.remove())

function writeAndRotate(text: string): void {
  appendFileSync(path, text)
  boundLog(path, 1)
}

test('a follower gets the lines that were rotated before it saw them, also if the file has grown again', () => {
  appendFileSync(path, 'one\n')
  const follower = new LogFollower(endOfLog(path))
  writeAndRotate('two\nthr')
  appendFileSync(path, 'ee\nfour\nfive\n')
  const pieces = [follower.read(), follower.read()]
  expect(pieces).toEqual(['two\n', 'three\nfour\nfive\n'].map(text => ({ text, isAfterGap: false })))
})

test('a follower that has missed a whole copy reports the gap', () => {
  appendFileSync(path, 'one\n')
  const follower = new LogFollower(endOfLog(path))
  for (const text of ['two\n', 'three\n']) writeAndRotate(text)
  appendFileSync(path, 'four\n')
  expect([follower.read(), follower.read()]).toEqual([
    { text: '', isAfterGap: true },
    { text: 'four\n', isAfterGap: false },
  ])
})

test('a reader gets each line once, whatever step of a rotation comes between', () => {
  appendFileSync(path, 'one\n')
  const end = endOfLog(path)
  copyFileSync(path, `${path}.1`)
  expect(readLogUpTo(end)).toEqual([{ text: 'one\n', isAfterGap: false }])
  writeAndRotate('two\n')
  appendFileSync(path, 'three\n')
  expect(readLogUpTo(end)).toEqual([{ text: 'one\n', isAfterGap: false }])
  expect(readLogUpTo(endOfLog(path))).toEqual([{ text: 'one\ntwo\nthree\n', isAfterGap: false }])
})

test('while a process writes and rotates as fast as it can, lines are missing only at a reported gap', async () => {
  const rotation = join(import.meta.dirname, '../../runtime/observe/log-rotation.ts')
  const script = `import { boundLog } from ${JSON.stringify(rotation)}
    for (let line = 1; line <= 60_000; line++) {
      process.stdout.write(line + '\\n')
      boundLog(${JSON.stringify(path)}, 20_000)
    }`
  appendFileSync(path, '0\n')
  const follower = new LogFollower(endOfLog(path))
  const output = openSync(path, 'a')
  const writer = spawn(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', output, 'inherit'],
  })
  closeSync(output)
  const exited = once(writer, 'exit')
  let last = 0
  let mayJump = false
  const jumps: string[] = []
  for (let idleReads = 0; idleReads < 3; idleReads += Number(writer.exitCode !== null)) {
    const { text, isAfterGap } = follower.read()
    mayJump ||= isAfterGap
    for (const line of text.split('\n').slice(0, -1)) {
      if (mayJump ? Number(line) <= last : Number(line) !== last + 1) jumps.push(`${last} ${line}`)
      last = Number(line)
      mayJump = false
    }
    await new Promise(setImmediate)
  }
  expect([await exited, jumps, last]).toEqual([[0, null], [], 60_000])
})
