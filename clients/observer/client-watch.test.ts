import { expect, onTestFinished, test, vi } from 'vitest'
import { UNSEEN } from '../../api/observing/observation.ts'
import { Events } from '../../runtime/observe/events.ts'
import { ClientWatch, type ClientWatchParts } from './client-watch.ts'
import { ContractError } from './contract-error.ts'

const MS_PER_BLOCK = 20
const named = (letter: string, length: number): string[] =>
  Array.from({ length }, (_, below) => `${letter}${below + 1}`)

/** A client whose chain is a list of hashes. Time passes only while it answers. */
async function watched(first = {}) {
  const client = {
    chain: ['a1'],
    now: 0,
    fails: false,
    stale: [] as string[],
    finalHeight: 0,
    keeps: Infinity,
    lacks: 0,
    /** The chain that it has right after its next answer about its head. */
    jumpsTo: undefined as string[] | undefined,
    /** Whether it makes a block during each request, and lists nothing from a pruned height. */
    isRacing: false,
    /** A height that it reports without a block. */
    counts: undefined as number | undefined,
    ...first,
  }
  const seen = { blocks: [] as string[], reorgs: [] as object[], skipped: [] as number[], silence: false, sender: '' }
  const headsWhenFinal: (number | undefined)[] = []
  const blocks = () =>
    client.chain.map((hash, below) => {
      const parent = client.stale[below] ? client.stale[below - 1] : client.chain[below - 1]
      return { hash: client.stale[below] ?? hash, height: below + 1, parent, timestamp: 0, transactionCount: 1 }
    })
  const slowly = async <T>(answer: T[]): Promise<T[]> => {
    client.now += answer.length * MS_PER_BLOCK
    seen.silence ||= watch.hasAnswered && watch.silence !== undefined
    if (client.fails) throw new Error('no such block')
    return answer
  }
  const api = {
    start: async () => {},
    head: async () => {
      if (client.counts !== undefined) return { height: client.counts, problem: 'no space left' }
      const head = blocks().at(-1)
      client.chain = client.jumpsTo ?? client.chain
      client.jumpsTo = undefined
      return {
        ...head,
        ...(client.finalHeight > 0 && { finalized: { hash: `a${client.finalHeight}`, height: client.finalHeight } }),
      }
    },
    blocks: (from: number, to: number) => {
      if (client.isRacing) client.chain = named('a', client.chain.length + 1)
      const pruned = client.chain.length - client.keeps
      const served = blocks().slice(Math.max(from - 1, pruned), client.isRacing && from <= pruned ? 0 : to)
      return slowly(served.filter(({ height }) => height !== client.lacks))
    },
    transactions: ({ hash }: { hash: string }) => slowly([`in ${hash}`]),
    peers: async () => [],
    pool: async () => ({ count: 0, bytes: 0 }),
  }
  const events = new Events()
  const observer = {
    events,
    head: (_: unknown, { reverted }: { reverted: string[] }, returned: number) =>
      reverted.length > 0 && seen.reorgs.push({ depth: reverted.length, returned }),
    block: ({ hash }: { hash: string }, _: number, sender: string) => {
      seen.blocks.push(hash)
      seen.sender = sender
    },
    skipped: (height: number) => seen.skipped.push(height),
    justified: () => {},
    finalized: () => headsWhenFinal.push(watch.head?.height),
  }
  const parts = { api, observer, now: () => client.now, connections: () => [] }
  const watch: ClientWatch = new ClientWatch(parts as unknown as ClientWatchParts)
  onTestFinished(() => watch.stop())
  const pollUntil = (isDone: () => unknown) =>
    vi.waitUntil(() => isDone() || watch.pollNow(), { timeout: 30_000, interval: 1 })
  const moveTo = async (chain: string[]): Promise<void> => {
    client.chain = chain
    await pollUntil(() => watch.head?.hash === chain.at(-1))
  }
  await watch.start()
  const { startedWith } = watch
  await pollUntil(() => watch.hasAnswered)
  return { client, seen, watch, moveTo, pollUntil, startedWith, headsWhenFinal, api, events }
}

