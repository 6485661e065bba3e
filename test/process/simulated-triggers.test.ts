// When faults begin and whom they hit, on our own node in virtual time.
// @module-tag full
// @module-tag untimed

import { describe, expect, test } from 'vitest'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { healOf } from '../../chaos/history/heal.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { verdictText } from '../../chaos/report/terminal/text.ts'
import { experimentYaml } from '../local/command-line.ts'
import { findingIn } from '../support/findings.ts'
import { passingRun, simulate } from '../support/simulated-run.ts'

const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  network: { stack: websocket, topology: { shape: full } }
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  groups: [{ name: miner, role: miner, count: 4 }]
`

const yamlOf = (...faults: string[]): string => experimentYaml('small', faults.join('\n    - '))
const run = (...faults: string[]) => passingRun(yamlOf(...faults), testnet)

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

test('a stage begins after the heal from the one before, and its times count from then', async () => {
  const { record } = await run(
    '{ name: again, stage: 5, when: { event: signed }, duration: 2s, select: { pick: event-node }, kill: {} }',
    '{ name: cut, duration: 8s, partition: { shape: halves } }',
    '{ name: down, stage: 2, duration: 5s, select: { names: [miner-3] }, kill: {} }',
    '{ name: slow, stage: 2, at: 4s, duration: 6s, latency: { delay: 50ms } }',
  )
  const [cut, down, slow, again] = record.windows
  expect(record.windows.map(({ fault }) => fault)).toEqual(['cut', 'down', 'slow', 'again'])
  expect(slow!.plannedStart - down!.plannedStart).toBe(4_000)
  for (const [before, next] of [
    [cut!, down!],
    [slow!, again!],
  ] as const) {
    const soFar = {
      ...record,
      phases: record.phases.filter(({ at }) => at <= next.plannedStart),
      windows: record.windows.slice(0, record.windows.indexOf(next)),
      samples: record.samples.filter(({ at }) => at <= next.plannedStart),
    }
    expect(healOf(historyOf(soFar))?.at).toBeGreaterThanOrEqual(before.endedAt!)
  }
})

test('a vote is a signature too', async () => {
  const { record } = await run(
    '{ name: nap, when: { event: signed, nodes: { names: [miner-0] } }, duration: 2s, repeat: { times: 6 }, select: { names: [miner-1] }, latency: { delay: 50ms } }',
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

test('a process that answers before its restart is over counts as restarted too', async () => {
  const { record } = await run(
    '{ name: bounce, duration: 5s, select: { names: [miner-3] }, restart: {} }',
    '{ name: again, when: { after: bounce, event: restarted }, duration: 3s, select: { pick: event-node }, kill: {} }',
  )
  expect(record.windows[1]?.targets).toEqual(['miner-3'])
})

test('a fault waits until a node has stalled', async () => {
  const { record } = await run(
    '{ name: cut, at: 1s, duration: 10s, select: { names: [miner-3] }, partition: { shape: isolate } }',
    '{ name: crash, when: { event: stalled, nodes: { names: [miner-3] } }, duration: 2s, select: { pick: event-node }, kill: {} }',
  )
  const { cause } = hitOf(record, 'crash')
  const heads = record.samples.filter(({ node, at }) => node === 'miner-3' && at > cause.at - 1_000 && at <= cause.at)
  expect(new Set(heads.map(({ status }) => status?.head.height))).toEqual(new Set([cause.height]))
})

test('a wait for a later round says so if no node reports its rounds', async () => {
  const never = '{ name: never, when: { event: later-round, within: 5s }, duration: 2s, kill: {} }'
  const { verdict } = await simulate(yamlOf(never), testnet)
  expect(verdict.reason).toContain('no node has reported a consensus round: wait for `stalled`')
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
  expect(findingIn(verdict, 'effect').value).toMatch(new RegExp(`began 3\\d\\d ms after ${cause.node} had a reorg`))
})

test('the validator with the most weight stays down after another fault has ended, and is not picked again', async () => {
  const withWhale = testnet.replace('count: 4 }', 'count: 4 }, { name: whale, role: miner, weight: 150 }')
  const experiment = yamlOf(
    '{ name: slow, duration: 4s, latency: { delay: 50ms } }',
    '{ name: gone, when: { after: slow, delay: 1s }, select: { pick: most-weight }, kill: {} }',
    '{ name: next, at: 8s, duration: 2s, select: { pick: most-weight }, pause: {} }',
  )
  const [slow, gone, next] = (await passingRun(experiment, withWhale)).record.windows
  expect(gone!.targets).toEqual(['whale-0'])
  expect(next!.targets).toEqual(['miner-0'])
  expect(gone!.injectedAt! - slow!.endedAt!).toBeGreaterThanOrEqual(1_000)
})

test('an event that never comes makes the run inconclusive, and no placeholder is hit', async () => {
  const never =
    '{ name: never, when: { event: restarted, within: 5s }, duration: 2s, repeat: { times: 20 }, select: { pick: event-node }, kill: {} }'
  const { record, verdict } = await simulate(yamlOf(never), testnet)
  expect(verdict).toMatchObject({
    result: 'inconclusive',
    reason: expect.stringContaining('never-1: no node restarted within 5.0 s'),
  })
  expect(record.windows).toEqual([])
})

test('a hundred repetitions pass, and their report is as short as that of one', async () => {
  const { record, verdict } = await run(
    '{ name: nap, duration: 500ms, repeat: { every: 1s, times: 100 }, select: { groups: [miner], count: 1 }, pause: {} }',
  )
  expect(record.windows).toHaveLength(100)
  const text = verdictText(verdict, { color: false })
  expect(text).toMatch(/\nFaults +nap, 100 times: miner-\d \(\d+\), /)
  expect(text.split('\n').length).toBeLessThanOrEqual(16)
})

test('two repeated kills pass although they meet at a node once', async () => {
  const kills = (name: string, fields: string): string => `{ name: ${name}, duration: 3s, ${fields}, kill: {} }`
  const { verdict } = await run(
    kills('a', 'repeat: { every: 26s, times: 2 }, select: { names: [miner-0] }'),
    kills('b', 'at: 1s, repeat: { every: 7s, times: 4 }, select: { names: [miner-0] }'),
  )
  expect(findingIn(verdict, 'effect')).toMatchObject({ value: expect.stringMatching(/a 2 times.*b 3 of 4 times/) })
  expect(findingIn(verdict, 'effect').evidence[0]).toBe('b-1: miner-0: was already down, by fault a-1')
})

test('the limits of a fault hold over all its repetitions', async () => {
  const slow =
    '{ name: slow, duration: 2s, repeat: { every: 3s, times: 25, targets: same }, select: { count: 1 }, latency: { delay: 50ms } }'
  const limits =
    '[{ figure: finality, during: slow, is: advances }, { figure: p99Inclusion, during: slow, atMost: 10s }]'
  const { verdict } = await run(`${slow}\n  limits: ${limits}`)
  expect(findingIn(verdict, 'limits').value.match(/slow: /g)).toHaveLength(2)
})

describe('faults that begin late, wait for a height or last until the end', () => {
  test.each([
    ['begins late', '{ name: down, at: 40s, select: { names: [miner-1] }, kill: {} }'],
    ['waits for a height', '{ name: down, when: { height: 100 }, select: { names: [miner-1] }, kill: {} }'],
    [
      'begins after another one has ended',
      `{ name: cut, duration: 5s, partition: { shape: halves } }
    - { name: asleep, at: 45s, select: { names: [miner-1] }, pause: {} }`,
    ],
  ])('the network is observed for the whole time after a lasting fault that %s', async (_, faults) => {
    const experiment = `${experimentYaml('small', faults)}  heal: { within: 20s, observe: 45s }\n`
    const { record } = await passingRun(experiment, testnet)
    expect(record.samples.at(-1)!.at - record.windows.at(-1)!.injectedAt!).toBeGreaterThan(44_000)
  })

  test('a node that stays paused does not add to the time that the others need to heal', async () => {
    const experiment = experimentYaml('small', '{ name: asleep, select: { names: [miner-1] }, pause: {} }')
    const { verdict } = await passingRun(experiment, testnet)
    expect(findingIn(verdict, 'healed').figures.tookMs).toBeLessThan(1_000)
  })

  test.each([
    ['waits for a height', 'when: { height: 60 }, duration: 5s'],
    ['is short and late', 'at: 30s, duration: 800ms'],
  ])('both sides of a partition that %s get transactions while it is in force', async (_, time) => {
    const experiment = experimentYaml('small', `{ name: cut, ${time}, partition: { shape: halves } }`)
    const { operations = [], windows } = (await passingRun(experiment, testnet)).record
    const { injectedAt, liftedAt, sides } = windows[0]!
    const sent = operations.filter(({ kind, start }) => kind === 'send' && start > injectedAt! && start < liftedAt!)
    expect(sides!.map(side => sent.some(({ node }) => side.includes(node)))).toEqual([true, true])
  })

  test('a note says that a fault began at once, because the chain had passed its height', async () => {
    const experiment = experimentYaml(
      'small',
      '{ name: cut, when: { height: 1 }, duration: 3s, partition: { shape: halves } }',
    )
    const { record } = await passingRun(experiment, testnet)
    expect(record.notes).toContainEqual(
      expect.stringMatching(/^cut begins immediately: it waits for height 1, and the chain is at/),
    )
  })
})
