// What the wallets of CometBFT and of the Cosmos SDK make of the answers of real nodes.
// @module-tag full
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import type { SentTransaction, TransactionOrder, Wallet } from '../../api/workload/wallet.ts'
import { CometbftCalls } from '../../clients/cometbft/calls.ts'
import { CALLS_PER_REQUEST } from '../../clients/cometbft/preset/cometbft.ts'
import { askCometbft } from '../../clients/cometbft/rpc.ts'
import { broadcast } from '../../clients/cometbft/transactions.ts'
import { keyValueWallet } from '../../clients/cometbft/wallet.ts'
import { transferSigner } from '../../clients/cosmos/transfer.ts'
import { openCosmosWallet } from '../../clients/cosmos/wallet.ts'
import { commandLine } from '../local/command-line.ts'
import { envOf, patiently } from './application.ts'
import { exampled, testnetYaml } from './cosmos.ts'
import { hasClient } from './testnet.ts'

async function oneValidator(chain: object, config: object = {}) {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const groups = [{ name: 'validator', role: 'validator', client: { files: { 'config/config.toml': config } } }]
  await cli.up(testnetYaml('net', { chain: { blockInterval: '500ms', ...chain }, groups }))
  const { endpoints, accounts } = await envOf(cli)
  const calls = new CometbftCalls({ url: endpoints.rpc! })
  await expect.poll(() => askCometbft(calls.target, 'block', { height: '2' }), patiently).toBeDefined()
  return { calls, accounts }
}

const send = async (wallet: Wallet, orders: TransactionOrder[], budget?: string) =>
  (await wallet.send({ run: 'r', orders, payloadBytes: 200, budget })) as SentTransaction[]

/** Waits until the transaction is in a block, and returns its execution. It needs no index. */
const executionOf = (wallet: Wallet, { target }: CometbftCalls, sent: { id?: string | undefined } | undefined) =>
  vi.waitFor(async () => {
    for (const { block_id, header } of (await askCometbft(target, 'blockchain')).block_metas) {
      const results = await wallet.results({ hash: block_id.hash, height: header.height })
      const found = results?.transactions.find(({ id }) => id === sent?.id)
      if (found) return { ...found, height: header.height }
    }
    throw new Error(`it is in no block: ${JSON.stringify(sent)}`)
  }, patiently)

