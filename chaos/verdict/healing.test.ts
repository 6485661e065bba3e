import { describe, expect, test } from 'vitest'
import type { FindingId } from '../../api/verdict.ts'
import {
  all,
  endsAt,
  finding,
  forked,
  heal,
  light,
  onAllLinks,
  type RecordChange,
  samplesOf,
  shaping,
  silent,
  standsStillUntil,
  testnet,
  withoutEvents,
} from '../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../test/fixtures/chaos/recorded-runs.ts'

describe('sides reconnected', () => {
  test.each<[string, boolean | null, string, RecordChange]>([
    ['first event', true, 'first contact across the cut after 600 ms', () => {}],
    [
      'one chain on nodes that are no peers of each other',
      null,
      'no node reported a new connection or the sender of a block across the cut',
      run => {
        run.events = run.events.filter(
          ({ event }) => event.at < times.gone || (event.kind === 'block' && event.from === 'self'),
        )
      },
    ],
    [
      'a node without most of its peers',
      null,
      'not all peers back',
      samplesOf(times.gone, 1e9, ['b'], status => {
        status.peers = 1
      }),
    ],
    ['late, although all are on one chain', null, 'first contact across the cut after 600 ms', heal({ withinMs: 500 })],
    [
      'no events',
      null,
      'no node reported a new connection or the sender of a block across the cut',
      run => {
        run.events = []
      },
    ],
    [
      'a single node',
      null,
      'only one node',
      run => {
        run.testnet = { ...run.testnet, nodes: run.testnet.nodes.slice(0, 1) }
        run.experiment = {
          ...run.experiment,
          faults: run.experiment.faults.map(fault => ({ ...fault, action: { kind: 'restart' } })),
        }
        run.samples = run.samples.filter(({ node }) => node === 'a')
        run.events = []
        Object.assign(run.windows[0]!, { targets: ['a'], sides: [] })
      },
    ],
    [
      'no samples before',
      null,
      'no samples',
      run => {
        run.samples = run.samples.filter(({ at }) => at > times.inject)
      },
    ],
  ])('%s', (_, passed, value, change) => {
    const result = finding('reconnected', change)
    expect([result.passed, result.value]).toEqual([passed, expect.stringContaining(value)])
  })
})

describe('gossip mesh', () => {
  test.each<[string, boolean | null, string, RecordChange]>([
    ['grafted', true, 'after 700 ms', () => {}],
    [
      'never grafted, and blocks came all the same',
      null,
      'no mesh link across the cut; blocks arrived without the mesh',
      run => {
        run.events = run.events.filter(({ event }) => event.kind !== 'mesh' || event.at < times.gone)
      },
    ],
    [
      'kept all the while',
      true,
      'kept',
      run => {
        for (const { event } of run.events) if (event.kind === 'mesh') Object.assign(event, { peers: ['id-b'] })
      },
    ],
    [
      'never grafted, and never one chain',
      false,
      'no mesh link',
      all(silent(times.gone, 1e9, ['d']), run => {
        run.events = run.events.filter(({ event }) => event.kind !== 'mesh' || event.at < times.gone)
      }),
    ],
    ['seen by sizes', true, 'after 850 ms', withoutEvents('mesh')],
    [
      'seen by sizes, beside a smaller mesh of another topic',
      true,
      'after 850 ms',
      all(
        withoutEvents('mesh'),
        samplesOf(0, Infinity, names, status => Object.assign(status.mesh, { vote: 1 })),
      ),
    ],
    [
      'sizes stay small',
      null,
      'no mesh link',
      all(
        withoutEvents('mesh'),
        samplesOf(times.gone, 1e9, ['a', 'b', 'c', 'd'], status => {
          status.mesh = { block: 1 }
        }),
      ),
    ],
    [
      'meshes with fewer peers than a side has nodes',
      null,
      'neither',
      all(
        withoutEvents('mesh'),
        samplesOf(0, 1e9, ['a', 'b', 'c', 'd'], status => {
          status.mesh = { block: 1 }
        }),
      ),
    ],
    ['nothing was cut', null, 'no fault cut', shaping(10)],
    ['only light nodes were cut off', null, 'no fault cut', all(light('b'), light('d'))],
  ])('%s', (_, passed, value, change) => {
    const result = finding('mesh', change)
    expect([result.passed, result.value]).toEqual([passed, expect.stringContaining(value)])
  })
})

