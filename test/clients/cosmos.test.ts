// Cosmos SDK chains of which Trellis knows only the program.
// @module-tag full
// @module-tag judging
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import type { BlockView } from '../../runtime/http/view.ts'
import { exampleOf } from '../guide-examples.ts'
import { type CommandLine, commandLine } from '../local/command-line.ts'
import { envOf, expectLoad, getJson, patiently, sidecarUrl } from './application.ts'
import { exampled, testnetYaml } from './cosmos.ts'
import { expectVerdict, faultOn, injectFaults, runExperiment } from './experiment.ts'
import { countLoad } from './testnet.ts'

const program = await exampled()
const guide = exampleOf('docs/guides/presets/cosmos.md')
const blockInterval = '500ms'
const load = { rate: 20, accounts: 4 }
const statusOf = (cli: CommandLine, node: string) => getJson(`${sidecarUrl(cli, node)}/status`)

async function up(spec: Parameters<typeof testnetYaml>[1]): Promise<CommandLine> {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  await cli.up(testnetYaml('net', spec))
  return cli
}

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
    await cli.up(guide.smallTestnet([{ count: 2, client: { command: './mined' } }]))
  })
  afterAll(() => cli.remove())

  test('heals after halves, and the transfers of both sides succeed', async () => {
    const { faults } = guide.shortExperiment('5s')
    const heal = { within: '90s', lostTransactions: 0 }
    const { passed, finding } = await expectVerdict(cli, 'passed', { faults, heal })
    expect(passed).toMatchObject({ transactions: true, reads: true, lookups: true, state: true, history: true })
    expect(finding('answers')).toMatchObject({ passed: true, evidence: [] })
    expect(finding('results').value).toContain('fits `data_hash`, `last_results_hash`')
  })

  test('has funded the accounts that `env` prints', async () => {
    const { chainId, parameters, endpoints, accounts } = await envOf(cli)
    expect({ chainId, ...parameters }).toMatchObject({ chainId: 'net', prefix: 'mine', denom: 'umine' })
    expect(Object.keys(endpoints)).toEqual(['rpc', 'websocket', 'metrics', 'grpc', 'rest', 'trellis'])
    const { address, mnemonic, hdPath } = accounts.at(-1)!
    expect(await getJson(`${endpoints.rest}/cosmos/bank/v1beta1/balances/${address}`)).toMatchObject({
      balances: [{ denom: 'umine', amount: '1000000000000000' }],
    })
    const recover = `./mined keys add me --recover --hd-path "${hdPath}" --keyring-backend test --home keys`
    expect((await cli.shell(`echo ${mnemonic} | ${recover}`).ended).stdout).toContain(address)
  })

  test('shows `init` its funded account and its validator', async () => {
    const { endpoints, accounts } = await envOf(cli)
    const { stdout, stderr } = await cli.run('init', 'found', '--from', endpoints.rpc!)
    expect(stdout, stderr).toContain(`- { address: ${accounts[0]!.address}, privateKey: `)
    expect(stdout).toContain('role: validator # found')
    const planned = await cli.run('plan', 'found/testnet.yaml')
    expect(planned.code, planned.stderr).toBe(0)
  })

  test('is checked with transfers between the given accounts when Trellis only attaches to it', async () => {
    const { endpoints, accounts: all } = await envOf(cli)
    const accounts = all.slice(0, 3).map(({ address, privateKey }) => ({ address, privateKey }))
    const nodes = [{ name: 'theirs', url: endpoints.rpc }]
    const groups = [{ name: 'validator', role: 'validator', nodes, client: { exec: { api: 'cometbft', accounts } } }]
    const funds = async () => {
      const urls = accounts.map(({ address }) => `${endpoints.rest}/cosmos/bank/v1beta1/balances/${address}`)
      const answers = await Promise.all(urls.map(url => getJson<{ balances: [{ amount: string }] }>(url)))
      return answers.reduce((sum, { balances }) => sum + Number(balances[0].amount), 0)
    }
    const before = await funds()
    const other = await up({ chain: { protocol: undefined }, groups, load: { rate: 4, limit: { fees: '3050000' } } })
    const { passed, record } = await expectVerdict(other, 'passed', { faults: [], heal: { observe: '12s' } })
    expect(record.workload!.stopped?.reason).toContain('spec.load.limit.fees')
    // Each transfer pays 100,000.
    expect(before - (await funds())).toBe(3_000_000)
    expect(passed).toMatchObject({ transactions: true, reads: true, lookups: true })
  })

  test("reports a validator's new weight after its operator has delegated, as docs/guides/presets/cosmos.md does", async () => {
    const { chainId, parameters, endpoints } = await envOf(cli)
    const keys = `--home ${parameters.nodeHome} --keyring-backend test`
    const send = `--chain-id ${chainId} --node ${endpoints.rpc} --gas-prices 0.5umine --yes`
    const validator = `$(./mined keys show validator-1 --bech val --address ${keys})`
    const delegate = `./mined tx staking delegate ${validator} 50000000umine --from validator-0 ${keys} ${send}`
    const { stdout, stderr } = await cli.shell(`${delegate} -o json`).ended
    expect(stdout, stderr).toContain('"code":0')
    const query = `${endpoints.rest}/cosmos/tx/v1beta1/txs/${JSON.parse(stdout).txhash}`
    const { tx_response } = await vi.waitFor(() => getJson<{ tx_response: object }>(query), patiently)
    expect(tx_response).toMatchObject({ code: 0, raw_log: '' })
    const weights = async () =>
      (await statusOf(cli, 'validator-1')).validators!.members.map(({ weight }) => weight).sort()
    await expect.poll(weights, patiently).toEqual([100, 150])
  })
})

