// A Cosmos SDK chain of which Trellis knows only the program.
// @module-tag judging
// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { commandLine } from '../local/command-line.ts'
import {
  type ChainEnvironment,
  exampled,
  experimentFile,
  getJson,
  jsonOf,
  runExperiment,
  testnetYaml,
} from './cosmos.ts'
import { processesOf } from './testnet.ts'

const program = await exampled()

describe.skipIf(!program)('a chain with its own prefix, denomination and fee', () => {
  const cli = commandLine()
  beforeAll(async () => {
    // Like many programs, it has `gentx` at the top.
    const script = `#!/bin/sh
export EXAMPLED_PREFIX=mine EXAMPLED_DENOM=umine EXAMPLED_GAS_PRICE=0.5umine
[ "$1" = genesis ] && echo 'Error: unknown command "genesis" for "mined"' >&2 && exit 1
[ "$1" = gentx ] && set -- genesis "$@"
exec ${program} "$@"`
    await cli.shell(`chmod +x ${cli.file('mined', script)}`).ended
    const groups = [{ name: 'validator', role: 'validator', count: 2, client: { command: './mined' } }]
    await cli.up(testnetYaml('mine', { chain: { blockInterval: '500ms' }, groups }))
  })
  afterAll(() => cli.remove())

  test('heals after halves, and the transfers of both sides succeed', async () => {
    const faults = [{ name: 'cut', duration: '6s', partition: { shape: 'halves' } }]
    const run = await runExperiment(
      cli,
      experimentFile(cli, 'mine', { faults, heal: { within: '90s', lostTransactions: 0 } }),
    )
    expect(run.result, run.reason).toBe('passed')
    for (const id of ['canaries', 'state', 'history'] as const) expect(run.finding(id)).toMatchObject({ passed: true })
  })

  test('has funded the accounts that `env` prints', async () => {
    const { chainId, parameters, endpoints, accounts } = await jsonOf<ChainEnvironment>(cli, 'env', 'mine')
    expect({ chainId, ...parameters }).toMatchObject({ chainId: 'mine', prefix: 'mine', denom: 'umine' })
    expect(Object.keys(endpoints)).toEqual(expect.arrayContaining(['rpc', 'websocket', 'grpc', 'rest', 'metrics']))
    const { address, mnemonic, hdPath } = accounts.at(-1)!
    expect(await getJson(`${endpoints.rest}/cosmos/bank/v1beta1/balances/${address}`)).toMatchObject({
      balances: [{ denom: 'umine', amount: '1000000000000000' }],
    })
    const recover = `./mined keys add me --recover --hd-path "${hdPath}" --keyring-backend test --home keys`
    expect((await cli.shell(`echo ${mnemonic} | ${recover}`).ended).stdout).toContain(address)
  })

  test('leaves no process', async () => {
    expect(await cli.run('down', 'mine')).toMatchObject({ code: 0 })
    expect(processesOf(cli.home)).toEqual([])
  })
})
