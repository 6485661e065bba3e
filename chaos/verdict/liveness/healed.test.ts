import { describe, expect, test } from 'vitest'
import { grows, keepHead, lateBy, testFindingAfter } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  anotherFault,
  changedAt,
  endsAt,
  finding,
  forked,
  heal,
  judgeWith,
  killedForGood,
  type RecordChange,
  samplesOf,
  silent,
  testnet,
  withoutEvents,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { Newcomers } from '../../history/nodes/newcomers.ts'
import type { LoadShape } from '../../model/shapes.ts'
import type { RunNode } from '../../model/testnet-facts.ts'

const fork = forked(times.gone, Infinity)
const instant = all(testnet({ finality: 'instant' }), run => {
  run.windows[0]!.endedAt = 40_500
})
const noNewBlock = all(keepHead(times.merged, Infinity, names), run => {
  run.events = run.events.filter(({ event }) => event.at < times.merged)
})
const headOfD = (from: number, hash: string, height: number) =>
  samplesOf(from, Infinity, ['d'], status => Object.assign(status, { head: { hash, height }, recent: [hash] }))
const peersOfD = (from: number, peers: number) =>
  samplesOf(from, Infinity, ['d'], status => Object.assign(status, { peers }))
const tipFork = samplesOf(42_000, 43_000, ['b'], status => {
  status.recent = [`y${status.recent![0]}`, ...status.recent!.slice(1)]
  status.head.hash = status.recent[0]!
})
const trails = samplesOf(45_000, Infinity, ['d'], status => {
  status.recent = status.recent!.slice(4)
  status.head = { hash: status.recent[0]!, height: status.head.height - 4 }
})
const splits = (lastsMs: number) =>
  all(...[0, 1, 2, 3].map(turn => 43_000 + 4_000 * turn).map(at => forked(at, at + lastsMs)))
const penalty =
  (peer: string): RecordChange =>
  ({ events }) => {
    const fields = { change: 'disconnected', direction: 'inbound', reason: 'invalid block', penalty: 'ban' } as const
    events.push({ node: 'a', event: { at: 45_000, kind: 'peer', peer, name: '', ...fields } })
  }

describe('one head in time', () =>
  testFinding('healed', [
    ['the nodes heal', 'passed', ' 850 ms after the last fault'],
    ['exactly in time', 'passed', ' 850 ms after the last fault', heal({ withinMs: 850 })],
    ['too slowly', 'promise', 'only 850 ms after', heal({ withinMs: 800 })],
    ['too slowly on a machine that lost that time', 'late-machine', '', forked(times.gone, 52_000), lateBy(0.4)],
    ...(
      [
        [0.4, 'no-peers'],
        [0, 'promise'],
      ] as const
    ).map(([share, cause]): Parameters<typeof testFinding>[1][number] => [
      `too slowly without peers, on a machine that lost ${share} of its time`,
      cause,
      'd had no peers for 1',
      forked(times.gone, 52_000),
      samplesOf(times.gone, 52_000, ['d'], status => Object.assign(status, { peers: 0 })),
      lateBy(share),
    ]),
    ['too slowly on one that lost less', 'promise', '', forked(times.gone, 56_000), lateBy(0.15)],
    [
      'too slowly while only one node is late',
      'promise',
      '',
      forked(times.gone, 52_000),
      lateBy(0.01),
      samplesOf(0, Infinity, ['a'], status => Object.assign(status, { lagMs: 900 })),
    ],
    ['in time, but just before the end', 'too-short', '', forked(times.gone, 49_500), endsAt(51_000)],
    ['too late, and just before the end', 'promise', '', forked(times.gone, 51_500), endsAt(52_500)],
    ['never', 'promise', 'the chain had 2 branches', fork],
    ['not yet', 'too-short', '2 branches', fork, heal({ withinMs: 60_000 })],
    ['a node stays silent', 'promise', 'd gave no answer', silent(times.gone, Infinity, ['d'])],
    ['it has time left', 'too-short', 'd gave no answer', silent(30_000, Infinity, ['d']), endsAt(50_000)],
    ['a fault keeps it down', 'passed', ' 850 ms after the last fault', killedForGood(['d'])],
    ['a node far behind on the same chain is no branch', 'promise', 'but d only at 14', headOfD(15_000, 'm14', 14)],
    ['nodes with one head wait for a block', 'too-short', 'stand at height 30', noNewBlock],
    ['a short fork does not end that wait', 'too-short', '', noNewBlock, forked(50_000, 52_000)],
    ['with instant finality every node needs a new block', 'passed', ' 1.0 s after the last fault', instant],
    ['without one, a common head is no heal', 'too-short', '', instant, noNewBlock],
    ['there are no samples after the faults', 'too-short', 'no samples', endsAt(times.gone)],
    ['no event shows a connection or a mesh', 'passed', '', withoutEvents('peer', 'mesh', 'block')],
  ]))