test('a refresh shows the newest final block, and the one that follows before a usual poll', async () => {
  const { client, watch } = await watched()
  Object.assign(client, { chain: named('a', 2), finalHeight: 2 })
  await watch.refresh()
  expect(watch.finalized?.height).toBe(2)
  Object.assign(client, { chain: named('a', 3), finalHeight: 3 })
  await new Promise(resolve => setTimeout(resolve, 200))
  expect(watch.finalized?.height).toBe(3)
})

test('a query that fails at its time limit is an event, and one that fails at once is not', async () => {
  const { client, api, events, pollUntil } = await watched()
  const durations = [0, 3_000]
  api.head = async () => {
    const ms = durations.shift() ?? 0
    client.now += ms
    throw new Error(`failed after ${ms} ms`)
  }
  await pollUntil(() => events.last > 0)
  expect(events.after(0)).toMatchObject([{ event: { kind: 'timeout', reason: 'failed after 3000 ms' } }])
})

test('a query that meets a rate limit is such an event at once', async () => {
  const { api, events, pollUntil } = await watched()
  api.head = () => Promise.reject(new Error('it answered HTTP 429'))
  await pollUntil(() => events.last > 0)
  expect(events.after(0)[0]).toMatchObject({ event: { kind: 'timeout', reason: 'it answered HTTP 429' } })
})

test('a client that prunes its head before the first poll has read it is never shown without blocks', async () => {
  const { headsWhenFinal } = await watched({
    chain: named('a', 24),
    finalHeight: 24,
    keeps: 16,
    jumpsTo: named('a', 60),
  })
  expect(headsWhenFinal).toEqual([60])
})

test('a client that prunes faster than its oldest block can be searched is followed at the first poll', async () => {
  const { headsWhenFinal } = await watched({ chain: named('a', 60), finalHeight: 60, keeps: 32, isRacing: true })
  expect(headsWhenFinal).toEqual([60])
})

test('a block is reported once, also when the client leaves its branch and returns to it', async () => {
  const { seen, moveTo } = await watched()
  for (const hashes of ['a1 a2', 'a1 b2 b3', 'a1 a2 a3 a4']) await moveTo(hashes.split(' '))
  expect(seen.blocks).toEqual(['a1', 'a2', 'b2', 'b3', 'a3', 'a4'])
})

test('a block has arrived late only if the client was seen without it', async () => {
  const { client, seen, watch, moveTo, pollUntil } = await watched()
  // As when no poll succeeds for ten seconds.
  client.now += 10_000
  await moveTo(named('a', 2))
  expect(seen.sender).toBe(UNSEEN)
  await pollUntil(() => watch.ageMs < 1_000)
  await moveTo(named('a', 3))
  expect(seen.sender).toBe('sync:unknown')
})

test('a client is not silent while a deep reorg is read', async () => {
  const { seen, moveTo } = await watched()
  await moveTo(named('a', 500))
  await moveTo(named('b', 600))
  expect(seen).toMatchObject({ silence: false, reorgs: [{ depth: 500, returned: 500 }] })
})

test.each([
  ['a reorg among them', 97, 102, [{ depth: 3, returned: 3 }], []],
  ['a reorg of all of them', 86, 102, [{ depth: 14, returned: 14 }], []],
  ['a reorg below them', 80, 102, [], [86]],
  ['a reorg that has pruned the old head', 95, 116, [], [100]],
  ['a jump over more than one request', 100, 300, [], [284]],
])('a client that serves its last 16 blocks is followed through %s', async (_, shared, height, reorgs, skipped) => {
  const { client, seen, watch, moveTo } = await watched()
  await moveTo(named('a', 100))
  client.keeps = 16
  const chain = [...named('a', shared), ...named('b', height).slice(shared)]
  await moveTo(chain)
  expect(seen).toMatchObject({ silence: false, reorgs, skipped })
  expect(watch.recent.map(({ hash }) => hash)).toEqual(chain.toReversed().slice(0, skipped.length > 0 ? 16 : 64))
})

