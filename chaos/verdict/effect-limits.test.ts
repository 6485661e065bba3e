// What the record must show of a fault, and what other faults at the same time do not change about that.
import { describe, expect, test } from 'vitest'
import {
  action,
  all,
  anotherFault,
  clock,
  clockAt,
  counters,
  delayed,
  finding,
  limiting,
  onAllLinks,
  type RecordChange,
  samplesOf,
  shaping,
  silent,
  slightDelay,
  withoutEvents,
} from '../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../test/fixtures/chaos/recorded-runs.ts'
import type { ExperimentFault } from '../experiment/values.ts'
import type { FaultWindow } from '../record.ts'

const testEffects = (cases: readonly (readonly [string, boolean | null, string, RecordChange])[]): void =>
  test.each(cases)('%s', (_, passed, value, change) =>
    expect(finding('effect', change)).toMatchObject({ passed, value: expect.stringContaining(value) }),
  )
const onlyOnB =
  (action: ExperimentFault['action']): RecordChange =>
  run => {
    run.experiment = { ...run.experiment, faults: [{ ...run.experiment.faults[0]!, select: { names: ['b'] }, action }] }
  }
/** Changes the window of the fault that was added last. */
const recorded =
  (fields: Partial<FaultWindow>): RecordChange =>
  run =>
    void Object.assign(run.windows.at(-1)!, fields)

describe('faults on links', () => {
  const uncounted = recorded({ counters: [] })
  const corruption = onAllLinks({ kind: 'corruption', corruption: 0.5 })
  const someBytes = counters({ delayedBytes: 9 })
  const jittery = onAllLinks({ ...slightDelay, delayMs: 500, jitterMs: 100 })
  const took = (delayMs: number) => all(jittery, someBytes, delayed(times.injected, times.lifted, delayMs))
  /** The last block of the left side is made 100 ms before the cut is lifted. The clock of b is behind. */
  const datedEarly: RecordChange = ({ events }) => {
    for (const { node, event } of events)
      if (node === 'b' && event.kind === 'block' && event.hash === 'l30')
        Object.assign(event, { at: 39_800, delayMs: 0 })
  }
  testEffects([
    ['latency without counters is open', null, 'no node reported', all(shaping(500), uncounted)],
    ['so is bandwidth', null, 'no node reported', all(limiting({ rate: 2_500 }), uncounted)],
    ['so is loss', null, 'no node reported', all(limiting({ loss: 1 }), uncounted)],
    ['so is corruption', null, 'no node reported', all(corruption, uncounted)],
    ['without blocks, counters prove latency', true, 'acted on', all(shaping(500), someBytes, withoutEvents('block'))],
    ['blocks must show half of the delay that jitter leaves', true, 'took 190 ms', took(190)],
    ['less is no effect', false, 'no delay of 300 ms', took(189)],
    ['loss needs traffic', false, 'carried no traffic', all(limiting({ loss: 1 }), counters({ heldBytes: 0 }))],
    ['three expected corruptions are proof', true, 'about 3', all(corruption, counters({ delayedBytes: 2_250 }))],
    ['fewer are not', null, 'possibly none', all(corruption, counters({ delayedBytes: 2_200 }))],
    ['a block from the last moment of a cut may seem to cross it', true, 'nothing crossed', datedEarly],
    [
      'each fault must be injected',
      null,
      'not injected: fault-1',
      all(anotherFault(slightDelay, ['a'], 1, 2), recorded({ injectedAt: null })),
    ],
    ['and lifted', null, 'not injected: cut', recorded({ liftedAt: null })],
  ])
})

describe('faults on clocks', () => {
  const skewed = (wantedMs: number, seenMs: number) => all(clock(wantedMs), clockAt(seenMs))
  const unreported = (from: number, to: number) => samplesOf(from, to, ['b'], status => delete status.clock)
  const secondSkew = (node: string) =>
    all(anotherFault({ kind: 'clock', offsetMs: 5_000 }, [node], 22_000, 38_000), run => {
      for (const { at, node: name, status } of run.samples)
        if (name === node) status!.clock = (status!.clock ?? at) + (at > 22_000 && at < 38_000 ? 5_000 : 0)
    })
  testEffects([
    ['a clock may miss its offset by a tenth', true, '3.0 s ahead', skewed(3_000, 3_300)],
    ['but not by more', false, 'not all clocks', skewed(3_000, 3_301)],
    ['a clock must be known before the fault', null, 'do not show', all(skewed(3_000, 3_000), unreported(0, 20_100))],
    ['and during it', null, 'do not show', all(skewed(3_000, 3_000), unreported(20_100, 40_100))],
    ['two offsets of one clock add up', true, 'b were 5.0 s ahead', all(skewed(3_000, 3_000), secondSkew('b'))],
    ['the offset of another clock does not count', true, 'd were 5.0 s', all(skewed(3_000, 3_000), secondSkew('d'))],
  ])
})

