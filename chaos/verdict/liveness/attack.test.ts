import { expect, test } from 'vitest'
import { lateBy } from '../../../test/fixtures/chaos/growing-runs.ts'
import { anotherFault, light, stoppedBy } from '../../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, healthySample, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import type { AttackAction } from '../../faults/attack.ts'
import { historyOf } from '../../faults/history-of.ts'
import type { RunRecord } from '../../journal/record.ts'
import { checkAttack } from './attack.ts'

type Change = (run: RunRecord) => unknown

/** The fixture's split as the result of an attack on b, which is on the side that loses. */
function attacked(fields: Partial<AttackAction>): RunRecord {
  const run = healthyRun()
  const action = { kind: 'attack', strategy: 'sybil', requestsPerSecond: 1, recoverWithinMs: 5_000, ...fields } as const
  run.experiment = { ...run.experiment, faults: [{ ...run.experiment.faults[0]!, select: { names: ['b'] }, action }] }
  run.testnet.attackers = ['x']
  const identities = [{ peerId: 'id-x', reached: ['b'], acts: 3, sentBytes: 1, servedBytes: 2 }]
  run.windows[0]!.attacks = [{ node: 'x', from: times.inject, to: times.gone, identities }]
  return run
}

const report = (run: RunRecord) => run.windows[0]!.attacks![0]!
const following: Change = run => {
  for (const sample of run.samples) sample.status = healthySample(sample.round, sample.at, 'a').status
}
const silent: Change = run => {
  for (const sample of run.samples) if (sample.node === 'b' && sample.at > 22_000) sample.status = null
}
const brieflySilent: Change = run => {
  for (const sample of run.samples)
    if (sample.node === 'b' && sample.at > 22_000 && sample.at < 29_000) sample.status = null
}
const killedFor = (ms: number): Change => stoppedBy({ kind: 'kill' }, ['b'], 22_100, ms)
const winnersAreVictims: Change = run => Object.assign(run.experiment.faults[0]!, { select: { names: ['a', 'c'] } })
const timely: Change = run => {
  for (const { event } of run.events)
    if (event.kind === 'block')
      Object.assign(event, event.delayMs > 40 && { delayMs: 40, at: event.at - event.delayMs + 40 })
}
const lost: Change = run => {
  run.events = run.events.filter(({ node, event }) => !(node === 'b' && event.kind === 'block' && event.hash === 'l22'))
}
const gap: Change = run => run.gaps.push({ node: 'b', from: 21_000, to: 30_000 })
const drop =
  (node: string, at: number, reason = 'banned'): Change =>
  run =>
    run.events.push({
      node,
      event: {
        at,
        kind: 'peer',
        change: 'disconnected',
        peer: 'id-x',
        name: 'x',
        direction: 'inbound',
        reason,
        ...(reason === 'banned' && { penalty: 'ban' }),
      },
    })
const proof =
  (node: string, at = 22_000): Change =>
  run =>
    run.events.push({ node, event: { at, kind: 'equivocation', producer: 'key-x', height: 22 } })
const twice = { strategy: 'withhold', tactic: 'double-sign' } as const
/** It answers once its side has left the chain of the others, and d stays away, so b finds no node to follow. */
const joining: Change = run => {
  Object.assign(run.testnet.nodes.find(({ name }) => name === 'b')!, { joins: { at: 33_000 } })
  for (const sample of run.samples)
    if (sample.node === 'd' || (sample.node === 'b' && sample.at < 33_000)) sample.status = null
}
/** It began to join before the attack, and never gets a block. */
const stuck: Change = run => {
  Object.assign(run.testnet.nodes.find(({ name }) => name === 'd')!, { joins: { at: 18_000 } })
  for (const sample of run.samples)
    if (sample.node === 'd') sample.status = sample.at < 18_000 ? null : healthySample(0, 1_000, 'd').status
}
const joinedEarly: Change = run => {
  Object.assign(run.testnet.nodes.find(({ name }) => name === 'b')!, { joins: { at: 5_000 } })
  for (const sample of run.samples) if (sample.node === 'b' && sample.at < 5_000) sample.status = null
}
/** Twenty more nodes that see what a sees. */
const crowd: Change = run => {
  const samples = run.samples.filter(({ node }) => node === 'a')
  const events = run.events.filter(({ node }) => node === 'a')
  for (let index = 0; index < 20; index++) {
    const node = `a${index}`
    run.testnet.nodes.push({ ...run.testnet.nodes[0]!, name: node, role: 'full', weight: 0, peerId: `id-${node}` })
    run.samples.push(...samples.map(sample => ({ ...sample, node })))
    for (const { event } of events)
      if (event.kind === 'block') run.events.push({ node, event: { ...event, from: 'id-c' } })
  }
}
const lateAtB =
  (hash: string, delayMs: number): Change =>
  run => {
    for (const { node, event } of run.events)
      if (node === 'b' && event.kind === 'block' && event.hash === hash)
        Object.assign(event, { delayMs, at: event.at - event.delayMs + delayMs })
  }
