// The fault `transactions` from an experiment to a client and back. The tests of each family's generator cover what it sends.
// @module-tag full
// @module-tag judging
import { afterAll, expect, test } from 'vitest'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { recordedAsFault } from '../../chaos/faults/transactions/recorded.ts'
import { commandLine } from '../local/command-line.ts'
import { expectVerdict, runExperiment, withoutWaiting } from './experiment.ts'
import { labelsThatSucceeded, typesThatSucceeded } from './generated.ts'
import { hasClient } from './testnet.ts'

const cli = commandLine()
afterAll(() => cli.remove())

const testnet = {
  apiVersion: API_VERSION,
  kind: 'Testnet',
  metadata: { name: 'net' },
  spec: {
    chain: { protocol: 'bitcoin', blockInterval: '1s' },
    groups: [{ name: 'miner', role: 'miner' }],
    load: { rate: 5, generator: { exclude: ['op-return'] } },
  },
}

test.skipIf(!(await hasClient('btcd')))(
  'generated transactions run beside the transfers, and their written list succeeds again on a new chain',
  { timeout: 600_000 },
  async () => {
    const on = ['--on', cli.file('net.yaml', JSON.stringify(testnet))]
    const faults = [{ name: 'load', duration: '8s', transactions: {} }]
    const first = await expectVerdict(cli, 'passed', { steadyState: { within: '2m' }, faults }, ...on)
    expect(first.passed).toMatchObject({ effect: true, transactions: true, reads: true })
    expect(first.exercised).toContainEqual({
      name: 'op-return',
      sent: 0,
      succeeded: 0,
      whyLeftOut: 'the file excludes it',
    })
    expect(typesThatSucceeded(first)).toContain('payment')

    const written = { name: 'load', duration: '20s', ...recordedAsFault(first.record, 'load', Infinity) }
    const second = await runExperiment(cli, { ...withoutWaiting, faults: [written] }, on)
    expect(second.exercised).toBeUndefined()
    expect(labelsThatSucceeded(second.record)).toContain(labelsThatSucceeded(first.record)[0])
  },
)
