// Bank transfers count only when they succeeded, and the load goes on after faults.
// @module-tag full
// @module-tag judging
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { BlockView } from '../../runtime/http/view.ts'
import { commandLine } from '../local/command-line.ts'
import { until } from '../support/network.ts'
import {
  type ChainEnvironment,
  exampled,
  experimentFile,
  getJson,
  jsonOf,
  loadCounts,
  runExperiment,
  sidecarUrl,
  testnetYaml,
} from './cosmos.ts'

const WITHIN_MS = 120_000
const program = await exampled()
const groups = [
  { name: 'validator', role: 'validator' },
  { name: 'load', role: 'load' },
]
const load = { rate: 20, accounts: 4 }
const ofLoadNode = { select: { names: ['load-0'] } }

describe.skipIf(!program)('on a chain whose pools take transfers that then fail', () => {
  const cli = commandLine()
  const url = () => sidecarUrl(cli, 'frozen', 'load-0')
  beforeAll(async () => {
    const cosmos = { genesis: { app_state: { bank: { params: { default_send_enabled: false } } } } }
    await cli.up(testnetYaml('frozen', { chain: { blockInterval: '500ms', cosmos }, groups, load }))
  })
  afterAll(() => cli.remove())

  test('the load counts them as failed', async () => {
    await until('transfers in blocks', WITHIN_MS, async () => (await loadCounts(url())).failed > 20)
    expect((await loadCounts(url())).succeeded).toBe(0)
  })

  test('the run fails with their error, and no block counts them, also on a node that caught up', async () => {
    const faults = [{ name: 'wipe', duration: '4s', ...ofLoadNode, kill: { wipe: true } }]
    const run = await runExperiment(cli, experimentFile(cli, 'frozen', { faults, heal: { within: '60s' } }))
    expect(run.finding('canaries')).toMatchObject({ passed: false, figures: { included: 0 } })
    expect(run.finding('canaries').value).toMatch(/failed in a block: code \d+: .*transfers are currently disabled/)
    const { blocks } = await getJson<{ blocks: BlockView[] }>(`${url()}/v1/blocks?from=1&limit=20`)
    expect(blocks.map(({ transactionCount }) => transactionCount)).toEqual(Array(20).fill(0))
  })
})

describe.skipIf(!program)('a load that pays fees in another denomination', () => {
  const cli = commandLine()
  const url = () => sidecarUrl(cli, 'loaded', 'load-0')
  beforeAll(() => {
    const chain = { blockInterval: '500ms', cosmos: { gasPrice: '0.025ufee' } }
    // The pool is full soon after a cut, so the node refuses transfers of every account.
    const client = { files: { 'config/config.toml': { mempool: { size: 40 } } } }
    return cli.up(testnetYaml('loaded', { chain, groups: [groups[0], { ...groups[1], client }], load }))
  })
  afterAll(() => cli.remove())

  test.each([
    ['a partition', { partition: { shape: 'isolate' } }],
    ['a wipe, after which the node first knows only old sequences', { kill: { wipe: true } }],
  ])('goes on after %s', async (_, action) => {
    const faults = [{ name: 'fault', duration: '6s', ...ofLoadNode, ...action }]
    const run = await runExperiment(cli, experimentFile(cli, 'loaded', { faults, heal: { within: '60s' } }))
    expect(run.finding('effect').passed, run.reason).toBe(true)
    const { endpoints } = await jsonOf<ChainEnvironment>(cli, 'env', 'loaded')
    const senders = async (): Promise<number> => {
      const results = await (await fetch(`${endpoints.rpc}/block_results`)).text()
      return new Set(results.match(/(?<="key":"acc_seq","value":")\w+/g)).size
    }
    const { succeeded } = await loadCounts(url())
    await until('100 more transfers', WITHIN_MS, async () => (await loadCounts(url())).succeeded > succeeded + 100)
    await until('a block with transfers of all accounts', WITHIN_MS, async () => (await senders()) === load.accounts)
    expect((await loadCounts(url())).failed).toBe(0)
  })
})
