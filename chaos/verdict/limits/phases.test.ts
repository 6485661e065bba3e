// The figures of a phase.
import { describe, expect, test } from 'vitest'
import { busyRun } from '../../../test/fixtures/chaos/busy-run.ts'
import {
  all,
  anotherFault,
  finding,
  judgeWith,
  limited,
  type RecordChange,
  samplesOf,
  silent,
  slightDelay,
  staggered,
  testnet,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import type { Figure, Limit } from '../../model/limits.ts'

const phaseWith = (name: string, change: RecordChange) => judgeWith(change).phases.find(phase => phase.name === name)!

test('each phase has the figures of its own time', () => {
  const producers = (...counts: number[]) => names.map((node, index) => ({ node, blocks: counts[index] }))
  expect(judgeWith().phases).toMatchObject([
    { ms: 19_000, finalized: 12, lag: 0, finalityLag: 7, longestPauseMs: 1_000, producers: producers(5, 5, 5, 4) },
    { ms: 20_000, finalized: 0, lag: 5, finalityLag: 17, longestPauseMs: 2_000, producers: producers(5, 3, 5, 2) },
    { ms: 19_850, finalized: 24, lag: 5, finalityLag: 27, blockRate: 1, producers: producers(5, 5, 4, 5) },
  ])
})

test('blocks that all nodes lose count neither as missed before the faults, nor against the rate after them', () => {
  const regrown = samplesOf(times.gone, Infinity, names, status => {
    const height = status.head.height - 25
    const hashAt = (at: number): string => `${at > 4 ? 'n' : 'm'}${at}`
    const recent = Array.from({ length: height }, (_, depth) => hashAt(height - depth))
    Object.assign(status, { head: { hash: hashAt(height), height }, recent })
  })
  const { phases } = judgeWith(all(testnet({ blocks: 'slots' }), regrown, silent(30_000, 41_200, names)))
  expect(phases[0]!.missedSlots).toBe(0)
  expect(phases[2]!.blockRate).toBeCloseTo(0.95, 1)
})

const heldUntil =
  (...ends: number[]): RecordChange =>
  run => {
    for (const [turn, hit] of run.windows[0]!.hits!.entries()) hit.until = ends[turn]!
  }

test.each<[string, number, RecordChange]>([
  ['one fault lies within another', 20_000, anotherFault(slightDelay, names, 25_000, 30_000)],
  ['two faults overlap', 24_900, anotherFault(slightDelay, names, 35_000, 45_000)],
  ['a break lies between two faults', 25_000, anotherFault(slightDelay, names, 5_000, 10_000)],
  ['staggered targets are down together', 9_900, all(staggered(['b', 'd']), heldUntil(35_000, 40_000))],
  ['they are never down together', 20_000, staggered(['b', 'd'])],
])('when %s, the faults are in force for %i ms', (_, ms, change) => expect(phaseWith('during', change).ms).toBe(ms))

test('a node that syncs does not count for the lag of finality', () => {
  const syncing = samplesOf(times.gone, Infinity, ['d'], status => {
    Object.assign(status, { head: { hash: 'm35', height: 35 }, finalized: { hash: 'm0', height: 0 } })
  })
  const late: RecordChange = run => {
    run.samples = run.samples.filter(({ at }) => at < times.gone || at >= 50_000)
  }
  expect(phaseWith('after', all(syncing, late)).finalityLag).toBe(13)
})

test('the CPU time of a node adds up over its processes, within the phase', () => {
  const restarted: RecordChange = run => {
    const readings = [
      [10_000, 0, 9],
      [20_000, 9_000, 9],
      [25_000, 10_000, 3],
      [30_000, 4_000, 2],
    ] as const
    run.usage = readings.map(([at, cpuMs, size]) => ({ node: 'a', at, cpuMs, memoryBytes: size, diskBytes: size }))
  }
  expect(phaseWith('during', restarted).usage).toEqual([{ node: 'a', cpuShare: 0.5, memoryBytes: 3, diskBytes: 3 }])
})

describe('limits on the figures of a phase', () => {
  const counts = { openFiles: 30, sockets: 20, threads: 10 }
  const send = { kind: 'send', node: 'a', start: 30_000, end: 30_005 } as const
  const measured: RecordChange = run => {
    Object.assign(run, busyRun(480)).operations.push({ ...send, outcome: 'failed' })
    testnet({ blocks: 'slots' })(run)
    for (const { event } of run.events) if (event.kind === 'block') Object.assign(event, { transactions: 10 })
    for (const at of [22_000, 32_000])
      for (const node of ['a', 'b'])
        run.usage.push({
          at,
          node,
          memoryBytes: node === 'b' ? at * 10 : 1,
          cpuMs: at / 4,
          diskBytes: 5_000,
          ...counts,
        })
  }
  const limitOf = (limit: Omit<Limit, 'during'>): RecordChange => all(measured, limited(limit))

  test("the transaction rate leaves out the time after the team's workload", () => {
    const ended: RecordChange = run => {
      run.ownWorkload = { operations: 1, endedAt: 30_000 }
      for (const { event } of run.events)
        if (event.kind === 'block' && event.at > 31_000) Object.assign(event, { transactions: 0 })
    }
    expect(finding('limits', all(limitOf({ figure: 'transactionRate', atLeast: 4 }), ended)).passed).toBe(true)
  })

  /** The value in the constructed run, and how the finding names it. A new limit does not compile without its line. */
  const figures = {
    lag: [5, 'largest lag: 5 blocks'],
    longestPause: [2_000, 'longest pause: 2.0 s'],
    finalityLag: [17, 'finality lag: 17 blocks'],
    missedSlots: [10, 'missed slots: 10'],
    transactionRate: [5, 'transactions a second: 5'],
    errorRate: [1 / 81, 'error rate: 1'],
    medianInclusion: [500, 'median time to inclusion: 500 ms'],
    p99Inclusion: [900, 'p99 time to inclusion: 900 ms'],
    medianFinality: [18_900, 'median time to finality: 18.9 s'],
    p99Finality: [28_900, 'p99 time to finality: 28.9 s'],
    memory: [320_000, 'memory of b: 320 kB'],
    cpu: [0.25, 'CPU time of a: 25 %'],
    disk: [5_000, 'disk space of a: 5.0 kB'],
    openFiles: [30, 'open files of a: 30'],
    sockets: [20, 'sockets of a: 20'],
    threads: [10, 'threads of a: 10'],
  } satisfies Record<
    Exclude<
      Figure,
      'finality' | 'blockRate' | 'producers' | 'blockShare' | 'reorgDepth' | 'transactionsPerBlock' | 'metric'
    >,
    [number, string]
  >

  test.each(Object.entries(figures))('%s', (name, [value, text]) => {
    const at = (atMost: number) => finding('limits', limitOf({ figure: name as Figure, atMost }))
    expect(at(value)).toMatchObject({ passed: true, value: expect.stringContaining(text) })
    expect(at(value * 0.99)).toMatchObject({ passed: false })
  })

  test('a transaction that never arrives breaks a limit that it has outwaited, and keeps no other', () => {
    const lost: RecordChange = run => void run.operations!.push({ ...send, outcome: 'ok', id: 'lost' })
    const at = (atMost: number) => finding('limits', all(limitOf({ figure: 'p99Inclusion', atMost }), lost)).passed
    expect([at(29_000), at(31_000)]).toEqual([false, null])
  })

  test.each(['errorRate', 'p99Inclusion', 'p99Finality'] as const)('%s keeps no limit without transactions', figure => {
    const silent: RecordChange = run => void run.operations!.splice(0)
    expect(finding('limits', all(limitOf({ figure, atMost: 1e9 }), silent)).passed).toBeNull()
  })

  test('the time in which the mempools drain does not lower the rate of transactions', () => {
    const draining: RecordChange = run => {
      run.workload!.sending = { from: 0, to: times.gone + 10_000 }
      for (const { event } of run.events)
        if (event.kind === 'block' && event.at >= 51_000) Object.assign(event, { transactions: 0 })
    }
    expect(phaseWith('after', all(measured, draining)).transactionsPerSecond).toBe(10)
  })

  test('a limit on the memory of one node ignores the others', () => {
    const memoryOf = (node: string) => limitOf({ figure: 'memory', select: { names: [node] }, atMost: 319_000 })
    expect(['a', 'b'].map(node => finding('limits', memoryOf(node)).passed)).toEqual([true, false])
  })

  test('a limit on what no node reported leaves the run inconclusive', () => {
    const verdict = judgeWith(all(limitOf({ figure: 'memory', atMost: 1e9 }), run => void run.usage.splice(0)))
    expect(verdict).toMatchObject({ result: 'inconclusive', reason: expect.stringContaining('memory: not measured') })
  })

  test('time in which no node answered counts in the block rate', () => {
    const rateOf = (change: RecordChange) => judgeWith(change).phases.find(({ name }) => name === 'during')!.blockRate
    const down: RecordChange = run => {
      for (const sample of run.samples) if (sample.at > 25_000 && sample.at < times.gone) sample.status = null
    }
    expect(rateOf(() => {})).toBeCloseTo(0.46, 2)
    expect(rateOf(down)).toBeCloseTo(0.1, 2)
  })

  test('the block rate before the faults counts from the first answer', () => {
    const { phases } = judgeWith(run => {
      for (const sample of run.samples) if (sample.round === run.samples[0]!.round) sample.status = null
    })
    expect(phases.find(({ name }) => name === 'before')!.blockRate).toBeCloseTo(1, 0)
  })
})
