import { describe, expect, test } from 'vitest'
import {
  action,
  all,
  endsAt,
  finding,
  heal,
  judgeWith,
  lastingDelay,
  light,
  type RecordChange,
  reorgsUpTo,
  samplesOf,
  silent,
  withoutBlocks,
  withoutEvents,
} from '../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import type { RunRecord } from '../record.ts'
import { poissonFloor } from './poisson.ts'

describe('reorg depth', () => {
  const gap: RecordChange = run => run.gaps.push({ node: 'b', from: 40_000, to: 42_000 })
  const reorgOfA =
    (at: number, depth: number): RecordChange =>
    run => {
      const { event } = run.events.find(({ event }) => event.kind === 'reorg')!
      run.events.push({ node: 'a', event: Object.assign({ ...event }, { at, depth }) })
    }
  const faultsFrom =
    (injectedAt: number): RecordChange =>
    run =>
      void Object.assign(run.windows[0]!, { injectedAt, liftedAt: 50_000, endedAt: 50_000 })
  const restartedAtMerge = samplesOf(times.merged, Infinity, ['b', 'd'], status => {
    status.startedAt = times.merged
  })
  const pruned = samplesOf(0, Infinity, ['b', 'd'], status => status.recent!.splice(1))
  const unknownHead = samplesOf(50_000, 50_500, ['b'], status => {
    status.head.hash = 'unknown'
    status.recent = ['unknown']
  })
  test.each<[string, boolean | null, string, RecordChange]>([
    ['within', true, '5 blocks at the deepest; at most 2 transactions left the chain of a node', () => {}],
    ['nothing allowed', false, '5 blocks', reorgsUpTo(0)],
    ['exactly at the limit', true, '5 blocks', reorgsUpTo(5)],
    ['an event may show more than the samples', false, '9 blocks', reorgOfA(45_000, 9)],
    ['one before the faults does not count', true, '5 blocks', reorgOfA(10_000, 9)],
    ['nor do samples from before them', true, '0 blocks', all(withoutEvents('reorg'), faultsFrom(45_000))],
    ['a new process reverts nothing', true, '0 blocks', all(withoutEvents('reorg'), restartedAtMerge)],
    ['no limit', null, '5 blocks', reorgsUpTo(undefined)],
    ['a gap in the events', true, '5 blocks', gap],
    ['events missing, the samples show it', true, '5 blocks', withoutEvents('reorg')],
    ['the same from clients that list only their last block', true, '5 blocks', all(withoutEvents('reorg'), pruned)],
    ['a head whose ancestors are not recorded reverts none of them', true, '5 blocks', unknownHead],
    ['neither events nor samples', null, 'events of b', all(gap, silent(times.gone, 1e9, ['b']))],
  ])('%s', (_, passed, value, change) => {
    const result = finding('reorg-depth', change)
    expect([result.passed, result.value]).toEqual([passed, expect.stringContaining(value)])
  })
  test('a node without events and samples matters only with a limit', () => {
    const unobserved = all(gap, silent(times.gone, Infinity, ['b']))
    expect(finding('reorg-depth', unobserved).needed).toBe(true)
    expect(finding('reorg-depth', all(unobserved, reorgsUpTo(undefined))).needed).toBe(false)
  })
})

describe('canaries', () => {
  const fate =
    (fate: RunRecord['canaries'][number]['fate'], index = 0): RecordChange =>
    run => {
      run.canaries[index]!.fate = fate
    }
  test.each<[string, boolean | null, string, RecordChange]>([
    ['kept', true, '4 of 4 included', () => {}],
    ['back in the pool', false, '(1 returned from a lost branch)', fate('pool')],
    ['lost', false, '1 lost', fate('lost')],
    ['lost, and allowed', true, '1 lost', all(fate('lost'), heal({ lostTransactions: 1 }))],
    [
      'none included, although all may be lost',
      null,
      '0 of 4 included',
      all(...[0, 1, 2, 3].map(index => fate('lost', index)), heal({ lostTransactions: 4 })),
    ],
    ['one refused', true, '3 of 3 included, 0 in the pool, 0 lost, 0 duplicated; 1 more refused', fate('refused')],
    ['doubled', false, '1 duplicated', fate('doubled')],
    [
      'doubled where the chain allows that',
      true,
      '1 duplicated',
      all(fate('doubled'), run => void Object.assign(run.testnet, { repeatsTransactions: true })),
    ],
    ['unclear', null, '1 unclear', fate('unknown')],
    [
      'all refused',
      null,
      'all 4 canary transactions refused',
      run => {
        for (const canary of run.canaries) Object.assign(canary, { fate: 'refused', refused: 'pool full' })
      },
    ],
    [
      'no accounts',
      null,
      'cannot create transactions',
      run => {
        run.canaryAccounts = 0
        run.canaries = []
      },
    ],
    [
      'none sent',
      null,
      'no canary',
      run => {
        run.canaries = []
      },
    ],
  ])('%s', (_, passed, value, change) => {
    const result = finding('canaries', change)
    expect([result.passed, result.value]).toEqual([passed, expect.stringContaining(value)])
  })
  test('one that is lost with a node paused until the end matters only with a limit', () => {
    const paused = all(fate('lost'), action('pause', ['a']), run => {
      run.experiment = { ...run.experiment, faults: [{ ...run.experiment.faults[0]!, durationMs: null }] }
      Object.assign(run.windows[0]!, { targets: ['a'], liftedAt: null, endedAt: null })
    })
    expect(finding('canaries', paused).passed).toBe(false)
    expect(finding('canaries', all(paused, heal({ lostTransactions: undefined }))).passed).toBe(true)
  })
  test('that none was sent is excused only while all nodes were down', () => {
    const none = all(heal({ lostTransactions: undefined }), run => {
      run.canaries = []
    })
    const allPaused = all(none, action('pause', ['a', 'b', 'c', 'd']))
    expect(judgeWith(none).result).toBe('inconclusive')
    expect(finding('canaries', allPaused)).toMatchObject({ passed: null, needed: false })
  })
  test('missing accounts matter only with a limit', () => {
    const none: RecordChange = run => {
      run.canaryAccounts = 0
      run.canaries = []
    }
    expect(judgeWith(none).result).toBe('inconclusive')
    expect(judgeWith(all(none, heal({ lostTransactions: undefined }))).result).toBe('passed')
  })
})

