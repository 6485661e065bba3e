import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runSetup, type SetupOptions } from './run.ts'

async function run(command: string[], options: Partial<SetupOptions> = {}) {
  const below = mkdtempSync(join(tmpdir(), 'trellis-setup-'))
  onTestFinished(() => rmSync(below, { recursive: true }))
  const made = runSetup({ commands: [command], inputs: {} }, { env: {}, nodes: [], below, ...options })
  return await made.finally(() => expect(readdirSync(below)).toEqual([]))
}
const sh = (script: string): string[] => ['sh', '-c', script]

test('a setup returns its files without waiting for a program that it left in the background', async () => {
  expect(await run(sh('sleep 600 & echo 1 > genesis'))).toEqual([
    { path: 'genesis', content: btoa('1\n'), isProgram: false },
  ])
})

test.each([
  [sh('echo no such module >&2; exit 2'), {}, 'ended with exit code 2: no such module'],
  [['./no-such-program'], {}, 'cannot be started'],
  [sh('sleep 600; :'), { commandTimeoutMs: 50 }, 'did not end within 0.05 s'],
])('%j with %j fails with "%s"', async (command, options, reason) => {
  await expect(run(command, options)).rejects.toThrow(reason)
})

test('an abort ends the setup with its reason', async () => {
  const stop = new AbortController()
  const made = run(sh('sleep 600; :'), { signal: stop.signal })
  stop.abort(new Error('interrupted'))
  await expect(made).rejects.toThrow('interrupted')
})

test.each([
  [{ c: {} }, 'names c, which is no node'],
  [{ a: { validator: 'A' } }, 'has no `validator` for b'],
  [{ a: { validator: 'A' }, b: { validator: ['B', 'A'] } }, 'gives two nodes the validator A'],
  [{ a: { id: 'two words' } }, 'nodes.a.id: expected'],
])('refuses the identities %j', async (given, reason) => {
  const nodes = ['a', 'b'].map(name => ({ name, peerId: name, validator: name, host: '', p2p: 1 }))
  const command = sh(`echo '${JSON.stringify({ nodes: given })}' > trellis-identities.json`)
  await expect(run(command, { nodes })).rejects.toThrow(reason)
})
