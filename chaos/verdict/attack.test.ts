import { expect, test } from 'vitest'
import type { FindingId } from '../../api/verdict.ts'
import { anotherFault, light } from '../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, healthySample, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import type { AttackAction } from '../faults/attack.ts'
import type { RunRecord } from '../record.ts'
import { judge } from './judge.ts'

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
const winnersAreVictims: Change = run => Object.assign(run.experiment.faults[0]!, { select: { names: ['a', 'c'] } })
const timely: Change = run => {
  for (const { event } of run.events)
    if (event.kind === 'block') Object.assign(event, { delayMs: Math.min(40, event.delayMs) })
}
const lost: Change = run => {
  run.events = run.events.filter(({ node, event }) => !(node === 'b' && event.kind === 'block' && event.hash === 'l22'))
}
const gap: Change = run => run.gaps.push({ node: 'b', from: 21_000, to: 30_000 })
const drop =
  (node: string, at: number, reason = 'banned: sync-rate-limited'): Change =>
  run =>
    run.events.push({
      node,
      event: { at, kind: 'peer', change: 'disconnected', peer: 'id-x', name: 'x', direction: 'inbound', reason },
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
  const [samples, events] = [
    run.samples.filter(({ node }) => node === 'a'),
    run.events.filter(({ node }) => node === 'a'),
  ]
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
        Object.assign(event, { delayMs, at: event.at + delayMs })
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

test.each<[FindingId, string, boolean | null, Change[], Partial<AttackAction>?]>([
  ['effect', 'an attack that reached its victim', true, []],
  ['effect', 'one that did not', false, [run => report(run).identities[0]!.reached.pop()]],
  ['effect', 'an attacker without a report', null, [run => run.testnet.attackers!.push('y')]],
  ['effect', 'an attack that expired early', null, [run => Object.assign(report(run), { to: 30_000 })]],
  ['effect', 'an attack that began late', null, [run => Object.assign(report(run), { from: 21_200 })]],
  ['effect', 'an attack in which one identity did nothing', true, [idleIdentity]],
  ['victims', 'a victim that is off the chain for just as long as allowed', true, [following, stalledUntil(31_000)]],
  ['victims', 'a victim that may have been off for longer', null, [following, stalledUntil(31_500)]],
  ['victims', 'a victim that was off for longer, and recovered', false, [following, stalledUntil(32_500)]],
  ['victims', 'two victims of which one is off', false, [twoVictims, following, stalledUntil(36_000)]],
  ['victims', 'a victim that was seldom seen', null, [following, silent], { recoverWithinMs: 60_000 }],
  ['victims', 'a victim that follows', true, [following]],
  ['victims', 'a victim on another branch', false, []],
  ['victims', 'a victim that only the end of the attack freed', null, [], { recoverWithinMs: 60_000 }],
  ['victims', 'a victim without samples', null, [following, silent]],
  ['victims', 'a victim that was not seen for longer than it may be off', null, [following, brieflySilent]],
  ['victims', 'two victims that share the higher branch', false, [winnersAreVictims]],
  ['honest-delivery', 'blocks as fast as before', true, [timely]],
  ['honest-delivery', 'late blocks', false, []],
  ['honest-delivery', 'a block that never arrived', false, [timely, lost]],
  [
    'honest-delivery',
    'a late block, after one stall before the attack',
    false,
    [timely, lateAtB('m15', 4_000), lateAtB('m16', 3_000), lateAtB('l22', 3_000)],
  ],
  ['honest-delivery', 'a node that was always far from the others', true, [timely, crowd, distant]],
  ['honest-delivery', 'a large testnet in which a bystander misses ten blocks', false, [timely, crowd, deafBystander]],
  ['honest-delivery', 'a large testnet', true, [timely, crowd]],
  ['honest-delivery', 'a large testnet in which only the victim misses a block', false, [timely, crowd, lost]],
  ['honest-delivery', 'a victim that joined long before, and misses a block', false, [timely, joinedEarly, lost]],
  ['honest-delivery', 'a block that takes 250 ms', true, [timely, lateAtB('l22', 250)]],
  ['honest-delivery', 'a block that takes longer', false, [timely, lateAtB('l22', 251)]],
  ['honest-delivery', 'a late block after the attack', true, [timely, lateAtB('m33', 3_000), lateAtB('m34', 3_000)]],
  ['honest-delivery', 'an eclipsed victim that misses a block', true, [timely, lost], { strategy: 'eclipse' }],
  [
    'honest-delivery',
    'a node with a wrong clock that misses a block',
    true,
    [timely, lost, anotherFault({ kind: 'clock', offsetMs: 900 }, ['b'], 22_000, 30_000)],
  ],
  [
    'honest-delivery',
    'a restarted node that misses a block',
    true,
    [timely, lost, anotherFault({ kind: 'restart' }, ['b'], 22_000, 30_000)],
  ],
  ['honest-delivery', 'an attack with few blocks', null, [timely, endsEarly(29_000)]],
  [
    'honest-delivery',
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
  ['honest-delivery', 'missing events', null, [timely, gap]],
  ['attacked-join', 'a newcomer that follows', true, [following, joining]],
  ['attacked-join', 'a newcomer that is kept out', false, [joining]],
  ['attacked-join', 'a newcomer that started just before the attack', false, [following, stuck]],
  ['attacked-join', 'an attack that ended first', null, [joining], { recoverWithinMs: 60_000 }],
  ['double-signing', 'a victim with proof', true, [proof('b')], twice],
  ['double-signing', 'proof on another node only', false, [proof('a')], twice],
  ['double-signing', 'missing events', null, [gap], twice],
  ['double-signing', 'missing events of only one of two victims', false, [twoVictims, gap], twice],
  ['double-signing', 'proof from before the attack', false, [proof('b', 10_000)], twice],
  ['double-signing', 'proof against an honest validator', false, [proof('b'), honestKey], twice],
  ['double-signing', 'attackers that signed nothing', null, [noActs], twice],
  ['double-signing', 'one identity that signed nothing', false, [idleIdentity], twice],
  ['double-signing', 'a light victim', null, [light('b')], twice],
  ['recognised', 'a ban in time', true, [drop('b', 22_000)], soon],
  ['recognised', 'a late ban', false, [drop('b', 30_000)], soon],
  ['recognised', 'a ban soon after a late first connection', true, [meet(28_000), drop('b', 30_000)], soon],
  ['recognised', 'a first connection just before the end', null, [meet(38_000)], soon],
  ['recognised', 'a ban by another node', false, [drop('a', 22_000)], soon],
  ['recognised', 'a connection that only closed', false, [drop('b', 22_000, 'closed')], soon],
  ['recognised', 'missing events', null, [gap], soon],
  ['recognised', 'missing events of only one of two victims', false, [twoVictims, gap], soon],
  ['recognised', 'a ban at the last moment', true, [drop('b', 25_100)], soon],
  ['recognised', 'a ban from before the attack', false, [drop('b', 10_000)], soon],
  ['recognised', 'a ban after the attack', null, [meet(38_000), drop('b', 41_000)], soon],
  ['recognised', 'a late ban after a closed connection', false, [drop('b', 28_000, 'closed'), drop('b', 30_000)], soon],
  ['recognised', 'attackers that reached no victim', null, [noActs], soon],
])('finding %s of %s: %s', (id, _, passed, changes, fields = {}) => {
  const run = attacked(fields)
  for (const change of changes) change(run)
  expect(judge(run).findings.find(finding => finding.id === id)).toMatchObject({ passed, needed: true })
})

test.each<[FindingId, string, Change[]]>([
  ['double-signing', 'the attackers do not sign twice', []],
  ['attacked-join', 'the newcomer had caught up before', [joinedEarly]],
  [
    'attacked-join',
    'a fault restarts the newcomer',
    [joining, anotherFault({ kind: 'restart' }, ['b'], 34_000, 35_000)],
  ],
  ['attacked-join', 'the newcomer starts after the attack', [joining, endsEarly(30_000)]],
])('finding %s does not apply when %s', (id, _, changes) => {
  const run = attacked({})
  for (const change of changes) change(run)
  expect(judge(run).findings.map(finding => finding.id)).not.toContain(id)
})

test('the findings of an attack have its figures, and those without a limit decide nothing', () => {
  const run = attacked({})
  for (const change of [timely, lost, idleIdentity, twoVictims, drop('b', 22_000)]) change(run)
  expect(Object.fromEntries(judge(run).findings.map(finding => [finding.id, finding]))).toMatchObject({
    effect: { figures: { attackActs: 3 } },
    victims: { figures: { offChainMs: 13_500 } },
    'honest-delivery': {
      figures: { deliveries: 45, timely: 44, missing: 1, usualMs: 40, duringMs: 40, withinMs: 250 },
    },
    recognised: { passed: null, needed: false, figures: { attacking: 2, dropped: 1, lastDropMs: 1_900 } },
    'attack-cost': { passed: null, needed: false, figures: { identities: 2, sentBytes: 11, servedBytes: 22 } },
  })
})
