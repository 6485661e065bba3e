// Verdicts on simulated runs of chosen kinds, which are rare among the adversary's own stories.
// @module-tag untimed

import { describe, expect, test } from 'vitest'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { type Play, play } from './simulate.ts'
import { caseOf } from './trial.ts'

const seeds = [1, 2, 3, 4]
const both = { direction: 'both' } as const
const halves = { kind: 'partition', shape: 'halves', ...both } as const

describe.each(seeds)('seed %i', seed => {
  const verdictOf = (options: Omit<Play, 'seed'>, change: (record: RunRecord) => void = () => {}) => {
    const { record } = play({ seed, ...options })
    change(record)
    return judge(record)
  }

  test('a crash fails the run, although a fault restarted the node twice before', () => {
    const verdict = verdictOf({
      faults: [
        { durationMs: 500, select: { names: ['n-3'] }, action: { kind: 'restart' } },
        { atMs: 1_600, durationMs: 5_000, select: { names: ['n-3'] }, action: { kind: 'kill' } },
      ],
      acts: {
        preflight: run => {
          run.watcher.seesExits = false
        },
        observe: run =>
          run.agenda.after(3_000, () => void (run.isOver || run.processes.fail(run.network.nodes[3]!, 'down', 200))),
      },
    })
    expect(verdict, verdict.reason).toMatchObject({ result: 'failed', cause: { finding: 'crash' } })
  })

  test('a network that splits again after the heal, for longer than the limit, fails', () => {
    const verdict = verdictOf({
      blockIntervalMs: 500,
      heal: { withinMs: 8_000 },
      faults: [{ action: halves }],
      acts: {
        observe: run => {
          const [last, ...others] = run.network.nodes.toReversed()
          const cut = (by: 1 | -1): void => {
            for (const other of others) {
              run.network.cut(other, last!, by)
              run.network.cut(last!, other, by)
            }
          }
          run.agenda.after(100, () => cut(1))
          run.agenda.after(13_500, () => cut(-1))
        },
      },
    })
    expect(verdict, verdict.reason).toMatchObject({ result: 'failed', cause: { finding: 'healed' } })
  })

  test('a killed node that starts long before the end of the kill is no proof that the fault took effect', () => {
    const verdict = verdictOf({
      faults: [{ select: { names: ['n-3'] }, durationMs: 30_000, action: { kind: 'kill' } }],
      acts: {
        inject: run =>
          run.agenda.after(1_000, () => {
            const node = run.network.nodes[3]!
            run.network.start(node, 9_999)
            run.watcher.started(node)
          }),
      },
    })
    expect(verdict).toMatchObject({
      result: 'inconclusive',
      reason: expect.stringContaining('a new one started after'),
    })
  })

  test('sides that stay apart may have been other sides in an earlier fault', () => {
    const isolated = { kind: 'partition', shape: 'isolate', ...both } as const
    const verdict = verdictOf({
      apart: true,
      heal: { withinMs: 10_000 },
      faults: [
        { durationMs: 3_000, select: { names: ['n-0'] }, action: isolated },
        { atMs: 8_000, durationMs: 30_000, action: halves },
      ],
    })
    expect(verdict.result, verdict.reason).not.toBe('failed')
  })

  test('a healed network that keeps splitting for four seconds does not pass', () => {
    const verdict = verdictOf({
      blockIntervalMs: 250,
      heal: { observeMs: 30_000 },
      faults: [{ action: halves }],
      acts: {
        observe: run => {
          const [a, b, c, d] = run.network.nodes
          const cut = (by: 1 | -1): void => {
            for (const left of [a!, b!])
              for (const right of [c!, d!]) {
                run.network.cut(left, right, by)
                run.network.cut(right, left, by)
              }
          }
          const split = (): void => {
            if (run.isOver) return
            cut(1)
            run.agenda.after(4_000, () => {
              cut(-1)
              run.agenda.after(1_000, split)
            })
          }
          split()
        },
      },
    })
    expect(verdict.result).not.toBe('passed')
  })

  test.each(['kill', 'pause'] as const)('finality stalls while half of the validators are down by %s', kind => {
    const verdict = verdictOf({
      faults: [{ durationMs: 30_000, select: { names: ['n-2', 'n-3'] }, action: { kind, staggerMs: 8_000 } }],
      limits: [{ figure: 'finality', during: 'faults', is: 'stalls' }],
    })
    expect(verdict.result, verdict.reason).toBe('passed')
  })

  test('a paused node reads what was sent before it was cut off', () => {
    const isolated = { select: { names: ['n-3'] } }
    const verdict = verdictOf(
      {
        blockIntervalMs: 500,
        faults: [
          { durationMs: 6_000, ...isolated, action: { kind: 'pause' } },
          { atMs: 3_500, durationMs: 17_000, ...isolated, action: { kind: 'partition', shape: 'isolate', ...both } },
        ],
      },
      // The simulator drops what is sent to a paused node; a kernel keeps it.
      record => {
        const [pause, cut] = record.windows
        const { at, until } = pause!.hits![0]!
        const waiting = record.events.filter(
          ({ node, event }) =>
            node === 'n-0' &&
            (event.kind === 'finalized' || event.kind === 'block') &&
            event.at > at + 300 &&
            event.at < cut!.injectedAt! - 300,
        )
        for (const [index, { event }] of waiting.entries()) {
          const readAt = until! + 20 + index
          const arrival =
            event.kind === 'block'
              ? { receivedAt: readAt, delayMs: readAt - (event.receivedAt! - event.delayMs), from: '12D3KooWn-0' }
              : {}
          const read = { node: 'n-3', event: { ...event, at: readAt, ...arrival } as typeof event }
          const known = record.events.findIndex(
            other =>
              other.node === 'n-3' &&
              other.event.kind === event.kind &&
              (other.event as { hash?: string }).hash === (event as { hash?: string }).hash,
          )
          if (known < 0) record.events.push(read)
          else record.events[known] = read
        }
      },
    )
    expect(verdict.result, verdict.reason).toBe('passed')
  })

  test('nodes that were paused do not look like an overloaded machine', () => {
    const verdict = verdictOf(
      {
        faults: [{ durationMs: 15_000, select: { names: ['n-1', 'n-2', 'n-3'] }, action: { kind: 'pause' } }],
        acts: { observe: run => run.agenda.after(1_000, () => run.processes.fail(run.network.nodes[0]!, 'down')) },
      },
      // For five seconds nodes report how late their timers were.
      record => {
        for (const { node, at, until } of record.windows[0]!.hits!)
          for (const sample of record.samples)
            if (sample.node === node && sample.status && sample.at >= until! && sample.at < until! + 5_000)
              sample.status = { ...sample.status, lagMs: until! - at }
      },
    )
    expect(verdict, verdict.reason).toMatchObject({ result: 'failed', reason: expect.stringContaining('n-0 crashed') })
  })

  test('a network in which most validators produce no more blocks does not pass', () => {
    const verdict = verdictOf({
      blockIntervalMs: 500,
      faults: [{ action: halves }],
      acts: {
        heal: run => {
          for (const node of run.network.nodes.slice(0, 3)) node.produces = false
        },
      },
    })
    expect(verdict.result, verdict.reason).not.toBe('passed')
  })

  test.each([1_000, 5_000])(
    'a node that is cut off long before the end does not pass, at a block every %i ms',
    blockIntervalMs => {
      const verdict = verdictOf({
        blockIntervalMs,
        faults: [{ action: halves }],
        acts: {
          observe: run =>
            run.agenda.after(3 * blockIntervalMs, () => {
              const [last, ...others] = run.network.nodes.toReversed()
              for (const other of others) {
                run.network.cut(other, last!, 1)
                run.network.cut(last!, other, 1)
              }
            }),
        },
      })
      expect(verdict.result, verdict.reason).not.toBe('passed')
    },
  )

  test('a machine that is overloaded only after long faults does not fail the run', () => {
    const verdict = verdictOf({
      faults: [{ durationMs: 90_000, action: halves }],
      acts: {
        heal: run => {
          run.machine.beLate(Infinity, 0.8)
        },
      },
    })
    expect(verdict.result, verdict.reason).not.toBe('failed')
  })

  test('chance breaks no limit on block rate and shares', () => {
    const verdict = verdictOf({
      faults: [{ action: halves }],
      limits: [
        { figure: 'blockRate', during: 'recovery', atLeast: 0.8 },
        { figure: 'blockShare', during: 'recovery', atLeast: 0.1, atMost: 0.4 },
      ],
    })
    expect(verdict.result, verdict.reason).not.toBe('failed')
  })

  test('a transaction that ended with its node breaks only a limit that was set', () => {
    const verdictWith = (lostTransactions?: number) =>
      verdictOf(
        {
          heal: lostTransactions === undefined ? {} : { lostTransactions },
          faults: [{ select: { names: ['n-3'] }, action: { kind: 'kill' } }],
        },
        record => {
          const submittedAt = record.windows[0]!.injectedAt! - 1_000
          const send = {
            kind: 'send',
            outcome: 'ok',
            id: 'a',
            node: 'n-3',
            start: submittedAt,
            end: submittedAt,
          } as const
          const end = Math.max(...record.samples.map(({ at }) => at))
          const lookup = { ...send, kind: 'lookup', start: end, end } as const
          record.operations = [send, { ...lookup, found: 'pool' }, { ...lookup, found: 'nowhere' }]
          record.blockReadings = record.events.flatMap(({ node, event }) => {
            if (event.kind !== 'block' || node !== 'n-0') return []
            const { hash, parent, height, at } = event
            return { hash, parent, height, transactions: [], node, start: at, end: at }
          })
        },
      )
    // It is the only one, so nothing was tested either.
    expect(verdictWith().cause).toEqual({ finding: 'transactions', kind: 'untested' })
    expect(verdictWith(0)).toMatchObject({ result: 'failed', reason: expect.stringContaining('is lost') })
  })

  test('sides that stay apart, but finalize nothing any more, fail', () => {
    const verdict = verdictOf({
      apart: true,
      blockIntervalMs: 500,
      heal: { withinMs: 15_000 },
      faults: [{ durationMs: 30_000, action: halves }],
      acts: {
        heal: run => {
          for (const node of run.network.nodes) node.votes = false
        },
      },
    })
    expect(verdict).toMatchObject({ result: 'failed', reason: expect.stringContaining('finality stalled') })
  })

  test('a healthy validator without a block, by chance, does not fail the run', () => {
    const verdict = verdictOf({
      faults: [{ action: halves }],
      limits: [{ figure: 'producers', during: 'recovery', atLeast: 4 }],
    })
    expect(verdict.result, verdict.reason).not.toBe('failed')
  })

  test('nodes on one chain are connected, however late a block crosses the former cut', () => {
    const verdict = verdictOf({
      weights: Array.from({ length: 10 }, () => 100),
      faults: [
        { action: { kind: 'partition', shape: 'groups', groups: [['n-1'], ['n-2']], ...both } },
        { atMs: 15_000, action: { kind: 'latency', delayMs: 50, jitterMs: 0, correlation: 0 } },
      ],
      heal: { withinMs: 5_000 },
    })
    expect(verdict.result, verdict.reason).not.toBe('failed')
  })

  test('a node that lost its data reverted nothing', () => {
    const verdict = verdictOf({
      faults: [{ select: { names: ['n-3'] }, action: { kind: 'kill', wipe: true } }],
      limits: [{ figure: 'reorgDepth', during: 'recovery', atMost: 6 }],
    })
    expect(verdict.result, verdict.reason).not.toBe('failed')
  })

  test('a process that a fault ends soon after its start did not crash', () => {
    const verdict = verdictOf({
      faults: [
        { durationMs: 5_000, select: { names: ['n-3'] }, action: { kind: 'kill' } },
        { atMs: 6_300, durationMs: 500, select: { names: ['n-3'] }, action: { kind: 'restart' } },
      ],
    })
    expect(verdict.reason).not.toContain('crashed')
  })

  test.each([4_000, 5_500, 7_000])(
    'a healed network that parts in halves for %i ms again and again does not pass',
    partMs => {
      const verdict = verdictOf({
        faults: [{ action: halves }],
        // Heads show a split only once its sides differ by some blocks.
        blockIntervalMs: 250,
        heal: { observeMs: 36_000 },
        acts: {
          heal: run => {
            const cut = (by: 1 | -1): void => {
              for (const a of run.network.nodes)
                for (const b of run.network.nodes) if (a.index % 2 !== b.index % 2) run.network.cut(a, b, by)
            }
            const part = (): void => {
              if (run.isOver) return
              cut(1)
              run.agenda.after(partMs, () => {
                cut(-1)
                run.agenda.after(5_000, part)
              })
            }
            run.agenda.after(6_000, part)
          },
        },
      })
      expect(verdict.result, verdict.reason).not.toBe('passed')
    },
  )

  test('a network that stopped finalizing after the heal does not pass', () => {
    const verdict = verdictOf({
      faults: [{ action: halves }],
      heal: { observeMs: 25_000 },
      acts: {
        observe: run =>
          run.agenda.after(9_000, () => {
            for (const node of run.network.nodes.slice(0, 2)) node.votes = false
          }),
      },
    })
    expect(verdict.result, verdict.reason).not.toBe('passed')
  })
})

