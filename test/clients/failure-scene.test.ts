// What a failed run keeps of nodes that are processes. containers/failure-scene.test.ts does the same in Docker.
// @module-tag judging

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readRecord } from '../../local/state/record.ts'
import { nodeDataFolder } from '../../local/state/state-folder.ts'
import { commandLine } from '../local/command-line.ts'
import { testnetText } from '../sites/site.ts'
import { expectSceneOfHang, hangingChain, runIntoHang } from './failure-scene.ts'

function prepare() {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const { script, args, chain, exec, env } = hangingChain
  const client = { env: env(), exec: { ...exec, command: ['{node}', script, ...args] } }
  const file = cli.file(
    'net.yaml',
    testnetText({ chain, groups: [{ name: 'v', role: 'validator', count: 3, client }] }),
  )
  return { cli, file, folder: join(cli.home, 'net') }
}

test('a hang leaves its stacks, and the data from which the testnet starts again', async () => {
  const { cli, file, folder } = prepare()
  await expectSceneOfHang(cli, file)
  // No shutdown came before the copy.
  expect(readFileSync(join(nodeDataFolder(folder, 'v-0'), 'starts'), 'utf8')).toBe('start\nstart\n')
})

test('a failed testnet keeps running with the same processes, also if its data are too large', {
  tags: 'full',
}, async () => {
  const { cli, file, folder } = prepare()
  const options = ['--on', file, '--keep-running']
  const { stderr, dataFile, notes } = await runIntoHang(cli, options, { TRELLIS_FAILURE_DATA: '10' })
  expect(stderr).toMatch(/not saved: they have more than 10 .*; raise TRELLIS_FAILURE_DATA/)
  expect([dataFile, readdirSync(join(cli.home, '.failures'))]).toEqual([undefined, []])
  expect([...notes.keys()]).toEqual([expect.stringContaining('this node keeps running')])
  expect(stderr).toContain('net keeps running')
  const nodes = readRecord(folder)?.nodes.map(({ state, restarts, exits }) => [state === 'paused', restarts, exits])
  expect(nodes).toEqual(Array(3).fill([false, 0, undefined]))

  const again = await cli.run('chaos', 'run', 'experiment.yaml', ...options)
  expect(again.stderr).toContain('testnet net already exists; delete it with `trellis down net`')
  expect((await cli.run('status', 'net', '-o', 'json')).stdout).toContain('"running"')
})
