// The wallet of the Bitcoin API with one real node, which has no index and mines on request.
// @module-tag full
import { expect, test } from 'vitest'
import type { SentTransaction } from '../../api/workload/wallet.ts'
import { bitcoinWallet } from '../../clients/bitcoin/wallet.ts'
import { startBitcoind } from './bitcoin-node.ts'
import { hasClient } from './testnet.ts'

const withNode = test.skipIf(!(await hasClient('bitcoind')))

withNode('follows its coins through conflicts, a restart and a reorg that drops a long chain', async () => {
  const { rpc, ask } = await startBitcoind()
  await rpc.begin()
  const mine = (count: number) => ask('generatetodescriptor', count, 'raw(6a)').then(() => rpc.best())
  const wallet = bitcoinWallet(rpc, [0, 1])
  const send = async (run: string, cursor: string, length: number) => {
    const orders = Array.from({ length }, (_, serial) => ({ serial, account: 0, ...(serial === 0 && { cursor }) }))
    return (await wallet.send({ run, orders, payloadBytes: 0 })) as SentTransaction[]
  }
  expect((await wallet.terms()).queries).toEqual(['read'])
  const [first, unused] = (await wallet.cursors([0, 1])) as [string, string]
  const chain = await send('a', first, 27)
  expect(chain.slice(24)).toMatchObject([{ outcome: 'ok' }, { outcome: 'failed' }, { kind: 'unsent' }])
  expect(await send('rival', first, 1)).toMatchObject([{ outcome: 'failed', spends: chain[0]!.spends }])
  const { id, next } = chain[24]!
  const read = () => wallet.query([chain[0]!.spends!, `${id}:0`].map(key => ({ kind: 'read', key })))
  expect(await read()).toMatchObject([{ value: '600000' }, { value: null }])

  const block = await mine(1)
  expect(chain.slice(0, 25)).toMatchObject((await wallet.results(block))!.transactions)
  expect(await read()).toMatchObject([{ value: null }, { value: '596250' }])
  // The node cannot tell this executed payment from the loser of a conflict.
  expect(await send('a', first, 1)).toMatchObject([{ outcome: 'unknown' }])
  expect(await wallet.query([{ kind: 'lookup', id: id! }])).toMatchObject([{ outcome: 'unknown' }])
  const later = await send('b', next!, 5)
  const tip = await mine(5)
  for (const each of [wallet, bitcoinWallet(rpc, [0, 1])])
    expect(await each.cursors([0, 1])).toEqual([later[4]!.next, unused])

  // `invalidateblock` alone returns the transactions block by block, unlike a reorg.
  await ask('invalidateblock', block.hash)
  expect(await wallet.cursors([0])).toEqual([first])
  for (let made = 0; made < 6; made++) await ask('generateblock', 'raw(51)', [])
  const rival = await rpc.best()
  await ask('reconsiderblock', block.hash)
  for (const { hash } of [tip, rival]) await ask('preciousblock', hash)
  // Five are lost, which is why this API has `reorg` in `losesTransactionsOn`.
  expect(await ask('getmempoolinfo')).toMatchObject({ size: 25 })
})

withNode("sends from the node's own wallet once that has coins, but never within a budget", async () => {
  const { rpc, ask } = await startBitcoind()
  const wallet = bitcoinWallet(rpc, undefined)
  expect((await wallet.terms()).whyNoSending).toContain("fund the node's wallet")
  await ask('createwallet', 'own')
  const address = await ask('getnewaddress')
  for (let made = 0; made < 101; made++) await ask('generatetoaddress', 1, address)
  expect((await wallet.terms()).whyNoSending).toBeUndefined()
  const request = { run: 'a', orders: [{ serial: 0 }], payloadBytes: 0 }
  expect(await wallet.send(request)).toMatchObject([{ outcome: 'ok' }])
  expect(await wallet.send({ ...request, budget: '1' })).toMatchObject([{ kind: 'unsent' }])
  await ask('generatetoaddress', 1, address)
  const { claimed, computed } = (await wallet.results(await rpc.best()))!.commitments!
  expect(computed).toEqual({ merkleroot: claimed.merkleroot })
})