test('heads that were seen at different times do not delay the heal of a fast chain', () => {
  const healMs = Array.from({ length: 20 }, (_, seed) => {
    const { record } = play({
      seed,
      blockIntervalMs: 500,
      faults: [{ action: halves }],
      acts: {
        preflight: run => {
          run.watcher.repeatMs = 1_500
        },
      },
    })
    const verdict = judge(record)
    expect(verdict, verdict.reason).toMatchObject({ result: 'passed' })
    return verdict.findings.find(({ id }) => id === 'healed')!.figures.tookMs!
  })
  expect(Math.max(...healMs)).toBeLessThan(8_000)
})

test('a transaction dates a block without the quorum, although its header is older than the cut', () => {
  const { record } = caseOf(56, undefined, 'leader-instant')
  const cutAt = record.windows[0]!.injectedAt!
  const node = record.windows[0]!.sides[0]![0]!
  const blocks = record.events.flatMap(it => (it.node === node && it.event.kind === 'block' ? it.event : []))
  const { hash, parent, height, at } = blocks.find(({ at }) => at > cutAt + 5_000)!
  const withSendAt = (start: number) =>
    judge({
      ...record,
      operations: [{ kind: 'send', outcome: 'ok', id: 'a', node, start, end: start }],
      blockReadings: [{ hash, parent, height, transactions: [{ id: 'a' }], node, start: at, end: at }],
    }).reason
  expect(withSendAt(cutAt + 3_000)).toContain('only 200 of 500 of the weight could reach it')
  expect(withSendAt(cutAt - 1_000)).not.toContain('could reach it')
})