describe('blocks', () => {
  const gapsEverywhere: RecordChange = run => {
    run.gaps = ['a', 'b', 'c', 'd'].map(node => ({ node, from: 30_000, to: 31_000 }))
  }
  /** d ends on a separate chain. */
  const elsewhere: RecordChange = samplesOf(times.gone, 1e9, ['d'], status => {
    status.recent = status.recent!.map(hash => `x${hash}`)
    status.head.hash = status.recent[0]!
  })
  const missing =
    (...hashes: string[]): RecordChange =>
    run => {
      run.events = run.events.filter(
        ({ node, event }) => !(node === 'd' && event.kind === 'block' && hashes.includes(event.hash)),
      )
    }
  const drop = missing('l25')
  const stuckA = samplesOf(times.gone, Infinity, ['a'], status => {
    Object.assign(status, { head: { hash: 'r25', height: 25 }, recent: ['r25'] })
  })
  test.each<[string, boolean | null, string, RecordChange]>([
    ['one that is missing for more than ten seconds is lost', false, '1 of', all(missing('m39'), elsewhere)],
    ['a newer one may still come', true, '0 of', all(missing('m40'), elsewhere)],
    [
      'none is lost before the time of the heal is over',
      true,
      '0 of',
      all(drop, elsewhere, heal({ withinMs: 30_000 })),
    ],
    ['exactly as many lost as allowed', true, '1 of', all(drop, elsewhere, heal({ lostBlocks: 1 }))],
    ['two events may be missing', true, '0 of', missing('m33', 'm34')],
    ['three may not', null, 'no event for 3 blocks', missing('m32', 'm33', 'm34')],
    [
      'nor while another node is stuck on a lost branch',
      null,
      'd reported no event',
      all(missing('m32', 'm33', 'm34'), stuckA),
    ],
    ['a silent node has the blocks of its last answer', true, '0 of', all(drop, silent(51_000, Infinity, ['d']))],
    [
      'a node owes no block from after its last answer',
      true,
      '0 of',
      all(missing('m41', 'm42', 'm44'), silent(51_000, Infinity, ['d'])),
    ],
    ['no node shows the main chain', null, 'main chain is not recorded', silent(times.gone, Infinity, names)],
    ['only the blocks since the faults count', true, '0 of 108 deliveries lost, 0 duplicated; 5 blocks off', () => {}],
    ['all delivered', true, '0 of', () => {}],
    ['one of its chain without an event', true, '0 of', drop],
    ['one lost', false, '1 of', all(drop, elsewhere)],
    ['some lost, and allowed', true, 'deliveries lost', all(drop, elsewhere, heal({ lostBlocks: 30 }))],
    ['one lost behind a gap', true, '0 of', all(drop, run => run.gaps.push({ node: 'd', from: 30_000, to: 31_000 }))],
    [
      'one twice',
      false,
      '1 duplicated',
      run => run.events.push(run.events.find(({ event }) => event.kind === 'block' && event.hash === 'l25')!),
    ],
    [
      'one made just before the fault, and imported after it began by some',
      true,
      '0 of',
      run => {
        const from = run.windows[0]!.injectedAt!
        for (const { node, event } of run.events) {
          // The clocks agree; three of the nodes imported the block slowly.
          if (event.kind !== 'block' || event.hash !== 'm20') continue
          Object.assign(event, { at: from + (node === 'a' ? -1 : 30), delayMs: 2 })
        }
      },
    ],
    ['none at a light node', true, '0 of', all(light('d'), withoutBlocks('d'))],
    ['none at a full node', null, 'd reported no event for', withoutBlocks('d')],
    ['no events', null, 'no block', withoutEvents('block')],
    [
      'every process replaced on purpose, and all on one chain in the end',
      true,
      '0 of',
      all(action('restart', ['a', 'b', 'c', 'd']), gapsEverywhere),
    ],
    ['every stream with gaps, and all on one chain in the end', true, '0 of', all(gapsEverywhere, withoutBlocks('c'))],
  ])('%s', (_, passed, value, change) => {
    const result = finding('blocks', change)
    expect([result.passed, result.value]).toEqual([passed, expect.stringContaining(value)])
  })
})

