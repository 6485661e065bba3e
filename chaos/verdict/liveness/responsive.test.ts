import { describe, expect, test } from 'vitest'
import {
  faultOn,
  grows,
  hung,
  keepHead,
  lateBy,
  paused,
  pausing,
  staysOpen,
  testFindingAfter,
} from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  anotherFault,
  gaps,
  killedForGood,
  type RecordChange,
  runnerStalled,
  samplesOf,
  silent,
  testnet,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../../test/fixtures/chaos/recorded-runs.ts'

/** b hangs between these seconds. */
const hangs = (from: number, to: number): RecordChange => hung(from * 1_000, to * 1_000, ['b'])
const spells = (seconds: number, ...starts: number[]) => all(...starts.map(from => hangs(from, from + seconds)))
const generatorAt =
  (node: string, readySecond: number): RecordChange =>
  run => {
    run.generator = { node, types: [], readyAt: readySecond * 1_000 }
  }
const bft = testnet({ blocks: 'turns', finality: 'instant', checkpointInterval: 1 })
const halves = faultOn({ kind: 'partition', shape: 'halves', direction: 'both' }, names)
const isolated = faultOn({ kind: 'partition', shape: 'isolate', direction: 'both' }, ['b'])
const allHang = hung(45_000, 53_000, names)
const allFreeze = hung(45_000, 60_000, names)
/** The runner waits for a CPU for this share of the time, and the kernel reports only a part of that for the nodes. */
const runnerWaits =
  (share: number): RecordChange =>
  run => {
    run.contention = [{ at: 50_000, share }]
    run.usage = names.flatMap(node =>
      [45_000, 60_000].map(at => ({ node, at, cpuMs: at, memoryBytes: 1, diskBytes: 1, waitMs: at / 5 })),
    )
  }
/** The runner is on another machine. The nodes work for 100 ms, and wait 3 s for a CPU. */
const onlyNodesWait: RecordChange = run => {
  run.usage = names.flatMap(node =>
    [45_000, 59_000].map((at, turn) => ({
      node,
      at,
      cpuMs: 100 * turn,
      memoryBytes: 1,
      diskBytes: 1,
      waitMs: 3_000 * turn,
    })),
  )
}
const sidecarsReport: RecordChange = run => {
  run.statusErrors = names.map(node => ({ node, at: 48_000, message: 'no answer in 3 s' }))
}
/** A sidecar repeats the last answer of its client, with its time. */
const repeats =
  (from: number, to = Infinity): RecordChange =>
  run => {
    keepHead(from, to, ['b'])(run)
    for (const sample of run.samples) if (sample.node === 'b' && sample.at > from && sample.at < to) sample.at = from
    run.events = run.events.filter(({ node }) => node !== 'b')
  }
const oldAnswers: RecordChange = run => {
  for (const sample of run.samples) if (sample.node === 'b') sample.at -= 1_500
}
const noRounds =
  (from: number, to: number): RecordChange =>
  run => {
    run.samples = run.samples.filter(({ at }) => at <= from || at >= to)
  }

