import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { checkShipped } from '../api/check/clients/scripts.ts'
import { testnetKind } from '../api/check/testnet.ts'
import { checkPlain } from '../api/parsing/parse.ts'
import type { ShippedScript } from '../api/testnet/scripts.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { readTestnetFile } from './documents.ts'
import { withScripts } from './scripts.ts'

/** Returns the scripts of a Testnet in the folder `net` of a project with these files. */
function shipped(
  command: readonly string[],
  files: Readonly<Record<string, string>>,
  scripts?: object[],
): ShippedScript[] {
  const root = mkdtempSync(join(tmpdir(), 'trellis-scripts-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const groups = [{ name: 'm', role: 'miner', client: { exec: { command, status: ['true'] } } }]
  const spec = { chain: { protocol: 'exec' }, groups, scripts }
  const testnet = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'net' }, spec }
  for (const [path, text] of Object.entries({ ...files, 'net/net.yaml': JSON.stringify(testnet) })) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
    if (path.endsWith('.sh')) chmodSync(join(root, path), 0o755)
  }
  const file = join(root, 'net/net.yaml')
  return (withScripts(readTestnetFile(file, undefined), file).spec as Testnet['spec']).scripts ?? []
}

test('ships what commands name and what that imports, with its executable bit, and nothing else', () => {
  const files = {
    'net/run.sh': '#!/bin/sh',
    'net/a.mjs': "import '../lib/b.mjs'; require('./c'); import x from 'viem'",
    'lib/b.mjs': "import '../net/a.mjs'; new URL('./d.json', import.meta.url); new URL('./', import.meta.url)",
    'lib/d.json': '{}',
    'lib/other.txt': '',
    'net/c.js': '',
  }
  const scripts = shipped(['./run.sh', './a.mjs', './not-yet-made'], files)
  expect(scripts.map(({ path }) => path)).toEqual(['./run.sh', './a.mjs', '../lib/b.mjs', '../lib/d.json', './c.js'])
  expect(scripts[0]).toEqual({ path: './run.sh', executable: true, text: '#!/bin/sh' })
  expect(scripts[1]).not.toHaveProperty('executable')
})

test('ships a listed folder without hidden files and packages, and keeps a text that is written', () => {
  const files = { 'net/py/a.py': 'a', 'net/py/.env': 'secret', 'net/py/node_modules/x/i.js': '' }
  expect(shipped(['./gone.sh'], files, [{ path: './gone.sh', text: 'b' }, { path: './py' }])).toEqual([
    { path: './gone.sh', text: 'b' },
    { path: './py/a.py', text: 'a' },
  ])
})

test.each([
  [{}, /build\/chaind cannot be sent to a cluster: .* does not exist/],
  [{ 'net/build/chaind': 'x'.repeat(200_001) }, /has 200001 bytes, and all scripts together may have 200000/],
  [{ 'net/build/chaind': '\x7fELF\0' }, /is not a text/],
])('refuses a program that is missing, too large or binary (%#)', (files, message) => {
  expect(() => shipped(['build/chaind'], files)).toThrow(message)
})

test('the exec example lacks its scripts as it is written, and is complete with them', () => {
  const file = 'examples/clients/exec.yaml'
  const document = readTestnetFile(file, undefined)
  expect(checkShipped(document.testnet.spec)[0]).toMatchObject({
    message: 'names ./exec/chain.mjs, which is not in `spec.scripts`',
  })
  const { apiVersion, kind } = document.testnet
  const { value } = checkPlain(testnetKind, { apiVersion, kind, ...withScripts(document, file) }) as { value: Testnet }
  expect(checkShipped(value.spec)).toEqual([])
})
