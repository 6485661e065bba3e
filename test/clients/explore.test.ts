// A search on real processes of a client with a planted bug.
// @module-tag full
// @module-tag judging
import { globSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { API_VERSION } from '../../api/metadata.ts'
import type { SearchReport } from '../../api/search.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { testnetOf } from '../mutants/trial.ts'

const cli = commandLine(realNodes)
afterAll(() => cli.remove())

/** Returns the testnet of a bug that needs only two validators. */
const pairOf = (trial: Parameters<typeof testnetOf>[0]): string =>
  JSON.stringify(testnetOf(trial), (key, value) => (key === 'count' ? 2 : value))

test('reports proof at once', { timeout: 600_000 }, async () => {
  const chain = join(import.meta.dirname, '../mutants/chain')
  symlinkSync(chain, join(cli.folder, 'chain'))
  const testnet = pairOf({ style: 'slots', bug: 'panics-at-shutdown' }).replaceAll(chain, './chain')
  const options = ['--faults', 'restart', '--seed', 'one', '--jobs', '1', '-o', 'json']
  const { child, ended } = cli.start(['explore', cli.file('net.yaml', testnet), ...options])
  // The find is not shrunk.
  child.stderr!.on('data', text => /^found /m.test(String(text)) && child.kill('SIGINT'))
  const { finds, furtherRuns } = JSON.parse((await ended).stdout) as SearchReport
  expect(finds[0]).toMatchObject({ finding: 'crash', of: 1 })
  expect(furtherRuns).toBe(0)
  expect(globSync('found/1-crash/logs/*.log', { cwd: cli.folder })).toHaveLength(2)
  expect(cli.read('found/1-crash/testnet.yaml')).toContain('../../chain/main.ts')
  expect(JSON.parse((await cli.run('status', '-o', 'json')).stdout)).toEqual([])
})

test('a fork ends the wait for the heal before the next stage', { timeout: 600_000 }, async () => {
  const faults = [
    { name: 'cut', duration: '6s', partition: { shape: 'halves' } },
    { name: 'nap', stage: 2, duration: '2s', select: { count: 1 }, pause: {} },
  ]
  const spec = { testnet: 'mutant', faults, heal: { within: '3m' } }
  const experiment = { apiVersion: API_VERSION, kind: 'ChaosExperiment', metadata: { name: 'stages' }, spec }
  const file = cli.file('stages.json', JSON.stringify(experiment))
  const testnet = cli.file('net.json', JSON.stringify(testnetOf({ style: 'turns', bug: 'commits-with-half' })))
  const { stdout, stderr } = await cli.run('chaos', 'run', file, '--on', testnet, '--record', 'run.json', '-o', 'json')
  expect(stdout, stderr).not.toBe('')
  expect(JSON.parse(stdout)).toMatchObject({ result: 'failed', cause: { finding: 'fork' } })
  const record = JSON.parse(cli.read('run.json')) as RunRecord
  expect(record.windows).toHaveLength(1)
  expect(record.phases.at(-1)!.at - record.windows[0]!.liftedAt!).toBeLessThan(record.experiment.heal.withinMs)
})

test('a restart in the next stage does not hide that a validator has stopped proposing', {
  timeout: 600_000,
}, async () => {
  const select = { names: ['miner-2'] }
  const faults = [
    { name: 'cut', duration: '8s', select, partition: { shape: 'isolate' } },
    { name: 'cure', stage: 2, duration: '1s', select, kill: {} },
  ]
  const spec = { testnet: 'mutant', faults, heal: { within: '10s' } }
  const experiment = { apiVersion: API_VERSION, kind: 'ChaosExperiment', metadata: { name: 'stages' }, spec }
  const file = cli.file('hidden.json', JSON.stringify(experiment))
  const testnet = cli.file('slots.json', JSON.stringify(testnetOf({ style: 'slots', bug: 'stops-proposing' })))
  const { stdout } = await cli.run('chaos', 'run', file, '--on', testnet, '-o', 'json')
  expect(JSON.parse(stdout)).toMatchObject({
    result: 'failed',
    cause: { finding: 'validators' },
    targets: [{ fault: 'cut' }],
  })
})
