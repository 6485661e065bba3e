import { expect, test } from 'vitest'
import { stakeLimits, whyUnsafeStake, withSmallStake } from './stake.ts'

const staking = (type: string, amount: string, validator_address = 'a') => ({
  '@type': `cosmos.staking.v1beta1.${type}`,
  validator_address,
  amount: { denom: 'stake', amount },
})
const nested = (message: ReturnType<typeof staking>) => ({ '@type': 'cosmos.authz.v1beta1.MsgExec', msgs: [message] })
const limits = stakeLimits(
  [
    { address: 'a', tokens: 1_000_300n, own: 300n },
    // Its operator has since set its tokens to a round number, which includes those of the generator.
    { address: 'b', tokens: 2_000_000n, own: 300n },
    { address: 'c', tokens: 2_970_000n, own: 0n },
  ],
  600n,
)

test.each([
  ['a small delegation', staking('MsgDelegate', '500'), true],
  ['a large delegation', staking('MsgDelegate', '501'), false],
  ['a large delegation through authz', nested(staking('MsgDelegate', '501')), false],
  ['a large undelegation', staking('MsgUndelegate', '9000'), true],
  ['an undelegation that would lower a power', staking('MsgUndelegate', '1', 'b'), false],
  ['a delegation that could add up to a higher power', staking('MsgDelegate', '1', 'c'), false],
  ['a deposit that a module may delegate', { '@type': 'team.MsgLock', to: [{ validator: 'a', amount: '501' }] }, false],
  ['a reward', { ...staking('', '9000'), '@type': 'cosmos.distribution.v1beta1.MsgDepositValidatorRewardsPool' }, true],
  ['a stake in a pool without validators', { '@type': 'team.MsgStake', amount: '9000000' }, true],
])('judges %s', (_, message, isSafe) => {
  expect(whyUnsafeStake([message], limits) === undefined).toBe(isSafe)
})

test('allows only undelegations once a twentieth of a unit of power is staked', () => {
  const full = stakeLimits([], 50_000n)
  expect(whyUnsafeStake([staking('MsgDelegate', '1')], full)).toContain('voting power')
  expect(whyUnsafeStake([staking('MsgUndelegate', '1')], full)).toBeUndefined()
})

test('lowers only the amounts that would be staked', () => {
  const kept = [staking('MsgUndelegate', '9000'), staking('MsgDelegate', '7')]
  expect(withSmallStake([nested(staking('MsgDelegate', '9000')), ...kept], 500n)).toEqual([
    nested(staking('MsgDelegate', '500')),
    ...kept,
  ])
})