describe('one head from then on', () =>
  testFinding('healed', [
    ['competing blocks are no split', 'passed', ' 850 ms after the last fault', tipFork],
    [
      'a fork of less than five seconds is no relapse',
      'passed',
      ' 850 ms after the last fault',
      forked(48_000, 52_500),
    ],
    [
      'a slow chain may fork for five intervals',
      'passed',
      ' 850 ms after',
      testnet({ blockIntervalMs: 2_000 }),
      forked(45_000, 54_000),
    ],
    [
      'a relapse that ends in time counts from its end',
      'passed',
      'chain 9.',
      forked(43_500, 49_500),
      heal({ observeMs: 5_000 }),
    ],
    ['one that ends too late fails', 'promise', 'split 1 time more', forked(45_000, 52_000)],
    ['unless the machine was late', 'late-machine', '', forked(45_000, 52_000), lateBy(0.4)],
    ['two shorter ones add up', 'promise', 'split 2 times more', forked(43_500, 48_500), forked(51_500, 56_500)],
    ['the network keeps splitting', 'promise', 'split 4 times more', splits(3_500)],
    ['very short splits are forks', 'passed', '', splits(1_000)],
    ['a short fork at the end may be chance', 'too-short', '2 branches', forked(55_500, Infinity)],
    ['a long one is a split', 'promise', '2 branches', forked(53_000, Infinity)],
    ['fast blocks take as long to spread as others', 'passed', '', trails, testnet({ blockIntervalMs: 50 })],
    ['slow ones may not trail that far', 'promise', 'd only at', trails],
    ['a node stops following', 'promise', 'but d only at 39', keepHead(50_000, Infinity, ['d'])],
    ['it has no peers', 'promise', 'd had 0 of 3 peers left', keepHead(50_000, Infinity, ['d']), peersOfD(50_000, 0)],
    ['it loses all its blocks', 'promise', 'but d only at 0', headOfD(45_000, 'placeholder', 0)],
    ['a node that follows may lose most of its peers', 'passed', '', peersOfD(50_000, 1)],
    ['a silence is no split', 'passed', ' 850 ms after the last fault', silent(44_000, 54_000, ['d'])],
    ['a node does not answer at the very end', 'too-short', 'd gave no answer', silent(58_500, Infinity, ['d'])],
    ['none does', 'too-short', 'gave no answer', silent(59_500, Infinity, names)],
    ['the observation was cut short', 'too-short', 'observed for only', endsAt(45_000)],
    ['a node bans an honest peer', 'proof', 'a banned the honest peer b', penalty('id-b')],
    ['it bans a stranger', 'passed', '', penalty('id-x')],
  ]))