describe('one head', () => {
  const fork = forked(times.gone, Infinity)
  const instant = all(testnet({ finality: 'instant' }), run => {
    run.windows[0]!.endedAt = 40_500
  })
  const noEventsOfD: RecordChange = run => {
    run.events = run.events.filter(({ node, event }) => node !== 'd' || event.at < 42_000 || event.at > 56_000)
  }
  const noNewBlock: RecordChange = run => {
    const { status } = run.samples.find(({ at }) => at === times.merged)!
    for (const sample of run.samples) if (sample.at >= times.merged) sample.status = structuredClone(status)
    run.events = run.events.filter(({ event }) => event.at < times.merged)
  }
  test.each<[string, boolean | null, string, RecordChange]>([
    ['healed', true, 'after 850 ms', () => {}],
    ['exactly in time', true, 'after 850 ms', heal({ withinMs: 850 })],
    ['a fork of less than five seconds is no relapse', true, 'after 850 ms', forked(48_000, 52_500)],
    ['a relapse that ends in time counts from its end', true, 'after 8.', forked(44_000, 49_000)],
    ['a short one that ends too late may be chance', null, 'then split again', forked(46_000, 52_000)],
    ['a long one is not', false, 'after 11.', forked(45_000, 52_000)],
    ['nor are two', false, 'after 16.', all(forked(43_500, 48_500), forked(51_500, 56_500))],
    ['nor is one after a late heal', false, 'after 11.', all(forked(46_000, 52_000), heal({ withinMs: 800 }))],
    ['in time, but just before the end', null, 'for the last', all(forked(times.gone, 49_500), endsAt(51_000))],
    ['too late, and just before the end', false, 'not after', all(forked(times.gone, 50_500), endsAt(51_500))],
    ['chance may bring no block for a while', null, 'for the last 18.5 s only', noNewBlock],
    ['a short fork does not end that wait', null, 'for the last 18.5 s', all(noNewBlock, forked(50_000, 52_000))],
    ['a long one does', false, 'not after', all(noNewBlock, forked(50_000, 56_000))],
    [
      'a slow chain may fork for five intervals',
      true,
      'after 850 ms',
      all(testnet({ blockIntervalMs: 2_000 }), forked(45_000, 54_000)),
    ],
    [
      'twenty-four intervals without a block are no chance',
      false,
      'not after',
      all(noNewBlock, standsStillUntil(65_000)),
    ],
    [
      'a node without answers or events is a relapse',
      false,
      'after 13.',
      all(silent(44_000, 54_000, ['d']), noEventsOfD),
    ],
    [
      'the events of another silent node do not excuse it',
      false,
      'after 13.',
      all(silent(44_000, 54_000, ['c', 'd']), noEventsOfD),
    ],
    ['with instant finality every node needs a new block', true, 'after 1.0 s', instant],
    ['without one, a common head is no heal', false, 'not after', all(instant, noNewBlock)],
    ['too slow', false, 'after 850 ms', heal({ withinMs: 800 })],
    ['still forked', false, 'not after 19.4 s', fork],
    ['forked where the record ends too early', null, 'not yet', all(fork, heal({ withinMs: 60_000 }))],
    [
      'stuck at one height',
      false,
      'not after',
      run => {
        const last = run.samples.findLast(({ at }) => at === 41_000)!.status
        for (const sample of run.samples) if (sample.at >= times.gone) sample.status = structuredClone(last)
      },
    ],
    ['a node stays silent', false, 'not after', silent(times.gone, 1e9, ['d'])],
    ['a node with events but without answers is no relapse', true, 'after 850 ms', silent(44_000, 54_000, ['d'])],
    ['no answers for six seconds, and events all the time', true, 'after 850 ms', silent(51_000, 57_000, names)],
    [
      'tip forks are tolerated',
      true,
      'after 850 ms',
      samplesOf(42_000, 43_000, ['b'], status => {
        status.recent = [`y${status.recent![0]}`, ...status.recent!.slice(1)]
        status.head.hash = status.recent[0]!
      }),
    ],
    [
      'no samples after',
      null,
      '0 rounds',
      run => {
        run.samples = run.samples.filter(({ at }) => at < times.gone)
      },
    ],
  ])('%s', (_, passed, value, change) => {
    const result = finding('one-head', change)
    expect([result.passed, result.value]).toEqual([passed, expect.stringContaining(value)])
  })
})

