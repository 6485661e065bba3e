// Wrong clocks and CPU limits on real nodes and clients, without root.
// @module-tag alone
// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Verdict } from '../../api/verdict.ts'
import { type CommandLine, commandLine, experimentYaml, realNodes } from '../local/command-line.ts'
import { ordinaryUser, type UserCommandLine } from './ordinary-user.ts'
import { clientYaml, hasClient, hasNamespaces, settingsOf } from './testnet.ts'

const first = 'select: { names: [validator-0] }'
const clockAndCpu = (ahead: string): string[] => [
  `{ name: ahead, duration: 8s, ${first}, clock: { ahead: ${ahead} } }`,
  '{ name: slow, duration: 8s, select: { names: [validator-1] }, cpu: { limit: 10m } }',
]
/** The blocks of this time have timestamps from before the fault. */
const allBehind = ['{ name: behind, duration: 8s, clock: { behind: 20s } }']

/** Runs the faults, expects a pass, and returns the evidence of their effect. */
async function evidenceOf(cli: CommandLine, faults: readonly string[]): Promise<string> {
  const file = cli.file('faults.yaml', `${experimentYaml('net', faults.join('\n    - '))}  heal: { within: 60s }\n`)
  const run = await cli.run('chaos', 'run', file, '-o', 'json')
  expect(run.stdout, run.stderr).not.toBe('')
  const { result, reason, findings } = JSON.parse(run.stdout) as Verdict
  expect(result, `${reason}\n${run.stdout}`).toBe('passed')
  return findings.find(({ id }) => id === 'effect')!.evidence.join('\n')
}

const skewed = /validator-0: [1-9]\d* timestamps? of its own showed the skewed time/
const slowed = /validator-1: stopped for \S+ m?s, ran for \d+ ms/

for (const client of ['cometbft', 'btcd', 'geth'] as const)
  describe(client, { skip: !(await hasClient(client)), tags: client === 'cometbft' ? [] : 'full' }, () => {
    let cli: CommandLine
    beforeAll(async () => {
      cli = commandLine()
      const groups = `    - { name: validator, role: miner, count: 4, client: ${client} }`
      // An idle client may need less than the limit.
      await cli.up(`${clientYaml(client, 'net', groups)}  load: { rate: 20 }\n`)
    })
    afterAll(() => cli.remove())

    test('one validator gets a clock that is ahead, and another a hundredth of a core', async () => {
      // geth takes no token of the engine API that is a minute old by its clock.
      const evidence = await evidenceOf(cli, clockAndCpu(client === 'geth' ? '10m' : '20s'))
      expect(evidence).toMatch(skewed)
      expect(evidence).toMatch(slowed)
    })

    // The blocks of geth come from our node, which dates them by the true clock in its events.
    if (client !== 'geth')
      test('all validators get clocks that are behind', { tags: 'full' }, async () => {
        expect(await evidenceOf(cli, allBehind)).toMatch(skewed)
      })
  })

describe("an ordinary user's own client in namespaces", { skip: !(await hasNamespaces()), tags: 'full' }, () => {
  let cli: UserCommandLine
  beforeAll(async () => {
    cli = ordinaryUser()
    const client = settingsOf('exec').replaceAll(/"[^"]*\/examples\//g, `"${cli.checkout}/examples/`)
    await cli.up(clientYaml('exec', 'net', `    - { name: validator, role: miner, count: 3, client: ${client} }`, {}))
  })
  afterAll(() => cli.remove())

  test('has both faults through a restart and a pause', async () => {
    const evidence = await evidenceOf(cli, [
      `{ name: behind, duration: 15s, ${first}, clock: { behind: 1h } }`,
      `{ name: again, at: 3s, duration: 1s, ${first}, restart: {} }`,
      '{ name: slow, duration: 15s, select: { names: [validator-1] }, cpu: { limit: 10m } }',
      '{ name: frozen, at: 5s, duration: 4s, select: { names: [validator-1] }, pause: {} }',
    ])
    expect(evidence).toMatch(skewed)
    expect(evidence).toMatch(slowed)
  })
})

test('our node gets a clock that is ahead, and a CPU limit that a pause interrupts', { tags: 'full' }, async () => {
  const cli = commandLine(realNodes)
  try {
    await cli.up(`apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: net }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  network: { stack: websocket, topology: { shape: full } }
  groups:
    - { name: validator, role: miner, count: 4 }
`)
    const evidence = await evidenceOf(cli, [
      `{ name: ahead, duration: 12s, ${first}, clock: { ahead: 3s } }`,
      '{ name: slow, duration: 12s, select: { names: [validator-1] }, cpu: { limit: 30m } }',
      '{ name: frozen, at: 4s, duration: 4s, select: { names: [validator-1] }, pause: {} }',
    ])
    expect(evidence).toContain('validator-0: its clock was 3.0 s ahead')
    expect(evidence).toMatch(slowed)
  } finally {
    await cli.remove()
  }
})