/** A fifth node starts at `at`, is 12 blocks behind for `syncMs`, and has the view of a from then on. */
const joining =
  (joins: RunNode['joins'], at = Infinity, syncMs = 2_000): RecordChange =>
  run => {
    const node = { group: 'late', role: 'full', region: 'eu', weight: 0, peerId: 'id-e', host: '127.0.0.9' }
    run.testnet.nodes.push({ name: 'e', ...node, joins })
    for (const sample of run.samples.filter(({ node }) => node === 'a')) {
      const behind = sample.at < at + syncMs ? 12 : 0
      const recent = sample.status!.recent!.slice(behind)
      const head = { hash: recent[0]!, height: sample.status!.head.height - behind }
      const status = { ...sample.status!, pid: 900, startedAt: at, head, recent }
      run.samples.push({ ...sample, node: 'e', status: sample.at < at ? null : status })
    }
    for (const { node, event } of [...run.events])
      if (node === 'a' && event.kind === 'block' && event.at >= at)
        run.events.push({ node: 'e', event: { ...event, from: 'id-a' } })
    changedAt(times.done, 'e', 'joined')(run)
  }

describe('a node that joins later', () => {
  const stuck = (at: number) =>
    all(
      joining({ at }, at),
      samplesOf(at, Infinity, ['e'], status =>
        Object.assign(status, { head: { hash: 'm5', height: 5 }, recent: ['m5'] }),
      ),
    )
  const inTheCut = joining({ height: 22 }, 30_000)
  test('is named as untested if that is after the run, and no tick counts it', () => {
    const { result, reason, untestedNodes, findings } = judgeWith(joining({ height: 1_000 }))
    expect([result, reason]).toEqual(['passed', expect.stringMatching(/; not tested: e$/)])
    expect(untestedNodes).toEqual([{ node: 'e', text: expect.stringContaining('it joins at height 1000') }])
    const counts = findings.flatMap(({ checked }) => (checked?.unit === 'node' ? checked.count : []))
    expect(new Set(counts)).toEqual(new Set([4]))
  })
  test('is not said to join after a run that had no steady state', () => {
    const unsteady: RecordChange = run => {
      run.windows = []
      run.phases = run.phases.filter(({ phase }) => !['inject', 'heal', 'observe'].includes(phase))
    }
    expect(judgeWith(joining({ height: 1_000 }), unsteady).untestedNodes).toBeUndefined()
  })
  testFinding('healed', [
    ['joins during the partition', 'passed', 'e joined, and had caught up after 2.0 s', inTheCut],
    ['had joined before the run', 'passed', '', joining({ height: 1 }, 0, 0)],
    [
      'joins after the heal, and takes its time',
      'passed',
      ' 850 ms after the last fault',
      joining({ at: 43_000 }, 44_000, 9_000),
    ],
    ['is due long after the run', 'passed', '', joining({ height: 1_000 })],
    ['is due soon', 'too-short', 'and the run ended before that', joining({ height: 55 })],
    [
      'was due just before the end',
      'too-short',
      'e joins at height 37, 12.0 s before the end',
      joining({ height: 37 }),
    ],
    [
      'never came',
      'promise',
      'e joins at height 22, 35.0 s before the end, and never answered',
      joining({ height: 22 }),
    ],
    ['never came at its time', 'promise', 'e joins at 00:00:20 UTC', joining({ at: 20_000 })],
    ['stays where it was', 'promise', 'and is at height 5 only', stuck(30_000)],
    [
      'even if it refused one request as too many',
      'promise',
      'and is at height 5 only',
      stuck(30_000),
      run => void Object.assign(run, { statusErrors: [{ node: 'e', at: 31_000, message: 'it answered HTTP 429' }] }),
    ],
    ['has done so for less than `heal.within`', 'too-short', '', stuck(52_000)],
  ])
  testFindingAfter('validators', testnet({ blocks: 'turns' }), [
    [
      'owes no turns yet',
      'passed',
      '',
      joining({ height: 22 }, 50_000),
      run => void Object.assign(run.testnet.nodes[4]!, { weight: 1 }),
    ],
  ])
  test('is no change of the testnet, unless it is restarted from outside', () => {
    const restarted = changedAt(50_000, 'e', 'restarted')
    expect([inTheCut, all(inTheCut, restarted)].map(change => finding('conditions', change).passed)).toEqual([
      true,
      null,
    ])
  })
  test('makes progress from where a fault deleted its data', () => {
    const newcomers = new Newcomers([{ name: 'e', joins: { at: 0 } }])
    for (const [at, height, startedAt] of [
      [10, 8_000, 1],
      [20, 100, 15],
      [30, 500, 15],
      [40, 500, 15],
    ] as const) {
      const views = [
        { name: 'a', height: 10_000, recent: ['a10000'], seenAt: at },
        { name: 'e', height, recent: [`a${height}`], seenAt: at },
      ]
      newcomers.next({
        round: at,
        at,
        views,
        silent: [],
        blockIntervalMs: 1_000,
        digests: new Map([['e', { startedAt }]]),
      })
    }
    expect(newcomers.byName.get('e')).toMatchObject({ height: 500, grewAt: 30, startedAt: 1 })
  })
})

