// A search on real processes of a client with a planted bug.
// @module-tag full
// @module-tag judging
import { globSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { API_VERSION } from '../../api/metadata.ts'
import type { SearchReport } from '../../api/search.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { findNativeTracer } from '../../foundation/native-program.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { testnetOf } from '../mutants/trial.ts'
import { hasNamespaces, skipped } from './testnet.ts'

const tracer = findNativeTracer()
const canRun = ('program' in tracer || skipped(tracer.problem)) && (await hasNamespaces())
const cli = commandLine(realNodes)
afterAll(() => cli.remove())

test.skipIf(!canRun)('reports proof at once, also from a time lapse', { timeout: 600_000 }, async () => {
  const chain = join(import.meta.dirname, '../mutants/chain')
  symlinkSync(chain, join(cli.folder, 'chain'))
  const testnet = JSON.stringify(testnetOf({ style: 'turns', bug: 'replays-twice' })).replaceAll(chain, './chain')
  const options = ['--faults', 'restart', '--seed', 'one', '--time-lapse', '2', '-o', 'json']
  const { child, ended } = cli.start(['explore', cli.file('net.yaml', testnet), ...options])
  // The find is not shrunk.
  child.stderr!.on('data', text => /^found /m.test(String(text)) && child.kill('SIGINT'))
  const { finds, furtherRuns } = JSON.parse((await ended).stdout) as SearchReport
  expect(finds[0]).toMatchObject({ finding: 'state', of: 1, command: expect.stringMatching(/ --time-lapse 2$/) })
  expect(furtherRuns).toBe(0)
  expect(globSync('found/1-state/logs/*.log', { cwd: cli.folder })).toHaveLength(4)
  expect(cli.read('found/1-state/testnet.yaml')).toContain('../../chain/main.ts')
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
  const { stdout } = await cli.run('chaos', 'run', file, '--on', testnet, '--record', 'run.json', '-o', 'json')
  expect(JSON.parse(stdout)).toMatchObject({ result: 'failed', cause: { finding: 'fork' } })
  const record = JSON.parse(cli.read('run.json')) as RunRecord
  expect(record.windows).toHaveLength(1)
  expect(record.phases.at(-1)!.at - record.windows[0]!.liftedAt!).toBeLessThan(record.experiment.heal.withinMs)
})
