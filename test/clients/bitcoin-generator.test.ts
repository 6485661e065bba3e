// The generator of Bitcoin's payments, with one real node of each client.
// @module-tag full
import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import type { Draft, DraftOutcome, GeneratorOptions } from '../../api/workload/generator.ts'
import { blockResultsSchema } from '../../api/workload/operations.ts'
import { BitcoinGenerator } from '../../clients/bitcoin/generator/generator.ts'
import { coinsOf } from '../../clients/bitcoin/preset/blocks.ts'
import { readCoin } from '../../clients/bitcoin/queries.ts'
import { bitcoinWallet } from '../../clients/bitcoin/wallet.ts'
import { submitTo } from '../../clients/observer/workload/lasting-wallet.ts'
import { findExample } from '../guide-examples.ts'
import { type BitcoinNode, startBitcoind, startBtcd } from './bitcoin-node.ts'
import { hasClient } from './testnet.ts'

const TIMEOUT_MS = 600_000
const MAX_ROUNDS = 40
const DRAFTS_PER_ROUND = 30
const witnessTypes = ['p2sh-p2wpkh', 'p2sh-p2wsh', 'p2wpkh', 'p2wsh', 'p2tr-key', 'p2tr-script']

/** Drives a new generator as the workload does, with one block for each round. */
async function startRun({ rpc, mine }: BitcoinNode, options: GeneratorOptions = {}) {
  const generator = new BitcoinGenerator(rpc, true)
  const { types = [] } = await generator.prepare({ funder: 0, options })
  const drafts: Draft[] = []
  const ids = new Map<number, string>()
  const ends = new Map<number, DraftOutcome | { result: 'impossible'; reason: string }>()
  let waiting: Draft[] = []

  async function round(fresh: readonly Draft[] = []): Promise<void> {
    drafts.push(...fresh)
    const due = [...waiting, ...fresh]
    const steps = await generator.carryOut(due)
    waiting = due.filter((_, index) => steps[index]?.kind === 'waiting')
    const signed = due.flatMap(({ label }, index) => {
      const step = steps[index]
      if (step?.kind === 'impossible') ends.set(label, { result: 'impossible', reason: step.reason })
      return step?.kind === 'signed' ? { label, ...step } : []
    })
    for (const { label, id } of signed) ids.set(label, id)
    const results = await submitTo(
      bitcoinWallet(rpc, []),
      signed.map(({ raw }) => raw),
    )
    const refused = signed.flatMap(({ label }, index) =>
      results[index]?.outcome === 'failed' ? { label, reason: results[index].reason ?? '' } : [],
    )
    await mine()
    for (const outcome of await generator.outcomes({ refused })) {
      expect(ends.has(outcome.label)).toBe(false)
      ends.set(outcome.label, outcome)
    }
  }

  const succeeded = (from = 0) => drafts.slice(from).filter(({ label }) => ends.get(label)?.result === 'succeeded')

  async function finish(): Promise<void> {
    for (let left = MAX_ROUNDS; left > 0 && ends.size < drafts.length; left--) await round()
    expect(ends.size).toBe(drafts.length)
  }

  async function generate(): Promise<void> {
    const firstLabel = drafts.length
    await round(await generator.propose({ seed: `${firstLabel}`, count: DRAFTS_PER_ROUND, firstLabel }))
  }

  /** Generates until a further draft of each of these types has succeeded. */
  async function exercise(names: readonly string[]): Promise<void> {
    const from = drafts.length
    const missing = () => names.filter(name => !succeeded(from).some(({ type }) => type === name))
    for (let left = MAX_ROUNDS; left > 0 && missing().length > 0; left--) await generate()
    expect(missing(), JSON.stringify(surprises().slice(0, 10))).toEqual([])
  }

  /** Returns the drafts that did not succeed, unless they were meant to meet a limit or to be replaced. */
  const surprises = () =>
    drafts.flatMap(({ label, type }) => {
      const { result, reason = '' } = ends.get(label) ?? {}
      const isMeant = /it was replaced|non-final|too-long-mempool-chain/.test(reason) || isBeyondLimit(type, reason)
      return result === 'succeeded' || isMeant ? [] : { label, type, result, reason }
    })
  const isBeyondLimit = (type: string, reason: string) => type === 'unconfirmed-chain' && /missingorspent/.test(reason)

  return { types, drafts, ids, ends, round, generate, finish, exercise, succeeded, surprises }
}

