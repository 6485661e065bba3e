// Faults that follow the turns and the events of CometBFT.
// @module-tag full
// @module-tag alone
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { parseRunRecord, type RunRecord } from '../../api/run.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { commandLine, experimentYaml } from '../local/command-line.ts'
import { clientYaml, hasClient } from './testnet.ts'

describe.skipIf(!(await hasClient('cometbft')))('five validators of CometBFT, one with more weight', () => {
  const cli = commandLine()
  beforeAll(async () => {
    const groups = `    - { name: validator, role: miner, count: 4, weight: 2 }
    - { name: whale, role: miner, weight: 3 }`
    await cli.up(clientYaml('cometbft', 'turns', groups).replace('500ms', '1s'))
  })
  afterAll(() => cli.remove())

  async function run(...faults: string[]): Promise<RunRecord> {
    const file = cli.file('experiment.yaml', experimentYaml('turns', faults.join('\n    - ')))
    const { code, stdout, stderr } = await cli.run('chaos', 'run', file, '-v', '--record', 'run.json')
    expect(code, stdout + stderr).toBe(0)
    return parseRunRecord(cli.read('run.json'))
  }

  test('the next proposer is killed three times, and another validator produces its block', {
    timeout: 300_000,
  }, async () => {
    const record = await run(
      '{ name: proposer, duration: 5s, repeat: { every: 12s, times: 3 }, select: { pick: next-proposer }, kill: {} }',
    )
    const [, right, all] =
      /missed [1-3] of 3 turns.* produced (\d+) of (\d+) blocks/.exec(judge(record).findings[0]!.value) ?? []
    expect(Number(right)).toBeGreaterThan(0.7 * Number(all))

    const withBlocks = (change: (event: { height: number; producer: string }) => object): RunRecord => ({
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
    const late = judge(withBlocks(({ height, producer }) => ({ producer: turns.get(height) ?? producer })))
    expect([late.result, late.reason]).toEqual(['inconclusive', expect.stringContaining('it came too late')])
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
