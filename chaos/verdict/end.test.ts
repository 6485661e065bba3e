import { describe, expect, test } from 'vitest'
import {
  action,
  all,
  during,
  finalizes,
  finalizesEarly,
  finding,
  heal,
  judgeWith,
  limited,
  type RecordChange,
  samplesOf,
  silent,
} from '../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import type { RunRecord } from '../record.ts'

/** Removes all samples and events of the nodes from a time on. */
const unrecorded =
  (from: number, nodes: readonly string[]): RecordChange =>
  run => {
    run.samples = run.samples.filter(({ at, node }) => at < from || !nodes.includes(node))
    run.events = run.events.filter(({ node, event }) => event.at < from || !nodes.includes(node))
  }
const unreported =
  (from: number, to: number): RecordChange =>
  run => {
    run.events = run.events.filter(({ node, event }) => node !== 'd' || event.at < from || event.at >= to)
    run.gaps.push({ node: 'd', from, to })
  }
/** Stops finality after the heal. */
const notFinalized: RecordChange = all(
  samplesOf(times.gone, 1e9, names, status => {
    status.finalized = { hash: 'm12', height: 12 }
  }),
  run => {
    run.events = run.events.filter(({ event }) => event.kind !== 'finalized' || event.at < times.gone)
  },
)
const finalizesUnknown = (height: number): RecordChange =>
  samplesOf(55_000, 1e9, ['d'], status => {
    status.finalized = { hash: 'unknown', height }
  })
const frozen =
  (from: number, nodes: readonly string[]): RecordChange =>
  run => {
    for (const node of nodes) {
      const last = run.samples.findLast(sample => sample.node === node && sample.at < from)!.status
      for (const sample of run.samples)
        if (sample.node === node && sample.at >= from) sample.status = structuredClone(last)
    }
  }

describe('healthy at the end', () => {
  test.each<[string, RunRecord['steady'] | null, string, RecordChange]>([
    ['all answer, grow and finalize', true, '4 nodes on one growing chain', () => {}],
    [
      'a node that died after the heal',
      false,
      'd silent for 10.5 s, since 9.3 s after the last fault',
      silent(50_000, 1e9, ['d']),
    ],
    ['all nodes died after the heal', false, 'a, b, c, d silent for', silent(50_000, 1e9, names)],
    ['a node of which nothing is recorded after the heal', false, 'd silent for', unrecorded(times.merged, ['d'])],
    ['no samples from after the heal', null, 'the last samples are from', unrecorded(45_000, names)],
    ['a node that did not answer at the very end', null, 'd silent for', silent(58_500, 1e9, ['d'])],
    ['no answer at all in the last round', null, 'a, b, c, d silent for', silent(59_500, 1e9, names)],
    ['a finalized block beside the chain', null, 'block of d is not on the chain', finalizesUnknown(40)],
    ['a finalized block above the chain', null, 'block of d is not on the chain', finalizesUnknown(80)],
    ['a node that was silent for a while', true, '4 nodes', silent(50_000, 53_000, ['d'])],
    ['a node whose events stop', null, 'd reported no block since', unreported(45_000, times.done)],
    [
      'a restarted node whose events stop',
      null,
      'd reported no',
      all(action('restart', ['d']), unreported(30_000, times.done)),
    ],
    ['a node whose events pause', true, '4 nodes', unreported(42_000, 55_000)],
    ['a node whose last events are late', true, '4 nodes', unreported(56_000, times.done)],
    ['a node that stopped following', false, 'd 10 blocks behind, for 7.5 s', frozen(50_100, ['d'])],
    [
      'a node that stays without blocks',
      false,
      'd 49 blocks behind',
      samplesOf(45_000, 1e9, ['d'], status => {
        Object.assign(status, { head: { hash: 'placeholder', height: 0 }, recent: ['placeholder'] })
      }),
    ],
    [
      'a node that stopped following and has no peers',
      false,
      'behind, for 7.5 s (d has 0 of 3 peers left)',
      all(
        frozen(50_100, ['d']),
        samplesOf(50_100, 1e9, ['d'], status => {
          status.peers = 0
        }),
      ),
    ],
    [
      'a chain that stopped growing',
      false,
      'the last new block came 5',
      run => {
        frozen(59_000, names)(run)
        const last = run.samples.slice(-4)
        run.phases.at(-1)!.at = 110_000
        run.samples.push(...last.map(sample => ({ ...sample, round: 1_000, at: 109_900 })))
      },
    ],
    [
      'a fast chain whose record was closed late',
      true,
      '4 nodes',
      run => {
        run.testnet.blockIntervalMs = 400
        run.phases.at(-1)!.at = run.samples.at(-1)!.at + 2_800
      },
    ],
    ['finality that did not come back', false, 'no node finalized a block produced since the heal', notFinalized],
    [
      'a node that finalizes nothing more',
      false,
      'not on d',
      samplesOf(times.gone, 1e9, ['d'], status => {
        status.finalized = { hash: 'm12', height: 12 }
      }),
    ],
    [
      'finality that the experiment does not need',
      true,
      '4 nodes',
      all(notFinalized, run => {
        run.experiment = { ...run.experiment, steadyState: { ...run.experiment.steadyState, finalizing: false } }
      }),
    ],
  ])('%s', (_, passed, value, change) => {
    const result = finding('end', change)
    expect([result.passed, result.value]).toEqual([passed, expect.stringContaining(value)])
    if (passed !== true) expect(judgeWith(change).result).toBe(passed === false ? 'failed' : 'inconclusive')
  })

  test('nodes that a fault keeps down until the end are not expected', () => {
    const verdict = judgeWith(
      all(unrecorded(30_000, ['d']), run => {
        // Its blocks become those of b.
        for (const { node, event } of run.events)
          if (event.kind === 'block' && event.producer === 'd' && event.at >= 30_000)
            Object.assign(event, { producer: 'b', from: node === 'b' ? 'self' : 'id-b' })
        const gone = {
          name: 'gone',
          atMs: 10_000,
          durationMs: null,
          select: { names: ['d'] },
          action: { kind: 'kill' },
        } as const
        run.experiment = { ...run.experiment, faults: [...run.experiment.faults, gone] }
        run.windows.push({
          ...run.windows[0]!,
          fault: 'gone',
          injectedAt: 30_000,
          liftedAt: null,
          endedAt: null,
          targets: ['d'],
          hits: [{ node: 'd', at: 30_000, until: null, pid: 103 }],
        })
      }),
    )
    expect(verdict).toMatchObject({ result: 'passed', reason: 'one head on all nodes after 850 ms' })
    expect(verdict.findings.find(({ id }) => id === 'end')!.value).toBe('3 nodes on one growing chain')
  })
})

