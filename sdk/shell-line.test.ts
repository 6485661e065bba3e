import { expect, test } from 'vitest'
import { shellLine } from '../foundation/text/command-line.ts'
import { runShellLine } from './shell-line.ts'

test('the error of a command that crashed quotes its message, not the end of its stack', async () => {
  const line = shellLine(process.execPath, '--eval', 'throw new Error(["no", "such", "machine"].join(" "))')
  const options = { env: process.env, signal: new AbortController().signal, onLine: () => {} }
  await expect(runShellLine(line, options)).rejects.toThrow(/Error: no such machine\nNode\.js v/)
})