describe('a node that gives no answer', () =>
  testFindingAfter('responsive', grows(), [
    [
      'for seven seconds',
      'promise',
      'b hung: it gave no answer for 7.0 s, beginning 4.8 s after the last',
      hangs(45, 52),
    ],
    ['for the limit and the time between two polls', 'passed', '', hangs(45, 51)],
    ['for less than `respondsWithin`', 'passed', '', hangs(45, 55), testnet({ respondsWithin: '10s' })],
    ['for more', 'promise', 'allows 2.0 s', hangs(45, 49), testnet({ respondsWithin: '2s' })],
    ['in short spells that add up', 'promise', 'in 2 spells', spells(4, 44, 52)],
    ['in short spells far apart', 'passed', '', spells(4, 42, 63)],
    ['for single polls', 'passed', '', spells(2, 42, 45, 48, 51, 54, 57, 60, 63)],
    ['while a fault touches it', 'passed', '', hangs(25, 35)],
    ['while its generator tries what the chain has', 'passed', '', hangs(8, 16), generatorAt('b', 17)],
    ['after that', 'promise', 'b hung', hangs(8, 16), generatorAt('b', 7)],
    ['while the generator of another node does so', 'promise', 'b hung', hangs(8, 16), generatorAt('a', 17)],
    ['after the first fault, however late its generator is', 'promise', 'b hung', hangs(45, 52), generatorAt('b', 60)],
    [
      'since a short fault without effect',
      'promise',
      'b hung',
      paused(['d']),
      hangs(20, 30),
      anotherFault({ kind: 'loss', loss: 0.1 }, ['b'], 20_000, 21_000),
      run => void run.windows[1]!.counters.splice(0),
    ],
    ['while a fault touches another node', 'promise', 'b hung', paused(['d']), hangs(25, 35)],
    [
      'while a fault stops half of the nodes',
      'promise',
      'b hung',
      testnet({ finality: 'none' }),
      paused(['c', 'd']),
      hangs(25, 35),
    ],
    [
      'while its side has no quorum to elect a leader',
      'passed',
      '',
      testnet({ blocks: 'leader' }),
      paused(['c', 'd']),
      hangs(25, 35),
    ],
    ['in a cut, while its side answers', 'promise', 'b hung', bft, halves, hangs(25, 35)],
    ['in a cut, with all of its side', 'passed', '', bft, halves, hung(25_000, 35_000, names)],
    ['alone behind a cut', 'passed', '', bft, isolated, hangs(25, 35)],
    ['in a cut, where answers may need a leader', 'passed', '', testnet({ blocks: 'leader' }), halves, hangs(25, 35)],
    ['while it catches up after a cut', 'passed', '', bft, halves, hangs(39, 48)],
    ['until it has recovered from a fault, for which it has `heal.within`', 'passed', '', paused(['b']), hangs(20, 48)],
    ['but whose events go on', 'passed', '', silent(45_000, 55_000, ['b'])],
    [
      'and whose events were recorded in another order',
      'promise',
      '',
      hangs(45, 53),
      silent(42_000, 56_000, ['b']),
      run => void run.events.reverse(),
    ],
    ['and whose stream broke', 'promise', '', hangs(45, 52), gaps(45_000, 52_000, ['b'])],
    ['but whose sidecar repeats the last one', 'promise', 'for 7.0 s', repeats(45_000, 52_000)],
    ['and whose answers are always old', 'promise', '', hangs(45, 54), oldAnswers],
    ['because a fault restarts it', 'passed', '', hangs(25, 35), faultOn({ kind: 'restart' }, ['b'])],
    ['at the very end', 'too-short', 'b hung', hangs(66, 99)],
    ['but an old one at the very end', 'too-short', 'b hung', repeats(66_000)],
    ['ever again', 'promise', 'b hung', hangs(50, 99)],
    ['with a second one', 'promise', 'b hung', hung(45_000, 53_000, ['b', 'd'])],
    ['with all others, as their sidecars report', 'promise', 'no answer in 3 s', allHang, sidecarsReport],
    ['with all others, on a slightly late machine', 'promise', '', allFreeze, sidecarsReport, runnerWaits(0.2)],
    ['with all others, on a very late one', 'late-machine', '', allFreeze, sidecarsReport, runnerWaits(0.95)],
    ['with all others, far from the runner', 'late-machine', '', allFreeze, sidecarsReport, onlyNodesWait],
    ['with all others, or the runner lost its network', 'late-machine', 'or the runner', allHang],
    ['with all others for longer than `heal.within`', 'promise', 'a hung', hung(50_000, Infinity, names)],
    ['while nobody asks', 'passed', '', hangs(45, 53), noRounds(45_000, 53_000)],
    ['while only one round asks', 'late-machine', '', hangs(45, 53), noRounds(45_500, 53_000)],
    ['on a machine that lost enough of that time', 'late-machine', '', hangs(45, 53), lateBy(0.4)],
    ['on one that lost too little', 'promise', '', hangs(45, 58), lateBy(0.2)],
    ['on one that was late earlier', 'promise', '', hangs(45, 53), lateBy(0.9, 0, 15_000)],
    [
      'first on a late machine and then on a quiet one',
      'promise',
      '',
      hangs(42, 50),
      lateBy(0.9, 42_000, 50_000),
      hangs(55, 63),
    ],
    ['in a run without faults', 'absent', '', hangs(45, 55), run => void run.windows.splice(0)],
  ]))

/** From each of these seconds on, the runner waits three seconds for one answer of b, and asks nobody meanwhile. */
const timesOut = (...starts: number[]) =>
  all(...starts.map(from => all(hangs(from, from + 3.5), noRounds(from * 1_000, (from + 3) * 1_000))))
