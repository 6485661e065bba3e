// Which questions a node gets. The block with the hash H has the one transaction tH.

import { expect, test } from 'vitest'
import type { QueryResult } from '../../api/workload/operations.ts'
import type { Wallet, WalletQuery } from '../../api/workload/wallet.ts'
import { fastRng } from '../../foundation/math/random.ts'
import { BlockReader, type ReadNode } from './block-reader.ts'
import { NodeVisitor } from './node-visitor.ts'
import { OperationLog } from './operation-log.ts'

const HEIGHT = 60
const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1)

function setUp() {
  const asked = [] as WalletQuery[]
  const failing = new Set<string>()
  const clock = { now: 100_000 }
  const parts = { log: new OperationLog(() => {}), now: () => clock.now }
  const blocks = new BlockReader([{ name: 'a', height: 0, recent: ['m0'] }], { ...parts, heightOf: () => undefined })
  const reader = new NodeVisitor({
    ...parts,
    blocks,
    rng: fastRng('test'),
    nodes: 1,
    lookupsPerSecond: 1_000,
    pastReads: new Map(),
  })
  const wallet: Pick<Wallet, 'query' | 'results'> = {
    results: async () => null,
    async query(queries) {
      asked.push(...queries)
      const fails = (query: WalletQuery): boolean => failing.has(query.kind === 'read' ? query.key : query.kind)
      return queries.map((query): QueryResult => ({ ...query, outcome: fails(query) ? 'unknown' : 'ok' }))
    },
  }
  const terms = { accounts: 0, keys: upTo(40).map(String), queries: ['lookup', 'read', 'events'], batch: 8 } as const
  function nodeOn(branch: string): ReadNode {
    const chain = { name: 'a', height: HEIGHT, recent: upTo(HEIGHT).map(depth => `${branch}${HEIGHT + 1 - depth}`) }
    for (const block of blocks.blocksOf(chain)) block.executions = [{ id: `t${block.hash}` }]
    return { name: 'a', wallet: wallet as Wallet, terms, chain, startedAt: 1, isCurrent: true }
  }
  /** Returns the ids, the keys and the heights of events that the work asks for. */
  async function askedBy(work: Promise<unknown>): Promise<Set<unknown>> {
    await work
    const subjectsOf = (query: WalletQuery): unknown[] =>
      query.kind === 'events'
        ? upTo(query.toHeight).slice(query.fromHeight - 1)
        : ['id' in query ? query.id : query.key]
    return new Set(asked.splice(0).flatMap(subjectsOf))
  }
  return { reader, asked, clock, failing, nodeOn, askedBy, node: nodeOn('m') }
}

test('the events of every block are read, and again after a deep reorg and at the end', async () => {
  const { reader, node, nodeOn, askedBy } = setUp()
  const all = new Set(upTo(HEIGHT))
  expect(await askedBy(reader.readEvents(node))).toEqual(all)
  expect(await askedBy(reader.readEvents(node))).toEqual(new Set(upTo(HEIGHT).slice(-16)))
  expect(await askedBy(reader.readEvents(nodeOn('r')))).toEqual(all)
  reader.reviewBlocks(node)
  expect(await askedBy(reader.readEvents(node))).toEqual(all)
})

test('the end of a short run looks up all transactions again', async () => {
  const { reader, node, askedBy } = setUp()
  await askedBy(reader.checkBlocks(node))
  reader.reviewBlocks(node)
  expect((await askedBy(reader.checkBlocks(node))).size).toBe(HEIGHT)
})

test('a node is asked about the blocks that it has left', async () => {
  const { reader, node, nodeOn, askedBy } = setUp()
  await askedBy(reader.checkBlocks(node))
  expect(await askedBy(reader.checkLeftBlocks(node))).toEqual(new Set())
  const old = expect.stringMatching(/^tm\d+$/)
  expect([...(await askedBy(reader.checkLeftBlocks(nodeOn('r'))))]).toEqual([old, old])
})

test('all keys are read after a restart', async () => {
  const { reader, node, askedBy } = setUp()
  await askedBy(reader.checkBlocks(node))
  expect((await askedBy(reader.readState(node, []))).size).toBe(1)
  expect(await askedBy(reader.readState({ ...node, startedAt: 2 }, []))).toEqual(new Set(node.terms.keys))
})

test('a transaction that waits is looked up less and less often', async () => {
  const { reader, node, clock, askedBy } = setUp()
  for (const id of ['tm5', 'lost']) reader.noteAccepted(id)
  await askedBy(reader.checkBlocks(node))
  const lookups: string[] = []
  for (const second of upTo(30)) {
    clock.now += 1_000
    for (const id of await askedBy(reader.checkWaiting(node))) lookups.push(`${id} ${second}`)
  }
  expect(lookups).toEqual(['lost 6', 'lost 12', 'lost 24'])
})

test('a failed read of the newest state is repeated until it is answered', async () => {
  const { reader, node, clock, failing, askedBy } = setUp()
  failing.add('1').add('2')
  await askedBy(
    reader.ask(node, [
      { kind: 'read', key: '1' },
      { kind: 'read', key: '2', height: 5 },
    ]),
  )
  const reads: string[] = []
  for (const second of upTo(30)) {
    clock.now += 1_000
    if (second === 6) failing.clear()
    for (const key of await askedBy(reader.retryMisses(node, false))) reads.push(`${key} at ${second}`)
  }
  expect(reads).toEqual(['1 at 1', '1 at 2', '1 at 4', '1 at 8'])
})

test('a failed range of events is repeated, also with only its last block', async () => {
  const { reader, node, asked, clock, failing, askedBy } = setUp()
  failing.add('events')
  await askedBy(reader.readEvents(node))
  clock.now += 1_000
  await reader.retryMisses(node, false)
  expect(asked).toEqual([45, HEIGHT].map(fromHeight => ({ kind: 'events', fromHeight, toHeight: HEIGHT })))
})
