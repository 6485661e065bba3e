// Faults that follow the turns and the events of other projects' clients.
// @module-tag full
// @module-tag alone
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { parseRunRecord, type RunRecord } from '../../api/run.ts'
import type { Finding } from '../../api/verdict.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { type CommandLine, commandLine, experimentYaml, realNodes } from '../local/command-line.ts'
import { testnetOf } from '../mutants/trial.ts'
import { clientYaml, hasClient } from './testnet.ts'

/** Returns the record of a run that must end with this exit code. */
async function runOn(cli: CommandLine, testnet: string, code: number, ...faults: string[]): Promise<RunRecord> {
  const file = cli.file('experiment.yaml', experimentYaml(testnet, faults.join('\n    - ')))
  const ended = await cli.run('chaos', 'run', file, '-v', '--record', 'run.json')
  expect(ended.code, ended.stdout + ended.stderr).toBe(code)
  return parseRunRecord(cli.read('run.json'))
}
const effectOf = (record: RunRecord): Finding => judge(record).findings.find(({ id }) => id === 'effect')!

describe.skipIf(!(await hasClient('cometbft')))('five validators of CometBFT, one with more weight', () => {
  const cli = commandLine()
  beforeAll(async () => {
    const groups = `    - { name: validator, role: miner, count: 4, weight: 2 }
    - { name: whale, role: miner, weight: 3 }`
    await cli.up(clientYaml('cometbft', 'turns', groups).replace('500ms', '1s'))
  })
  afterAll(() => cli.remove())
  const run = (...faults: string[]) => runOn(cli, 'turns', 0, ...faults)

  test('the next proposer is killed three times, and another validator produces its block', {
    timeout: 300_000,
  }, async () => {
    const record = await run(
      '{ name: proposer, duration: 5s, repeat: { every: 12s, times: 3 }, select: { pick: next-proposer }, kill: {} }',
    )
    const [, right, all] = /missed [1-3] of 3 turns.* produced (\d+) of (\d+) blocks/.exec(effectOf(record).value) ?? []
    expect(Number(right)).toBeGreaterThan(0.7 * Number(all))

    const withBlocks = (
      change: (event: { height: number; producer: string; delayMs: number }) => object,
    ): RunRecord => ({
      ...record,
      events: record.events.map(({ node, event }) => ({
        node,
        event: event.kind === 'block' ? { ...event, ...change(event) } : event,
      })),
    })
    const misled = judge(withBlocks(({ producer }) => ({ nextProposer: producer })))
    expect([misled.result, misled.reason]).toEqual(['inconclusive', expect.stringContaining('the wrong next proposer')])
    const keys = new Map(record.testnet.nodes.map(({ name, validator }) => [name, validator]))
    const turns = new Map(record.starts!.map(({ picked }) => [picked!.height, keys.get(picked!.nodes[0]!)]))
    const late = effectOf(
      withBlocks(({ height, delayMs }) =>
        turns.has(height) ? { producer: turns.get(height), delayMs: delayMs + 10_000 } : {},
      ),
    )
    expect(late).toMatchObject({ passed: null, value: expect.stringContaining('it came too late') })
  })

  test('the heaviest is killed after it has signed, and paused while it syncs', { timeout: 300_000 }, async () => {
    const { starts } = await run(
      '{ name: down, when: { event: signed, nodes: { groups: [whale] } }, duration: 15s, select: { pick: most-weight }, kill: {} }',
      '{ name: nap, when: { after: down, event: syncing }, duration: 3s, select: { pick: event-node }, pause: {} }',
    )
    const whale = { cause: { node: 'whale-0' }, picked: { nodes: ['whale-0'] } }
    expect(starts).toMatchObject([whale, whale])
  })
})

describe.skipIf(!(await hasClient('btcd')))('four miners of btcd', () => {
  const cli = commandLine()
  beforeAll(() => cli.up(clientYaml('btcd', 'work', '    - { name: miner, role: miner, count: 4 }')))
  afterAll(() => cli.remove())

  test('one is restarted after its reorg, and paused as soon as it is back', { timeout: 300_000 }, async () => {
    const { starts, windows } = await runOn(
      cli,
      'work',
      0,
      '{ name: split, duration: 12s, partition: { shape: halves } }',
      '{ name: again, when: { after: split, event: reorged }, duration: 2s, select: { pick: event-node }, restart: {} }',
      '{ name: nap, when: { event: restarted }, duration: 2s, select: { pick: event-node }, pause: {} }',
    )
    const node = starts!.find(({ fault }) => fault === 'again')!.cause!.node
    expect(windows.slice(1).map(({ targets }) => targets)).toEqual([[node], [node]])
  })

  test('the miner of a new block is isolated three times', { timeout: 300_000 }, async () => {
    const { starts, events, testnet } = await runOn(
      cli,
      'work',
      0,
      '{ name: cut, when: { event: signed }, duration: 3s, repeat: { every: 6s, times: 3 }, select: { pick: event-node }, partition: { shape: isolate } }',
    )
    expect(starts).toHaveLength(3)
    for (const { cause, picked } of starts!) {
      const producer = testnet.nodes.find(({ name }) => name === picked!.nodes[0])!.validator
      expect(events.map(({ event }) => event)).toContainEqual(
        expect.objectContaining({ kind: 'block', height: cause!.height, producer }),
      )
    }
  })

  test.each([
    ['when: { event: finalized }', 'never final'],
    ['select: { pick: next-proposer }', 'proof of work'],
  ])('`%s` is refused by the plan and by the run', async (field, why) => {
    const file = cli.file('refused.yaml', experimentYaml('work', `{ name: a, duration: 5s, kill: {}, ${field} }`))
    for (const command of [['plan'], ['chaos', 'run']]) {
      const { code, stdout, stderr } = await cli.run(...command, file)
      expect([code === 0, stdout + stderr]).toEqual([false, expect.stringContaining(why)])
    }
  })
})

describe('a program whose validators take turns', () => {
  async function run(bug: string, code: number, fault: string): Promise<RunRecord> {
    const cli = commandLine(realNodes)
    onTestFinished(() => cli.remove())
    await cli.up(JSON.stringify(testnetOf({ style: 'turns', bug })).replace('300ms', '3s'))
    return await runOn(cli, 'mutant', code, fault)
  }

  test('names the next proposer, which then misses its turn', { timeout: 300_000 }, async () => {
    const fault = '{ name: nap, duration: 12s, select: { pick: next-proposer }, pause: {} }'
    expect(effectOf(await run('', 0, fault)).value).toMatch(/was to propose block \d+, and miner-\d produced it/)
  })

  test('fails when the first crashes halt the chain, so that no event sets off the others', {
    timeout: 300_000,
  }, async () => {
    const fault =
      '{ name: crash, when: { event: signed, within: 15s }, duration: 2s, repeat: { times: 6 }, select: { pick: event-node }, kill: {} }'
    expect(effectOf(await run('torn-write', 1, fault)).value).toMatch(/not injected: crash-\d: no node signed within/)
  })
})
