import { expect, test } from 'vitest'
import { CoinAccount, type LockedCoin, PAYMENT_PATIENCE_BLOCKS, type Payment } from './account.ts'

const coinOf = (id: string): LockedCoin => ({ id, output: 0, value: 1_000, script: 'p2pkh' })

function fundedAccount() {
  const account = new CoinAccount()
  account.fund(coinOf('start'))
  const pay = (id: string, parent: string): Payment => {
    const payment = { id, spent: [coinOf(parent)], made: [coinOf(id)], waitsSince: 100 }
    account.add(payment)
    return payment
  }
  return { account, pay, coins: () => account.unspentCoins().map(({ id }) => id) }
}

test('coins vanish with a reorg, and come back with the next', () => {
  const { account, pay, coins } = fundedAccount()
  pay('first', 'start')
  pay('second', 'first')
  account.noteBlock(101, new Set(['first']))
  account.noteBlock(150, new Set(['second']))
  expect(coins()).toEqual(['second'])
  account.revertTo(149)
  expect(coins()).toEqual(['first'])
  expect(account.hasPendingAt(149 + PAYMENT_PATIENCE_BLOCKS)).toBe(true)
  expect(account.hasPendingAt(150 + PAYMENT_PATIENCE_BLOCKS)).toBe(false)
  account.noteBlock(200, new Set(['second']))
  expect(coins()).toEqual(['second'])
})

test('the payment in the block replaces its rival and the children of that, on each branch', () => {
  const { account, pay, coins } = fundedAccount()
  const payments = [pay('original', 'start'), pay('child', 'original'), pay('rival', 'start')]
  const states = () => payments.map(payment => account.statesAt(101).get(payment))
  account.noteBlock(101, new Set(['rival']))
  expect(states()).toEqual(['replaced', 'replaced', 'confirmed'])
  account.revertTo(100)
  account.noteBlock(101, new Set(['original']))
  expect(states()).toEqual(['confirmed', 'pending', 'replaced'])
  expect(coins()).toEqual(['original'])
})

test('gives up a coin from which three payments have come to nothing', () => {
  const { pay, coins } = fundedAccount()
  pay('first', 'start')
  pay('second', 'start')
  expect(coins()).toEqual(['start'])
  pay('third', 'start')
  expect(coins()).toEqual([])
})

test('forgets old payments without bringing their coins back', () => {
  const { account, pay, coins } = fundedAccount()
  for (let serial = 1; serial <= 300; serial++) {
    pay(`${serial}`, serial === 1 ? 'start' : `${serial - 1}`)
    account.noteBlock(100 + serial, new Set([`${serial}`]))
    expect(coins()).toEqual([`${serial}`])
  }
  expect(account.findPayment('1')).toBeUndefined()
})
