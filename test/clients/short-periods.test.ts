// The calendar of a preset reaches its client, and `init` reads it back.
// @module-tag full
// @module-tag judging
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createPublicClient, http } from 'viem'
import { expect, onTestFinished, test, vi } from 'vitest'
import { parse } from 'yaml'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { ethereumCalendar } from '../../clients/ethereum/calendar-study.ts'
import { CHAIN_ID } from '../../clients/ethereum/preset/ethereum.ts'
import { configAt } from '../../clients/observer/listed/configs.ts'
import { commandLine } from '../local/command-line.ts'
import { envOf, patiently } from './application.ts'
import { exampled } from './cosmos.ts'
import { expectVerdict, faultOn } from './experiment.ts'
import { hasClient } from './testnet.ts'

const program = await exampled()

async function up(spec: object) {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  await cli.up(JSON.stringify({ apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 'net' }, spec }))
  return { cli, url: (await envOf(cli)).endpoints.rpc ?? '' }
}

test.skipIf(!program)('a Cosmos chain has its short periods, and a pause may get a validator jailed', async () => {
  const group = (name: string, weight: number) => ({ name, role: 'validator', weight, client: { command: program } })
  const { cli, url } = await up({
    chain: { protocol: 'cosmos', blockInterval: '500ms', periods: 'short', calendar: { unbonding: { lasts: '3d' } } },
    groups: [group('big', 100), group('small', 10)],
  })
  await cli.run('init', 'found', '--from', url)
  const { chain } = parse(readFileSync(join(cli.folder, 'found/testnet.yaml'), 'utf8')).spec
  expect(chain.calendar).toEqual({
    unbonding: { lasts: '3d' },
    voting: { lasts: '20s' },
    'signing-window': { lasts: 12 },
    jail: { lasts: '1m' },
    'evidence-blocks': { lasts: 30 },
    'evidence-time': { lasts: '30s' },
  })
  expect(chain.promises.toleratedDowntime).toBe('50%')

  const faults = [faultOn('small-0', 'nap', { duration: '12s', pause: {} })]
  const { finding } = await expectVerdict(cli, 'passed', { faults })
  expect(finding('validators').value).toMatch(/small-0 left the validator set .* the signing window/)
})

test.skipIf(!(await hasClient('geth')))('geth forks at the heights of the calendar', async () => {
  const { url } = await up({
    chain: {
      execution: 'geth',
      finality: { checkpointInterval: 2 },
      calendar: { prague: { at: 3 }, osaka: { at: 5 } },
    },
    groups: [{ name: 'only', role: 'validator' }],
  })
  const geth = createPublicClient({ transport: http(url) })
  const blockAt = (height: number) => vi.waitFor(() => geth.getBlock({ blockNumber: BigInt(height) }), patiently)
  expect(await blockAt(2)).not.toHaveProperty('requestsHash')
  expect(await blockAt(3)).toHaveProperty('requestsHash')
  expect(Date.now() - 1_000 * Number((await blockAt(5)).timestamp)).toBeLessThan(600_000)
  // Osaka adds the contract that verifies signatures of P-256, which answers nothing for a wrong one but costs gas.
  const gasAt = (height: number) =>
    geth.estimateGas({ to: `0x${'100'.padStart(40, '0')}`, data: '0x01', blockNumber: BigInt(height) })
  expect((await gasAt(5)) - (await gasAt(4))).toBeGreaterThan(5_000n)

  // This geth does not serve its chain config, so only the files of a project can show it.
  const genesis = (config: object) => ({ path: 'genesis.json', text: JSON.stringify({ config }) })
  const files = () => [
    genesis({ chainId: CHAIN_ID, qbft: { epochLength: 30 }, londonBlock: 0, muirGlacierBlock: 2, berlinBlock: 9 }),
    genesis({ chainId: CHAIN_ID, clique: { epoch: 30 }, muirGlacierBlock: 2 }),
    genesis({ chainId: 1 }),
  ]
  const found = await ethereumCalendar(configAt('only', { standard: 'ethereum', url }), { startsAnew: true, files })
  expect(found).toMatchObject([
    { path: 'calendar.epoch', value: { every: 30 } },
    { path: 'calendar.muir-glacier', value: { at: 2 } },
  ])
})
