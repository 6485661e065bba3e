import { expect, test } from 'vitest'
import { testnetText } from '../../../test/fixtures/api/testnet-cases.ts'
import { checkPlain } from '../../parsing/parse.ts'
import { testnetKind } from '../testnet.ts'

const every = (blocks: number) => ({ files: { 'config/app.toml': { 'state-sync': { 'snapshot-interval': blocks } } } })

test.each([
  ['the built-in application', 'cometbft', {}, 100, undefined],
  ['a join before its first snapshot', 'cometbft', {}, 99, 'at height 100'],
  ['an application without snapshots', 'cometbft', { args: ['--proxy_app=persistent_kvstore'] }, 100, 'no snapshots'],
  ['a release without that application', 'cometbft', { version: 'v0.34.11' }, 100, 'no built-in application'],
  ['an application of the file', 'cometbft', { args: ['--proxy_app', 'tcp://{host}:26658'] }, 5, undefined],
  ['the interval of the preset', 'cosmos', {}, 19, 'at height 20'],
  ['an interval of the file', 'cosmos', every(5), 5, undefined],
  ['snapshots that are turned off', 'cosmos', every(0), 50, 'no node takes snapshots'],
])('a state sync with %s', (_, protocol, client, height, refusal) => {
  const groups = [
    { name: 'validator', role: 'validator', client },
    { name: 'late', role: 'full', client, sync: 'snapshot', joins: { height } },
  ]
  const checked = checkPlain(testnetKind, JSON.parse(testnetText({ chain: { protocol }, groups })))
  const [first] = 'violations' in checked ? checked.violations : []
  expect(first?.message).toEqual(refusal && expect.stringContaining(refusal))
})