const namesOf = (types: readonly { name: string; whyLeftOut?: string | undefined }[]): string[] =>
  types.flatMap(({ name, whyLeftOut }) => (whyLeftOut ? [] : name))

/** Expects that the wallet reads the blocks above a height as the node sees them, and that its own coins are untouched. */
async function expectRightReadings(
  { rpc, ask }: BitcoinNode,
  above: number,
  confirmed: readonly (string | undefined)[],
) {
  const wallet = bitcoinWallet(rpc, coinsOf())
  const read: string[] = []
  const spent = new Set<string>()
  for (let height = above + 1; height <= (await rpc.best()).height; height++) {
    const hash = String(await ask('getblockhash', height))
    const { transactions, commitments } = blockResultsSchema.parse(await wallet.results({ hash, height }))
    expect(commitments?.computed).toEqual(commitments?.claimed)
    // The comparison of whole answers asks for this form, in which the node decodes every script.
    await expect(ask('getblock', hash, 2)).resolves.toMatchObject({ hash })
    for (const { id, spends, changes = [] } of transactions) {
      read.push(id)
      expect(changes[0]).toEqual({ key: spends, set: null })
      for (const change of changes) {
        expect(change).toEqual({ key: change.key, set: null })
        expect(spent.has(change.key)).toBe(false)
        spent.add(change.key)
      }
    }
  }
  expect(read.toSorted()).toEqual(confirmed.toSorted())
  for (const key of spent) expect(await readCoin(rpc, key)).toBeNull()
  const cursors = await wallet.cursors(coinsOf())
  expect(cursors.filter(cursor => !cursor?.endsWith(':600000:0'))).toEqual([])
  expect(cursors.filter(cursor => spent.has(cursor?.replace(':600000:0', '') ?? ''))).toEqual([])
}

