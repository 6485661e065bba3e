// A client that needs longer to start than a run usually waits.
// @module-tag full
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { ClientSettings } from '../../api/protocols.ts'
import { readRecord } from '../../local/record.ts'
import { commandLine, experimentYaml } from '../local/command-line.ts'
import { clientYaml, settingsOf } from './testnet.ts'

test('a run waits for a starting node as long as its start timeout', async ({ onTestFinished }) => {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const { exec } = JSON.parse(settingsOf('exec')) as ClientSettings
  const slowAgain = ['sh', '-c', '[ -e started ] && sleep 30; touch started; exec "$@"', 'sh']
  const client = { exec: { ...exec, command: [...slowAgain, ...exec!.command!], startTimeout: '2m' } }
  await cli.up(
    clientYaml('exec', 'slow', `    - { name: miner, role: miner, count: 2, client: ${JSON.stringify(client)} }`),
  )
  process.kill(readRecord(join(cli.home, 'slow'))!.nodes[1]!.process!.pid, 'SIGKILL')
  const file = cli.file('cut.yaml', experimentYaml('slow', '{ name: cut, duration: 3s, partition: { shape: halves } }'))
  const { stdout, stderr } = await cli.run('chaos', 'run', file)
  expect(stdout, stderr).toContain('The faults took effect')
})
