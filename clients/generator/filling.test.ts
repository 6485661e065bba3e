import { expect, test } from 'vitest'
import type { FillerReport, FillerRequest } from '../../api/workload/generator.ts'
import { type Filler, FillerBacklog } from './filling.ts'

/** Returns a chain that executes its mempool in order. A block has room for so many heavy transactions, and for all light ones between them. */
function chainWith({ heavyPerBlock = 8, poolSize = Infinity } = {}) {
  const chain = { height: 1, executed: [] as string[], pool: [] as string[], refusal: undefined as string | undefined }
  const filler: Filler = {
    read: async () => ({ height: chain.height, next: chain.executed.length }),
    sign: async (position, isHeavy) => `${position} ${isHeavy ? 'heavy' : 'light'}`,
    submit: async all =>
      all.map(raw => {
        const place = Number.parseInt(raw, 10) - chain.executed.length
        if (chain.refusal) return { outcome: 'failed', reason: chain.refusal }
        if (place < 0) return { outcome: 'failed', reason: 'its input is spent' }
        if (place < chain.pool.length) return { outcome: 'failed', reason: 'already known' }
        if (chain.pool.length >= poolSize) return { outcome: 'failed', reason: 'no room', isPoolFull: true }
        if (place > chain.pool.length) return { outcome: 'failed', reason: 'a gap' }
        chain.pool.push(raw)
        return { outcome: 'ok' }
      }),
  }
  const filling = new FillerBacklog(filler)
  function makeBlock(): void {
    const heavy = chain.pool.flatMap((raw, place) => (raw.endsWith('heavy') ? place : []))
    chain.executed.push(...chain.pool.splice(0, heavy[heavyPerBlock] ?? Infinity))
    chain.height++
  }
  /** Fills as far as it goes before each block. */
  async function run(target: FillerRequest['target'], blocks: number): Promise<FillerReport[]> {
    const reports: FillerReport[] = []
    for (let made = 0; made < blocks; made++) {
      do reports.push(await filling.fill({ target, most: 1_000 }))
      while (reports.at(-1)?.signed && !reports.at(-1)?.refusal)
      makeBlock()
    }
    return reports
  }
  function blocksToDrain(): number {
    const from = chain.height
    while (chain.pool.length > 0) makeBlock()
    return chain.height - from
  }
  return { chain, filler, filling, run, makeBlock, blocksToDrain }
}

const countFull = (reports: readonly FillerReport[]): number => reports.filter(({ hasLeftSome }) => hasLeftSome).length

test.each([2, 8, 100])('fills blocks with room for %i, and leaves a backlog of a few', async heavyPerBlock => {
  const { run, blocksToDrain } = chainWith({ heavyPerBlock })
  await run('blocks', 20)
  expect(countFull(await run('blocks', 5))).toBe(5)
  expect(blocksToDrain()).toBe(2)
})

test('does not call a block full whose next filler was evicted', async () => {
  const { chain, run } = chainWith()
  await run('blocks', 10)
  chain.pool = []
  expect(countFull(await run('blocks', 1))).toBe(0)
})

test('does not count filler as held that the mempool has evicted', async () => {
  const { chain, filling, run } = chainWith()
  await run('mempool', 3)
  const fill = () => filling.fill({ target: 'mempool', most: 1_000 })
  expect(await fill()).toMatchObject({ isAtBound: true })
  chain.pool.length = 100
  expect(await fill()).not.toHaveProperty('isAtBound')
})

test('keeps its backlog if a block comes between reading the chain and asking the mempool', async () => {
  const { filler, filling, run, makeBlock } = chainWith()
  await run('mempool', 3)
  const { submit } = filler
  filler.submit = raw => {
    filler.submit = submit
    makeBlock()
    return submit(raw)
  }
  const report = await filling.fill({ target: 'mempool', most: 1_000 })
  expect(report).toMatchObject({ hasLeftSome: true, isAtBound: true })
  expect(report).not.toHaveProperty('refusal')
})

test('does not call a block full that has taken everything', async () => {
  expect(countFull(await chainWith({ heavyPerBlock: Infinity }).run('blocks', 10))).toBe(0)
})

test.each([
  [300, { isPoolFull: true, waiting: 300 }],
  [Infinity, { isAtBound: true, waiting: 6_000 }],
])('fills a mempool with room for %d, which drains within 15 blocks', async (poolSize, wanted) => {
  const { run, blocksToDrain } = chainWith({ poolSize })
  expect(await run('mempool', 3)).toContainEqual(expect.objectContaining(wanted))
  expect(blocksToDrain()).toBeLessThanOrEqual(15)
})

test.each([
  ['the node has lost its mempool', 0],
  ['a reorg has also dropped executed ones', 10],
])('goes on after %s', async (_, reverted) => {
  const { chain, run } = chainWith()
  await run('blocks', 5)
  chain.pool = []
  chain.executed.length -= reverted
  await run('blocks', 6)
  expect(countFull(await run('blocks', 2))).toBe(2)
})

test('signs no more than it may, and names a refusal', async () => {
  const { chain, filling } = chainWith()
  expect(await filling.fill({ target: 'mempool', most: 5 })).toEqual({ signed: 5, executed: 0, waiting: 5 })
  chain.refusal = 'no funds'
  expect(await filling.fill({ target: 'mempool', most: 5 })).toMatchObject({ waiting: 5, refusal: 'no funds' })
})
