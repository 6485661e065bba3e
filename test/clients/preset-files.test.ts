// The presets etcd and monero with Debian's programs, as their examples run them. bitcoind.test.ts has the third file.
// @module-tag full
// @module-tag judging
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, type TestContext, test } from 'vitest'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine } from '../local/command-line.ts'
import { expectVerdict, faultOn } from './experiment.ts'
import { hasClient, hasNamespaces, settingsOf } from './testnet.ts'

const hasEtcd = (await hasClient('etcd')) && (await hasNamespaces())
const guides = { etcd: exampleOf('docs/guides/presets/etcd.md'), monero: exampleOf('docs/guides/presets/monero.md') }

async function cutInHalves(
  { onTestFinished }: TestContext,
  name: keyof typeof guides,
  result: 'passed' | 'failed' = 'passed',
  exec = {},
  experiment = guides[name].fileOf('ChaosExperiment'),
) {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const client = JSON.stringify({ ...JSON.parse(settingsOf(name)), exec })
  await cli.up(readFileSync(guides[name].fileOf('Testnet'), 'utf8').replace(`client: ${name}`, `client: ${client}`))
  return await expectVerdict(cli, result, experiment)
}

test
  .skipIf(!hasEtcd)
  .concurrent(
    'two of three members of etcd go on in a partition, and neither Trellis nor the example program loses a write or reads a stale one',
    async context => {
      const writes = join(import.meta.dirname, '../../examples/commands/writes.yaml')
      const { passed } = await cutInHalves(context, 'etcd', 'passed', {}, writes)
      expect(passed).toMatchObject({
        fork: true,
        transactions: true,
        history: true,
        lookups: true,
        reads: true,
        workload: true,
      })
    },
  )

test.skipIf(!hasEtcd).concurrent('serializable reads of etcd are not fresh', async context => {
  const { finding } = await cutInHalves(
    context,
    'etcd',
    'failed',
    exampleOf('docs/guides/workload.md').yaml().client.exec,
  )
  expect(finding('reads').value).toContain('stale read')
})

test
  .skipIf(!hasEtcd)
  .concurrent(
    'the power loss of one member of etcd is judged by its data, before the leader can refill it',
    async ({ onTestFinished }) => {
      const cli = commandLine()
      onTestFinished(() => cli.remove())
      const group = (name: string, count: number, args: string[]) => ({
        name,
        role: 'validator',
        count,
        client: { ...JSON.parse(settingsOf('etcd')), args },
      })
      const groups = [group('sound', 2, []), group('unsafe', 1, ['--unsafe-no-fsync'])]
      await cli.up(
        JSON.stringify({
          apiVersion: API_VERSION,
          kind: 'Testnet',
          metadata: { name: 'net' },
          spec: { groups, chaos: { watchWrites: true } },
        }),
      )
      const outage = (node: string) => ({ faults: [faultOn(node, 'outage', { duration: '1s', powerLoss: {} })] })
      const sound = await expectVerdict(cli, 'passed', outage('sound-0'))
      expect(sound.finding('durability').checked).toEqual({ count: 1, unit: 'restart' })
      await expectVerdict(cli, 'failed', outage('unsafe-0'))
    },
  )

// Its heal may take 100 s, and a doubtful pace is then observed for 128 blocks of 2 s.
test.skipIf(!(await hasClient('monero')))(
  'two miners of Monero agree again after a partition',
  { timeout: 600_000 },
  async context => {
    expect(exampleOf('docs/guides/json-apis.md').quotedFile()).toBe('clients/presets/monero.yaml')
    const { passed } = await cutInHalves(context, 'monero')
    expect([passed.fork, passed.transactions]).toEqual([undefined, undefined])
    expect(passed).toMatchObject({ history: true, answers: true })
  },
)
