import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { withNode } from './node-command.ts'

const own = process.execPath
const some = { PATH: dirname(own) }
const none = { PATH: '/nowhere' }

test.each([
  [['{node}', 'a'], some, [own, 'a']],
  [['node', 'a'], some, ['node', 'a']],
  [['node', 'a'], none, [own, 'a']],
  [['/x/a.mjs', 'b'], some, ['node', '/x/a.mjs', 'b']],
  [['/x/a.mjs', 'b'], none, [own, '/x/a.mjs', 'b']],
  [['/x/a.ts', 'b'], none, [own, '/x/a.ts', 'b']],
  [['ganache.js'], none, ['ganache.js']],
  [['geth'], none, ['geth']],
])('%j with %j runs as %j', (command, env, expected) => expect(withNode(command, env)).toEqual(expected))

test.each([
  ['console.log(1)', ['node']],
  ['#!/usr/bin/env -S node --no-warnings\nconsole.log(1)', []],
])('the executable script %j runs with %j', (text, interpreter) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'trellis-script-'))
  const script = join(folder.path, 'chain.mjs')
  writeFileSync(script, text, { mode: 0o755 })
  expect(withNode([script], some)).toEqual([...interpreter, script])
})
