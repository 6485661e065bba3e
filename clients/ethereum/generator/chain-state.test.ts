import { expect, test } from 'vitest'
import { type ChainState, firstPricesOf, pricesAt, whyCrowded } from './chain-state.ts'

const stateWith = (fields: Partial<ChainState>) =>
  ({ blockGas: 1_000, gasUsed: 0, baseFee: 0n, blobFee: 0n, ...fields }) as ChainState

test.each([
  ['a base fee', { price: 1_610n, tip: 10n }, 110n, 100n, { most: 210n, tip: 10n }],
  ['a lowest price above the base fee', { price: 500n, tip: 0n }, 500n, 1n, { most: 501n, tip: 499n }],
  ['no base fee', { price: 70n }, 70n, 0n, { most: 70n }],
  ['free gas', { price: 0n }, 0n, 0n, { most: 0n, tip: 0n }],
])('offers enough on a chain with %s', (_, offer, suggested, baseFee, prices) => {
  const state = stateWith({ baseFee })
  const first = firstPricesOf({ ...offer, chainId: 1n, hasSoared: false }, suggested, state)
  expect(pricesAt(state, first)).toMatchObject(prices)
})

test.each([
  [{ gasUsed: 500, baseFee: 155n }, undefined],
  [{ gasUsed: 501 }, 'the newest block is more than half full'],
  // A transfer from before the rise offers at least 210.
  [{ baseFee: 156n }, 'the base fee has risen'],
])('yields to the transfers in state %#', (fields, reason) => {
  expect(whyCrowded(stateWith(fields), { baseFee: 100n, tip: 10n })).toBe(reason)
})
