// Faults that repeat, wait or pick their targets: from the file to the plan.

import { expect, test } from 'vitest'
import type { NodeEvent } from '../../api/observing/observation.ts'
import { resolveCalendar } from '../../api/testnet/calendar.ts'
import { promisesOfProtocol } from '../../api/testnet/promises.ts'
import { checkAgainst } from '../experiment/check.ts'
import { planExperiment } from '../experiment/plan.ts'
import { resolveExperiment } from '../experiment/resolve.ts'
import { parseResources } from '../experiment/resources.ts'
import type { ChaosExperiment } from '../experiment/schema.ts'
import { compile } from '../faults/compile.ts'
import { isNearFixedHeight } from './calendar/fixed-heights.ts'
import { latestStarts } from './run-length.ts'
import type { TestnetFacts } from './testnet-facts.ts'
import { eventTypes } from './triggers.ts'

const documentOf = (...faults: string[]) =>
  parseResources(
    `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: test }
spec: { testnet: net, faults: [${faults.map(fault => `{ ${fault} }`).join(', ')}] }`,
    'f.yaml',
  )[0]!.value as ChaosExperiment
const experimentOf = (...faults: string[]) => resolveExperiment(documentOf(...faults))
const kill = (name: string, more = ''): string => `name: ${name}, duration: 5s, kill: {}, ${more}`

const testnetOf = (protocol: keyof typeof promisesOfProtocol): TestnetFacts => ({
  ...promisesOfProtocol[protocol],
  name: 'net',
  seed: 'net',
  blockIntervalMs: 1_000,
  lacks: {},
  checkpointInterval: 4,
  load: { modestRate: 0, payloadBytes: 0 },
  quorum: { numerator: 2, denominator: 3 },
  nodes: [1, 1, 3, 1, 1, 0].map((weight, index) => {
    const name = `n-${index}`
    const group = weight > 0 ? 'miner' : 'full'
    return { name, group, role: group, region: '', weight, peerId: name, host: '', ...(weight && { validator: name }) }
  }),
})
const net = testnetOf('trellis')

test.each([
  [[kill('a', 'repeat: { every: 5s, times: 2 }')], 'leaves no time between repetitions'],
  [[kill('a', 'repeat: { times: 2 }')], 'needs a period'],
  [[kill('a', 'repeat: { every: 6s, times: 2 }'), kill('a-2')], 'like another fault'],
  [[kill('a', 'repeat: { every: 6s, times: 256 }'), kill('b')], 'these are 257 faults'],
  [[kill('a', 'repeat: { every: 1h, times: 25 }')], 'the run allows 24h'],
  [[kill('a', 'when: { after: b }'), kill('b', 'when: { after: a }')], 'a after b after a'],
  [[kill('a', 'when: { after: a }')], 'waits for its own end'],
  [[kill('a', 'when: { after: dwn }'), kill('down')], 'did you mean `down`'],
  [[kill('a', 'when: { after: b }'), 'name: b, kill: {}'], 'lasts until the end of the run'],
  [[kill('a', 'when: { delay: 1s }')], 'does not say what to wait for'],
  [[kill('a', 'when: { boundary: epoch, height: 9 }')], 'cannot be combined with `height`'],
  [[kill('a', 'when: { height: 9, blocks: -1 }')], 'applies only to a `boundary`'],
  [[kill('a', 'when: { event: disk }')], 'does not name the call'],
  [[kill('a', 'when: { event: log }')], 'does not name the line'],
  [[kill('a', 'when: { event: signed, file: wal }')], 'applies only to `event: disk`'],
  [[kill('a', 'when: { event: disk, call: sync, file: /wal }')], "below the node's data folder"],
  [[kill('a', 'at: 1s'), kill('b', 'stage: 2, when: { after: a }')], '`a` is in another stage'],
  [['name: a, kill: {}', kill('b', 'stage: 2')], 'so the stage of `b` could never begin'],
  [[kill('a', 'select: { pick: event-node }')], 'needs an event'],
  [[kill('a', 'select: { pick: next-proposer, count: 2 }')], 'is one node'],
])('refuses %s', (faults, text) => {
  expect(() => experimentOf(...faults)).toThrow(text)
})