const stalledAt = (...starts: number[]) => all(...starts.map(from => runnerStalled(from * 1_000, (from + 3) * 1_000)))
const standsStill = grows({ gapAfter: pausing(43_000, 65_000) })
const sidecarReports: RecordChange = run => {
  run.statusErrors = [{ node: 'b', at: 53_000, message: 'no answer in 3 s' }]
}

describe('a node that leaves three single requests without an answer', () =>
  testFindingAfter('responsive', all(), [
    ['and reports no block meanwhile', 'promise', 'in 3 spells', grows(), timesOut(45, 51, 57)],
    ['while the runner stood still', 'late-machine', 'was late', grows(), timesOut(45, 51, 57), stalledAt(45, 51, 57)],
    ['while the chain stands still', 'missing-data', 'may have been lost', standsStill, timesOut(45, 51, 57)],
    ['then, as its sidecar reports', 'promise', 'in 3 spells', standsStill, timesOut(45, 51, 57), sidecarReports],
    ['then, and several in a row', 'promise', 'b hung', standsStill, timesOut(45, 51), hangs(57, 61)],
  ]))

describe('where answers may need a leader', () => {
  const others = (to: number, nodes = ['a', 'b', 'c']) =>
    all(hung(20_000, to * 1_000, nodes), run => {
      run.statusErrors = nodes.map(node => ({ node, at: 23_000, message: 'no leader' }))
    })
  const leader = testnet({ blocks: 'leader' })
  const unknown = testnet({ blocks: 'unknown' })
  testFindingAfter('responsive', grows(), [
    ['an election takes ten seconds', 'passed', '', leader, paused(['d']), others(30)],
    ['also on a chain that promises nothing', 'passed', '', unknown, paused(['d']), others(30)],
    ['none ends without the quorum', 'passed', '', unknown, paused(['c', 'd']), others(40, ['a', 'b'])],
    ['one takes longer than `blockWithin`', 'promise', 'no leader', leader, paused(['d']), others(37)],
    ['one follower hangs alone', 'promise', 'b hung', leader, paused(['d']), others(30, ['b'])],
    ['all hang without a fault', 'promise', '', leader, allHang, sidecarsReport],
    ['turns need no election', 'promise', '', testnet({ blocks: 'turns' }), paused(['d']), others(30)],
  ])
})

describe('a node that answers but takes no block', () => {
  const stalls = keepHead(45_500, 55_000, ['b'])
  const turns = testnet({ blocks: 'turns' })
  const inFault = keepHead(22_000, 38_000, ['b'])
  const has = (fields: object) => samplesOf(45_500, 55_000, ['b'], status => Object.assign(status, fields))
  testFindingAfter('responsive', grows(), [
    ['for long', 'promise', 'b hung: it was behind and took no block for 8.5 s', stalls],
    ['beyond five slow blocks', 'promise', 'stay behind for 7.5 s', stalls, testnet({ blockIntervalMs: 1_500 })],
    ['for a short time', 'passed', '', keepHead(45_500, 51_000, ['b'])],
    ['twice for that time', 'promise', 'in 2 spells', keepHead(45_500, 51_000, ['b']), keepHead(54_500, 60_000, ['b'])],
    ['with a round that it missed', 'promise', '', keepHead(45_500, 58_000, ['b']), silent(51_000, 52_000, ['b'])],
    ['while a fault keeps a peer down', 'passed', '', stalls, killedForGood(['d'])],
    ['during a fault of another node', 'promise', 'b hung: it was behind', turns, paused(['d']), inFault],
    ['then, where it has to ask for blocks', 'passed', '', paused(['d']), inFault],
    [
      'then, when that node is its only peer',
      'passed',
      '',
      turns,
      paused(['d']),
      inFault,
      run => void Object.assign(run.testnet.nodes[1]!, { peers: ['d'] }),
    ],
    ['during a fault of its own', 'passed', '', turns, inFault],
    ['without all its peers', 'passed', '', stalls, has({ peers: 2 })],
    ['on another branch', 'passed', '', stalls, has({ head: { hash: 'r45', height: 45 }, recent: ['r45'] })],
  ])
})

test('the runner observes a node that has hung briefly until another spell could no longer add up', () =>
  expect([hangs(42, 46), hangs(60, 64)].map(change => staysOpen('responsive', all(grows(), change)))).toEqual([
    false,
    true,
  ]))
