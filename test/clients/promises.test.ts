// Real clients that do not behave like our node: their validators change, they wait for transactions, they lose blocks in a crash.
// @module-tag full
// @module-tag judging
// @module-tag long
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { Verdict } from '../../api/verdict.ts'
import { readRecord } from '../../local/record.ts'
import { until } from '../cluster/until.ts'
import { commandLine } from '../local/command-line.ts'
import { clientYaml, hasClient } from './testnet.ts'

async function started(client: 'cometbft' | 'btcd', groups: string) {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  await cli.up(clientYaml(client, 'promised', groups))
  const start = (spec: string) => {
    const head = 'apiVersion: trellis.dev/v1alpha1\nkind: ChaosExperiment\nmetadata: { name: try }\n'
    const run = cli.start([
      'chaos',
      'run',
      cli.file('try.yaml', `${head}spec: { testnet: promised, ${spec} }`),
      '-o',
      'json',
    ])
    const verdict = run.ended.then(({ stdout, stderr }) => {
      expect(stdout, stderr).not.toBe('')
      return JSON.parse(stdout) as Verdict
    })
    return verdict
  }
  return { cli, judge: start, address: readRecord(join(cli.home, 'promised'))!.nodes[0]!.address }
}

describe.skipIf(!(await hasClient('cometbft')))('CometBFT', () => {
  test('fails when validators leave during the faults, and passes when only the others can finalize', async () => {
    const groups = '    - { name: staying, role: miner, count: 2 }\n    - { name: leaving, role: miner, count: 2 }'
    const { judge, address } = await started('cometbft', groups)
    const get = async (port: number, path: string) =>
      await (await fetch(`http://${address.host}:${port}${path}`)).json()
    const { result } = (await get(26_657, '/genesis')) as {
      result: { genesis: { validators: { name: string; pub_key: { value: string } }[] } }
    }

    const first = judge('faults: [{ name: slow, duration: 8s, latency: { delay: 10ms } }]')
    await until('the fault is in force', { withinMs: 60_000 }, async () => {
      return ((await get(address.admin, '/v1/faults')) as { faults: unknown[] }).faults.length > 0
    })
    // The built-in application sets the power of a validator by such a transaction, as staking does.
    for (const { pub_key } of result.genesis.validators.filter(({ name }) => name.startsWith('leaving')))
      await get(26_657, `/broadcast_tx_commit?tx=0x${Buffer.from(`val=ed25519!${pub_key.value}!0`).toString('hex')}`)
    expect(await first).toMatchObject({
      result: 'failed',
      reason: expect.stringMatching(
        /^Validators at work: leaving-0 left the validator set at height \d+.*leaving-1 left/,
      ),
    })

    const cut = '{ name: cut, duration: 8s, select: { groups: [leaving] }, partition: { shape: isolate } }'
    const second = await judge(
      `faults: [${cut}], limits: [{ figure: finality, during: faults, is: advances }, { figure: memory, during: faults, atMost: 1GiB }]`,
    )
    expect(second, second.reason).toMatchObject({
      result: 'passed',
      reason: expect.not.stringContaining('not measured'),
    })
  })

  test('fails when a second node signs with the key of a validator', async () => {
    const groups = '    - { name: validator, role: miner, count: 4 }\n    - { name: twin, role: full }'
    const { judge, cli } = await started('cometbft', groups)
    const { stdout } = await cli.run('fetch', 'cometbft')
    const copy = `cp "$(find ../.. -path '*validator-0*' -name priv_validator_key.json)" config/`
    writeFileSync(join(cli.folder, 'twin.sh'), `#!/bin/sh\n${copy}\nexec ${stdout.trim()} "$@"\n`, { mode: 0o755 })
    const fault = '{ name: copy, select: { groups: [twin] }, replace: { command: ./twin.sh } }'
    expect(await judge(`faults: [${fault}], heal: { observe: 30s }`)).toMatchObject({
      result: 'failed',
      reason: expect.stringMatching(/^No double signing: validator-0 signed twice at height \d+/),
    })
  })

  test('passes without empty blocks, because the runner sends transactions', async () => {
    const client = '{ files: { config/config.toml: { consensus: { create_empty_blocks: false } } } }'
    const { judge } = await started('cometbft', `    - { name: validator, role: miner, count: 4, client: ${client} }`)
    const verdict = await judge('faults: [{ name: cut, duration: 5s, partition: { shape: halves } }]')
    expect(verdict.result, verdict.reason).toBe('passed')
  })
})

test.skipIf(!(await hasClient('btcd')))(
  'btcd fails when all its nodes lose their newest blocks in a crash',
  async () => {
    const { judge } = await started('btcd', '    - { name: miner, role: miner, count: 2 }')
    expect(await judge('faults: [{ name: crash, at: 5s, duration: 2s, kill: {} }]')).toMatchObject({
      result: 'failed',
      reason: expect.stringMatching(/^Chain survives: \d+ blocks gone from every node: heights 102 to/),
    })
  },
)
