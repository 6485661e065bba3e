import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { SentTransaction, Wallet } from '../../api/workload/wallet.ts'
import type { FaultWindow } from '../journal/record.ts'
import { type LoadFacts, MAX_CHECKED_TRANSACTIONS, planLoad } from '../model/load.ts'
import { OperationLog } from './operation-log.ts'
import { OrderDesk } from './orders.ts'
import { WorkloadTraffic } from './traffic.ts'

const RATE = 40
const terms = { accounts: 64, keys: [], queries: ['lookup'], batch: 100, maxPending: 64 } as const

/**
 * A chain with nonces and a block in each second. Its nodes do not gossip, and a newer transaction replaces its rival.
 */
function startChain(names: readonly string[] = [...'abcd'], limit?: LoadFacts['limit']) {
  const nonces = Array.from({ length: terms.accounts }, () => 0)
  const executed = new Set<string | undefined>()
  const sent: (SentTransaction & { node: string })[] = []
  let now = 0
  const nodes = names.map(name => {
    const pool = new Map<string, string>()
    const wallet: Wallet = {
      terms: async () => terms,
      results: async () => null,
      cursors: async accounts => accounts.map(account => String(nonces[account])),
      query: async queries =>
        queries.flatMap(query =>
          query.kind === 'lookup'
            ? { ...query, outcome: 'ok', found: [...pool.values()].includes(query.id) ? 'pool' : 'nowhere' }
            : [],
        ),
      send: async ({ orders, budget = 'Infinity' }) => {
        node.calls++
        if (node.state === 'hung') await new Promise(() => {})
        if (node.state === 'failing') throw new Error('internal error')
        const next = new Map<number | undefined, number>()
        const answers = orders.map(({ account, cursor, serial }, position) => {
          if (10 * (position + 1) > Number(budget)) return { kind: 'unsent', reason: 'too costly' } as const
          const nonce = Number(cursor ?? next.get(account))
          const id = `t${serial}`
          const spends = `${account}/${nonce}`
          next.set(account, nonce + 1)
          const full = node.state === 'full' && { isPoolFull: true as const }
          if (!full) pool.set(spends, id)
          return { kind: 'send', outcome: 'ok', id, spends, next: String(nonce + 1), cost: '10', ...full } as const
        })
        if (node.state === 'mute') throw new Error('no answer')
        return answers
      },
    }
    const node = { name, wallet, terms, pool, startedAt: 0, isCurrent: true, calls: 0, state: 'sound' }
    return node
  })
  const desk = new OrderDesk('run', { payloadBytes: 0, limit })
  const traffic = new WorkloadTraffic({
    streams: [{ rate: RATE, nodes: new Set(names), isBulk: false }],
    terms,
    cursors: nonces.map(String),
    mayOverflow: true,
    now: () => now,
    send: desk.send,
    onSent: (all, node) => sent.push(...all.map(each => ({ ...each, node }))),
  })
  const mine = (): void => {
    for (const { pool } of nodes.filter(({ state }) => state !== 'hoarding'))
      for (const [spends, id] of pool) {
        const [account, nonce] = spends.split('/').map(Number) as [number, number]
        if (nonce <= nonces[account]!) pool.delete(spends)
        if (nonce === nonces[account] && executed.add(id)) nonces[account]++
      }
  }
  /** Returns what was sent in that time. */
  const run = async (seconds: number, cuts: FaultWindow[] = []) => {
    const before = sent.length
    const byName = new Map(nodes.map(node => [node.name, node]))
    for (const end = now + 1_000 * seconds; now < end; await setImmediate()) {
      if (now % 1_000 === 0) mine()
      now += 250
      traffic.step({ nodes: byName, stepMs: 250, blockIntervalMs: 1_000, isWorking: cuts.length === 0 }, cuts)
    }
    return sent.slice(before)
  }
  const unexecuted = (some: typeof sent) => some.filter(({ id, outcome }) => outcome === 'ok' && !executed.has(id))
  return { a: nodes[0]!, nonces, desk, traffic, run, unexecuted }
}

const cut = (fault: string, ...sides: string[]) => ({ fault, sides: sides.map(side => [...side]) }) as FaultWindow

test('the rate holds while a node hangs, and its open requests are bounded', async () => {
  const { a, run, traffic } = startChain()
  a.state = 'hung'
  await run(5)
  expect((await run(20)).length).toBe(20 * RATE)
  expect(a.calls).toBeLessThanOrEqual(4)
  expect(traffic.skipped).toBe(0)
})

test('a node that gives only errors gets single transactions, so that its accounts last', async () => {
  const { a, run, traffic } = startChain()
  a.state = 'failing'
  const counts = []
  for (let turn = 0; turn < 3; turn++) counts.push((await run(5)).filter(({ node }) => node === 'a').length)
  expect(counts[1]! + counts[2]!).toBe(3)
  a.state = 'sound'
  await run(5)
  expect((await run(2)).filter(({ node }) => node === 'a').length).toBeGreaterThan(RATE / 4)
  expect(traffic.skipped).toBe(0)
})

test('each node gets its part of a block interval in one request', async () => {
  const { a, run } = startChain()
  await run(2)
  a.calls = 0
  expect((await run(10)).filter(({ node }) => node === 'a').length).toBe((10 * RATE) / 4)
  expect(a.calls).toBe(10)
})

test('what no node can take is counted as skipped', async () => {
  const { a, run, traffic } = startChain(['a'])
  a.state = 'hung'
  await run(20)
  expect(traffic.skipped).toBeGreaterThan(17 * RATE)
})

