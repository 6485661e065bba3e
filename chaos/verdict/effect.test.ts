import { describe, expect, test } from 'vitest'
import {
  action,
  all,
  clock,
  clockAt,
  counters,
  finding,
  judgeWith,
  limiting,
  onAllLinks,
  type RecordChange,
  samplesOf,
  shaping,
  silent,
  staggered,
} from '../../test/fixtures/chaos/record-changes.ts'

/** The supervisor's report about its action on b. */
const hit =
  (fields: { at: number; until: number; pid: number | null }): RecordChange =>
  run => {
    run.windows[0]!.hits = [{ node: 'b', ...fields }]
  }
/** The sidecar of b has the true time, and counts the timestamps of its client. */
const clientClock = (skewed: number, unskewed: number, patched = true): RecordChange =>
  all(
    clock(3_000),
    clockAt(0),
    samplesOf(21_000, 39_000, ['b'], status => {
      status.timestamps = { skewed, unskewed, patched }
    }),
  )
const next = (status: { pid: number }): void => {
  status.pid = 999
}

describe('the faults took effect', () => {
  test.each<[string, boolean | null, string, RecordChange]>([
    ['bytes leaked', false, '4 bytes leaked', counters({ leakedBytes: 1 })],
    ['nothing held', false, 'it blocked no traffic', counters({ heldBytes: 0 })],
    ['no counters', null, 'no node reported', run => run.windows[0]!.counters.splice(0)],
    [
      'a block crossed',
      false,
      '1 block crossed the cut',
      run =>
        run.events.push({
          node: 'b',
          event: {
            at: 30_000,
            kind: 'block',
            hash: 'l25',
            parent: 'l24',
            height: 25,
            producer: 'a',
            delayMs: 9,
            transactions: 0,
            from: 'id-a',
          },
        }),
    ],
    [
      'a block in validation when the cut began',
      true,
      'nothing crossed',
      run =>
        run.events.push({
          node: 'b',
          event: {
            at: 20_500,
            kind: 'block',
            hash: 'x',
            parent: 'm19',
            height: 20,
            producer: 'a',
            delayMs: 9,
            transactions: 0,
            from: 'id-a',
          },
        }),
    ],
    [
      'a side that followed the chain of the other',
      false,
      'blocks crossed the cut',
      run => {
        for (const sample of run.samples)
          if (sample.at > 20_000 && sample.at < 40_100)
            sample.status = structuredClone(
              run.samples.find(other => other.round === sample.round && other.node === 'a')!.status,
            )
      },
    ],
    [
      'a side that made no block and only stood still',
      true,
      'nothing crossed',
      run => {
        for (const sample of run.samples) {
          if (!sample.status || !['b', 'd'].includes(sample.node) || sample.at < 24_000 || sample.at > 40_500) continue
          sample.status.head = { hash: 'm20', height: 20 }
          sample.status.recent = Array.from({ length: 21 }, (_, index) => `m${20 - index}`)
        }
      },
    ],
    [
      'no samples during the cut, and counters that show it',
      true,
      'nothing crossed',
      silent(20_000, 40_100, ['a', 'b', 'c', 'd']),
    ],
    [
      'one side cannot make blocks',
      true,
      'nothing crossed',
      run => {
        for (const node of run.testnet.nodes) if (node.name === 'b' || node.name === 'd') node.weight = 0
      },
    ],
    [
      'a target was not reached',
      null,
      'could not be injected',
      run => run.windows[0]!.failures.push({ node: 'a', message: 'refused' }),
    ],
    [
      'latency seen in blocks',
      true,
      'took 540 ms, 40 ms before',
      all(shaping(500), counters({ delayedBytes: 9 }), run => {
        for (const { event } of run.events)
          if (event.kind === 'block' && event.from !== 'self' && event.at > 20_100 && event.at < 40_100)
            Object.assign(event, { delayMs: 540, at: event.at + 500 })
      }),
    ],
    ['latency not seen in blocks', false, 'no delay of 500 ms', all(shaping(500), counters({ delayedBytes: 9 }))],
    ['a small delay, which blocks do not show', true, '40 ms before', all(shaping(5), counters({ delayedBytes: 9 }))],
    ['latency that delayed nothing', false, 'it delayed no traffic', shaping(500)],
    // 2,500 bytes a second for 20 s are 50,000 bytes.
    [
      'a narrow link',
      true,
      'needed 80 % of the 20kbit/s',
      all(limiting({ rate: 2_500 }), counters({ delayedBytes: 40_000 })),
    ],
    [
      'a link in use now and then',
      true,
      'needed 10 % of',
      all(limiting({ rate: 2_500 }), counters({ delayedBytes: 5_010 })),
    ],
    [
      'a link too wide to slow',
      false,
      'it slowed nothing: choose at most 1.6kbit/s',
      all(limiting({ rate: 1e9 }), counters({ delayedBytes: 4_000 })),
    ],
    [
      'loss of much traffic',
      true,
      'about 8.3 packets',
      all(limiting({ loss: 0.1 }), counters({ delayedBytes: 30_000, heldBytes: 1_000 })),
    ],
    ['loss of everything, which delays nothing', true, '4.0 kB lost, nothing got through', limiting({ loss: 1 })],
    [
      'loss that was counted',
      true,
      '8.0 kB exposed to loss, 4 packets lost',
      all(limiting({ loss: 0.01 }), counters({ delayedBytes: 1_000, lostPackets: 1 })),
    ],
    [
      'loss that was counted and took nothing',
      false,
      '0 packets lost',
      all(limiting({ loss: 0.1 }), counters({ delayedBytes: 30_000, lostPackets: 0 })),
    ],
    [
      'corruption of much traffic',
      true,
      'about 8 packets corrupted',
      all(onAllLinks({ kind: 'corruption', corruption: 0.1 }), counters({ delayedBytes: 30_000 })),
    ],
    ['loss of little traffic', null, 'about 0.83', all(limiting({ loss: 0.01 }), counters({ delayedBytes: 30_000 }))],
    [
      'killed and replaced',
      true,
      'kill of b',
      all(
        action('kill', ['b']),
        silent(20_200, 40_100, ['b']),
        samplesOf(40_100, 1e9, ['b'], status => {
          status.pid = 999
        }),
      ),
    ],
    [
      'killed, yet the same process',
      false,
      'no new process was seen',
      all(action('kill', ['b']), silent(20_200, 40_100, ['b'])),
    ],
    ['paused', true, 'pause of b', all(action('pause', ['b']), silent(20_200, 40_100, ['b']))],
    ['paused, yet it answered', false, 'b silent in 0 of', action('pause', ['b'])],
    [
      'restarted',
      true,
      'restart of b',
      all(
        action('restart', ['b']),
        samplesOf(25_000, 1e9, ['b'], status => {
          status.startedAt = 20_200
        }),
      ),
    ],
    [
      'killed one after the other, by each node’s own time',
      true,
      'kill of b, d, one after the other, 5.0 s apart',
      all(
        staggered(['b', 'd']),
        silent(20_200, 24_900, ['b']),
        silent(25_200, 29_900, ['d']),
        samplesOf(25_000, 1e9, ['b'], status => {
          status.pid = 999
        }),
        samplesOf(30_000, 1e9, ['d'], status => {
          status.pid = 998
        }),
      ),
    ],
    [
      'a turn at which nothing was seen',
      false,
      'd silent in 0 of',
      all(
        staggered(['b', 'd']),
        silent(20_200, 24_900, ['b']),
        samplesOf(25_000, 1e9, ['b'], status => {
          status.pid = 999
        }),
      ),
    ],
    ['a clock that went ahead', true, 'clocks of b were 3.0 s ahead', all(clock(3_000), clockAt(3_010))],
    ['a clock that went the other way', false, 'not all clocks of b', all(clock(3_000), clockAt(-3_000))],
    ['a clock that hardly moved', false, 'not all clocks of b', all(clock(-3_000), clockAt(-100))],
    ['a client whose timestamps went ahead', true, 'clocks of b were 3.0 s ahead', clientClock(40, 2)],
    ['a patched client whose timestamps did not move', false, 'and 40 the true time', clientClock(2, 40)],
    ['a client without timestamps that the tracer patched', true, 'clocks of b were 3.0 s ahead', clientClock(0, 0)],
    ['a client without timestamps that the tracer missed', null, 'did not confirm its clock', clientClock(0, 0, false)],
    ['a clock that no node reported', null, 'do not show the clocks', clock(3_000)],
    [
      'killed by the supervisor, too briefly for any sample',
      true,
      'kill of b',
      all(action('kill', ['b']), hit({ at: 20_100, until: 20_300, pid: 101 }), samplesOf(20_300, 1e9, ['b'], next)),
    ],
    [
      'a process that the supervisor ended, and that kept answering',
      false,
      'process 101 kept answering',
      all(action('kill', ['b']), hit({ at: 20_100, until: 40_100, pid: 101 })),
    ],
    [
      'a node that had no running process',
      false,
      'b had no running process',
      all(action('kill', ['b']), hit({ at: 20_100, until: 40_100, pid: null })),
    ],
    [
      'a kill of what another kill had ended',
      false,
      'second had no effect: b was already down, by fault cut',
      all(action('kill', ['b']), hit({ at: 20_100, until: 40_100, pid: 101 }), silent(20_200, 40_100, ['b']), run => {
        const [fault] = run.experiment.faults
        const [window] = run.windows
        run.experiment = { ...run.experiment, faults: [fault!, { ...fault!, name: 'second' }] }
        const hits = [{ node: 'b', at: 25_000, until: 30_000 }]
        run.windows.push({ ...window!, fault: 'second', injectedAt: 25_000, liftedAt: 30_000, endedAt: 30_000, hits })
      }),
    ],
    [
      'a pause that a restart of the process ended',
      true,
      'pause of b',
      all(
        action('pause', ['b']),
        hit({ at: 20_100, until: 40_100, pid: 101 }),
        silent(20_200, 30_000, ['b']),
        samplesOf(30_100, 1e9, ['b'], next),
        run => {
          const [fault] = run.experiment.faults
          const [window] = run.windows
          const second = { ...fault!, name: 'second', action: { kind: 'restart' } as const }
          run.experiment = { ...run.experiment, faults: [fault!, second] }
          const hits = [{ node: 'b', at: 30_000, until: 40_000, pid: 101 }]
          run.windows.push({ ...window!, fault: 'second', injectedAt: 30_000, hits })
        },
      ),
    ],
    [
      'sides that can still reach each other through a node of neither',
      false,
      'a and b can still reach each other through d',
      run => {
        for (const node of run.testnet.nodes) node.group = node.name
        const partition = {
          kind: 'partition',
          shape: 'groups',
          direction: 'both',
          groups: [['a'], ['b'], ['c']],
        } as const
        run.experiment = { ...run.experiment, faults: [{ ...run.experiment.faults[0]!, action: partition }] }
      },
    ],
    [
      'restarted and never seen again',
      null,
      'do not show it',
      all(action('restart', ['b']), silent(20_000, 1e9, ['b'])),
    ],
  ])('%s', (_, passed, value, change) => {
    const result = finding('effect', change)
    expect([result.passed, result.value]).toEqual([passed, expect.stringContaining(value)])
    if (passed !== true)
      expect(judgeWith(change)).toMatchObject({ result: 'inconclusive', reason: expect.stringContaining('no proof') })
  })
})
