// Power losses and faults of disks on whole testnets of real processes. process/native-disk.test.ts tests the method itself.
// @module-tag full
// btcd exits on a full disk, and must start again within seconds to report its counters.
// @module-tag alone
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { Verdict } from '../../api/verdict.ts'
import type { RunRecord } from '../../chaos/record.ts'
import { buildNativeTracer } from '../../foundation/native-build.ts'
import { type CommandLine, commandLine, experimentYaml, realNodes, testnetYaml } from '../local/command-line.ts'
import { ordinaryUser } from './ordinary-user.ts'
import { clientYaml, hasClient, skipped } from './testnet.ts'

const tracer = buildNativeTracer()
const hasTracer = 'program' in tracer || skipped(tracer.problem)
const ownChain = '{ blockInterval: 500ms, finality: { checkpointInterval: 4 } }'

/** Runs the faults, which must pass. Returns the evidence of each. */
async function passes(cli: CommandLine, ...faults: string[]) {
  const file = cli.file('experiment.yaml', `${experimentYaml('net', faults.join('\n    - '))}  heal: { within: 40s }\n`)
  const run = await cli.run('chaos', 'run', file, '--record', 'run.json', '-o', 'json')
  expect(run.stdout, run.stderr).not.toBe('')
  const verdict = JSON.parse(run.stdout) as Verdict
  const { windows } = JSON.parse(cli.read('run.json')) as RunRecord
  const evidence = windows.map(({ hits = [], machines = [] }) => ({
    bytes: hits.reduce((sum, { lost }) => sum + (lost?.bytes ?? 0), 0),
    files: hits.flatMap(({ lost }) => lost?.files ?? []),
    delayed: machines.reduce((sum, { delayedCalls }) => sum + delayedCalls, 0),
    failed: machines.reduce((sum, { failedCalls }) => sum + failedCalls, 0),
  }))
  console.log(JSON.stringify(evidence))
  const open = verdict.findings.filter(({ passed }) => passed === false)
  expect(verdict.result, `${verdict.reason}\n${JSON.stringify(open, null, 1)}`).toBe('passed')
  return evidence
}

const on = (index: number, name: string, action: string): string =>
  `{ name: ${name}, duration: 6s, select: { names: [miner-${index}] }, ${action} }`

/** `scratch`: files that the node can do without. `unsynced`: a file that always has writes without a sync. `fills`: also with a full disk. */
const nodes = [
  { client: undefined, scratch: 'LOG', fills: true },
  // It syncs nearly all that it writes.
  { client: 'cometbft', scratch: 'data/*.db/LOG' },
  { client: 'btcd', scratch: '**/metadata/LOG', unsynced: /\.fdb$/, fills: true },
  // Its database writes the log only when it has enough data, so it needs transactions.
  {
    client: 'geth',
    scratch: '**/nodes/LOG',
    unsynced: /chaindata.*\.log$/,
    load: '  load: { rate: 20, payload: 1KiB }\n',
  },
] as const

for (const { client, scratch, ...traits } of nodes)
  describe.skipIf(!hasTracer || (client && !(await hasClient(client))))(client ?? 'our node, without root', () => {
    let cli: CommandLine
    beforeAll(async () => {
      cli = client ? commandLine() : ordinaryUser()
      const groups = `    - { name: miner, role: miner, count: 4, client: ${client} }`
      await cli.up(
        client
          ? clientYaml(client, 'net', groups, {}) + ('load' in traits ? traits.load : '')
          : testnetYaml('net', { miner: 4 }, ownChain),
      )
    })
    afterAll(() => cli.remove())

    test('heals after a power loss and a slow disk', async () => {
      const [power, slow] = await passes(cli, on(0, 'power', 'powerLoss: {}'), on(1, 'slow', 'disk: { delay: 20ms }'))
      if ('unsynced' in traits) expect(power!.files).toContainEqual(expect.stringMatching(traits.unsynced))
      expect(slow!.delayed).toBeGreaterThan(0)
    })

    test('heals after damage to a file that it can do without', async () => {
      const [damage] = await passes(cli, on(3, 'damage', `disk: { damage: { file: "${scratch}", how: truncate } }`))
      expect(damage!.bytes).toBeGreaterThan(0)
    })

    if ('fills' in traits)
      test('heals after a full disk', async () => {
        const [full] = await passes(cli, on(2, 'full', 'disk: { full: true }'))
        expect(full!.failed).toBeGreaterThan(0)
      })
  })

test('without a compiler a testnet runs, and these faults are refused with the fix', async () => {
  const cli = commandLine({ ...realNodes, CC: 'no-such-compiler' })
  onTestFinished(() => cli.remove())
  await cli.up(testnetYaml('net', { miner: 1 }, ownChain))
  const file = cli.file('experiment.yaml', experimentYaml('net', on(0, 'power', 'powerLoss: {}')))
  // With a compiler for the command, it is the node that refuses.
  for (const run of [cli.run('plan', file), cli.start(['chaos', 'run', file], { CC: undefined }).ended]) {
    const { code, stdout, stderr } = await run
    expect([code, (stdout + stderr).replace(/\s+/g, ' ')]).toEqual([3, expect.stringContaining('install a C compiler')])
  }
})
