import { expect, test } from 'vitest'
import type { AttackAction } from '../../api/fault-actions.ts'
import type { RunRecord } from '../../api/run.ts'
import type { FindingId } from '../../api/verdict.ts'
import { healthyRun, healthySample, times } from './fixture.ts'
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
  (node: string): Change =>
  run =>
    run.events.push({ node, event: { at: 22_000, kind: 'equivocation', producer: 'key-x', height: 22 } })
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

test.each<[FindingId, string, boolean | null, Change[], Partial<AttackAction>?]>([
  ['bit', 'an attack that reached its victim', true, []],
  ['bit', 'one that did not', false, [run => report(run).identities[0]!.reached.pop()]],
  ['bit', 'an attacker without a report', null, [run => run.testnet.attackers!.push('y')]],
  ['bit', 'an attack that expired early', null, [run => Object.assign(report(run), { to: 30_000 })]],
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
  ['honest-delivery', 'a large testnet', true, [timely, crowd]],
  ['honest-delivery', 'a large testnet in which only the victim misses a block', false, [timely, crowd, lost]],
  ['honest-delivery', 'a victim that joined long before, and misses a block', false, [timely, joinedEarly, lost]],
  ['honest-delivery', 'missing events', null, [timely, gap]],
  ['attacked-join', 'a newcomer that follows', true, [following, joining]],
  ['attacked-join', 'a newcomer that is kept out', false, [joining]],
  ['attacked-join', 'a newcomer that started just before the attack', false, [following, stuck]],
  ['attacked-join', 'an attack that ended first', null, [joining], { recoverWithinMs: 60_000 }],
  ['double-signing', 'a victim with proof', true, [proof('b')], twice],
  ['double-signing', 'proof on another node only', false, [proof('a')], twice],
  ['double-signing', 'missing events', null, [gap], twice],
  ['recognised', 'a ban in time', true, [drop('b', 22_000)], soon],
  ['recognised', 'a late ban', false, [drop('b', 30_000)], soon],
  ['recognised', 'a ban soon after a late first connection', true, [meet(28_000), drop('b', 30_000)], soon],
  ['recognised', 'a first connection just before the end', null, [meet(38_000)], soon],
  ['recognised', 'a ban by another node', false, [drop('a', 22_000)], soon],
  ['recognised', 'a connection that only closed', false, [drop('b', 22_000, 'closed')], soon],
  ['recognised', 'missing events', null, [gap], soon],
])('finding %s of %s: %s', (id, _, passed, changes, fields = {}) => {
  const run = attacked(fields)
  for (const change of changes) change(run)
  expect(judge(run).findings.find(finding => finding.id === id)).toMatchObject({ passed, needed: true })
})
