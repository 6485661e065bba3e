// What the record must show of a fault, and what other faults at the same time do not change about that.

import { describe } from 'vitest'
import {
  all,
  anotherFault,
  clock,
  clockAt,
  counters,
  delayed,
  ends,
  lastWindow,
  lateTimers,
  limiting,
  onAllLinks,
  type RecordChange,
  reporting,
  restarted,
  runnerStalled,
  samplesOf,
  shaping,
  shownLate,
  silent,
  slightDelay,
  staggered,
  stoppedBy,
  testnet,
  unsampled,
  withEvent,
  withoutEvents,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { lacksAt } from '../../../test/fixtures/sites.ts'
import type { ExperimentFault } from '../../model/values.ts'

/** `false`: the record shows that the fault had no effect. `null`: it does not show that it had one. */
type EffectCase = readonly [name: string, holds: boolean | null, text: string, ...changes: RecordChange[]]

const testEffects = (cases: readonly EffectCase[]): void =>
  testFinding(
    'effect',
    cases.map(([name, holds, text, ...changes]) => {
      const start = holds ? '' : holds === false ? 'had no effect' : '^(?!.*had no effect)'
      return [name, holds ? 'passed' : 'no-effect', new RegExp(`${start}.*${RegExp.escape(text)}`), ...changes]
    }),
  )
const uncounted = lastWindow({ counters: [] })

describe('partitions', () => {
  const reachesB = (at: number, hash: string, parent: string, height: number) =>
    withEvent('b', {
      at,
      kind: 'block',
      hash,
      parent,
      height,
      producer: 'a',
      delayMs: 9,
      transactions: 0,
      from: 'id-a',
    })
  const crossesFinal = all(reachesB(30_000, 'l25', 'l24', 25), testnet({ finality: 'instant' }))
  const foreignMakers = all(testnet({ lacks: lacksAt('attachedContainer') }), ({ events }) => {
    for (const { event } of events) if (event.kind === 'block') Object.assign(event, { producer: '', from: 'other' })
  })
  const followsA: RecordChange = ({ samples }) => {
    for (const sample of samples)
      if (sample.at > 20_000 && sample.at < 40_100) sample.status = samples[sample.round * names.length]!.status
  }
  const recent = Array.from({ length: 21 }, (_, index) => `m${20 - index}`)
  const standsStill = reporting(24_000, 41_000, ['b', 'd'], { head: { hash: 'm20', height: 20 }, recent })
  const weightless: RecordChange = run => {
    for (const node of run.testnet.nodes) if (node.name === 'b' || node.name === 'd') node.weight = 0
  }
  /** The last block of the left side is made 100 ms before the cut is lifted. The clock of b is behind. */
  const datedEarly: RecordChange = ({ events }) => {
    for (const { node, event } of events)
      if (node === 'b' && event.kind === 'block' && event.hash === 'l30')
        Object.assign(event, { at: 39_800, delayMs: 0 })
  }
  const bridged = all(
    onAllLinks({ kind: 'partition', shape: 'groups', direction: 'both', groups: [['a'], ['b'], ['c']] }),
    run => {
      for (const node of run.testnet.nodes) node.group = node.name
    },
  )
  const refused = lastWindow({ failures: [{ node: 'a', message: 'refused' }] })
  testEffects([
    ['bytes leaked', false, '4 bytes leaked', counters({ leakedBytes: 1 })],
    ['nothing held', false, 'it blocked no traffic', counters({ heldBytes: 0 })],
    ['no counters', null, 'no node reported', uncounted],
    ['a block crossed', false, '1 block crossed the cut', reachesB(30_000, 'l25', 'l24', 25)],
    ['the same with instant finality', false, '1 block crossed the cut', crossesFinal],
    ['the same with blocks that are shown late', true, 'nothing crossed', crossesFinal, shownLate],
    ['a block in validation when the cut began', true, 'nothing crossed', reachesB(20_500, 'x', 'm19', 20)],
    ['a block from the last moment of the cut', true, 'nothing crossed', datedEarly],
    ['a side followed the chain of the other', false, 'blocks crossed the cut', followsA],
    ['nobody knows the makers of blocks', true, 'nothing crossed', foreignMakers],
    ['one of those crossed', false, 'every node that relays', reachesB(30_000, 'l25', 'l24', 25), foreignMakers],
    ['a side stood still', true, 'nothing crossed', standsStill],
    ['only the counters show the cut', true, 'nothing crossed', silent(20_000, 40_100, names)],
    ['one side cannot make blocks', true, 'nothing crossed', weightless],
    ['a node of neither side joins them', false, 'a and b can still reach each other through d', bridged],
    ['a target was not reached', null, 'could not be injected', refused],
    [
      'a fault was not injected',
      null,
      'not injected: fault-1',
      anotherFault(slightDelay, ['a'], 1, 2),
      lastWindow({ injectedAt: null }),
    ],
    ['a fault was not lifted', null, 'not injected: cut', lastWindow({ liftedAt: null })],
  ])
})

describe('a stall of the runner', () =>
  testFinding('effect', [
    ['that outlasts the lease', 'late-machine', 'cut may have ended early', runnerStalled(25_000, 33_000)],
    ['that the lease outlasts', 'passed', '', runnerStalled(25_000, 31_000)],
    ['that a longer lease outlasts', 'passed', '', runnerStalled(25_000, 33_000), lastWindow({ leaseMs: 60_000 })],
    ['that outlasts that too', 'late-machine', 'early', runnerStalled(22_000, 39_000), lastWindow({ leaseMs: 15_000 })],
    ['that is mostly before the fault', 'passed', '', runnerStalled(14_000, 22_000)],
  ]))

describe('a fault that took long to lift', () => {
  const slowEnd = lastWindow({ endedAt: 48_000 })
  const late = lateTimers(40_000, 49_000)
  testFinding('effect', [
    ['a late machine explains missing counters', 'late-machine', 'but the machine was late', slowEnd, uncounted, late],
    ['earlier lateness does not', 'no-effect', 'no node reported', slowEnd, uncounted, lateTimers(25_000, 35_000)],
    ['no lateness explains a leak', 'no-effect', '4 bytes leaked', slowEnd, counters({ leakedBytes: 1 }), late],
  ])
})

describe('other faults on links', () => {
  const passed = (delayedBytes = 9, more = {}) => counters({ delayedBytes, ...more })
  const corrupting = (corruption: number) => onAllLinks({ kind: 'corruption', corruption })
  const losing = (loss: number) => limiting({ loss })
  // 2,500 bytes a second for 20 s are 50,000 bytes.
  const narrow = limiting({ rate: 2_500 })
  const took = (delayMs: number) => all(passed(), delayed(times.injected, times.lifted, delayMs))
  const bypassed: RecordChange = run => void run.windows[0]!.counters.find(({ node }) => node === 'c')!.links.splice(0)
  const jittery = onAllLinks({ ...slightDelay, delayMs: 500, jitterMs: 100 })
  testEffects([
    ['latency seen in blocks', true, 'took 540 ms, 40 ms before', shaping(500), took(540)],
    ['latency not seen in blocks', false, 'no delay of 500 ms', shaping(500), passed()],
    ['a small delay, which blocks do not show', true, '40 ms before', shaping(5), passed()],
    ['a node got its blocks in another way', false, 'c received blocks, but not', shaping(5), passed(), bypassed],
    ['latency that delayed nothing', false, 'it delayed no traffic', shaping(500)],
    ['latency without blocks', true, 'acted on', shaping(500), passed(), withoutEvents('block')],
    ['blocks show half of the delay that jitter leaves', true, 'took 190 ms', jittery, took(190)],
    ['they show less', false, 'no delay of 300 ms', jittery, took(189)],
    ['latency without counters', null, 'no node reported', shaping(500), uncounted],
    ['bandwidth without counters', null, 'no node reported', narrow, uncounted],
    ['loss without counters', null, 'no node reported', losing(1), uncounted],
    ['corruption without counters', null, 'no node reported', corrupting(0.5), uncounted],
    ['a narrow link', true, 'needed 80 % of the 20kbit/s', narrow, passed(40_000)],
    ['a link in use now and then', true, 'needed 10 % of', narrow, passed(5_010)],
    ['a link too wide to slow', false, 'choose at most 1.6kbit/s', limiting({ rate: 1e9 }), passed(4_000)],
    ['loss of much traffic', true, 'about 8.3 packets', losing(0.1), passed(30_000)],
    ['loss of little traffic', null, 'about 0.83', losing(0.01), passed(30_000)],
    ['loss of everything', true, '4.0 kB lost, nothing got through', losing(1)],
    ['loss without traffic', false, 'carried no traffic', losing(1), counters({ heldBytes: 0 })],
    [
      'loss that was counted',
      true,
      '8.0 kB exposed to loss, 4 packets lost',
      losing(0.01),
      passed(1_000, { lostPackets: 1 }),
    ],
    ['loss that took nothing', false, '0 packets lost', losing(0.1), passed(30_000, { lostPackets: 0 })],
    ['corruption of much traffic', true, 'about 8 packets corrupted', corrupting(0.1), passed(30_000)],
    ['three expected corruptions', true, 'about 3', corrupting(0.5), passed(2_250)],
    ['fewer than three', null, 'possibly none', corrupting(0.5), passed(2_200)],
  ])
})

describe('faults on clocks', () => {
  const skewed = (seenMs = 3_000) => all(clock(3_000), clockAt(seenMs))
  const unreported = (from: number, to: number) => samplesOf(from, to, ['b'], status => delete status.clock)
  /** The sidecar of b has the true time, and counts the timestamps of its client. */
  const stamps = (moved: number, unskewed: number, patched = true) =>
    all(skewed(0), reporting(21_000, 39_000, ['b'], { timestamps: { skewed: moved, unskewed, patched } }))
  const secondSkew = (node: string) =>
    all(anotherFault({ kind: 'clock', offsetMs: 5_000 }, [node], 22_000, 38_000), run => {
      for (const { at, node: name, status } of run.samples)
        if (name === node) status!.clock = (status!.clock ?? at) + (at > 22_000 && at < 38_000 ? 5_000 : 0)
    })
  const ahead = 'clocks of b were 3.0 s ahead'
  testEffects([
    ['a clock misses its offset by a tenth', true, ahead, skewed(3_300)],
    ['it misses it by more', false, 'not all clocks of b', skewed(3_301)],
    ['it went the other way', false, 'not all clocks of b', skewed(-3_000)],
    ['it hardly moved', false, 'not all clocks of b', clock(-3_000), clockAt(-100)],
    ['no node reported it', null, 'do not show the clocks', clock(3_000)],
    ['it is not known before the fault', null, 'do not show', skewed(), unreported(0, 20_100)],
    ['it is not known during the fault', null, 'do not show', skewed(), unreported(20_100, 40_100)],
    ['two offsets of one clock add up', true, 'b were 5.0 s ahead', skewed(), secondSkew('b')],
    ['the offset of another clock does not count', true, 'd were 5.0 s', skewed(), secondSkew('d')],
    ['the timestamps of a client went ahead', true, ahead, stamps(40, 2)],
    ['they did not move', false, 'and 40 the true time', stamps(2, 40)],
    ['the tracer patched a client without timestamps', true, ahead, stamps(0, 0)],
    ['the finding says that only the tracer shows it', true, 'b reported no time, so only the tracer', stamps(0, 0)],
    ['the tracer missed it', null, 'did not confirm its clock', stamps(0, 0, false)],
  ])
})

describe('faults on processes', () => {
  const onB =
    (action: ExperimentFault['action']): RecordChange =>
    run => {
      run.experiment = {
        ...run.experiment,
        faults: [{ ...run.experiment.faults[0]!, select: { names: ['b'] }, action }],
      }
      // In the healthy run, b makes and takes blocks.
      withoutEvents('block')(run)
    }
  const kill = onB({ kind: 'kill' })
  const pause = onB({ kind: 'pause' })
  const restart = onB({ kind: 'restart' })
  const hit = (pid: number | null, until = times.lifted) =>
    lastWindow({ hits: [{ node: 'b', at: times.injected, until, pid }] })
  const starts = (at: number) => restarted(['b'], at)
  const down = (from = 20_200, to = times.lifted) => silent(from, to, ['b'])
  const killed = all(kill, hit(101))
  const paused = all(pause, hit(101))
  const replaced = all(onB({ kind: 'replace', command: 'other' }), hit(101), down())
  const second = (kind: 'kill' | 'pause', at = 25_000, fields = {}) => stoppedBy({ kind }, ['b'], at, 5_000, fields)
  const pausedFrom = (at: number) => stoppedBy({ kind: 'pause' }, ['b'], at, 41_000 - at, { pid: 999 })
  const firstTurn = all(withoutEvents('block'), staggered(['b', 'd']), down(20_200, 24_900), starts(25_000))
  const secondTurn = all(silent(25_200, 29_900, ['d']), restarted(['d'], 30_000))
  const restartInPause = all(
    down(20_200, 30_000),
    stoppedBy({ kind: 'restart' }, ['b'], 30_000, 10_000, { pid: 101 }),
    starts(30_100),
  )
  const unseen = unsampled(times.injected, times.gone)
  const wipedTo = (height: number, ranOut = false) => {
    const head = { hash: `m${height}`, height }
    return all(
      stoppedBy({ kind: 'kill', wipe: true }, ['b'], 54_800),
      starts(55_000),
      reporting(55_000, 55_500, ['b'], { startedWith: { head, finalized: head } }),
      withEvent('b', { kind: 'start', at: 55_200, launchedAt: 55_200, data: 'wiped', heldMs: 100, ranOut }),
    )
  }
  testEffects([
    ['a wipe took the chain', true, 'kill and wipe of b', wipedTo(0)],
    [
      'it restored blocks from before the run',
      true,
      'b, which began again at height 2',
      wipedTo(2),
      unsampled(0, 3_000),
    ],
    ['a wipe missed the chain', false, 'b still had block 36 after its wipe', wipedTo(36)],
    ['its peers may have sent those blocks', true, 'wipe of b', wipedTo(36, true)],
  ])
  const outside: RecordChange = ({ usage }) =>
    void usage.push({ node: 'b', at: 19_000, memoryBytes: 1, cpuMs: 1, diskBytes: 1, isOutOfReach: true })
  const block = (node: string, at: number, height: number, producer: string, parent = `x${height - 1}`) =>
    withEvent(node, {
      kind: 'block',
      at,
      hash: `x${height}`,
      parent,
      height,
      producer,
      delayMs: 9,
      transactions: 0,
      from: 'unknown',
    })
  const threeOfB = (everyMs: number) =>
    all(...[0, 1, 2].map(index => block('a', 25_000 + index * everyMs, 80 + index, 'b')))
  const ofA = block('a', 25_000, 80, 'a')
  const lapsed = lastWindow({
    failures: [{ node: 'b', message: 'could not be lifted: its agent has died', isAtEnd: true }],
  })
  testFinding('effect', [
    ['a pause that ended with its agent gets no other cause', 'not-lifted', /^(?!.*had no effect)/, paused, lapsed],
  ])
  const never = 'the other build never answered'
  testEffects([
    ['killed and replaced', true, 'kill of b', kill, down(), starts(times.lifted)],
    ['killed, yet the same process', false, 'no new process was seen', kill, down()],
    ['killed too briefly for any sample', true, 'kill of b', kill, hit(101, 20_300), starts(20_300)],
    ['an answer arrives just after a kill', true, 'kill of b', killed, down(21_100)],
    ['one arrives later', false, 'process 101 kept answering', killed, down(21_600)],
    ['a node answers before the end of its pause is confirmed', true, 'pause of b', paused, down(20_200, 39_400)],
    ['the next process starts a second early', true, 'kill of b', killed, down(20_200, 39_100), starts(39_100)],
    ['it starts earlier', false, 'a new one started after', killed, down(20_200, 39_000), starts(39_000)],
    ['it does so in a killed pod', true, 'kill of b', onB({ kind: 'kill', how: 'pod' }), hit(101), starts(21_000)],
    ['a new process proves a kill that no sample saw', true, 'kill of b', kill, unseen, starts(times.gone)],
    ['no process was running', false, 'b had no running process', kill, hit(null)],
    ['another kill had ended it', false, 'b was already down, by fault cut', killed, down(), second('kill')],
    ['kills one after the other', true, 'kill of b, d, one after the other, 5.0 s apart', firstTurn, secondTurn],
    ['a turn at which nothing was seen', false, 'd silent in 0 of', firstTurn],
    ['paused', true, 'pause of b', pause, down()],
    ['paused, yet it answered', false, 'b silent in 0 of', pause],
    ['its sidecar saw it take a block', false, 'b answered with', paused, down(), ofA, block('b', 25_500, 80, 'a')],
    ['it built on a new block', false, 'b made 1 block while', paused, down(), ofA, block('a', 26_000, 81, 'b')],
    ['a killed leader went on', false, 'made 3 blocks while it should have been down', killed, down(), threeOfB(2_000)],
    ['its last blocks arrived late', true, 'kill of b', killed, down(), threeOfB(10)],
    ['only its wrapper was paused', false, 'b runs outside of the processes', paused, down(), outside],
    ['only its wrapper got the wrong time', false, 'b runs outside', clock(3_000), clockAt(3_000), outside],
    ['a pause that no sample saw', null, 'do not show it', pause, unseen],
    ['a pause that a restart ended', true, 'pause of b', paused, restartInPause],
    ['a pause of a paused node', false, 'already down', paused, down(), second('pause', 25_000, { pid: null })],
    ['a kill of a paused node', true, 'kill of b', paused, down(), second('kill'), starts(30_000)],
    ['a pause after a pause', true, 'pause of b', paused, down(), second('pause', 45_000), down(45_100, 50_000)],
    ['restarted', true, 'restart of b', restart, reporting(25_000, Infinity, ['b'], { startedAt: 20_200 })],
    ['restarted, yet the same process', false, 'no new process', restart, hit(101)],
    ['restarted and never seen again', null, 'do not show it', restart, down(20_000, Infinity)],
    ['another build that ends was started', true, 'replace of b', replaced, ends(['b'], 21_000)],
    ['the end of another node does not show that', false, never, replaced, ends(['d'], 21_000)],
    ['nor does an end before the swap', false, never, replaced, ends(['b'], 19_000)],
    ['nor one after the fault', false, never, replaced, ends(['b'], 45_000)],
    ['a build with a duration must answer in it', false, never, replaced, down(times.lifted, Infinity)],
    ['no samples are from that time', null, 'do not show it', replaced, unseen],
    ['another fault keeps the build from answering', true, 'replace of b', replaced, pausedFrom(21_000)],
    ['the build had time to answer before it', false, never, replaced, pausedFrom(25_000)],
  ])
})

describe('a fault that could not be lifted', () => {
  const stuck = lastWindow({
    failures: [{ node: 'a', message: 'could not be lifted: a may still be frozen', isAtEnd: true }],
  })
  testFinding('effect', [['differs from one without an effect', 'not-lifted', /a may still be frozen/, stuck]])
})