describe('baseline', () => {
  const late =
    (delayMs: number): RecordChange =>
    run => {
      for (const { event } of run.events)
        if (event.kind === 'block' && event.from !== 'self' && event.at > 42_000)
          Object.assign(event, { delayMs, at: event.at + delayMs - 40 })
    }
  /** Blocks come every second after the heal, and came at this interval until the faults, or an earlier time. */
  const paced =
    (blocks: 'turns' | 'lottery', intervalMs: number, until = times.inject): RecordChange =>
    run => {
      Object.assign(run.testnet, { blocks, blockIntervalMs: intervalMs })
      for (const { event } of run.events)
        if (event.kind === 'block' && event.at < until)
          Object.assign(event, { at: event.height * intervalMs + event.delayMs })
    }
  test.each<[string, boolean | null, string, RecordChange]>([
    [
      'turns at less than half of their pace',
      false,
      'every 1.0 s since the heal, every 450 ms before',
      paced('turns', 450),
    ],
    ['turns at exactly half of their pace', false, 'every 500 ms before', paced('turns', 500)],
    ['twelve slow turns prove it', false, 'every 450 ms before', all(paced('turns', 450), endsAt(54_500))],
    ['eleven do not', true, 'blocks in', all(paced('turns', 450), endsAt(53_500))],
    ['a fault that lasts may slow the turns', true, '19 blocks in', all(paced('turns', 450), lastingDelay)],
    ['turns that are a little slower', true, '19 blocks in', paced('turns', 800)],
    ['turns that slowed down just before the faults', true, '19 blocks in', paced('turns', 450, 15_000)],
    ['a lottery, whose pace varies by chance', true, '19 blocks in', paced('lottery', 450)],
    ['back', true, '40 ms (median), 40 ms before', () => {}],
    ['slower', false, '400 ms (median)', late(400)],
    ['a little slower', true, '120 ms (median)', late(120)],
    [
      'too few blocks',
      false,
      '19 blocks in 79.3 s',
      run => {
        // Observed for another minute without blocks.
        const rounds = run.samples.slice(-4)
        const last = rounds[0]!
        for (let more = 1; more <= 60; more++)
          run.samples.push(...rounds.map(s => ({ ...s, round: last.round + more, at: last.at + more * 1_000 })))
        run.phases.at(-1)!.at += 60_000
      },
    ],
    [
      'restarted',
      false,
      '1 node restarted',
      samplesOf(45_000, 1e9, ['c'], status => {
        status.pid = 7
      }),
    ],
    [
      'restarted on purpose',
      true,
      '40 ms',
      all(
        action('restart', ['c']),
        samplesOf(25_000, 1e9, ['c'], status => {
          status.pid = 7
          status.startedAt = times.injected + 100
        }),
      ),
    ],
    [
      'killed in a pod, whose next process waits for the end of the kill',
      true,
      '40 ms',
      all(
        action('kill', ['c']),
        samplesOf(times.gone, 1e9, ['c'], status => {
          status.pid = 7
          status.startedAt = times.injected + 100
        }),
      ),
    ],
    [
      'no deliveries before',
      true,
      'blocks in 19.4 s',
      run => {
        run.events = run.events.filter(({ event }) => event.at > times.inject)
      },
    ],
    ['never healed', null, 'did not heal', silent(times.gone, 1e9, ['d'])],
    [
      'no samples before',
      null,
      'nothing to compare',
      run => {
        run.samples = run.samples.filter(({ at }) => at > times.inject)
      },
    ],
  ])('%s', (_, passed, value, change) => {
    const result = finding('baseline', change)
    expect([result.passed, result.value]).toEqual([passed, expect.stringContaining(value)])
  })
  test('fewest blocks that chance explains', () => {
    // P(X < 3) of Poisson(10) is 0.28 %, P(X < 2) 0.05 %.
    expect([0, 1, 10, 20].map(mean => poissonFloor(mean, 0.001))).toEqual([0, 0, 2, 8])
    // Above NORMAL_FROM a slightly lower bound is used.
    expect([499, 501].map(mean => poissonFloor(mean, 0.001))).toEqual([431, 417])
  })
})
