import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { endless } from '../../../test/fixtures/endless.ts'
import { MAX_ANCESTORS, streamAncestorBlockSummaries } from './ancestors.ts'
import type { BlockSummary } from './summary.ts'
import { MAX_SUMMARIES, REQUEST_DEPTH, SyncDag, type SyncDagEffect } from './sync-dag.ts'

const block = (hash: string, height: number, ...parents: string[]): BlockSummary => ({ hash, height, parents })
const dagOf = (blocks: readonly BlockSummary[]) => new Map(blocks.map(summary => [summary.hash, summary]))
const collect = async (stream: AsyncIterable<BlockSummary>) => {
  const hashes: string[] = []
  for await (const { hash } of stream) hashes.push(hash)
  return hashes
}

/** Blocks at each height build on one to three of the height before. */
const randomDag = fc
  .tuple(fc.array(fc.integer({ min: 1, max: 4 }), { minLength: 1, maxLength: 30 }), endless(fc.nat(1_000)))
  .map(([widths, draws]) => {
    const blocks = [block('genesis', 0)]
    let below = ['genesis']
    for (const [index, width] of widths.entries()) {
      const level = Array.from({ length: width }, (_, at) => `${index + 1}.${at}`)
      for (const hash of level) {
        const start = draws.next().value % below.length
        const parents = [...below.slice(start), ...below.slice(0, start)].slice(0, 1 + (draws.next().value % 3))
        blocks.push(block(hash, index + 1, ...parents))
      }
      below = level
    }
    return blocks
  })

/** Runs a pass against an honest server; `answer` may change what it streams. */
async function sync(
  server: ReadonlyMap<string, BlockSummary>,
  have: ReadonlySet<string>,
  targets: readonly string[],
  width = 4,
  answer = (stream: AsyncIterable<BlockSummary>): AsyncIterable<BlockSummary> => stream,
  finalized = 0,
) {
  const pass = new SyncDag<BlockSummary>({
    targets,
    known: [...have].slice(-4),
    has: hash => have.has(hash),
    heightOf: hash => server.get(hash)?.height,
    width,
    finalized: () => finalized,
  })
  let requests = 0
  let streamed = 0
  let effect: SyncDagEffect<BlockSummary> | undefined = pass.start()
  while (effect?.kind === 'request') {
    requests++
    const stream: AsyncIterable<BlockSummary> = answer(streamAncestorBlockSummaries(effect, hash => server.get(hash)))
    effect = undefined
    for await (const summary of stream) {
      streamed++
      effect = pass.step({ kind: 'summary', summary })
      if (effect !== undefined) break
    }
    effect ??= pass.step({ kind: 'end' })
  }
  return { end: effect!, requests, streamed }
}

const chain = (length: number) =>
  Array.from({ length: length + 1 }, (_, height) =>
    block(`c${height}`, height, ...(height > 0 ? [`c${height - 1}`] : [])),
  )

describe('StreamAncestorBlockSummaries', () => {
  // The diagram of the seed: a white block, its parents, and the DAG of the asker further down.
  const dag = dagOf([
    block('a', 1),
    block('b', 2, 'a'),
    block('c', 2, 'a'),
    block('d', 3, 'b', 'c'),
    block('e', 3, 'c'),
    block('white', 4, 'd', 'e'),
  ])
  test.each([
    ['children before parents, each once', ['white'], [], 9, ['white', 'd', 'e', 'b', 'c', 'a']],
    ['no deeper than asked', ['white'], [], 1, ['white', 'd', 'e']],
    ['the targets alone', ['d', 'e'], [], 0, ['d', 'e']],
    ['not beyond what is known', ['white'], ['b', 'c'], 9, ['white', 'd', 'e']],
    ['without unknown blocks', ['nobody', 'b'], [], 9, ['b', 'a']],
  ])('%s', async (_, targets, known, maxDepth, expected) => {
    expect(await collect(streamAncestorBlockSummaries({ targets, known, maxDepth }, hash => dag.get(hash)))).toEqual(
      expected,
    )
  })

  test('an answer is bounded', async () => {
    const long = dagOf(chain(MAX_ANCESTORS + 10))
    const request = { targets: [`c${MAX_ANCESTORS + 10}`], known: [], maxDepth: 1e9 }
    expect(await collect(streamAncestorBlockSummaries(request, hash => long.get(hash)))).toHaveLength(MAX_ANCESTORS)
  })
})

