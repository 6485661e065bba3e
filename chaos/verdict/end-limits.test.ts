// Where the end of a run turns from healthy to doubtful, and from doubtful to broken.
import { describe, expect, test } from 'vitest'
import {
  all,
  delayed,
  endsAt,
  finding,
  forked,
  killedForGood,
  lastingDelay,
  limited,
  type RecordChange,
  samplesOf,
  silent,
  standsStillUntil,
  testnet,
  withoutEvents,
} from '../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../test/fixtures/chaos/recorded-runs.ts'

const healthy = 'nodes on one growing chain'
const testEnds = (cases: readonly (readonly [string, boolean | null, string, RecordChange])[]): void =>
  test.each(cases)('%s', (_, passed, value, change) =>
    expect(finding('end', change)).toMatchObject({ passed, needed: true, value: expect.stringContaining(value) }),
  )

describe('every node answers', () => {
  const fewRounds: RecordChange = run => {
    run.samples = run.samples.filter(({ at }) => at < 55_000 || at >= 58_500)
  }
  const neverBack = silent(30_000, Infinity, ['d'])
  testEnds([
    ['a node is down after three silent seconds', false, 'd silent for 3.0 s', silent(57_500, Infinity, ['d'])],
    ['three rounds do not prove that', null, 'd silent', all(fewRounds, silent(55_000, Infinity, ['d']))],
    [
      'a brief silence does not excuse a long one',
      false,
      'd silent',
      all(silent(50_000, Infinity, ['d']), silent(59_500, Infinity, ['c'])),
    ],
    ['a node has ten seconds to come back after the faults', null, 'd silent', all(neverBack, endsAt(50_000))],
    ['it is down after these', false, 'd silent', all(neverBack, endsAt(50_500))],
    ['the samples must reach the last three seconds', null, 'the last samples are from', endsAt(62_500)],
  ])
})

describe('the nodes follow one growing chain', () => {
  const peersOfD = (from: number, peers: number) =>
    samplesOf(from, Infinity, ['d'], status => Object.assign(status, { peers }))
  const withoutQuorum = all(testnet({ finality: 'instant' }), run => {
    run.events = run.events.filter(({ event }) => event.at < times.inject)
    for (const sample of run.samples)
      if (sample.at > times.inject)
        sample.status = run.samples.find(({ at, node }) => at === times.inject && node === sample.node)!.status
  })
  testEnds([
    ['a short fork at the end may be chance', null, '2 heads', forked(55_500, Infinity)],
    ['one of five seconds is a split', false, '2 heads', forked(55_000, Infinity)],
    ['a node that just lost most peers may be cut off', null, 'd has 1 peer left', peersOfD(58_000, 1)],
    ['it is not if it got three blocks since', true, healthy, peersOfD(57_000, 1)],
    ['a node may lose a third of its peers', true, healthy, peersOfD(58_000, 2)],
    ['six intervals without a block are usual', true, healthy, standsStillUntil(65_000)],
    ['seventeen may be chance', null, 'the last new block came 17.0 s', standsStillUntil(76_000)],
    ['eighteen are a halt', false, 'the last new block came 18.0 s', standsStillUntil(77_000)],
    ['missing events are no halt while the heights grow', null, 'events are missing', withoutEvents('block')],
    ['fewer validators need longer for a block', true, healthy, all(killedForGood(['d']), standsStillUntil(66_000))],
    ['with instant finality a halt counts from the heal', null, 'the last new', all(withoutQuorum, endsAt(50_000))],
    ['it fails eighteen intervals after that', false, 'the last new', withoutQuorum],
  ])
})

