import { expect, test } from 'vitest'
import { parseDocuments } from '../../api/parsing/parse.ts'
import { presetFiles } from '../../api/testnet/protocols.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { testnetText } from '../../test/fixtures/api/testnet-cases.ts'
import { plannedFacts } from '../../testnet/experiments/facts.ts'
import { testnetKindIn } from '../presets.ts'
import { clientFixes } from './client-fixes.ts'
import { fittingFixes, nodeMistake } from './testnet-rows.ts'

/** Returns a testnet with a group for each client. */
function testnetOf(chain: object, ...clients: unknown[]): Testnet {
  const groups = clients.map((client, index) => ({ name: `g${index}`, role: 'validator', count: 1, client }))
  const [document] = parseDocuments(testnetText({ chain, groups }), 'net.yaml', [testnetKindIn('net.yaml')])
  return document?.value ?? expect.unreachable('the text has no Testnet')
}

const exec = { protocol: 'exec' }
const cometbft = { protocol: 'cometbft' }
const scripted = { exec: { command: ['chaind'], status: ['status'], submit: ['send'] } }
const standard = { exec: { command: ['chaind'], api: 'ethereum' } }

test.each<[string, Testnet]>([
  ['the built-in node', testnetOf({}, undefined)],
  ['an execution client', testnetOf({ execution: 'geth' }, undefined)],
  ['cometbft', testnetOf(cometbft, undefined)],
  ['btcd', testnetOf({ protocol: 'bitcoin' }, undefined)],
  ...presetFiles.map((name): [string, Testnet] => [name, testnetOf({}, name)]),
])('the advice for %s names nothing that only a preset has written', (_, testnet) => {
  const fixes = clientFixes(testnet.spec)
  const advice = [
    nodeMistake('g0-0 has ended', fixes).fix,
    ...Object.values(fixes),
    ...Object.values(fittingFixes(plannedFacts(testnet), fixes)),
  ]
  expect(advice.join('\n')).not.toMatch(/client\.exec`|exec\.(submit|lookup|read|status|produce)|notReady|\{peers\}/)
})

test('the advice for the built-in node names no field of a client', () => {
  expect(Object.values(clientFixes(testnetOf({}, undefined).spec)).join('\n')).not.toMatch(/exec\.|client\./)
})

test.each<[string, Testnet, object]>([
  [
    'its own commands',
    testnetOf(exec, scripted),
    {
      node: 'correct `client.exec` (docs/guides/own-client.md)',
      submit: expect.stringContaining('`exec.submit`'),
      loading: expect.stringContaining('`exec.status`'),
      hasOwnCommand: true,
    },
  ],
  [
    'a standard API',
    testnetOf(exec, standard),
    {
      node: expect.stringContaining('`client.exec`'),
      submit: expect.not.stringContaining('exec'),
      lookups: expect.not.stringContaining('exec'),
      reads: expect.not.stringContaining('exec'),
      loading: expect.stringContaining('`api.notReady`'),
    },
  ],
  [
    'a changed preset',
    testnetOf(cometbft, { command: './chaind', args: ['--fast'] }),
    { node: 'see the logs of the nodes, and check `client.command`, `client.args`', hasOwnCommand: false },
  ],
  [
    'a preset file with another way to send',
    testnetOf({}, { preset: 'etcd', exec: { submit: ['send', '{key}', '{value}'] } }),
    { submit: expect.stringContaining('`exec.submit`'), reads: expect.not.stringContaining('exec') },
  ],
  [
    'different groups',
    testnetOf(cometbft, undefined, { exec: { command: ['chaind'] } }),
    { node: expect.stringMatching(/^for g0, see the logs .*; for g1, correct `client.exec`/) },
  ],
])('the advice for a file with %s names what that file has', (_, testnet, expected) => {
  expect(clientFixes(testnet.spec)).toMatchObject(expected)
})
