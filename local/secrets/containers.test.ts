import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { ComposeModel } from '../containers/compose/model.ts'
import { secretsOfProject } from './containers.ts'

test('a Compose project has the secrets of its variables, commands, mounts, configs and secrets', () => {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const files = {
    'node/config/genesis.json': '{ "validator": "PublicKey1" }',
    'node/config/signer.json': '{ "public": "PublicKey1", "a": "Mounted1x" }',
    'node/start.sh': 'echo InScript1',
    'node/testnet.yaml': 'apiVersion: trellis.dev/v1alpha1\nkind: Testnet\nmetadata: { name: Ours1234 }\n',
    'node/runs/1/verdict.json': '{ "reason": "a sentence of every report" }',
    config: 'a = "Config1x"',
    secret: 'swordfish',
  }
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
  const node = {
    command: ['--password', 'hunter2', '--colour', 'Interpolated1'],
    environment: { COLOUR: 'c0ffee12c0ffee34', MONIKER: 'node0', UNSET: null },
    volumes: [{ type: 'bind', source: join(folder, 'node'), target: '/node' }],
  }
  const model = {
    name: 'p',
    services: { node },
    configs: { a: { file: join(folder, 'config') }, b: { content: 'Inline1x' } },
    secrets: { a: { file: join(folder, 'secret') }, b: { environment: 'B' } },
  } as ComposeModel
  const env = { A: 'Interpolated1', B: 'opensesame', C: 'NotInProject1' }
  expect(new Set(secretsOfProject(model, env, path => path.endsWith('genesis.json')))).toEqual(
    new Set([
      'hunter2',
      'Interpolated1',
      'c0ffee12c0ffee34',
      'Mounted1x',
      'Config1x',
      'Inline1x',
      'swordfish',
      'opensesame',
    ]),
  )
})
