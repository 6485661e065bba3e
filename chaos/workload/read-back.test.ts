// The block mN has ten transactions. Each writes a key of its own, and one of the wallet.

import { expect, test } from 'vitest'
import { fastRng } from '../../foundation/math/random.ts'
import { BlockReader, type ReadNode } from './block-reader.ts'
import { OperationLog } from './operation-log.ts'
import { KeyReadBack } from './read-back.ts'

const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1)
const idsOf = (hash: string): string[] => upTo(10).map(place => `${hash}-${place}`)
const keysUpTo = (height: number, branch = 'm') => new Set(upTo(height).flatMap(each => idsOf(`${branch}${each}`)))

function setUp() {
  const clock = { now: 0 }
  const parts = { log: new OperationLog(() => {}), now: () => clock.now }
  const blocks = new BlockReader([{ name: 'a', height: 0, recent: ['m0'] }], { ...parts, heightOf: () => undefined })
  const readBack = new KeyReadBack({ ...parts, blocks, rng: fastRng('test'), nodes: 4, readLag: 1 })
  /** Visits a node after this time, and returns the keys that it reads. */
  async function visit(afterMs: number, name: string, height: number, { branch = 'm', answers = true } = {}) {
    const chain = { name, height, recent: upTo(height).map(depth => `${branch}${height + 1 - depth}`) }
    for (const block of blocks.blocksOf(chain)) {
      block.executions = idsOf(block.hash).map(id => ({ id }))
      for (const id of idsOf(block.hash)) {
        const changes = [id, 'own'].map(key => ({ key, set: id }))
        readBack.noteSent([{ kind: 'send', outcome: 'ok', id, changes }], new Set(['own']))
      }
    }
    clock.now += afterMs
    let asked: ReadonlySet<string> = new Set()
    await readBack.visit({ name, chain } as unknown as ReadNode, async keys => {
      asked = keys
      return answers
    })
    return asked
  }
  return visit
}

test('each key is read once, when the node must show its write, and again after a reorg', async () => {
  const visit = setUp()
  expect(await visit(0, 'a', 10)).toEqual(new Set())
  expect(await visit(500, 'a', 11)).toEqual(new Set())
  expect(await visit(1_000, 'a', 12)).toEqual(keysUpTo(9))
  expect(await visit(2_000, 'a', 14)).toEqual(keysUpTo(11).difference(keysUpTo(9)))
  expect(await visit(2_000, 'a', 15, { branch: 'r' })).toEqual(keysUpTo(13, 'r'))
})

test('other nodes read a sample, unless the first gave no answer', async () => {
  const visit = setUp()
  for (const node of 'abc') await visit(0, node, 10)
  await visit(2_000, 'a', 10, { answers: false })
  expect(await visit(0, 'b', 10)).toEqual(keysUpTo(9))
  expect((await visit(0, 'c', 10)).size).toBe(16)
})

test('every node reads all keys while they are few', async () => {
  const visit = setUp()
  for (const node of 'ab') await visit(0, node, 6)
  await visit(2_000, 'a', 6)
  expect(await visit(0, 'b', 6)).toEqual(keysUpTo(5))
})