test('a client with a gap in its blocks is silent, with the reason', async () => {
  const { client, watch, moveTo, pollUntil } = await watched()
  await moveTo(named('a', 5))
  Object.assign(client, { chain: named('a', 9), lacks: 6 })
  expect(await pollUntil(() => watch.silence)).toBe('it serves its blocks 5 and 7, but not those in between')
})

test('a client that names its head but fails to show its blocks is silent, with the reason', async () => {
  const { client, watch, pollUntil } = await watched()
  Object.assign(client, { chain: named('a', 50), fails: true })
  expect(await pollUntil(() => watch.failure)).toBe('no such block')
  client.fails = false
  await pollUntil(() => watch.silence === undefined)
  expect(watch.head?.hash).toBe('a50')
})

test('a client that has lost blocks is not shown with them', async () => {
  const { client, watch, moveTo, pollUntil } = await watched()
  await moveTo(named('a', 5))
  client.chain = named('a', 3)
  expect(await pollUntil(() => watch.silence)).toBe('its chain shrank from 5 to 3 blocks')
})

test('the first answer stays as what the client started with', async () => {
  const { watch, moveTo, startedWith } = await watched()
  await moveTo(named('a', 5))
  expect(startedWith).toEqual({ head: { hash: 'a1', height: 1 } })
  expect(watch.startedWith).toBe(startedWith)
})

test.each([
  ['a shorter chain with a lower final block', 3, 2, 2],
  ['a chain that ends below its final block', 3, 4, 3],
  ['no final block any more', 5, 0, undefined],
])('finality is shown to go back with %s', async (_, length, finalHeight, shown) => {
  const { client, watch, moveTo, pollUntil } = await watched()
  client.finalHeight = 4
  await moveTo(named('a', 5))
  await pollUntil(() => watch.finalized?.height === 4)
  Object.assign(client, { chain: named('a', length), finalHeight })
  await pollUntil(() => watch.finalized?.height !== 4)
  expect(watch.finalized?.height).toBe(shown)
})

test.each([
  ['keeps its final block when it counts one more', 6, 5],
  ['has none when it is back at its genesis', 0, undefined],
])('a client that names no head %s', async (_, counts, shown) => {
  const { client, watch, moveTo, pollUntil } = await watched()
  await moveTo(named('a', 5))
  client.finalHeight = 5
  await pollUntil(() => watch.finalized?.height === 5)
  client.counts = counts
  await pollUntil(() => watch.problem)
  expect(watch.finalized?.height).toBe(shown)
})

test('a client that begins with a height and no head is not shown at its genesis', async () => {
  const { client, watch, pollUntil } = await watched({ chain: [] })
  client.counts = 6
  const silence = await pollUntil(() => {
    client.now += 1_000
    return watch.silence
  })
  expect(silence).toBe('it names no block for its height 6')
})

test.each([
  ['all of them', 'a1 a2 a3', 'its block 4 is not the child of its block 3'],
  ['the older ones', 'a1 a2', 'its block 3 is not the child of its block 2'],
])('a client that still serves reverted blocks by height, %s, is silent with the reason', async (_, stale, reason) => {
  const { client, watch, moveTo, pollUntil } = await watched()
  await moveTo(named('a', 3))
  Object.assign(client, { chain: ['a1', 'b2', 'b3', 'b4', 'b5'], stale: stale.split(' ') })
  expect(await pollUntil(() => watch.silence)).toContain(reason)
})

