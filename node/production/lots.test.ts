import { expect, test } from 'vitest'
import { hashKey, signTransaction } from '../../test/fixtures/node/chain.ts'
import { Pool } from '../chain/pool.ts'
import { lotsOf } from './lots.ts'

test('each producer takes senders in its own order, higher fees earlier, nonces always in sequence', () => {
  const domain = new Uint8Array(32)
  const pool = new Pool(domain)
  const view = () => ({ balance: 1_000, nonce: 0 })
  const senders = Array.from({ length: 40 }, (_, index) => hashKey(`sender-${index}`))
  for (const [index, sender] of senders.entries())
    for (const nonce of [0, 1]) pool.add(signTransaction(sender, domain, { nonce, fee: index < 20 ? 1 : 9 }), view)

  const select = (producer: number) => {
    const lots = lotsOf(new Uint8Array(32).fill(producer), 'ab'.repeat(32))
    return [...pool.select(view, 1_000_000, lots)].map(({ message }) => message)
  }
  const one = select(1)
  const other = select(2)
  expect(one).toHaveLength(80)
  expect(select(1)).toEqual(one)
  expect(one).not.toEqual(other)
  for (const { publicKey } of senders) {
    expect(one.filter(({ sender }) => sender === publicKey).map(({ nonce }) => nonce)).toEqual([0, 1])
  }
  const first = [...one.slice(0, 20), ...other.slice(0, 20)]
  expect(first.filter(({ fee }) => fee === 9).length).toBeGreaterThan(first.length / 2)
  expect(first.some(({ fee }) => fee === 1)).toBe(true)
})
