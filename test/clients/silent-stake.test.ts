// CometBFT with a validator that has no node. The nodes must report the new set although it never signs a block.
// @module-tag full
// @module-tag judging
import { expect, onTestFinished, test } from 'vitest'
import { commandLine } from '../local/command-line.ts'
import { runExperiment } from './experiment.ts'
import { clientYaml, hasClient } from './testnet.ts'

/** The public key of the first test vector of RFC 8032. */
const KEY = Buffer.from('d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a', 'hex')

test.skipIf(!(await hasClient('cometbft')))('a chain that has staked its quorum away is not blamed', async () => {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const file = cli.file('net.yaml', clientYaml('cometbft', 'net', '    - { name: a, role: validator, count: 2 }'))
  const transaction = Buffer.from(`val=ed25519!${KEY.toString('base64')}!100`).toString('hex')
  const stake = `curl -sSf --noproxy '*' "$TRELLIS_RPC_URL/broadcast_tx_commit?tx=0x${transaction}"`
  const experiment = {
    faults: [{ name: 'stake', run: { command: ['sh', '-c', stake] } }],
    heal: { within: '15s' },
  }
  const { cause, reason } = await runExperiment(cli, experiment, ['--on', file])
  expect(cause, reason).toEqual({ finding: 'halt', kind: 'no-quorum' })
  expect(reason).toContain('only 2 of 3 validators could vote')
})
