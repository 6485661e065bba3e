import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { projectFiles } from './project-files.ts'
import { SecretPlaces } from './secret-places.ts'

const KEY = '17'.repeat(32)
const stored = { fromEnv: 'NET_PAYER', envFile: '.env.trellis' }

test.each([
  ['in the .env of the project', { '.env': `PK=0x${KEY}` }, {}, { fromEnv: 'PK' }],
  ['in another file of variables', { 'node.env': `PK="${KEY}"` }, {}, { fromEnv: 'PK', envFile: '../app/node.env' }],
  [
    'in such a file, and exported',
    { 'node.env': `PK=${KEY}` },
    { PK: KEY },
    { fromEnv: 'PK', envFile: '../app/node.env' },
  ],
  ['all of a file', { 'faucet.key': `${KEY}\n` }, {}, { fromFile: '../app/faucet.key' }],
  ['in the environment', {}, { PK: KEY }, { fromEnv: 'PK' }],
  ['within a script', { 'start.sh': `run --key ${KEY}` }, {}, stored],
  ['in a variable that the environment hides', { '.env': `PK=${KEY}` }, { PK: 'other' }, stored],
])('refers to a key that is %s', (_, files, env, reference) => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'trellis-places-'))
  const home = join(root.path, 'app')
  mkdirSync(home)
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text)
  const places = new SecretPlaces(join(root.path, 'tests'), env, { files: [join(home, 'compose.yaml')] })
  expect(places.referenceTo(KEY, 'net payer', projectFiles({ name: 'p', services: {} }, home))).toEqual(reference)
  expect(places.secretsText?.includes(KEY) ?? false).toBe(reference === stored)
})
