// Searches on real processes: of a client with a planted bug, and inside CometBFT.
// @module-tag full
// @module-tag judging
import { globSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import type { SearchReport } from '../../api/results/search.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { testnetOf } from '../mutants/trial.ts'
import { clientYaml, hasClient } from './testnet.ts'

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
  // The data of the find outlast the search, and no others do.
  expect(globSync(join(cli.home, '.failures/*'))).toEqual([cli.read('found/1-crash/data-path.txt').trim()])
  expect(cli.read('found/1-crash/testnet.yaml')).toContain('../../chain/main.ts')
  expect(JSON.parse((await cli.run('status', '-o', 'json')).stdout)).toEqual([])
})

test.skipIf(!(await hasClient('cometbft')))(
  'holds and kills nodes at the functions that its first run has shown',
  { timeout: 900_000 },
  async () => {
    const testnet = cli.file(
      'comet.yaml',
      clientYaml('cometbft', 'net', '    - { name: node, role: validator, count: 2 }'),
    )
    const limits = ['--runs', '2', '--jobs', '1', '--for', '12m', '--as-written']
    const { stdout } = await cli.start([
      'explore',
      testnet,
      '--faults',
      'kill,hold',
      ...limits,
      '--out',
      'inside',
      '-o',
      'json',
    ]).ended
    const { tried, runs, coverage } = JSON.parse(stdout) as SearchReport
    expect(runs.failed, stdout).toBe(0)
    expect(coverage?.programs[0]?.onlyUnderFaults).toBeGreaterThan(0)
    expect(tried.faults.hold).toBeGreaterThan(0)
    expect(tried.functions).toBeGreaterThan(10)
  },
)
