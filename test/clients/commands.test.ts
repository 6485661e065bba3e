// A step sends a transaction to a client that is cut off, and a check finds it at another one.
// @module-tag full
// @module-tag alone
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parseRunRecord } from '../../chaos/record.ts'
import { commandLine } from '../local/command-line.ts'
import { clientYaml, hasClient } from './testnet.ts'

const curl = "curl -sSf --noproxy '*'"
const viem = (script: string) => [
  process.execPath,
  '--eval',
  `const load = require('node:module').createRequire(${JSON.stringify(join(import.meta.dirname, 'any.js'))})
  const { env } = process, { createPublicClient, createWalletClient, http } = load('viem')
  const to = '0x${'12'.repeat(20)}'
  ${script}`,
]
const commands = {
  cometbft: {
    step: ['sh', '-c', `echo $TRELLIS_NODE; ${curl} "$TRELLIS_RPC_URL/broadcast_tx_sync?tx=%22name=mine%22"`],
    check: ['sh', '-c', `${curl} "$TRELLIS_MINER_0_RPC_URL/abci_query?data=%22name%22" | grep $(printf mine | base64)`],
    output: /^miner-3\n.*"code":0/s,
  },
  geth: {
    step: viem(`const account = load('viem/accounts').privateKeyToAccount(env.TRELLIS_ACCOUNT_0_PRIVATE_KEY)
      console.log(env.TRELLIS_NODE, env.TRELLIS_ACCOUNT_0_PRIVATE_KEY.slice(2), env.TRELLIS_ACCOUNT_0_MNEMONIC)
      createWalletClient({ account, transport: http(env.TRELLIS_RPC_URL) }).sendTransaction({ to, value: 7n })`),
    check: viem(`createPublicClient({ transport: http(env.TRELLIS_MINER_0_RPC_URL) })
      .getBalance({ address: to }).then(wei => process.exit(wei === 7n ? 0 : 1))`),
    output: /^miner-3 \(redacted\) \(redacted\)$/,
  },
}

for (const client of ['cometbft', 'geth'] as const)
  test.skipIf(!(await hasClient(client)))(
    `${client} keeps the transaction of a step`,
    { timeout: 400_000 },
    async () => {
      const cli = commandLine()
      onTestFinished(() => cli.remove())
      await cli.up(clientYaml(client, 'own', '    - { name: miner, role: miner, count: 4 }'))
      const { step, check, output } = commands[client]
      const select = { names: ['miner-3'] }
      const faults = [
        { name: 'cut', duration: '8s', select, partition: { shape: 'isolate' } },
        { name: 'send', at: '1s', select, run: { command: step } },
      ]
      const spec = { testnet: 'own', faults, heal: { checks: [{ name: 'arrived', command: check }] } }
      const experiment = {
        apiVersion: 'trellis.dev/v1alpha1',
        kind: 'ChaosExperiment',
        metadata: { name: 'own' },
        spec,
      }
      const file = cli.file('experiment.yaml', JSON.stringify(experiment))
      const { code, stdout, stderr } = await cli.run('chaos', 'run', file, '--record', 'run.json')
      expect(code, stdout + stderr).toBe(0)
      expect(parseRunRecord(cli.read('run.json')).commands).toMatchObject([
        { name: 'send', exitCode: 0, output: expect.stringMatching(output) },
        { name: 'arrived', exitCode: 0 },
      ])
    },
  )