test('the time to heal is split into its steps', () => {
  const { figures } = finding('one-head', run => {
    const closed = { kind: 'peer', change: 'disconnected', peer: 'id-b', name: 'b', direction: 'outbound' } as const
    run.events.push({ node: 'a', event: { ...closed, at: times.gone + 200, reason: 'dead link' } })
  })
  expect(figures).toEqual({ noticedMs: 200, reconnectedMs: 600, caughtUpMs: 850, tookMs: 850 })
})

describe('connections and the mesh decide only a run that did not heal', () => {
  const apart = forked(times.gone, Infinity)
  const alone = samplesOf(50_000, Infinity, ['b'], status => Object.assign(status, { peers: 1 }))
  const noContact = withoutEvents('peer', 'block')
  const withinSide: RecordChange = ({ events }) => {
    for (const { event } of events) if (event.kind === 'peer') Object.assign(event, { peer: 'id-c', name: 'c' })
  }
  const oneWay = (direction: 'in' | 'out') => onAllLinks({ kind: 'partition', shape: 'halves', direction })
  const graft =
    (fields: object): RecordChange =>
    run =>
      void Object.assign(run.events.findLast(({ event }) => event.kind === 'mesh')!.event, fields)
  test.each<[FindingId, string, boolean | null, boolean, RecordChange]>([
    ['reconnected', 'the first contact is just in time', true, true, all(apart, heal({ withinMs: 600 }))],
    ['reconnected', 'it is late', false, true, all(apart, heal({ withinMs: 599 }))],
    ['reconnected', 'none is recorded', null, true, all(apart, noContact)],
    ['reconnected', 'none is recorded, but the network healed', null, false, noContact],
    ['reconnected', 'a node connects within its side', null, true, all(apart, withoutEvents('block'), withinSide)],
    ['reconnected', 'only a block shows the contact', true, true, withoutEvents('peer')],
    ['reconnected', 'only the way in was cut', true, true, oneWay('in')],
    ['reconnected', 'only the way out was cut', true, true, oneWay('out')],
    ['reconnected', 'nothing was cut', true, true, all(shaping(1), noContact)],
    ['reconnected', 'a node lost most of its peers', null, true, all(apart, alone)],
    ['reconnected', 'it did so in a network that healed', null, false, alone],
    ['reconnected', 'a node does not answer', true, true, silent(times.gone, Infinity, ['d'])],
    ['mesh', 'the graft is just in time', true, true, all(apart, graft({ at: 50_150 }))],
    ['mesh', 'it is late', false, true, all(apart, graft({ at: 50_151 }))],
    ['mesh', 'it is late in a network that healed', null, false, graft({ at: 50_151 })],
    ['mesh', 'it stays on one side', false, true, all(apart, graft({ peers: ['id-c'] }))],
    ['mesh', 'it is for another topic', false, true, all(apart, graft({ topic: '/trellis/x/blocklist' }))],
    ['mesh', 'its topic has no prefix', true, true, graft({ topic: 'blocks' })],
    ['mesh', 'only the way in was cut', true, true, oneWay('in')],
    ['mesh', 'only the way out was cut', true, true, oneWay('out')],
  ])('%s, when %s: %s', (id, _, passed, needed, change) =>
    expect(finding(id, change)).toMatchObject({ passed, needed }),
  )
})
