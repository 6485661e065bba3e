// The way of a draft from the workload through the administration port to a generator and a wallet, on a chain of notes.
// test/clients/ runs the generators of real chains.
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Draft, TransactionGenerator } from '../../../api/workload/generator.ts'
import type { SendResult } from '../../../api/workload/operations.ts'
import type { Wallet } from '../../../api/workload/wallet.ts'
import { DraftLedger } from '../../../clients/generator/ledger.ts'
import { idleWallet } from '../../../clients/observer/workload/lasting-wallet.ts'
import { runGenerators } from '../../../clients/observer/workload/run-generator.ts'
import { walletRoutes } from '../../../clients/observer/workload/wallet-routes.ts'
import { startAdminServer } from '../../../runtime/http/admin.ts'
import { healthyRun } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { followDrafts } from '../../history/workload/drafts.ts'
import { entrySchema } from '../../journal/entries.ts'
import { RecordFold } from '../../journal/fold.ts'
import type { DraftOrder } from '../../model/drafts.ts'
import type { LoadFacts } from '../../model/load.ts'
import { remoteWallet } from '../../target/remote-wallet.ts'
import { OrderDesk } from '../orders.ts'
import { GeneratedLoad, type GeneratingNode } from './generated-load.ts'
import { GeneratorOpening, type ReadyGenerator } from './opening.ts'

const note = (label: number, text: string, from = 0): Draft => ({ label, type: 'note', from, content: { text } })

/** Returns a generator for a chain that executes each note that a node has taken. A note shows its place there as `id`. */
function noteGenerator(chain: readonly { readonly raw: string }[]): TransactionGenerator {
  const ledger = new DraftLedger()
  return {
    prepare: async ({ funder }) => ({ state: 'ready', types: [{ name: `funded by ${funder}` }] }),
    propose: async ({ count, firstLabel }) =>
      Array.from({ length: count }, (_, index) => note(firstLabel + index, 'any', (firstLabel + index) % 2)),
    carryOut: drafts =>
      ledger.carryOut(drafts, { lists: {}, height: 1, nowMs: 0 }, async ({ label, action, content }) =>
        action === 'query'
          ? { kind: 'asked' }
          : { kind: 'signed', id: `${label} ${content.text}`, raw: `${label} ${content.text}`, detail: undefined },
      ),
    fill: async ({ most }) => ({ signed: Math.min(3, most), executed: 0, waiting: 0 }),
    outcomes: async request => [
      ...ledger.settleRefused(request),
      ...ledger.pending.flatMap(({ draft, id }) => {
        const place = chain.findIndex(({ raw }) => raw === id)
        return place < 0 ? [] : ledger.settle({ label: draft.label, result: 'succeeded' }, { id: `${place}` })
      }),
    ],
  }
}

