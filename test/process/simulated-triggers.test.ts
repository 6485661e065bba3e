// Faults that repeat, wait for an event or pick their targets, on our own node in virtual time.
// @module-tag full
// @module-tag untimed
import { afterAll, expect, test } from 'vitest'
import { parseRunRecord, type RunRecord } from '../../chaos/record.ts'
import { momentsOf } from '../../chaos/report/html/timeline.ts'
import { verdictText } from '../../chaos/report/text.ts'
import { observe } from '../../chaos/verdict/observations.ts'
import { commandLine, experimentYaml } from '../local/command-line.ts'
import { passingRun } from '../support/simulated-run.ts'

const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  groups: [{ name: boot, role: bootstrap }, { name: miner, role: miner, count: 6 }, { name: whale, role: miner, weight: 200 }]
`

const cli = commandLine()
afterAll(() => cli.remove())

const yamlOf = (...faults: string[]): string => experimentYaml('small', faults.join('\n    - '))
const run = (...faults: string[]) => passingRun(cli, yamlOf(...faults), testnet)

/** The event of a fault, whom the fault hit, and how much later. */
function hitOf({ starts, windows }: RunRecord, name: string) {
  const { cause } = starts!.find(({ fault }) => fault === name)!
  const { targets, injectedAt } = windows.find(({ fault }) => fault === name)!
  return { cause: cause!, targets, laterMs: injectedAt! - cause!.at }
}

test.each([
  ['signed', ['block', 'voted']],
  ['finalized', ['finalized']],
])('each repetition kills the node that has just %s', async (event, kinds) => {
  const { record } = await run(
    `{ name: crash, when: { event: ${event} }, duration: 2s, repeat: { times: 5, every: 5s }, select: { pick: event-node }, kill: {} }`,
  )
  expect(record.windows).toHaveLength(5)
  for (const [index, { fault, plannedStart }] of record.windows.entries()) {
    const { cause, targets, laterMs } = hitOf(record, fault)
    expect(targets).toEqual([cause.node])
    expect(laterMs).toBeLessThan(100)
    expect(
      record.events.some(
        ({ node, event }) => node === cause.node && event.at === cause.at && kinds.includes(event.kind),
      ),
    ).toBe(true)
    expect(plannedStart - (record.windows[index - 1]?.plannedStart ?? 0)).toBeGreaterThanOrEqual(5_000)
  }
})

test('a vote is a signature too', async () => {
  const { record } = await run(
    '{ name: nap, when: { event: signed, nodes: { names: [miner-0] } }, duration: 2s, repeat: { times: 6 }, select: { names: [boot-0] }, latency: { delay: 50ms } }',
  )
  const votes = record.events.filter(({ node, event }) => node === 'miner-0' && event.kind === 'voted')
  expect(record.starts!.some(({ cause }) => votes.some(({ event }) => event.at === cause!.at))).toBe(true)
})

test.each([
  ['syncing', 100],
  ['restarted', 2_000],
])('a node that is back without its data is killed again when it is %s', async (event, withinMs) => {
  const { record } = await run(
    '{ name: down, duration: 20s, select: { names: [miner-3] }, kill: { wipe: true } }',
    `{ name: again, when: { after: down, event: ${event} }, duration: 3s, select: { pick: event-node }, kill: {} }`,
  )
  const { targets, laterMs } = hitOf(record, 'again')
  expect(targets).toEqual(['miner-3'])
  expect(laterMs).toBeLessThan(withinMs)
})

test('a process that started during the earlier fault counts as restarted when it first answers after it', async () => {
  const { record } = await run(
    '{ name: bounce, at: 50ms, duration: 550ms, select: { names: [miner-3] }, restart: {} }',
    '{ name: again, when: { after: bounce, event: restarted }, duration: 3s, select: { pick: event-node }, kill: {} }',
  )
  const [bounce, again] = record.windows
  const next = record.samples.find(
    ({ node, status }) => node === 'miner-3' && status && status.startedAt >= bounce!.plannedStart,
  )
  expect(next!.status!.startedAt).toBeLessThan(bounce!.liftedAt!)
  expect(again!.targets).toEqual(['miner-3'])
})

test('a node is isolated a moment after its reorg', async () => {
  const { record, verdict } = await run(
    '{ name: split, duration: 10s, partition: { shape: halves } }',
    '{ name: cut, when: { after: split, event: reorged, delay: 300ms }, duration: 5s, select: { pick: event-node }, partition: { shape: isolate } }',
  )
  const { cause, laterMs } = hitOf(record, 'cut')
  expect(laterMs).toBeGreaterThanOrEqual(300)
  expect(laterMs).toBeLessThan(400)
  expect(verdict.targets[1]!.sides).toContainEqual([cause.node])
  expect(verdict.findings[0]!.value).toMatch(new RegExp(`began 3\\d\\d ms after ${cause.node} had a reorg`))
})

test('the validator with the most weight stays down after another fault has ended, and is not picked again', async () => {
  const { record } = await run(
    '{ name: slow, duration: 4s, latency: { delay: 50ms } }',
    '{ name: gone, when: { after: slow, delay: 1s }, select: { pick: most-weight }, kill: {} }',
    '{ name: next, at: 8s, duration: 2s, select: { pick: most-weight }, pause: {} }',
  )
  const [slow, gone, next] = record.windows
  expect(gone!.targets).toEqual(['whale-0'])
  expect(next!.targets).toEqual(['miner-0'])
  expect(gone!.injectedAt! - slow!.endedAt!).toBeGreaterThanOrEqual(1_000)
})

test('an event that never comes makes the run inconclusive, and no placeholder is hit', async () => {
  const never =
    '{ name: never, when: { event: restarted, within: 5s }, duration: 2s, repeat: { times: 20 }, select: { pick: event-node }, kill: {} }'
  const files = [cli.file('never.yaml', yamlOf(never)), '--on', cli.file('testnet.yaml', testnet)]
  const { code, stdout } = await cli.run(
    'chaos',
    'run',
    ...files,
    '--simulated',
    '--record',
    'never.json',
    '-o',
    'json',
  )
  expect([code, JSON.parse(stdout).reason]).toEqual([
    2,
    expect.stringContaining('never-1: no node restarted within 5.0 s'),
  ])
  expect(parseRunRecord(cli.read('never.json')).windows).toEqual([])
})

test('a hundred repetitions pass, and their report is as short as that of one', async () => {
  const { record, verdict } = await run(
    '{ name: nap, duration: 500ms, repeat: { every: 1s, times: 100 }, select: { groups: [miner], count: 1 }, pause: {} }',
  )
  expect(record.windows).toHaveLength(100)
  const text = verdictText(verdict, { color: false })
  expect(text).toMatch(/\nnap, 100 times: miner-\d \(\d+\), /)
  expect(text.split('\n').length).toBeLessThan(70)
  expect(momentsOf(observe(record), verdict).at(-1)!.what).toBe('the record ends')
})

test('two repeated kills pass although they meet at a node once', async () => {
  const kills = (name: string, fields: string): string => `{ name: ${name}, duration: 3s, ${fields}, kill: {} }`
  const { verdict } = await run(
    kills('a', 'repeat: { every: 26s, times: 2 }, select: { names: [miner-0] }'),
    kills('b', 'at: 1s, repeat: { every: 7s, times: 4 }, select: { names: [miner-0] }'),
  )
  expect(verdict.findings[0]).toMatchObject({ value: expect.stringMatching(/a 2 times.*b 3 of 4 times/) })
  expect(verdict.findings[0]!.evidence[0]).toBe('b-1: miner-0: was already down, by fault a-1')
})

test('the limits of a fault hold over all its repetitions, most of which get no canary', async () => {
  const slow =
    '{ name: slow, duration: 2s, repeat: { every: 3s, times: 25, targets: same }, select: { count: 1 }, latency: { delay: 50ms } }'
  const limits =
    '[{ figure: finality, during: slow, is: advances }, { figure: p99Inclusion, during: slow, atMost: 10s }]'
  const { verdict } = await run(`${slow}\n  limits: ${limits}`)
  expect(verdict.findings.find(({ id }) => id === 'during')!.evidence).toHaveLength(2)
})
