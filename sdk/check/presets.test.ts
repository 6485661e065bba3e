import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { presetRows } from './presets.ts'

// An old release takes minutes to build, so a script prints its line.
test.each([
  ['echo geth version 1.16.9-stable-95665d57', 'without', /geth is v1\.16\.9, .* lacks `testing_buildBlockV1`/],
  ['echo geth version 1.17.1-stable', 'ok', /geth$/],
  ['echo geth version 1.17.11-stable', 'ok', /geth$/],
  ['exit 1', 'without', /geth --version` failed/],
])('a program in PATH that runs `%s` has the state %s', (line, state, found) => {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-presets-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'geth'), `#!/bin/sh\n${line}\n`, { mode: 0o755 })
  const row = presetRows({ PATH: folder }, undefined).find(({ name }) => name === 'geth')
  expect(row).toMatchObject({ state, found: expect.stringMatching(found) })
})
