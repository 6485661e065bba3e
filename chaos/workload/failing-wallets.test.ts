import { expect, test } from 'vitest'
import type { Wallet } from '../../api/workload/wallet.ts'
import { FailingWallets } from './failing-wallets.ts'

test('a wallet counts as failing from its first error until the same call succeeds', async () => {
  let now = 0
  const failing = new FailingWallets(() => ++now)
  const wallet: Pick<Wallet, 'terms' | 'cursors'> = {
    terms: async () => ({ accounts: 1, keys: [], queries: [], batch: 1 }),
    cursors: async ([account]) => (account === 0 ? ['0'] : Promise.reject(new Error('no nonce'))),
  }
  const { terms, cursors } = failing.watch('a', wallet)
  await expect(cursors([1])).rejects.toThrow('no nonce')
  await expect(cursors([1])).rejects.toThrow('no nonce')
  await terms()
  expect(failing.all).toEqual([{ node: 'a', from: 1, to: 2, reason: 'no nonce' }])
  await cursors([0])
  expect(failing.all).toEqual([])
})