describe('the network does not keep splitting', () => {
  const splits = (count: number, lastsMs = 2_000, first = 44_000): RecordChange =>
    all(...Array.from({ length: count }, (_, turn) => first + turn * 2_500).map(at => forked(at, at + lastsMs)))
  const heldBack = (seconds: number[], delayMs = 2_100): RecordChange =>
    all(...seconds.map(second => delayed(second * 1_000, second * 1_000 + 1, delayMs)))
  const fourTimes = [42, 46, 50, 54]
  testEnds([
    ['three splits may be forks', true, healthy, splits(3)],
    ['four leave a doubt', null, 'split 4 times', splits(4)],
    ['six fail', false, 'split 6 times', splits(6)],
    ['six very short ones are forks', true, healthy, splits(6, 500)],
    ['a network may fork as often as before the faults', true, healthy, all(splits(6), splits(5, 2_000, 7_000))],
    ['a fault that lasts may cause the splits', null, 'split 6 times', all(splits(6), lastingDelay)],
    ['late blocks that are close together are one split', true, healthy, heldBack([42, 45, 48])],
    ['two times of late blocks leave a doubt', null, 'held back 2 times', heldBack([42, 46])],
    ['four fail', false, 'held back 4 times', heldBack(fourTimes)],
    ['a slow network has more time', true, healthy, all(delayed(0, times.inject, 300), heldBack(fourTimes, 2_500))],
    ['two seconds and twice the usual delay are not late', true, healthy, heldBack(fourTimes, 2_080)],
  ])
})

describe('finality keeps up with the chain', () => {
  const final = (hash: string, nodes = names): RecordChange =>
    samplesOf(50_000, Infinity, nodes, status => {
      status.finalized = { hash, height: Number(hash.slice(1)) }
    })
  const everyBlock = testnet({ checkpointInterval: 1 })
  const neverOnD = samplesOf(0, Infinity, ['d'], status => {
    status.finalized = { hash: 'm0', height: 0 }
  })
  const reported = testnet({ finality: 'reported', finalityDistance: 8 })
  const unpromised = testnet({ finality: 'reported' })
  const pruned = samplesOf(50_000, Infinity, names, status => status.recent!.splice(4))
  const healsWithBlock: RecordChange = run => void Object.assign(run.windows[0]!, { endedAt: times.merged })
  const firstNew = all(final('m31'), endsAt(52_000))
  const overloaded = samplesOf(0, Infinity, names, status => Object.assign(status, { lagMs: 900 }))
  const none = 'no node finalized a block produced since the heal'
  testEnds([
    ['one node that is further behind than usual leaves a doubt', null, '14 blocks behind', final('m35', ['d'])],
    ['forks may still explain eleven blocks', null, '11 blocks behind', all(everyBlock, final('m38'))],
    ['they do not explain twelve', false, '12 blocks behind', all(everyBlock, final('m37'))],
    ['nine blocks since the heal are too few to finalize one', null, none, endsAt(50_000)],
    ['ten are enough', false, none, all(final('m12'), endsAt(51_000))],
    [
      'one made at the moment of the heal is not among them',
      null,
      'in 9 blocks',
      all(healsWithBlock, final('m12'), endsAt(51_000)),
    ],
    ['a block made 850 ms after the heal is new', true, healthy, firstNew],
    ['it may be old if timers fire later than that', null, none, all(firstNew, overloaded)],
    ['a block from the moment of the heal may be old or new', null, none, final('l30')],
    ['it is too old once the chain is far beyond it', false, none, all(everyBlock, final('l30'))],
    ['a block without events is old if the chain had its height', false, 'not on d', final('x30', ['d'])],
    ['every node must finalize where votes do', false, 'not on d', neverOnD],
    [
      'without a promise, the usual distance is the largest before the faults',
      true,
      healthy,
      all(unpromised, final('m31')),
    ],
    ['new blocks are then due after twice that distance', false, none, all(unpromised, final('m12'), endsAt(57_000))],
    ['and not earlier', null, none, all(unpromised, final('m12'), endsAt(56_000))],
    ['a final block may be older than the blocks that a node lists', true, healthy, pruned],
    ['some kinds of clients never report a final block', true, healthy, all(reported, neverOnD)],
    ['a client that has reported one must go on', false, 'not on d', all(reported, final('m12', ['d']))],
    [
      'the experiment may expect a stall',
      true,
      healthy,
      all(final('m12'), limited({ figure: 'finality', during: 'recovery', is: 'stalls' })),
    ],
    ['it cannot resume without half of the weight', false, 'is gone', all(killedForGood(['b', 'd']), endsAt(49_000))],
    ['it may resume without a quarter', null, none, all(killedForGood(['d']), endsAt(49_000))],
  ])
})
