import { tmpdir } from 'node:os'
import { expect, test } from 'vitest'
import { thisProcess } from '../../runtime/node-process.ts'
import { commandRunner, lineRunner } from './exec-commands.ts'

const config = { client: { env: {} }, dataDir: tmpdir() }
const place = { node: thisProcess, config }
const sh = (script: string): string[] => ['sh', '-c', script]

test('the error of a command does not repeat the password in a URL', async () => {
  await expect(commandRunner(place)(['false', 'http://me:hunter2@node'])).rejects.toThrow('http://me:(redacted)@node')
})

test('a command answers with its standard output', async () => {
  expect(await commandRunner(place)(sh('cat; echo noise >&2; echo answer'))).toBe('answer\n')
})

test('a command has the HOME of the client, where tools look for its cookie', async () => {
  expect(await commandRunner(place)(sh('echo "$HOME"'))).toBe(`${config.dataDir}\n`)
})

test.each([
  [sh('echo no state >&2; exit 3'), 'ended with exit code 3: no state'],
  [['./no-such-program'], 'ENOENT'],
  [['yes'], 'yes printed more than 16777216 characters'],
])('%j fails with "%s"', async (words, reason) => {
  await expect(commandRunner(place)(words)).rejects.toThrow(reason)
})

test('a command that keeps running answers each line, and is started again after it has ended', async () => {
  const ask = lineRunner(place, sh('read a; echo "1 $a"; read b; [ "$b" = last ] && echo "2 $b"'))
  expect(await ask('first')).toBe('1 first')
  await expect(ask('unknown')).rejects.toThrow('ended with exit code 1')
  expect(await Promise.all([ask('again'), ask('last')])).toEqual(['1 again', '2 last'])
})