/** Blocks always take 600 ms to and from d. */
const distant: Change = run => {
  const blocks = run.events.flatMap(({ node, event }) => (event.kind === 'block' ? [{ node, event }] : []))
  const own = new Set(
    blocks.filter(({ node, event }) => node === 'd' && event.from === 'self').map(({ event }) => event.hash),
  )
  for (const { node, event } of blocks)
    if ((node === 'd') !== own.has(event.hash))
      Object.assign(event, { delayMs: 600, at: event.at + 600 - event.delayMs })
}
const meet =
  (at: number): Change =>
  run =>
    run.events.push({
      node: 'b',
      event: { at, kind: 'peer', change: 'connected', peer: 'id-x', name: 'x', direction: 'inbound', reason: '' },
    })
const soon = { dropWithinMs: 5_000 }
const twoVictims: Change = run => {
  Object.assign(run.experiment.faults[0]!, { select: { names: ['b', 'd'] } })
  report(run).identities[0]!.reached.push('d')
}
const idleIdentity: Change = run =>
  report(run).identities.push({ peerId: 'id-y', reached: [], acts: 0, sentBytes: 10, servedBytes: 20 })
const noActs: Change = run => Object.assign(report(run).identities[0]!, { acts: 0, reached: [] })
const deafBystander: Change = run => {
  run.events = run.events.filter(
    ({ node, event }) => node !== 'a0' || event.kind !== 'block' || !event.hash.startsWith('l'),
  )
}
const honestKey: Change = run => Object.assign(run.testnet.nodes[0]!, { validator: 'key-x' })
const endsEarly =
  (at: number): Change =>
  run =>
    Object.assign(run.windows[0]!, { liftedAt: at, endedAt: at })
/** b keeps the block that it had at 22 s until this time. */
const stalledUntil =
  (to: number): Change =>
  run => {
    for (const sample of run.samples)
      if (sample.node === 'b' && sample.at > 22_000 && sample.at < to)
        sample.status = healthySample(0, 22_000, 'a').status
  }

/** One finding has the answers on all limits of an attack. The tests distinguish them by their words. */
const parts = {
  view: /honest chain|samples of|recovered/,
  delivery: /deliveries|too few blocks|events of/,
  joining: /caught up/,
  proof: /proof|second signature|events of/,
  drop: /attacker|attacking|dropWithin|events of/,
}

/** Returns the worst answer on one part; undefined without any. */
function answerOn(part: keyof typeof parts, changes: Change[], fields: Partial<AttackAction> = {}) {
  const run = attacked(fields)
  for (const change of changes) change(run)
  const own = checkAttack(historyOf(run)).answers.filter(({ text }) => parts[part].test(text))
  return [false, null, true].find(worst => own.some(({ holds }) => holds === worst))
}

