// Experiments that expect two chains: a half of the weight is enough for finality, and each side keeps making blocks.
import { expect, test } from 'vitest'
import {
  all,
  endsAt,
  heal,
  type RecordChange,
  samplesOf,
  silent,
  standsStillUntil,
} from '../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, names, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import type { RunRecord } from '../record.ts'
import { judge } from './judge.ts'
import { observe } from './observations.ts'
import { isSettled } from './settled.ts'

interface Block {
  readonly hash: string
  readonly parent: string
  readonly height: number
  readonly at: number
  readonly side: Side | 'both'
}
type Side = 'left' | 'right'

interface Story {
  /** The side whose chain a node follows at a time. */
  readonly sideOf?: (node: string, at: number) => Side
  /** When the right side makes its last block. */
  readonly haltsAt?: number
  /** From then on, node c imports nothing. */
  readonly stuckFrom?: number
}

const usualSide = (node: string): Side => (node === 'a' || node === 'c' ? 'left' : 'right')

function runApart({ sideOf = usualSide, haltsAt = Infinity, stuckFrom = Infinity }: Story = {}): RunRecord {
  const run = healthyRun()
  run.experiment = { ...run.experiment, expect: 'apart' }
  run.testnet.quorum = { numerator: 1, denominator: 2 }
  run.canaries = []
  const blocks: Block[] = [{ hash: 'm0', parent: 'none', height: 0, at: 0, side: 'both' }]
  for (let at = 1_000; at < times.done; at += 1_000) {
    const side = at <= times.injected ? 'both' : at % 2_000 === 0 ? 'left' : 'right'
    if (side === 'right' && at > haltsAt) continue
    const { hash, height } = blocks.findLast(block => [side, 'both'].includes(block.side))!
    blocks.push({ hash: `${side[0]}${height + 1}`, parent: hash, height: height + 1, at, side })
  }
  const byHash = new Map(blocks.map(block => [block.hash, block]))
  const chainOf = (node: string, at: number): string[] => {
    const until = node === 'c' ? Math.min(at, stuckFrom) : at
    const chain: string[] = []
    let block = blocks.findLast(each => each.at + 50 <= until && [sideOf(node, at), 'both'].includes(each.side))
    for (; block; block = byHash.get(block.parent)) chain.push(block.hash)
    return chain
  }
  for (const { node, at, status } of run.samples) {
    const recent = chainOf(node, at)
    const height = recent.length - 1
    const final = Math.max(0, Math.floor(height / 4) * 4 - 4)
    Object.assign(status!, {
      head: { hash: recent[0], height },
      recent: recent.slice(0, 64),
      finalized: { hash: recent[height - final], height: final },
    })
  }
  run.events = blocks.slice(1).flatMap(({ hash, parent, height, at: madeAt, side }) => {
    const on = names.filter(name => side === 'both' || sideOf(name, madeAt) === side)
    const producer = on[height % on.length]!
    return on
      .filter(node => node !== 'c' || madeAt <= stuckFrom)
      .map(node => {
        const at = node === producer ? madeAt : madeAt + 40
        const from = node === producer ? 'self' : `id-${producer}`
        const delayMs = at - madeAt
        return {
          node,
          event: {
            at,
            receivedAt: at,
            kind: 'block' as const,
            hash,
            parent,
            height,
            producer,
            delayMs,
            transactions: 0,
            from,
          },
        }
      })
  })
  return run
}

const finalizeNothing = samplesOf(times.inject, Infinity, names, status => {
  status.finalized = { hash: 'b12', height: 12 }
})

test('pass when both sides keep growing chains', () => expect(judge(runApart()).result).toBe('passed'))

test('fail when a node gives up what it finalized, and follows the other side', () => {
  const run = runApart({ sideOf: (node, at) => (node === 'c' && at > 50_000 ? 'right' : usualSide(node)) })
  const { findings, ...verdict } = judge(run)
  expect(verdict).toMatchObject({ result: 'failed', reason: expect.stringContaining('c reverted its final block') })
  expect(findings.find(({ id }) => id === 'apart')).toMatchObject({
    passed: false,
    value: expect.stringContaining('c changed sides'),
  })
})

test('do not pass when one side produces no more blocks', () => {
  const { result, reason } = judge(runApart({ haltsAt: times.gone }))
  expect(result).not.toBe('passed')
  expect(reason).toContain('b, d: the last new block came')
})

test('fail when a node no longer follows its side', () =>
  expect(judge(runApart({ stuckFrom: times.gone }))).toMatchObject({
    result: 'failed',
    reason: expect.stringMatching(/c \d+ blocks behind/),
  }))

test('fail when a process was replaced without a fault', () => {
  const run = runApart()
  for (const { node, at, status } of run.samples)
    if (node === 'c' && at > 50_000) Object.assign(status!, { pid: 999, startedAt: 49_500 })
  expect(judge(run)).toMatchObject({ result: 'failed', reason: expect.stringContaining('was replaced by 999') })
})

test('fail when a side broke in two', () => {
  const run = runApart({ sideOf: (node, at) => (node === 'c' && at > times.injected ? 'right' : usualSide(node)) })
  expect(judge(run).findings.find(({ id }) => id === 'apart')).toMatchObject({
    passed: false,
    value: expect.stringContaining('a, c were one side'),
  })
})

test('are open until the sides have stayed apart for the time of the heal', () => {
  const apartWithin = (withinMs: number) => {
    const run = runApart()
    heal({ withinMs })(run)
    return judge(run).findings.find(({ id }) => id === 'apart')
  }
  expect(apartWithin(19_350)).toMatchObject({ passed: true, figures: { chains: 2, watchedMs: 19_350 } })
  expect(apartWithin(19_351)).toMatchObject({ passed: null, needed: true })
})

test.each<[string, RecordChange]>([
  ['no sample is from after the faults', endsAt(times.gone)],
  ['the sides finalized nothing of their own', finalizeNothing],
  ['only one node answers', all(finalizeNothing, silent(times.gone, Infinity, ['b', 'c', 'd']))],
])('are open when %s', (_, change) => {
  const run = runApart()
  change(run)
  expect(judge(run).findings.find(({ id }) => id === 'apart')).toMatchObject({ passed: null, needed: true })
})

test.each([
  [60_000, null],
  [100_000, false],
])('judge the number of blocks of each side, when one halts and the run ends at %i: %s', (end, passed) => {
  const run = runApart({ haltsAt: times.gone })
  if (end > times.done) standsStillUntil(end)(run)
  const { passed: result, value } = judge(run).findings.find(({ id }) => id === 'end')!
  expect([result, value]).toEqual([passed, expect.stringContaining('b, d: 0 blocks since the faults')])
})

test('let the runner stop once both sides are healthy', () =>
  expect([runApart(), runApart({ stuckFrom: times.gone })].map(run => isSettled(observe(run)))).toEqual([true, false]))
