// Reorgs of a given depth on real clients.
// @module-tag full
// @module-tag alone
import { describe, expect, onTestFinished, test } from 'vitest'
import type { ClientName } from '../../api/protocols.ts'
import { commandLine, experimentYaml } from '../local/command-line.ts'
import { clientYaml, hasClient, settingsOf } from './testnet.ts'

const groupsOf = (client: ClientName): string =>
  ['name: main, role: miner, weight: 3', 'name: side, role: miner, weight: 2', 'name: watched, role: full']
    .map(group => `    - { ${group}, client: ${settingsOf(client)} }`)
    .join('\n')
const experiment = experimentYaml('fork', '{ name: fork, select: { groups: [watched] }, reorg: { depth: 6 } }')

for (const client of ['btcd', 'bitcoind', 'geth'] as const)
  describe.skipIf(!(await hasClient(client)))(client, () => {
    test('gives up exactly six blocks', { timeout: 400_000 }, async () => {
      const cli = commandLine()
      onTestFinished(() => cli.remove())
      await cli.up(clientYaml(client, 'fork', groupsOf(client)))
      const { code, stdout, stderr } = await cli.run('chaos', 'run', cli.file('experiment.yaml', experiment), '-v')
      expect([code, stdout], stderr).toEqual([0, expect.stringContaining('watched-0 gave up 6 blocks against')])
    })
  })

test('`plan` refuses it where the clients decide when they produce blocks', async () => {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const testnet = cli.file('testnet.yaml', clientYaml('cometbft', 'fork', groupsOf('cometbft')))
  const { code, stdout, stderr } = await cli.run('plan', cli.file('experiment.yaml', experiment), '--on', testnet)
  expect([code === 0, stdout + stderr]).toEqual([false, expect.stringContaining('Trellis decides when blocks')])
})