describe('valid test conditions', () => {
  const oldBlocks: RecordChange = ({ events }) => {
    for (const { event } of events)
      if (event.kind === 'block') Object.assign(event, { delayMs: event.delayMs + 30_000, from: 'unseen' })
  }
  test('block times that are all far behind the clock make the run inconclusive', () => {
    const { result, reason } = judgeWith(oldBlocks)
    expect([result, reason]).toEqual(['inconclusive', expect.stringContaining('30.0 s or more behind the clock')])
  })

  const late = samplesOf(0, 1e9, names, status => {
    // As on two cores that ran two test suites beside eight nodes.
    status.lagMs = 340
  })
  test('the client is not blamed for old blocks when timers are late', () => {
    const { result, reason } = judgeWith(all(oldBlocks, late))
    expect([result, reason]).toEqual(['inconclusive', expect.stringMatching(/^the machine was overloaded: timers/)])
  })
  test.each<[string, string, string, RecordChange]>([
    [
      'an overloaded machine never fails a run',
      'inconclusive',
      'the machine was overloaded',
      all(late, heal({ withinMs: 500 })),
    ],
    ['a run that passes in spite of it', 'passed', 'one head', late],
    [
      'finality in conflict',
      'failed',
      '1 conflict',
      all(late, run => {
        run.events.push({ node: 'b', event: { at: 50_000, kind: 'finalized', hash: 'other', height: 12 } })
      }),
    ],
    [
      'one late node',
      'failed',
      'One head',
      all(heal({ withinMs: 500 }), run => {
        for (const { node, status } of run.samples) if (status) status.lagMs = node === 'a' ? 900 : 5
      }),
    ],
    [
      'a testnet that was changed',
      'inconclusive',
      'testnet changed: miner-6, miner-7 joined',
      run => {
        run.changes = ['miner-6', 'miner-7'].map(node => ({ at: 30_000, node, change: 'joined' }))
      },
    ],
  ])('%s', (_, result, reason, change) =>
    expect(judgeWith(change)).toMatchObject({ result, reason: expect.stringContaining(reason) }),
  )
})