/** A client whose blocks are named after their branch and their height, such as `a12`, and have no time. */
async function watchedWithGaps(first: string, timestamp?: number, blockTimes?: 'other') {
  const client = { chain: first, now: 10_000, error: undefined as Error | undefined }
  const seen = { blocks: [] as string[], times: [] as number[], reorgs: [] as object[], skipped: [] as number[] }
  const blocks = () =>
    client.chain.split(' ').map((hash, index, all) => ({
      hash,
      height: Number(hash.slice(1)),
      parent: all[index - 1],
      timestamp,
      transactionCount: 0,
    }))
  const api = {
    maySkipHeights: true,
    start: async () => {},
    head: () => (client.error ? Promise.reject(client.error) : blocks().at(-1)),
    blocks: async (from: number, to: number) => blocks().filter(({ height }) => height >= from && height <= to),
    peers: async () => [],
    pool: async () => ({ count: 0, bytes: 0 }),
  }
  const observer = {
    head: (_: unknown, change: { reverted: string[] }) => change.reverted.length > 0 && seen.reorgs.push(change),
    block: ({ hash, timestamp }: { hash: string; timestamp: number }) => {
      seen.blocks.push(hash)
      seen.times.push(timestamp)
    },
    skipped: (height: number) => seen.skipped.push(height),
  }
  const parts = { api, observer, blockTimes, now: () => client.now, connections: () => [] }
  const watch = new ClientWatch(parts as unknown as ClientWatchParts)
  onTestFinished(() => watch.stop())
  const pollUntil = (isDone: () => unknown) =>
    vi.waitUntil(() => isDone() || watch.pollNow(), { timeout: 5_000, interval: 1 })
  const moveTo = async (chain: string): Promise<void> => {
    client.chain = chain
    await pollUntil(() => watch.head?.hash === chain.split(' ').at(-1))
  }
  await watch.start()
  await pollUntil(() => watch.hasAnswered)
  return { client, seen, watch, moveTo, pollUntil }
}

test('heights may have gaps, and a block without a time is dated by the poll that still lacked it', async () => {
  const { client, seen, watch, moveTo } = await watchedWithGaps('a1 a3')
  client.now += 900
  await moveTo('a1 a3 a4 a9 a300')
  expect(seen).toEqual({ blocks: ['a4', 'a9', 'a300'], times: [10_000, 10_000, 10_000], reorgs: [], skipped: [] })
  expect(watch.recent.map(({ height }) => height)).toEqual([300, 9, 4, 3, 1])
})

test.each([
  [undefined, 2_000],
  ['other', 10_000],
] as const)('with `blockTimes: %s`, a block that bears the time 2000 is dated %i', async (blockTimes, time) => {
  const { client, seen, moveTo } = await watchedWithGaps('a1', 2_000, blockTimes)
  client.now += 900
  await moveTo('a1 a2')
  expect([seen.blocks, seen.times]).toEqual([['a2'], [time]])
})

test.each(['a1 a3 b6 b12', 'a1 a3 b12', 'a1 a3 b4', 'a1 a3 b5 b9 b10'])(
  'a reorg from "a1 a3 a5 a9" to "%s" is two blocks deep',
  async chain => {
    const { seen, watch, moveTo } = await watchedWithGaps('a1 a3 a5 a9')
    await moveTo(chain)
    expect(seen.reorgs).toMatchObject([{ reverted: ['a9', 'a5'], ancestor: { hash: 'a3' }, fromHeight: 9 }])
    expect(watch.recent.map(({ hash }) => hash).reverse()).toEqual(chain.split(' '))
  },
)

test('a mistake in the answers is reported apart from a missing answer, and makes the node unable when it lasts', async () => {
  const { client, watch, pollUntil } = await watchedWithGaps('a1')
  const failWith = async (error: Error): Promise<void> => {
    Object.assign(client, { error, now: client.now + 5_000 })
    await pollUntil(() => watch.silence === error.message)
  }
  await failWith(new Error('connection refused'))
  expect(watch.mistake).toBeUndefined()
  await failWith(new ContractError('a misspelt field', 'finalised'))
  expect([watch.mistake?.field, watch.lastingMistake]).toEqual(['finalised', undefined])
  client.now += 5_000
  expect(watch.lastingMistake).toBe('a misspelt field')
})