test('more nodes than accounts all get transactions, each after the one that it follows', async () => {
  const { run, unexecuted } = startChain(Array.from({ length: 100 }, (_, index) => `n${index}`))
  const sent = await run(60)
  await run(2)
  expect(new Set(sent.map(({ node }) => node)).size).toBe(100)
  expect(unexecuted(sent)).toEqual([])
  const own = sent.filter(({ spends }) => spends!.startsWith('0/'))
  expect(own.map(({ follows }) => follows)).toEqual([undefined, ...own.slice(0, -1).map(({ id }) => id)])
})

test('a transaction that waits in a mempool is never replaced', async () => {
  const { a, run, unexecuted } = startChain()
  a.state = 'hoarding'
  const sent = await run(300)
  a.state = 'sound'
  await run(2)
  expect(sent.length).toBeGreaterThanOrEqual(300 * RATE)
  expect(unexecuted(sent)).toEqual([])
})

test('thirty crashes use up no accounts, and each reused cursor is marked', async () => {
  const { a, run, unexecuted } = startChain()
  const sent = []
  for (; a.startedAt < 30; a.startedAt++) {
    sent.push(...(await run(7)))
    a.pool.clear()
  }
  const after = await run(20)
  await run(2)
  expect(sent.length).toBeGreaterThanOrEqual(210 * RATE)
  expect(after.filter(({ node }) => node === 'a').length).toBeGreaterThan(50)
  expect(unexecuted(after)).toEqual([])
  const used = new Set<unknown>()
  const reused = sent.filter(({ spends }) => used.has(spends) || !used.add(spends))
  expect(reused.length).toBeGreaterThan(30)
  expect(sent.filter(({ isReplacement }) => isReplacement)).toEqual(reused)
})

test('a node that loses its transactions in each cut has working accounts after it', async () => {
  const { a, run, unexecuted } = startChain()
  for (let turn = 0; turn < 10; turn++) {
    a.state = 'hoarding'
    await run(10, [cut(`cut ${turn}`, 'a', 'bcd')])
    a.pool.clear()
    a.state = 'sound'
    await run(6)
    const after = (await run(10)).filter(({ node }) => node === 'a')
    await run(5)
    expect(after.length - unexecuted(after).length, `turn ${turn}`).toBeGreaterThan(0)
  }
})

test('sending goes on after lost answers, and after transactions of an earlier run', async () => {
  const { a, nonces, run, unexecuted } = startChain(['a'])
  a.state = 'mute'
  await run(5)
  a.state = 'sound'
  for (const account of nonces.keys()) nonces[account]! += 100
  await run(10)
  const after = await run(10)
  await run(2)
  expect(after.length).toBe(10 * RATE)
  expect(unexecuted(after)).toEqual([])
})

test('an account that can no longer pay counts as stranded until it can', async () => {
  const { a, traffic, run } = startChain(['a'])
  const { cursors } = a.wallet
  await run(5)
  a.wallet.cursors = async accounts => (await cursors(accounts)).map((it, at) => (accounts[at] === 0 ? null : it))
  await run(5)
  expect(traffic.strandedAccounts).toBe(1)
  a.wallet.cursors = cursors
  await run(5)
  expect(traffic.strandedAccounts).toBe(0)
})

test('after a full mempool has left a gap in every account, the last sends go on until one is executed', async () => {
  const { a, run, traffic, unexecuted } = startChain(['a'])
  a.state = 'full'
  await run(12)
  a.state = 'sound'
  traffic.last = { since: 12_001, nodes: ['a'] }
  const sent = await run(20)
  expect(unexecuted(sent).length).toBeLessThan(sent.length)
  expect(await run(5)).toEqual([])
})

test('each cut gets conflicting pairs on its two sides, and none at a bridge', async () => {
  const { run } = startChain()
  const sent = await run(3, [cut('bridge', 'abc', 'bcd')])
  const pairs = [...Map.groupBy(sent, ({ spends }) => spends).values()].filter(({ length }) => length > 1)
  expect(pairs.map(pair => pair.map(({ node }) => node).join())).toEqual(['a,d', 'a,d'])
})

test.each([
  [{ transactions: 25 }, 25, /transactions/],
  [{ transactions: 1_000, fees: '305' }, 30, /fees/],
])('the limit %j allows %i transactions', async (limit, count, reason) => {
  const { run, desk } = startChain(undefined, limit)
  expect((await run(10)).length).toBe(count)
  expect(desk.whySpent).toMatch(reason)
})

test('beyond the room of the journal only the modest stream is recorded', () => {
  const load = { rate: 1_000, modestRate: 5, payloadBytes: 0 }
  const testnet = { load, nodes: [{ name: 'a', role: 'full' }], emptyBlocks: true, blockIntervalMs: 1_000 }
  expect(planLoad(testnet, 3_600_000)).toMatchObject([{ rate: 5 }, { rate: 995, isBulk: true }])
  const log = new OperationLog(() => {})
  const send = (id: string, count: number, isBulk: boolean) =>
    log.sent(Array(count).fill({ kind: 'send', outcome: 'ok', id }), { node: 'a', start: 0, end: 1 }, isBulk)
  send('early', MAX_CHECKED_TRANSACTIONS, true)
  send('late', 1, true)
  send('modest', 1, false)
  const transactions = ['early', 'late', 'modest'].map(id => ({ id }))
  expect(log.checkedOf({ hash: 'b', parent: 'a', height: 1, transactions })).toEqual([
    { id: 'early' },
    { id: 'modest' },
  ])
  expect(log.unchecked).toBe(1)
})