describe.skipIf(!program)('a validator and another node', () => {
  const validator = { name: 'validator', role: 'validator' }

  test('count transfers that fail in their blocks as failed, and in no block', async () => {
    const cosmos = { genesis: { app_state: { bank: { params: { default_send_enabled: false } } } } }
    const cli = await up({
      chain: { blockInterval, cosmos },
      groups: [validator, { name: 'load', role: 'load' }],
      load,
    })
    const url = sidecarUrl(cli, 'load-0')
    await expect.poll(() => countLoad(url, 'result="failed"'), patiently).toBeGreaterThan(20)
    expect(await countLoad(url)).toBe(0)
    const faults = [faultOn('load-0', 'wipe', { duration: '2s', kill: { wipe: true } })]
    const { finding } = await runExperiment(cli, { faults, heal: { within: '60s' } })
    expect(finding('transactions')).toMatchObject({ passed: null, cause: 'untested' })
    expect(finding('transactions').value).toMatch(/all transactions failed in their blocks: code \d+/)
    const { blocks } = await getJson<{ blocks: BlockView[] }>(`${url}/v1/blocks?from=1&limit=10`)
    expect(blocks.map(({ transactionCount }) => transactionCount)).toEqual(Array(10).fill(0))
  })

  test('go on with a load that pays in another denomination, after a full pool and after a wipe', async () => {
    const client = { files: { 'config/config.toml': { mempool: { size: 40 } } } }
    const chain = { blockInterval, cosmos: { gasPrice: '0.025ufee' } }
    const cli = await up({ chain, groups: [validator, { name: 'load', role: 'load', client }], load })
    const url = sidecarUrl(cli, 'load-0')
    const { endpoints } = await envOf(cli)
    const senders = async (): Promise<number> => {
      const results = await (await fetch(`${endpoints.rpc}/block_results`)).text()
      return new Set(results.match(/(?<="key":"acc_seq","value":")\w+/g)).size
    }
    const expectTransfers = async (): Promise<void> => {
      await expectLoad(url, (await countLoad(url)) + 60)
      await expect.poll(senders, patiently).toBe(load.accounts)
      expect(await countLoad(url, 'result="failed"')).toBe(0)
    }
    // The pool is full soon after a cut, so the node refuses transfers of every account.
    await injectFaults(cli, faultOn('load-0', 'cut', { partition: { shape: 'isolate' } }))
    await expectTransfers()
    // The node then first knows only old sequences.
    expect(await cli.run('restart', 'net', 'load-0', '--wipe')).toMatchObject({ code: 0 })
    await expectTransfers()
  })

  test('say that one of them computes another state, also when it syncs again', async () => {
    const drifting = { name: 'drifting', role: 'full', client: { env: { EXAMPLED_DRIFT_HEIGHT: '12' } } }
    const cli = await up({ chain: { blockInterval }, groups: [validator, drifting] })
    const expectProblem = () =>
      expect
        .poll(() => statusOf(cli, 'drifting-0'), patiently)
        .toMatchObject({ head: { height: 12 }, problem: expect.stringContaining('wrong Block.Header.AppHash') })
    await expectProblem()
    expect((await statusOf(cli, 'validator-0')).problem).toBeUndefined()
    await cli.run('restart', 'net', 'drifting-0', '--wipe')
    await expectProblem()
  })

  test('get a verdict that names the block, the store and the node', async () => {
    const drifting = { name: 'drifting', role: 'full', client: { env: { EXAMPLED_DRIFT_HEIGHT: '40' } } }
    const cli = await up({ chain: { blockInterval }, groups: [validator, drifting] })
    const faults = [faultOn('drifting-0', 'slow', { when: { height: 40 }, latency: { delay: '20ms' } })]
    const { reason } = await expectVerdict(cli, 'failed', { faults })
    expect(reason).toMatch(/the nodes first disagree on block 40: [^;]*the state root differs in the store `bank`;/)
    expect(reason).toContain('drifting-0 had the settings of the group `drifting`')
  })
})
