// A search on real processes of a client with a planted bug.
// @module-tag full
// @module-tag alone
import { globSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test, vi } from 'vitest'
import { commandLine, realNodes } from '../local/command-line.ts'
import { testnetOf } from '../mutants/trial.ts'

const cli = commandLine(realNodes)
afterAll(() => cli.remove())

test('finds and confirms a bug, leaves no testnet when it is killed, and its command repeats the failure', {
  timeout: 600_000,
}, async () => {
  const chain = join(import.meta.dirname, '../mutants/chain')
  symlinkSync(chain, join(cli.folder, 'chain'))
  const testnet = JSON.stringify(testnetOf({ style: 'turns', bug: 'replays-twice' })).replaceAll(chain, './chain')
  const search = cli.start([
    'explore',
    cli.file('net.yaml', testnet),
    '--faults',
    'restart',
    '--seed',
    'one',
    '--jobs',
    '2',
  ])
  await vi.waitFor(() => expect(search.output().stderr).toContain('confirmed: found/1-state'), 400_000)
  search.child.kill('SIGKILL')
  await vi.waitFor(async () => expect(JSON.parse((await cli.run('status', '-o', 'json')).stdout)).toEqual([]), {
    timeout: 60_000,
    interval: 2_000,
  })
  expect(globSync('found/1-state/logs/*.log', { cwd: cli.folder })).toHaveLength(4)
  expect(cli.read('found/1-state/testnet.yaml')).toContain('../../chain/main.ts')
  const [command] = /(?<= {4})trellis .*/.exec(cli.read('found/1-state/summary.md'))!
  const { code, stdout } = await cli.shell(`cd found/1-state && ${command}`).ended
  expect(code, stdout).toBe(1)
  expect(stdout).toContain('✘ One state')
})
