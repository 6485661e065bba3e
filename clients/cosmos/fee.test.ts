import { expect, test } from 'vitest'
import { feeAtPrice, requiredFee, withFeeAdvice } from './fee.ts'

test.each<[string, string | undefined]>([
  ['insufficient fees; got: 1stake required: 500uatom,20stake: insufficient fee', '20stake'],
  ['insufficient fees; got:  required: 500uatom: insufficient fee', '500uatom'],
  // The next three are from cosmos/evm v0.7. The first names the price of one unit of gas.
  [
    'gas prices too low, got: 0.000000000000000000stake required: 23780746.566576478192446014stake. Please retry: insufficient fee',
    '9512298626631stake',
  ],
  ['The minimum global fee for this tx is: 400stake: insufficient fee', '400stake'],
  ['provided fee < minimum global fee (1stake < 400stake). Please increase the gas price.', '400stake'],
  ['signatures required: 2keys', undefined],
])('after "%s" it pays %s', (reason, fee) => {
  const coin = requiredFee(`the application answered code 13: ${reason}`, ['stake'])
  expect(coin && coin.amount + coin.denom).toBe(fee)
})

test('the sum that is required for more gas is scaled to that of a transfer', () => {
  const reason = 'insufficient fees; got:  required: 20001stake: insufficient fee'
  expect(requiredFee(reason, ['stake'], 2_000_000)).toEqual({ amount: '2001', denom: 'stake' })
})

test('a fee is exact for a price with more digits than a double keeps', () => {
  expect(feeAtPrice('1000000000.000000000000000001aevm')).toEqual({ amount: '200000000000001', denom: 'aevm' })
  expect(feeAtPrice('')).toBeUndefined()
})

test.each([
  ['expected only native token aevm for fee, but got 1stake', true],
  ['spendable balance 0ufee is smaller than 5000ufee: insufficient funds', true],
  ['mempool is full', false],
])('the refusal "%s" names `gasPrice`: %s', (reason, isNamed) => {
  expect(withFeeAdvice(reason).includes('cosmos.gasPrice')).toBe(isNamed)
})
