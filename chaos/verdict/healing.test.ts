import { describe, expect, test } from 'vitest'
import {
  all,
  finding,
  heal,
  light,
  type RecordChange,
  samplesOf,
  shaping,
  silent,
  withoutEvents,
} from './changes.fixture.ts'
import { names, times } from './fixture.ts'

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
  const fork: RecordChange = samplesOf(times.gone, 1e9, ['b', 'd'], status => {
    status.recent = status.recent!.map((hash, depth) => (depth < 5 ? `x${hash}` : hash))
    status.head.hash = status.recent[0]!
  })
  test.each<[string, boolean | null, string, RecordChange]>([
    ['healed', true, 'after 850 ms', () => {}],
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