describe.skipIf(!(await hasClient('bitcoind')))('Litecoin Core', { timeout: TIMEOUT_MS }, () => {
  async function startChain(...options: string[]): Promise<BitcoinNode> {
    const node = await startBitcoind('-mempoolreplacement=1', ...options)
    await node.rpc.begin()
    return node
  }

  test('takes every type, and the same drafts again on a new chain', async () => {
    const node = await startChain()
    const run = await startRun(node)
    expect(run.types.filter(({ whyLeftOut }) => whyLeftOut)).toEqual([])
    await run.exercise(namesOf(run.types))
    await run.finish()
    expect(run.surprises()).toEqual([])
    await expectRightReadings(
      node,
      101,
      run.succeeded().map(({ label }) => run.ids.get(label)),
    )

    const other = await startChain()
    await other.mine()
    const again = await startRun(other)
    await again.round(JSON.parse(JSON.stringify(run.drafts)))
    await again.finish()
    expect(again.surprises()).toEqual([])
    expect(again.ids.get(0)).not.toBe(run.ids.get(0))
  })

  test('goes on when a reorg loses its payments, and when they come back', async () => {
    const node = await startChain()
    const run = await startRun(node, { exclude: ['many-*', 'unconfirmed-chain'] })
    await run.generate()
    await run.generate()
    const lost = await node.rpc.best()
    for (let left = 3; left > 0; left--) await run.generate()
    await run.finish()
    const tip = await node.rpc.best()
    const expectCalm = async () => {
      await run.generate()
      await run.finish()
      const from = run.drafts.length
      for (let left = 4; left > 0; left--) await run.generate()
      await run.finish()
      expect(run.succeeded(from).length).toBeGreaterThan(2 * DRAFTS_PER_ROUND)
      expect(run.surprises().filter(({ label }) => label >= from)).toEqual([])
    }

    await node.ask('invalidateblock', lost.hash)
    // Whatever is older than two weeks leaves the mempool with the next transaction or reorg.
    await node.ask('setmocktime', Math.floor(Date.now() / 1_000) + 15 * 24 * 3_600)
    await node.ask('generateblock', 'raw(51)', [])
    await node.ask('invalidateblock', (await node.rpc.best()).hash)
    expect(await node.ask('getmempoolinfo')).toMatchObject({ size: 0 })
    for (let left = 22; left > 0; left--) await run.round()
    await expectCalm()

    await node.ask('reconsiderblock', lost.hash)
    await node.ask('invalidateblock', await node.ask('getblockhash', lost.height))
    expect(await node.rpc.best()).toEqual(tip)
    for (let left = 22; left > 0; left--) await run.round()
    await expectCalm()
  })

  test('takes the drafts of the guide', async () => {
    const [, section = ''] = readFileSync('docs/guides/transactions.md', 'utf8').split('## Bitcoin')
    const run = await startRun(await startChain())
    await run.round(parse(findExample(section)?.text ?? ''))
    await run.finish()
    expect([1, 2, 3].map(label => run.ends.get(label)?.result)).toEqual(['succeeded', 'dropped', 'succeeded'])
  })

  test('says why a written draft is impossible, and spends no coin of a transfer', async () => {
    const node = await startChain()
    const [cursor] = await bitcoinWallet(node.rpc, [0]).cursors([0])
    const coin = cursor?.split(':').slice(0, 2).join(':') ?? ''
    const outputs = ['p2pkh']
    const cases: [Partial<Draft>, RegExp][] = [
      [{ content: { inputs: [{ coin }], outputs } }, /no output of an earlier draft/],
      [{ from: 1, content: { inputs: [{ coin: '{0.id}:0' }], outputs } }, /no output of an earlier draft/],
      [{ content: { inputs: [{ coin: '{99.unconfirmed_id}:0' }], outputs } }, /neither pending nor in a block/],
      [{ content: { replaces: '{0.id}', outputs } }, /does not wait for a block/],
      [{ content: { outputs: ['p2pkh', 'p2xyz'] } }, /outputs\[1\]/],
      [{ content: { outputs: [{ dataBytes: 10_000 }], feeRate: 1_000 } }, /cannot pay its fee/],
      [{ content: { inputs: [{ coin: '{0.id}:0' }, { coin: '{0.id}:1', sighash: 'single' }], outputs } }, /position/],
      [{ from: 32 }, /from 0 to 31/],
      [{ action: 'query' }, /action: query/],
    ]
    const first: Draft = { label: 0, type: 'payment', from: 0, content: { outputs: ['p2pk', 'p2wpkh'] } }
    const run = await startRun(node)
    await run.round([first, ...cases.map(([draft], index) => ({ ...first, ...draft, label: index + 1 }))])
    await run.finish()
    for (const [index, [, reason]] of cases.entries())
      expect(run.ends.get(index + 1)).toEqual({ result: 'impossible', reason: expect.stringMatching(reason) })
  })
})

describe.skipIf(!(await hasClient('btcd')))('btcd', { timeout: TIMEOUT_MS }, () => {
  test('gets witnesses from the moment at which it takes them, and its miner includes them', async () => {
    const node = await startBtcd()
    await node.rpc.begin()
    const run = await startRun(node)
    const leftOut = run.types.filter(({ whyLeftOut }) => whyLeftOut)
    expect(leftOut.map(({ name }) => name)).toEqual(witnessTypes)
    expect(leftOut.map(({ whyLeftOut }) => whyLeftOut)).toContain('SegWit is not active')
    await run.exercise(namesOf(run.types))
    expect(JSON.stringify(run.drafts)).not.toMatch(/p2w|p2tr/)

    while ((await node.rpc.best()).height < 297) await run.round()
    await run.exercise(run.types.map(({ name }) => name))
    await run.finish()
    expect(run.surprises()).toEqual([])
    await expectRightReadings(
      node,
      101,
      run.succeeded().map(({ label }) => run.ids.get(label)),
    )
  })
})