describe('faults on processes', () => {
  const hit = (pid: number | null | undefined, at = times.injected, until = times.lifted) =>
    recorded({ hits: [{ node: 'b', at, until, ...(pid !== undefined && { pid }) }] })
  const starts = (startedAt: number) =>
    samplesOf(startedAt, Infinity, ['b'], status => Object.assign(status, { pid: 999, startedAt }))
  const down = (from: number, to: number) => silent(from, to, ['b'])
  const killed = all(action('kill', ['b']), hit(101))
  const paused = all(action('pause', ['b']), hit(101), down(20_200, times.lifted))
  const second = (kind: 'kill' | 'pause', pid?: number | null, at = 25_000) =>
    all(anotherFault({ kind }, ['b'], at, at + 5_000), hit(pid, at, at + 5_000))
  const inPod = onlyOnB({ kind: 'kill', how: 'pod' })
  const replaced = all(onlyOnB({ kind: 'replace', command: 'other' }), hit(101), down(20_200, times.lifted))
  const exit =
    (node: string, at: number): RecordChange =>
    run => {
      run.exits = [{ node, at, code: 1, reason: 'ended with exit code 1' }]
    }
  const unsampled: RecordChange = run => {
    run.samples = run.samples.filter(({ at }) => at < times.injected || at > times.lifted)
  }
  const never = 'the other build never answered'
  testEffects([
    ['an answer may arrive just after a kill', true, 'kill of b', all(killed, down(21_100, times.lifted))],
    ['a later one refutes it', false, 'kept answering', all(killed, down(21_600, times.lifted))],
    ['the next process may start a second early', true, 'kill of b', all(killed, down(20_200, 39_100), starts(39_100))],
    ['but no earlier', false, 'a new one started after', all(killed, down(20_200, 39_000), starts(39_000))],
    ['unless the pod was killed', true, 'kill of b', all(inPod, hit(101), starts(21_000))],
    ['a restart must bring another process', false, 'no new process', all(action('restart', ['b']), hit(101))],
    ['a pause that no sample saw is open', null, 'do not show it', all(action('pause', ['b']), unsampled)],
    [
      'a new process proves a kill that no sample saw',
      true,
      'kill of b',
      all(action('kill', ['b']), unsampled, starts(times.gone)),
    ],
    ['a paused node cannot be paused again', false, 'already down', all(paused, second('pause', null))],
    ['but it can be killed', true, 'kill of b', all(paused, second('kill'), starts(30_000))],
    [
      'a node can be paused again after its pause',
      true,
      'pause of b; pause of b',
      all(paused, second('pause', undefined, 45_000), down(45_100, 50_000)),
    ],
    ['another build that ends was started', true, 'replace of b', all(replaced, exit('b', 21_000))],
    ['the end of another node does not show that', false, never, all(replaced, exit('d', 21_000))],
    ['nor does an end before the swap', false, never, all(replaced, exit('b', 19_000))],
    ['nor one after the fault', false, never, all(replaced, exit('b', 45_000))],
    ['a build with a duration must answer in it', false, never, all(replaced, down(times.lifted, Infinity))],
    ['without samples of that time it is open', null, 'do not show it', all(replaced, unsampled)],
    [
      'another fault may keep the build from answering',
      true,
      'replace of b',
      all(replaced, anotherFault({ kind: 'pause' }, ['b'], 21_000, 41_000), hit(999, 21_000, 41_000)),
    ],
    [
      'unless the build had time to answer before',
      false,
      never,
      all(replaced, anotherFault({ kind: 'pause' }, ['b'], 25_000, 41_000), hit(999, 25_000, 41_000)),
    ],
  ])
})
