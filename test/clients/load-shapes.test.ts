// Each shape of load happens on a real client of each family, and the chain passes afterwards.
// @module-tag full
// @module-tag judging
import { afterAll, expect, test } from 'vitest'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { commandLine } from '../local/command-line.ts'
import { expectVerdict } from './experiment.ts'
import { hasClient } from './testnet.ts'

const cli = commandLine()
afterAll(() => cli.remove())

const faultsWith = (fillingLasts: string) => [
  { name: 'bursts', duration: '10s', transactions: { shape: 'bursts' } },
  { name: 'silence', at: '10s', duration: '10s', transactions: { shape: 'silence' } },
  { name: 'blocks', at: '20s', duration: '15s', transactions: { shape: 'full-blocks', rate: 1 } },
  { name: 'mempool', at: '35s', duration: fillingLasts, transactions: { shape: 'full-mempool', rate: 1 } },
]

// Small blocks and mempools are full within seconds, also on a busy machine. That of btcd has no limit, so it
// must get all 6,000 filler transactions, and a busy machine sends only about a hundred a second.
const chains = [
  [
    'cosmos',
    { protocol: 'cosmos', maxBlockBytes: '128KiB' },
    { files: { 'config/config.toml': { mempool: { size: 300 } } } },
    'was full',
    '25s',
  ],
  ['geth', { execution: 'geth' }, { args: ['--txpool.globalslots', '300'] }, 'was full', '25s'],
  ['btcd', { protocol: 'bitcoin', maxBlockBytes: '128KiB' }, {}, 'showed no limit', '2m'],
] as const

for (const [name, chain, client, ofMempool, fillingLasts] of chains)
  test.skipIf(!(await hasClient(name)))(`${name} passes under every shape`, { timeout: 600_000 }, async () => {
    const spec = {
      chain: { ...chain, blockInterval: '1s' },
      groups: [{ name: 'node', role: 'validator', client }],
      load: { rate: 5 },
    }
    const testnet = { apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 'net' }, spec }
    const on = ['--on', cli.file('net.yaml', JSON.stringify(testnet))]
    const faults = faultsWith(fillingLasts)
    const run = await expectVerdict(cli, 'passed', { steadyState: { within: '2m' }, faults }, ...on)
    expect(run.passed).toMatchObject({ effect: true, transactions: true, reads: true })
    expect(JSON.stringify(run.finding('effect'))).toContain(ofMempool)
  })