test('repetitions become faults of their own, with new targets or the same', () => {
  const compiled = (targets: string) =>
    compile(
      experimentOf(kill('a', `at: 1s, select: { count: 2 }, repeat: { every: 10s, times: 8, targets: ${targets} }`)),
      net.nodes,
    )
  expect(compiled('new').slice(-1)).toMatchObject([{ fault: { name: 'a-8', atMs: 71_000 } }])
  const choices = (targets: string): number => new Set(compiled(targets).map(each => each.targets.join())).size
  expect(choices('same')).toBe(1)
  expect(choices('new')).toBeGreaterThan(3)
})

test('a fault that follows a repeated one waits for the last repetition, and each wait has its bound', () => {
  const experiment = experimentOf(
    kill('b', 'when: { after: a, delay: 1s }'),
    kill('a', 'when: { event: signed, within: 20s }, repeat: { times: 2 }'),
  )
  expect(experiment.faults.map(({ name, atMs, when }) => [name, atMs, when?.after?.fault])).toEqual([
    ['b', 11_000, 'a-2'],
    ['a-1', 0, undefined],
    ['a-2', 5_000, 'a-1'],
  ])
  const latest = latestStarts(experiment, compile(experiment, net.nodes), net)
  expect(Object.fromEntries(latest)).toEqual({ 'a-1': 20_000, 'a-2': 49_000, b: 59_000 })
})

test('the recorded choice replaces the placeholder', () => {
  const experiment = experimentOf(kill('a', 'select: { pick: most-weight }'))
  expect(compile(experiment, net.nodes)).toMatchObject([{ targets: ['n-2'], isTentative: true }])
  const [picked] = compile(experiment, net.nodes, [{ fault: 'a', picked: { nodes: ['n-4'] } }])
  expect([picked!.targets, picked!.isTentative]).toEqual([['n-4'], undefined])
})

test.each([
  ['trellis', 'select: { pick: next-proposer }', /a lottery or proof of work/],
  ['exec', 'select: { pick: next-proposer }', /set `chain.promises.blocks`/],
  ['cometbft', 'select: { pick: next-proposer }', /^$/],
  ['cometbft', 'select: { pick: most-weight, groups: [full] }', /matches none/],
  ['cometbft', 'when: { event: reorged }', /has no reorgs/],
  ['bitcoin', 'when: { event: finalized }', /never final/],
  ['trellis', 'when: { event: signed, nodes: { groups: [full] } }', /none of these nodes is a validator/],
] as const)('the plan on %s for %s has the errors %s', (protocol, fields, text) => {
  const { warnings } = planExperiment(experimentOf(kill('a', fields)), testnetOf(protocol))
  expect(warnings.flatMap(({ fatal, fault, text }) => (fatal && fault ? text : [])).join()).toMatch(text)
})

test.each([
  ['epoch', /^$/],
  ['epoc', /did you mean `epoch`/],
  ['session', /only `epoch`: declare it in `spec.chain.calendar`/],
  ['unbonding', /without a fixed boundary/],
])('the plan for a fault at the boundary %s has the errors %s', (name, text) => {
  const calendar = resolveCalendar({ epoch: { every: 50 }, unbonding: { lasts: '21d' } })
  const { warnings } = planExperiment(experimentOf(kill('a', `when: { boundary: ${name} }`)), { ...net, calendar })
  expect(warnings.flatMap(({ fatal, fault, text }) => (fatal && fault ? text : [])).join()).toMatch(text)
})

test.each([
  ['the halt of an upgrade', true, 28, 'name: a, upgrade: { height: 30, args: [v2] }'],
  ['a distant halt', false, 10, 'name: a, upgrade: { height: 30, args: [v2] }'],
  ['a fork', true, 58, kill('a')],
  ['a fork that is over', false, 60, kill('a')],
  ['a period, which comes again', false, 48, kill('a')],
])('%s cuts the steady state short: %s', (_, isNear, height, fault) => {
  const calendar = resolveCalendar({ epoch: { every: 50, at: 50 }, prague: { at: 60 } })
  expect(isNearFixedHeight(height, { ...net, calendar }, compile(experimentOf(fault), net.nodes))).toBe(isNear)
})

