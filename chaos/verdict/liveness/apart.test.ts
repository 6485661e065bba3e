// Experiments that expect two chains: a half of the weight is enough for finality, and each side keeps making blocks.
import { expect, test } from 'vitest'
import { staysOpen, testFindingAfter } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  endsAt,
  heal,
  judgeWith,
  type RecordChange,
  samplesOf,
  silent,
  standsStillUntil,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import type { RunRecord } from '../../journal/record.ts'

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
  run.operations = []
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

const apart =
  (story?: Story): RecordChange =>
  run =>
    void Object.assign(run, runApart(story))
const cChangesSides = (from: number) =>
  apart({ sideOf: (node, at) => (node === 'c' && at > from ? 'right' : usualSide(node)) })
const expects =
  (expect?: 'apart'): RecordChange =>
  run => {
    run.experiment = { ...run.experiment, expect }
  }
const replaced = samplesOf(50_000, Infinity, ['c'], status => Object.assign(status, { pid: 999, startedAt: 49_500 }))

testFindingAfter('healed', apart(), [
  ['both sides keep their chains for `heal.within`', 'passed', '2 chains', heal({ withinMs: 19_350 })],
  ['they have not done so for that long', 'too-short', 'observed for only', heal({ withinMs: 19_351 })],
  ['a node no longer follows its side', 'promise', 'but c only at 30', apart({ stuckFrom: times.gone })],
  ['no sample is from after the faults', 'too-short', '', endsAt(times.gone)],
  ['the sides finalized nothing of their own', 'too-short', 'finalized nothing', finalizeNothing],
  ['only one node answers', 'too-short', '', finalizeNothing, silent(times.gone, Infinity, ['b', 'c', 'd'])],
  ['a side broke in two', 'proof', 'a, c were one side', cChangesSides(times.injected)],
])

test.each<[string, string, string | undefined, RecordChange]>([
  ['both sides grow', 'passed', undefined, apart()],
  ['the experiment does not expect that', 'failed', 'fork', all(apart(), expects())],
  ['they become one chain', 'failed', 'healed', expects('apart')],
  ['a node gives up what it finalized', 'failed', 'fork', cChangesSides(50_000)],
  ['a process is replaced without a fault', 'failed', 'crash', all(apart(), replaced)],
  ['one side has stopped lately', 'inconclusive', 'halt', apart({ haltsAt: times.gone })],
  ['it has stopped long ago', 'failed', 'halt', all(apart({ haltsAt: times.gone }), standsStillUntil(100_000))],
])('when %s, the run has %s by %s', (_, result, id, change) => {
  const { cause, reason, ...verdict } = judgeWith(change)
  expect([verdict.result, cause?.finding], reason).toEqual([result, id])
})

test('the runner goes on while a side may have stopped', () =>
  expect(staysOpen('halt', apart({ haltsAt: times.gone }))).toBe(true))