test('the time to heal is split into its steps', () => {
  const { figures } = finding('healed', run => {
    const closed = { kind: 'peer', change: 'disconnected', peer: 'id-b', name: 'b', direction: 'outbound' } as const
    run.events.push({ node: 'a', event: { ...closed, at: times.gone + 200, reason: 'dead link' } })
  })
  expect(figures).toEqual({
    noticedMs: 200,
    reconnectedMs: 600,
    caughtUpMs: 850,
    tookMs: 850,
    deepestBlocks: 5,
  })
})

const retaining = (lasts: number) => testnet({ calendar: [{ name: 'retained-blocks', unit: 'blocks', lasts }] })
const staysAt = (second: number, node: string) => keepHead(second * 1_000 + 500, Infinity, [node])

describe('where the nodes prune blocks', () =>
  testFindingAfter('healed', all(grows(), retaining(15), heal({ withinMs: 10_000 })), [
    ['one has missed more than they keep', 'pruned', 'but the nodes keep only 15 blocks', staysAt(20, 'd')],
    ['one has missed fewer, and falls further behind by itself', 'promise', 'd only at 30', staysAt(30, 'd')],
    ['they keep enough', 'promise', 'd only at 20', staysAt(20, 'd'), retaining(30)],
    ['another one is stuck too', 'promise', 'had not healed', staysAt(20, 'd'), staysAt(35, 'c')],
    ['another one gives no answer', 'promise', 'had not healed', staysAt(20, 'd'), silent(35_000, Infinity, ['c'])],
  ]))

describe('transactions are sent beyond the other faults', () => {
  const sends = (shape?: LoadShape) =>
    all(
      heal({ withinMs: 4_000 }),
      anotherFault({ kind: 'transactions', rate: 10, ...(shape && { shape }) }, names, 21_000, 50_000),
    )
  const slow = forked(times.gone, 48_000)
  const alone: RecordChange = run => {
    run.windows.shift()
    run.experiment = { ...run.experiment, faults: run.experiment.faults.slice(1) }
  }
  testFinding('healed', [
    ['a quick heal', 'passed', /^all nodes were on one chain 850 ms after the last fault$/m, sends()],
    ['a slow heal', 'promise', /^the network healed only 7\.8 s after the last fault/, sends(), slow],
    ['a slow heal under bursts', 'promise', 'healed only', sends('bursts'), slow],
    ['full blocks may slow it', 'passed', '', sends('full-blocks'), slow],
    ['so may silence, if blocks need transactions', 'passed', '', sends('silence'), slow],
    ['the nodes split again under them', 'promise', 'split again', sends(), forked(43_000, 49_500)],
    ['a short fork under them', 'passed', '', sends(), forked(45_000, 47_000)],
    [
      'a split under them alone',
      'promise',
      /split again .* into the run/,
      grows(),
      sends(),
      alone,
      forked(25_000, 45_000),
    ],
    ['they split for good', 'promise', 'split again', sends(), forked(45_000, Infinity)],
    ['they are the only fault', 'passed', 'on one chain', grows(), sends(), alone],
  ])
})