test('each repetition of a fault at a boundary waits for a new one', () => {
  const { faults } = experimentOf(kill('a', 'when: { boundary: epoch, blocks: -1 }, repeat: { times: 2 }'))
  expect(faults[1]?.when).toMatchObject({ after: { fault: 'a-1' }, boundary: 'epoch', blocks: -1 })
})

test('the plan refuses a reorg where the clients decide when they produce blocks', () => {
  const reorg = experimentOf('name: a, select: { names: [n-0] }, reorg: { depth: 3 }')
  expect(planExperiment(reorg, testnetOf('cometbft')).warnings).toContainEqual(
    expect.objectContaining({
      fatal: true,
      text: expect.stringMatching(/^Trellis decides when blocks.*a limit on `reorgDepth`/),
    }),
  )
})

test.each([
  ['name: b, kill: {}, select: { names: [n-0] }', 'signed', /has stopped for good/],
  ['name: b, kill: {}, select: { names: [n-0] }, at: 30s', 'signed', /^$/],
  [kill('b', 'select: { names: [n-1] }'), 'restarted', /no other fault restarts these nodes/],
  [kill('b', 'select: { names: [n-0] }'), 'restarted', /^$/],
])('beside { %s } the plan for a fault that waits until n-0 has %s warns %s', (other, event, text) => {
  const waiting = kill('a', `when: { event: ${event}, nodes: { names: [n-0] } }, select: { names: [n-5] }`)
  const { warnings } = planExperiment(experimentOf(waiting, other), net)
  expect(warnings.flatMap(({ fault, text }) => (fault === 'a' ? text : [])).join()).toMatch(text)
})

test('the bound of a run counts the faults that a fault waits for', () => {
  const chain = documentOf('name: a, duration: 20h, kill: {}', 'name: b, duration: 5h, pause: {}, when: { after: a }')
  expect(checkAgainst(chain, 'net', net.nodes)).toMatchObject([{ path: ['spec', 'faults', 1, 'when'] }])
})

test('the plan has one entry and one warning for 200 repetitions', () => {
  const brief = 'name: a, duration: 1s, pause: {}, select: { count: 1 }, repeat: { every: 3s, times: 200 }'
  expect(planExperiment(experimentOf(brief), net)).toMatchObject({
    faults: [{ name: 'a', fromMs: 0, toMs: 598_000, repeat: { times: 200 } }],
    warnings: [{ fault: 'a', text: expect.stringContaining('too short') }],
  })
})

test.each([
  [{ producer: 'n-0' }, 7],
  [{ producer: 'n-1' }, undefined],
  [{ producer: '', from: 'self' }, 7],
  [{ producer: 'n-1', unsigned: [] }, 7],
  [{ producer: 'n-1', unsigned: ['n-0'] }, undefined],
  [{ producer: 'n-0', from: 'sync:unknown' }, undefined],
])('whether n-0 has just signed the block %o', (fields, height) => {
  const block = { kind: 'block', height: 7, from: 'unknown', ...fields } as NodeEvent
  expect(eventTypes.signed.heightIn!(block, net.nodes[0]!, 0)).toBe(height)
})

test.each([
  [20_000, /cannot fail in 20.0 s/],
  [3_600_000, /^$/],
])('without faults, the plan compares a limit on the block rate with an observation of %i ms', (observeMs, text) => {
  const { heal, ...others } = experimentOf('name: a, kill: {}')
  const limits = [{ figure: 'blockRate', during: 'faults', atLeast: 0.5 }] as const
  const experiment = { ...others, faults: [], limits, heal: { ...heal, observeMs } }
  const { warnings } = planExperiment(experiment, testnetOf('trellis'))
  expect(warnings.map(({ text }) => text).join()).toMatch(text)
})
