import { expect, test } from 'vitest'
import { recorderWithCanaries } from '../../test/support/canary-recorder.ts'
import type { Canary } from '../journal/record.ts'
import { type NodeClient, NodeRefused } from '../target/node-client.ts'
import { findFates } from './canaries.ts'

/** A node without blocks that answers the question for a transaction with this HTTP status. */
const nodeWith = (status: number) =>
  ({
    status: async () => ({ head: { hash: 'genesis', height: 0 } }),
    transaction: async () => (status === 404 ? undefined : Promise.reject(new NodeRefused(status, 'why'))),
  }) as unknown as NodeClient

test.each<[string, number[], Partial<Canary>]>([
  ['no node knows it', [404, 404], { fate: 'lost' }],
  ['another one of Trellis has displaced it', [404, 410], { fate: 'refused', refused: 'why', isUnsendable: true }],
  ['no node has ever read a transaction', [501, 501], { fate: 'unknown', doubt: 'why' }],
  ['one has, and cannot read its pool', [501, 503], { fate: 'missing' }],
])('the fate of a canary in no block when %s', async (_, statuses, expected) => {
  const clients = new Map(statuses.map((status, index) => [`n-${index}`, nodeWith(status)]))
  const recorder = recorderWithCanaries('aa')
  const round = { views: [{ name: 'n-0', height: 0, recent: [], seenAt: 0 }] }
  await findFates({ clients, recorder, fromHeight: 1, round, seen: new Map() }, new AbortController().signal)
  expect(recorder.record.canaries[0]).toMatchObject(expected)
})

test('a block that was seen with only other transactions is not read again, nor are empty ones, but one that only seemed empty is', async () => {
  const chain = [['aa'], [], [], ['bb'], ['cc']].map((transactions, index) => ({
    hash: `h${index + 1}`,
    height: index + 1,
    parents: [`h${index}`],
    transactions,
  }))
  const asked: number[] = []
  const block = async (height: number) => asked.push(height) && chain[height - 1]
  const lists: number[][] = []
  const blocks = async (from: number, limit: number) =>
    lists.push([from, limit]) &&
    chain.map(({ hash, transactions }) => ({ hash, transactionCount: transactions.length }))
  const clients = new Map([
    ['n-0', { status: async () => ({ head: chain[4] }), block, blocks } as unknown as NodeClient],
  ])
  const seen = new Map(chain.map(each => [each.hash, each.height === 1 ? { ...each, transactions: [] } : each]))
  const round = { views: [{ name: 'n-0', height: 5, recent: [], seenAt: 0 }] }
  const recorder = recorderWithCanaries('aa', 'cc')
  await findFates({ clients, recorder, fromHeight: 1, round, seen }, new AbortController().signal)
  expect({ asked, lists }).toEqual({ asked: [5, 1], lists: [[1, 3]] })
  expect(recorder.record.canaries.map(({ fate }) => fate)).toEqual(['included', 'included'])
})