/** Starts the nodes `a` and `b`, and the load. Only `b` has a generator. */
async function start(limit?: LoadFacts['limit']) {
  const chain: { readonly node: string; readonly raw: string }[] = []
  /** Many blocks pass between two notes. */
  const head = {
    get height() {
      return 1 + 15 * chain.length
    },
  }
  const newSidecar = () => runGenerators(() => async () => noteGenerator(chain))
  const sidecars = { a: runGenerators(() => undefined), b: newSidecar() }
  /** What a node answers instead of taking the next notes. */
  const mishaps: SendResult[] = []
  const serve = async (name: 'a' | 'b'): Promise<GeneratingNode> => {
    const own: Wallet = {
      ...idleWallet,
      generator: run => sidecars[name](run),
      submit: async all =>
        all.map(raw => {
          const mishap = mishaps.shift()
          if (mishap) return mishap
          if (raw.endsWith('bad')) return { kind: 'send', outcome: 'failed', reason: 'a bad note' }
          if (raw.endsWith('late')) return { kind: 'send', outcome: 'failed', isPoolFull: true }
          chain.push({ node: name, raw })
          return { kind: 'send', outcome: 'ok' }
        }),
    }
    const admin = await startAdminServer({ host: '127.0.0.1', port: 0, routes: walletRoutes(own), onDefect: () => {} })
    onTestFinished(() => admin.close())
    const wallet = remoteWallet({ name, statusUrl: '', adminUrl: `http://127.0.0.1:${admin.port}` })
    const terms = { accounts: 8, keys: [], queries: [], batch: 1 }
    return { name, wallet, terms, startedAt: 0, isCurrent: true, chain: head }
  }
  const nodes = [await serve('a'), await serve('b')]
  const down = new Set<string>()
  const ended = new AbortController()
  const desk = new OrderDesk('run', { payloadBytes: 0, limit })
  const plan = { nodes: ['a', 'b'], firstLabel: 100 }
  const opening = new GeneratorOpening({
    plan,
    run: 'run',
    options: {},
    maySpend: false,
    spend: step => desk.prepare(step),
    signal: ended.signal,
  })
  const ready = (await opening.step(nodes)) ?? (await opening.step(nodes))
  if (!ready) throw new Error(opening.reason)
  const fold = new RecordFold({ kind: 'run', record: healthyRun() })
  const load = new GeneratedLoad({
    ...ready,
    seed: 'seed',
    firstLabel: plan.firstLabel,
    blockIntervalMs: 100,
    nodes: () => nodes.filter(({ name }) => !down.has(name)),
    desk,
    rateFactor: () => 1,
    isSilent: () => false,
    append: entry => fold.apply(entrySchema.parse(JSON.parse(JSON.stringify(entry)))),
    now: Date.now,
  })
  const running = load.run(ended.signal)
  onTestFinished(async () => {
    ended.abort()
    await running
  })
  return {
    chain,
    down,
    mishaps,
    nodes,
    record: fold.record,
    fill: () => load.begin({ fault: 'fill', nodes: [], source: { rate: 1 }, shape: 'full-blocks' }),
    send: (source: DraftOrder['source'], to = ['a', 'b']) => load.begin({ fault: 'load', nodes: to, source }),
    results: () => followDrafts(fold.record).map(({ result }) => result),
    replaceSidecar: () => Object.assign(sidecars, { b: newSidecar() }),
  }
}

const eventually = (check: () => void) => vi.waitFor(check, { timeout: 60_000 })

test('written drafts are sent in their order and not before their time, with what earlier ones have shown', async () => {
  const { send, results, chain, record } = await start()
  const drafts = [note(1, 'first'), note(2, 'bad'), note(3, 'of {1.id}'), note(4, 'of {2.id}')]
  const startedAt = Date.now()
  send(
    {
      drafts: [
        ...drafts.map(draft => ({ atMs: 0, draft })),
        { atMs: 1_500, draft: { ...note(5, ''), action: 'query' } },
      ],
    },
    ['a'],
  )
  await eventually(() => expect(results()).toEqual(['succeeded', 'refused', 'succeeded', 'impossible', 'answered']))
  expect(chain).toEqual([
    { node: 'a', raw: '1 first' },
    { node: 'a', raw: '3 of 0' },
  ])
  expect(record.drafts?.at(-1)?.at).toBeGreaterThanOrEqual(startedAt + 1_500)
  expect(record.generator).toEqual({ node: 'b', types: [{ name: 'funded by 7' }], readyAt: expect.any(Number) })
})

test('a written draft waits for as long as the sequence before it advances', async () => {
  const { send, results } = await start()
  const drafts = [note(1, 'first'), ...[2, 3, 4, 5].map(label => note(label, `of {${label - 1}.id}`))]
  send({ drafts: drafts.map(draft => ({ atMs: 0, draft })) })
  await eventually(() => expect(results()).toEqual(drafts.map(() => 'succeeded')))
})

test('the record shows that a draft has met a full mempool', async () => {
  const { send, record } = await start()
  send({ drafts: [{ atMs: 0, draft: note(1, 'too late') }] }, ['a'])
  await eventually(() => expect(followDrafts(record)).toMatchObject([{ node: 'a', poolFullAt: expect.any(Number) }]))
})

