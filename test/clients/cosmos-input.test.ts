// Programs that are no Cosmos SDK chain, and a genesis that the chain rejects.
// @module-tag full
import { afterAll, describe, expect, test } from 'vitest'
import { commandLine } from '../local/command-line.ts'
import { exampled, testnetYaml } from './cosmos.ts'
import { processesOf } from './testnet.ts'

const program = await exampled()
const cli = commandLine()
afterAll(() => cli.remove())

async function expectRefusal(spec: { cosmos?: object; client?: object }, ...words: string[]): Promise<void> {
  const groups = [{ name: 'validator', role: 'validator', client: spec.client }]
  const file = cli.file('testnet.yaml', testnetYaml('bad', { chain: { cosmos: spec.cosmos }, groups }))
  const { code, stderr } = await cli.run('up', file, '--detach')
  for (const word of words) expect(stderr.replaceAll(/\s+/g, ' ')).toContain(word)
  expect(code).not.toBe(0)
  expect(processesOf(cli.home)).toEqual([])
}

const NO_CHAIN = ['does not work as the program of a Cosmos SDK chain', '`client.command`']

test.each([
  ['does nothing', 'true', 'wrote no config/genesis.json'],
  ['does not know the arguments', 'ls', 'ended with exit code 2'],
])('names a program that %s', (_, command, why) => expectRefusal({ client: { command } }, why, ...NO_CHAIN))

test('names a library that the program lacks', async () => {
  const script = '#!/bin/sh\necho "error while loading shared libraries: libvm.so" >&2\nexit 127'
  await cli.shell(`chmod +x ${cli.file('linked', script)}`).ended
  await expectRefusal({ client: { command: './linked' } }, 'libvm.so', 'LD_LIBRARY_PATH')
})

test('ends a program that takes `init` for a start', async () => {
  await cli.shell(`chmod +x ${cli.file('daemon', '#!/bin/sh\nwhile sleep 1; do :; done')}`).ended
  await expectRefusal({ client: { command: './daemon' } }, 'did not end within 10 s', ...NO_CHAIN)
})

test.skipIf(!program)('names `stake` when a unit of power needs more tokens', () =>
  expectRefusal({ cosmos: { stake: '1' } }, 'raise `spec.chain.cosmos.stake`'),
)

describe.skipIf(!program)('an app_state', () => {
  const withState = (app_state: object) => ({ cosmos: { genesis: { app_state } } })

  test('that the program rejects is named with its words', () =>
    expectRefusal(
      withState({ slashing: { params: { signed_blocks_windw: '10' } } }),
      'exampled rejects the genesis',
      'signed_blocks_windw',
      'correct `spec.chain.cosmos.genesis`',
    ))

  test('with a module that the program lacks is refused, because the program would ignore it', () =>
    expectRefusal(withState({ slashin: {} }), 'app_state.slashin is not in', 'did you mean `slashing`?'))

  test('on which only the start fails is named with its panic', () =>
    expectRefusal(
      withState({ distribution: { fee_pool: { community_pool: [{ denom: 'stake', amount: '5' }] } } }),
      'distribution module balance does not match',
    ))
})