describe.skipIf(!(await hasClient('cometbft')))('the wallet of CometBFT', () => {
  test.each(['kvstore', 'e2e'])('writes keys of %s with small batches, no index and no results', async proxy_app => {
    const { calls } = await oneValidator(
      { protocol: 'cometbft' },
      {
        proxy_app,
        rpc: { max_request_batch_size: 3 },
        mempool: { size: 5 },
        tx_index: { indexer: 'null' },
        storage: { discard_abci_responses: true },
      },
    )
    const wallet = keyValueWallet(calls, '', 'key')
    const sent = await send(
      wallet,
      Array.from({ length: 30 }, (_, serial) => ({ serial })),
    )
    expect(new Set(sent.map(({ outcome, isPoolFull }) => `${outcome} ${isPoolFull}`))).toEqual(
      new Set(['ok undefined', 'failed true']),
    )
    const { id, changes } = await executionOf(wallet, calls, sent[0])
    expect(changes).toEqual([{ key: 'key-0', set: expect.stringMatching(/^r-0\.+#/) }])
    expect((await executionOf(wallet, calls, sent[2])).changes).toMatchObject([{ key: 'key-lasting-2' }])
    const ask = () =>
      wallet.query([
        { kind: 'read', key: 'key-0' },
        { kind: 'lookup', id },
        { kind: 'read', key: 'key-31' },
      ])
    await expect
      .poll(ask, patiently)
      .toMatchObject([{ value: Object(changes![0]).set }, { outcome: 'unknown' }, { value: null }])
    // The same bytes are in the cache.
    await expect.poll(() => send(wallet, [{ serial: 0 }]), patiently).toMatchObject([{ id, outcome: 'unknown' }])
  })

  test('reads no keys of an application that accepts the writes and ignores them', async () => {
    const { calls } = await oneValidator({ protocol: 'cometbft' }, { proxy_app: 'noop' })
    const wallet = keyValueWallet(calls, '', 'key')
    expect(await wallet.terms()).toMatchObject({ keys: [], queries: ['lookup'] })
    expect(await wallet.query([{ kind: 'read', key: 'key-0' }])).toMatchObject([{ outcome: 'unknown' }])
    // The preset allows large batches, and large transactions do not make them shrink.
    calls.batch = CALLS_PER_REQUEST
    const orders = Array.from({ length: CALLS_PER_REQUEST }, (_, serial) => ({ serial }))
    for (const payloadBytes of [0, 8_192])
      expect(await wallet.send({ run: 'r', orders, payloadBytes })).toMatchObject(orders.map(() => ({ outcome: 'ok' })))
    expect(calls.batch).toBe(CALLS_PER_REQUEST)
  })
})

test.skipIf(!(await exampled()))('the wallet of a Cosmos chain accounts for transfers, fees and failures', async () => {
  const { calls, accounts } = await oneValidator({ cosmos: { gasPrice: '0.5stake' } })
  expect((await keyValueWallet(calls, '', 'key').prepare!({})).reason).toContain('`key=value` is no transaction')
  const facts = { chainId: 'net', denoms: ['stake'] } as const
  const wallet = await openCosmosWallet({ calls, genesisHash: '', facts, accounts: accounts.slice(0, 2) })
  const [from, to] = (await wallet.terms()).keys as [string, string]
  const cursor = (await wallet.cursors([0]))[0]!
  const orders = (...serials: number[]) => serials.map(serial => ({ serial, account: 0, cursor }))

  // Only the refusal names the fee. Then the second is in conflict with the first, and the third is too expensive.
  expect(await send(wallet, orders(0))).toMatchObject([{ outcome: 'failed' }])
  const sent = await send(wallet, orders(6, 7, 8), '250000')
  const spends = `${from}/0`
  expect(sent).toMatchObject([{ outcome: 'ok', spends }, { outcome: 'failed', spends }, { kind: 'unsent' }])
  const { id, height, ...paid } = await executionOf(wallet, calls, sent[0])
  expect(paid).toMatchObject({
    spends,
    changes: [
      { key: from, add: '-100007' },
      { key: to, add: '7' },
      { key: `sequence ${from}`, set: '1' },
    ],
  })
  await expect.poll(() => wallet.cursors([0]), patiently).toEqual([sent[0]!.next])

  const overdraft = await (await transferSigner(accounts[0]!))!({
    chainId: 'net',
    accountNumber: BigInt(cursor.split('/')[0]!),
    sequence: 1n,
    message: { fromAddress: from, toAddress: to, amount: [{ denom: 'stake', amount: String(10n ** 20n) }] },
    fee: { denom: 'stake', amount: '100000' },
    memo: '',
  })
  const failed = await executionOf(wallet, calls, (await broadcast(calls, [overdraft]))[0])
  const sequence = { kind: 'read', key: `sequence ${from}` } as const
  const changes = [
    { key: from, add: '-100000' },
    { key: sequence.key, set: '2' },
  ]
  expect(failed).toMatchObject({ failure: 'code 5', spends: `${from}/1`, changes })
  await expect
    .poll(() => wallet.query([sequence, { ...sequence, height }]), patiently)
    .toMatchObject([{ value: '2' }, { value: '1' }])

  const lookups = [id, failed.id, sent[1]!.id!].map(id => ({ kind: 'lookup' as const, id }))
  const reads = [height, undefined, 1e6].map(height => ({ kind: 'read' as const, key: from, height }))
  await expect
    .poll(() => wallet.query([...lookups, ...reads]), patiently)
    .toMatchObject([
      { found: 'block', height, succeeded: true },
      { found: 'block', succeeded: false },
      { found: 'nowhere' },
      { value: String(1e15 - 100_007), height },
      { value: String(1e15 - 200_007) },
      { outcome: 'unknown' },
    ])
})