describe('SyncDAG', () => {
  test('reaches our DAG in as many requests as the depth needs', async () => {
    const blocks = chain(250)
    const have = new Set(['c0', 'c1', 'c2'])
    const { end, requests } = await sync(dagOf(blocks), have, ['c250'])
    expect(requests).toBe(Math.ceil(248 / (REQUEST_DEPTH + 1)))
    expect(end).toEqual({ kind: 'connected', summaries: blocks.slice(3) })
  })

  test('reads no further once the rest is ours', async () => {
    const server = dagOf([...chain(90), block('s81', 81, 'c80'), block('s82', 82, 's81')])
    // The peer does not have our tips, so it cannot stop at them.
    const have = new Set([...chain(90).map(({ hash }) => hash), 'o1', 'o2', 'o3', 'o4'])
    const { end, streamed } = await sync(server, have, ['s82'])
    expect(end).toMatchObject({ kind: 'connected', summaries: [{ hash: 's81' }, { hash: 's82' }] })
    expect(streamed).toBe(3)
  })

  test('finishes at once when the announced block has arrived in the meantime', async () => {
    expect((await sync(new Map(), new Set(['c1']), ['c1'])).end).toEqual({ kind: 'connected', summaries: [] })
  })

  test('a branch that leaves ours below finality is not followed', async () => {
    const side = [block('s3', 3, 'c2'), block('s4', 4, 's3'), block('s5', 5, 's4')]
    const server = dagOf([...chain(9), ...side])
    const have = new Set(chain(9).map(({ hash }) => hash))
    const pass = (finalized: number) => sync(server, have, ['s5'], 4, undefined, finalized)
    expect((await pass(2)).end).toEqual({ kind: 'connected', summaries: side })
    expect((await pass(3)).end).toEqual({ kind: 'refused', fault: 'stale' })
  })

  describe('while finality prunes a branch', () => {
    const side = [block('s3', 3, 'c2'), block('s4', 4, 's3'), block('s5', 5, 's4'), block('s6', 6, 's5')]
    /** Starts a pass to the target with s3 and s4 in our DAG; `finalize` prunes them. */
    function start(target: string) {
      const have = new Set([...chain(9), ...side.slice(0, 2)].map(({ hash }) => hash))
      let finalized = 0
      const pass = new SyncDag<BlockSummary>({
        targets: [target],
        known: [],
        has: hash => have.has(hash),
        heightOf: () => undefined,
        width: 4,
        finalized: () => finalized,
      })
      pass.start()
      const finalize = (height: number) => {
        finalized = height
        for (const { hash } of side) have.delete(hash)
      }
      return { finalize, send: (summary: BlockSummary) => pass.step({ kind: 'summary', summary }) }
    }

    test('the pruned blocks are not fetched again, which peers would take for a false denial', () => {
      const { send, finalize } = start('s6')
      send(side[3]!)
      finalize(4)
      send(side[2]!)
      expect(send(side[1]!)).toEqual({ kind: 'refused', fault: 'stale' })
    })

    test('the peer may send ancestors that we had a moment ago, but no unrelated block', () => {
      const { send, finalize } = start('s5')
      send(side[2]!)
      finalize(3)
      expect(send(side[1]!)).toBeUndefined()
      expect(send(side[0]!)).toBeUndefined()
      expect(send(block('x', 2, 'c1'))).toEqual({ kind: 'refused', fault: 'unreachable' })
    })
  })

  test('any DAG connects, parents before children, without what we have', async () => {
    await fc.assert(
      fc.property(randomDag, fc.nat(29), async (blocks, cut) => {
        const have = new Set(blocks.filter(({ height }) => height <= cut).map(({ hash }) => hash))
        const top = Math.max(...blocks.map(({ height }) => height))
        const tips = blocks.filter(({ height }) => height === top).map(({ hash }) => hash)
        const { end } = await sync(dagOf(blocks), have, tips)
        if (end.kind !== 'connected') throw new Error(JSON.stringify(end))
        const known = new Set(have)
        for (const { hash, parents } of end.summaries) {
          expect(known).not.toContain(hash)
          for (const parent of parents) expect(known).toContain(parent)
          known.add(hash)
        }
        for (const tip of tips) expect(known).toContain(tip)
      }),
    )
  })

  async function* endless(make: (index: number) => BlockSummary) {
    for (let index = 0; ; index++) yield make(index)
  }
  const one = chain(1)
  test.each([
    ['an unrelated block', 'unreachable', () => endless(index => block(`x${index}`, 5))],
    ['the same block again', 'repeated', () => endless(() => block('c9', 9, 'c8'))],
    ['a parent that is not below', 'wrong-height', () => endless(index => block(`c${9 - index}`, 9, `c${8 - index}`))],
    ['a height out of nothing, on ours', 'wrong-height', () => endless(() => block('c9', 1e12, 'c0'))],
    [
      'a height out of nothing, further down',
      'wrong-height',
      () => endless(index => (index === 0 ? block('c9', 1e12, 'c8') : block('c8', 1, 'c0'))),
    ],
    ['nothing', 'incomplete', async function* () {}],
    ['what we have, without end', 'endless', () => endless(() => one[0]!)],
    [
      // Each block names sixteen parents just below: exponential data within the depth.
      'a shallow and wide DAG',
      'too-wide',
      () => {
        const queue = [block('c9', 1e6)]
        let made = 0
        return endless(() => {
          const { hash, height } = queue.shift()!
          const parents = Array.from({ length: 16 }, () => `w${made++}`)
          for (const parent of parents) queue.push(block(parent, height - 1))
          return block(hash, height, ...parents)
        })
      },
    ],
    ['a chain without end', 'too-long', () => endless(index => block(`c${9 + index}`, 1e6 - index, `c${10 + index}`))],
  ] as const)('a stream of %s is refused: %s', async (_, fault, stream) => {
    // Each request is answered by the next part of the stream.
    const iterator = stream()[Symbol.asyncIterator]()
    const part = async function* () {
      for (let count = 0; count < (fault === 'too-long' ? 1_000 : Number.POSITIVE_INFINITY); count++) {
        const { done, value } = await iterator.next()
        if (done) return
        yield value as BlockSummary
      }
    }
    const { end, streamed } = await sync(dagOf(chain(0)), new Set(['c0']), ['c9'], 4, part)
    expect(end).toEqual({ kind: 'refused', fault })
    expect(streamed).toBeLessThanOrEqual(MAX_SUMMARIES + 1)
  })
})