test.each<Partial<SendResult>>([
  { reason: 'connect ECONNREFUSED 127.0.0.1:8545', isUnjudged: true },
  { reason: 'mempool is full', isPoolFull: true },
  { outcome: 'unknown', reason: 'socket hang up' },
])('written drafts are sent again in their order after %j', async mishap => {
  const { send, results, chain, mishaps } = await start()
  mishaps.push({ kind: 'send', outcome: 'failed', ...mishap }, { kind: 'send', outcome: 'failed', reason: 'a gap' })
  send({ drafts: [note(1, 'first'), note(2, 'second')].map(draft => ({ atMs: 0, draft })) }, ['a'])
  await eventually(() => expect(results()).toEqual(['succeeded', 'succeeded']))
  expect(chain.map(({ raw }) => raw)).toEqual(['1 first', '2 second'])
})

test('a written draft that a node may have got does not count as refused when it is sent again', async () => {
  const { send, results, mishaps } = await start()
  mishaps.push({ kind: 'send', outcome: 'unknown' }, { kind: 'send', outcome: 'failed', reason: 'a used nonce' })
  send({ drafts: [note(1, 'first'), note(2, 'second')].map((draft, index) => ({ atMs: 2_000 * index, draft })) }, ['a'])
  await eventually(() => expect(results()).toEqual(['sent', 'succeeded']))
})

test('a written draft that no node ever judges is sent again, and never counts as refused', async () => {
  const { send, results, mishaps } = await start()
  const gap: SendResult = { kind: 'send', outcome: 'failed', isUnjudged: true }
  mishaps.push(...Array.from({ length: 1_000 }, () => gap))
  send({ drafts: [{ atMs: 0, draft: note(1, 'first') }] }, ['a'])
  await eventually(() => expect(mishaps.length).toBeLessThan(998))
  expect(results()).toEqual(['sent'])
})

test('the next node gets the generator if the best one never shows up', async () => {
  const { nodes } = await start()
  const opening = new GeneratorOpening({
    plan: { nodes: ['absent', 'b'], firstLabel: 1 },
    run: 'run',
    options: {},
    maySpend: false,
    spend: step => step(undefined),
    signal: new AbortController().signal,
  })
  expect(await opening.step(nodes)).toBeUndefined()
  let ready: ReadyGenerator | undefined
  for (let steps = 0; steps < 100; steps++) ready ??= await opening.step(nodes)
  expect(ready?.node).toBe('b')
})

test('each account stays with one node until that is down', async () => {
  const { send, chain, down } = await start()
  const nodesOf = (account: number, some: typeof chain) =>
    new Set(some.flatMap(({ node, raw }) => (Number.parseInt(raw, 10) % 2 === account ? node : [])))
  send({ rate: 50 })
  await eventually(() => expect(chain.length).toBeGreaterThan(20))
  expect([nodesOf(0, chain), nodesOf(1, chain)]).toEqual([new Set('a'), new Set('b')])
  down.add('a')
  await eventually(() => expect(nodesOf(0, chain.slice(-10))).toEqual(new Set('b')))
})

test('nothing is generated while the node with the generator is down, and a new sidecar gets a new generator', async () => {
  const { send, chain, down, record, results, replaceSidecar } = await start()
  down.add('b')
  send({ rate: 50 })
  await eventually(() => expect(record.generator?.obstacle).toBe('b, which has the generator, was down or behind'))
  expect(record.drafts).toBeUndefined()
  replaceSidecar()
  down.clear()
  await eventually(() => expect(results()).toContain('succeeded'))
  expect(record.generator?.obstacle).toContain('the generator of this run is not prepared')
  expect(chain[0]?.raw).toBe('100 any')
})

test('generated transactions leave half of the limit to the transfers', async () => {
  const { send, chain, record, results } = await start({ transactions: 10 })
  send({ rate: 50 })
  await eventually(() => expect(record.generator?.obstacle).toContain('spec.load.limit.transactions'))
  await eventually(() => expect(results().filter(result => result === 'succeeded')).toHaveLength(5))
  expect(chain).toHaveLength(5)
})

test('filler leaves half of the limit to the transfers', async () => {
  const { fill, record } = await start({ transactions: 10 })
  fill()
  await eventually(() => expect(record.generator?.obstacle).toContain('spec.load.limit.transactions'))
  expect(record.fillings?.map(({ signed }) => signed)).toEqual([3, 2])
})