test.each<[keyof typeof parts, string, boolean | null, Change[], Partial<AttackAction>?]>([
  ['view', 'a victim that is off the chain for just as long as allowed', true, [following, stalledUntil(31_000)]],
  ['view', 'a victim that may have been off for longer', null, [following, stalledUntil(31_500)]],
  ['view', 'a victim that was off for longer, and recovered', false, [following, stalledUntil(32_500)]],
  ['view', 'two victims of which one is off', false, [twoVictims, following, stalledUntil(36_000)]],
  ['view', 'a victim that was seldom seen', null, [following, silent], { recoverWithinMs: 60_000 }],
  ['view', 'a victim that follows', true, [following]],
  ['view', 'a victim on another branch', false, []],
  ['view', 'a victim that only the end of the attack freed', null, [], { recoverWithinMs: 60_000 }],
  ['view', 'a victim without samples', null, [following, silent]],
  ['view', 'a victim that was not seen for longer than it may be off', null, [following, brieflySilent]],
  ['view', 'a victim that was not seen because it was killed', true, [following, brieflySilent, killedFor(4_000)]],
  ['view', 'a victim that was not seen for long after a kill', null, [following, brieflySilent, killedFor(1_000)]],
  ['view', 'two victims that share the higher branch', false, [winnersAreVictims]],
  ['delivery', 'blocks as fast as before', true, [timely]],
  ['delivery', 'late blocks', false, []],
  ['delivery', 'a block that never arrived', false, [timely, lost]],
  [
    'delivery',
    'a late block, after one stall before the attack',
    false,
    [timely, lateAtB('m15', 4_000), lateAtB('m16', 3_000), lateAtB('l22', 3_000)],
  ],
  ['delivery', 'a node that was always far from the others', true, [timely, crowd, distant]],
  ['delivery', 'a large testnet in which a bystander misses ten blocks', false, [timely, crowd, deafBystander]],
  ['delivery', 'a large testnet', true, [timely, crowd]],
  ['delivery', 'a large testnet in which only the victim misses a block', false, [timely, crowd, lost]],
  ['delivery', 'a victim that joined long before, and misses a block', false, [timely, joinedEarly, lost]],
  [
    'delivery',
    'one that is later than the machine',
    false,
    [timely, lateAtB('l22', 3_000), lateBy(0.3, 22_000, 26_000)],
  ],
  ['delivery', 'a block that takes 250 ms', true, [timely, lateAtB('l22', 250)]],
  ['delivery', 'a block that takes longer', false, [timely, lateAtB('l22', 251)]],
  ['delivery', 'a late block after the attack', true, [timely, lateAtB('m33', 3_000), lateAtB('m34', 3_000)]],
  ['delivery', 'an eclipsed victim that misses a block', true, [timely, lost], { strategy: 'eclipse' }],
  [
    'delivery',
    'a node with a wrong clock that misses a block',
    true,
    [timely, lost, anotherFault({ kind: 'clock', offsetMs: 900 }, ['b'], 22_000, 30_000)],
  ],
  [
    'delivery',
    'a restarted node that misses a block',
    true,
    [timely, lost, anotherFault({ kind: 'restart' }, ['b'], 22_000, 30_000)],
  ],
  ['delivery', 'an attack with few blocks', null, [timely, endsEarly(29_000)]],
  [
    'delivery',
    'no blocks before the attack',
    null,
    [
      timely,
      run =>
        run.events.splice(
          0,
          run.events.findIndex(({ event }) => event.at > times.injected),
        ),
    ],
  ],
  ['delivery', 'missing events', null, [timely, gap]],
  ['joining', 'a newcomer that is kept out', false, [joining]],
  ['joining', 'a newcomer that started just before the attack', false, [following, stuck]],
  ['joining', 'an attack that ended first', null, [joining], { recoverWithinMs: 60_000 }],
  ['proof', 'a victim with proof', true, [proof('b')], twice],
  ['proof', 'proof on another node only', false, [proof('a')], twice],
  ['proof', 'missing events', null, [gap], twice],
  ['proof', 'missing events of only one of two victims', false, [twoVictims, gap], twice],
  ['proof', 'proof from before the attack', false, [proof('b', 10_000)], twice],
  ['proof', 'proof against an honest validator', false, [proof('b'), honestKey], twice],
  ['proof', 'attackers that signed nothing', null, [noActs], twice],
  ['proof', 'one identity that signed nothing', false, [idleIdentity], twice],
  ['proof', 'a light victim', null, [light('b')], twice],
  ['drop', 'a ban in time', true, [drop('b', 22_000)], soon],
  ['drop', 'a late ban', false, [drop('b', 30_000)], soon],
  ['drop', 'a ban soon after a late first connection', true, [meet(28_000), drop('b', 30_000)], soon],
  ['drop', 'a first connection just before the end', null, [meet(38_000)], soon],
  ['drop', 'a ban by another node', false, [drop('a', 22_000)], soon],
  ['drop', 'a connection that only closed', false, [drop('b', 22_000, 'closed')], soon],
  ['drop', 'missing events', null, [gap], soon],
  ['drop', 'missing events of only one of two victims', false, [twoVictims, gap], soon],
  ['drop', 'a ban at the last moment', true, [drop('b', 25_100)], soon],
  ['drop', 'a ban from before the attack', false, [drop('b', 10_000)], soon],
  ['drop', 'a ban after the attack', null, [meet(38_000), drop('b', 41_000)], soon],
  ['drop', 'a late ban after a closed connection', false, [drop('b', 28_000, 'closed'), drop('b', 30_000)], soon],
  ['drop', 'attackers that reached no victim', null, [noActs], soon],
  ['view', 'a victim that was off for longer on a late machine', null, [following, stalledUntil(32_500), lateBy(0.3)]],
  ['delivery', 'a late block on a late machine', null, [timely, lateAtB('l22', 400), lateBy(0.9)]],
  ['delivery', 'a block that never arrived on a late machine', false, [timely, lost, lateBy(0.9)]],
])('the %s, with %s, holds: %s', (part, _, holds, changes, fields = {}) =>
  expect(answerOn(part, changes, fields)).toBe(holds),
)

test.each<[keyof typeof parts, string, Change[]]>([
  ['proof', 'the attackers do not sign twice', []],
  ['joining', 'the newcomer had caught up before', [joinedEarly]],
  ['joining', 'it follows from its first answer', [following, joining]],
  ['joining', 'a fault restarts the newcomer', [joining, anotherFault({ kind: 'restart' }, ['b'], 34_000, 35_000)]],
  ['joining', 'the newcomer starts after the attack', [joining, endsEarly(30_000)]],
])('no %s is demanded when %s', (part, _, changes) => expect(answerOn(part, changes)).toBeUndefined())

test('the finding has the figures of the attack, and those without a limit are remarks', () => {
  const run = attacked({})
  for (const change of [timely, lost, idleIdentity, twoVictims, drop('b', 22_000)]) change(run)
  const { figures, remarks } = checkAttack(historyOf(run))
  expect(figures).toMatchObject({
    offChainMs: 13_500,
    deliveries: 45,
    timely: 44,
    usualMs: 40,
    withinMs: 250,
  })
  expect(remarks).toEqual([
    'victims dropped 1 of 2 attacking peers, the last after 1.9 s',
    '2 identities sent 11 bytes, victims served 22 bytes',
  ])
})