describe('phase limits', () => {
  const oldVotesAt = (time: number): RecordChange =>
    samplesOf(time, 50_000, names, status => {
      status.finalized = { hash: 'm16', height: 16 }
    })
  test('are judged only when the experiment sets some', () => expect(finding('during')).toBeUndefined())
  test.each<[string, boolean | null, string, RecordChange]>([
    ['stalled as it should', true, 'nothing finalized', during('stalls')],
    ['stalled where it should go on', false, 'nothing finalized, expected "advances"', during('advances')],
    ['went on as it should', true, '8 heights finalized', all(during('advances'), finalizes(2))],
    [
      'went on where it should stall',
      false,
      '8 heights finalized, expected "stalls"',
      all(during('stalls'), finalizes(2)),
    ],
    ['only old votes where it should stall', null, 'votes from before', all(during('stalls'), finalizes(1))],
    [
      'old votes that count late, without a quorum',
      true,
      'but one checkpoint',
      all(during('stalls'), oldVotesAt(24_000)),
    ],
    ['old votes until the end, without a quorum', null, 'votes from before', all(during('stalls'), oldVotesAt(38_000))],
    ['perhaps old votes where it should go on', null, 'votes from before', all(during('advances'), finalizesEarly(4))],
    ['only old votes, long ago', false, 'nothing finalized', all(during('advances'), finalizesEarly(2))],
    ['one slow checkpoint where it should go on', true, '4 heights finalized', all(during('advances'), finalizes(1))],
    ['no sample of it', null, 'finality was not measured', all(during('advances'), silent(20_000, 40_200, names))],
    ['as far behind as expected', true, 'largest lag: 5 blocks', limited({ figure: 'lag', atLeast: 4, atMost: 6 })],
    ['not as far behind as expected', false, 'expected at least 8 blocks', limited({ figure: 'lag', atLeast: 8 })],
    ['half of the blocks', true, 'block rate: 46 %', limited({ figure: 'blockRate', atLeast: 0.4, atMost: 0.6 })],
    [
      'too few blocks, perhaps by chance',
      null,
      'expected at least 90 %',
      limited({ figure: 'blockRate', atLeast: 0.9 }),
    ],
    [
      'producers of both sides',
      true,
      'producers: 4',
      limited({ figure: 'producers', atLeast: 4 }, { figure: 'blockShare', atMost: 0.5 }),
    ],
    [
      'a producer with too much, perhaps by chance',
      null,
      'share of the blocks of a',
      limited({ figure: 'blockShare', atMost: 0.1 }),
    ],
    [
      'limits after the faults',
      false,
      'after: largest lag',
      limited({ figure: 'lag', during: 'recovery', atLeast: 1 }),
    ],
  ])('%s', (_, passed, value, change) => {
    const result = finding('during', change)
    expect([result.passed, result.value]).toEqual([passed, expect.stringContaining(value)])
  })
  test('`stalls` is judged during each fault, not between them', () => {
    const change: RecordChange = run => {
      const [fault] = run.experiment.faults
      const [window] = run.windows
      run.experiment = {
        ...run.experiment,
        limits: [{ figure: 'finality', during: 'faults', is: 'stalls' }],
        faults: [fault!, { ...fault!, name: 'again', atMs: 32_000 }],
      }
      run.windows.push({ ...window!, fault: 'again', injectedAt: 52_000, liftedAt: 57_000, endedAt: 57_000 })
    }
    expect(finding('during', change)).toMatchObject({ passed: true })
  })
})

describe('two chains that stay apart', () => {
  const expected: RecordChange = run => {
    run.experiment = { ...run.experiment, expect: 'apart' }
  }
  /** Each side finalized a different block and keeps its chain. */
  const settled: RecordChange = run => {
    const made = (name: string) => run.samples.findLast(({ at, node }) => at < times.lifted && node === name)!.status!
    const [left, right] = [structuredClone(made('a')), structuredClone(made('b'))]
    left.finalized = { hash: 'l24', height: 24 }
    right.finalized = { hash: 'r24', height: 24 }
    for (const sample of run.samples)
      if (sample.at >= times.gone && sample.status)
        Object.assign(sample.status, structuredClone(['a', 'c'].includes(sample.node) ? left : right), {
          pid: sample.status.pid,
        })
  }
  test('passes when both finalized different blocks', () => {
    const verdict = judgeWith(all(expected, settled))
    expect(verdict.findings.find(({ id }) => id === 'apart')).toMatchObject({ passed: true })
    expect(verdict.findings.find(({ id }) => id === 'finality')!.figures.conflicts).toBeGreaterThan(0)
  })
  test('fails when they became one chain', () =>
    expect(judgeWith(expected)).toMatchObject({
      result: 'failed',
      reason: expect.stringContaining('one chain again after'),
    }))
  test('fails the same run without that expectation', () => expect(judgeWith(settled).result).toBe('failed'))
})
