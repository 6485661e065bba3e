// Fixed sequences of messages for the standard modules, which random fields would seldom find. Later random messages
// use the objects that they leave like any others. Pure.
import type { Chance } from '../../../foundation/math/chance.ts'
import type { ProtoCodec, Typed } from './codec.ts'
import { anyAccount, type ChainOverview, randomBytes } from './inventions.ts'

export interface ScriptStep {
  readonly messages: readonly Typed[]
  /** This account signs the step. The default is the account of the script. */
  readonly from?: number
  readonly feeGranter?: string
  /**
   * The step is sent at most this often until it succeeds. A step that waits for a time needs more than the default.
   */
  readonly tries?: number
}

/**
 * A script yields one transaction after another. Each `yield` returns the transaction's label once it has succeeded or
 * was given up.
 */
export type MessageScript = Generator<ScriptStep, void, number>

export interface ScriptParts {
  readonly chance: Chance
  readonly view: ChainOverview
  readonly codec: ProtoCodec
  readonly account: number
  /** Returns what a draft of the script has shown. */
  readonly shownBy: (label: number, name: string) => string
}

/** Returns a step with a single message. */
export const step = (type: string, fields: Omit<Typed, '@type'>): ScriptStep => ({
  messages: [{ '@type': type, ...fields }],
})

/**
 * Creates a validator without a node, and gets it jailed by moving its own stake below its minimum. It then stakes
 * again, is unjailed, earns a commission and changes its key.
 */
export function* validatorLife({ chance, view: { denom }, account }: ScriptParts): MessageScript {
  const delegator_address = `{account.${account}}`
  const validator_address = `{operator.${account}}`
  const delegation = (amount: string) => ({ delegator_address, validator_address, amount: { denom, amount } })
  const newKey = () => ({ '@type': 'cosmos.crypto.ed25519.PubKey', key: `0x${randomBytes(chance, 32).toHex()}` })
  yield step('cosmos.staking.v1beta1.MsgCreateValidator', {
    description: { moniker: `generated ${account}` },
    commission: { rate: '0.5', max_rate: '1', max_change_rate: '0.1' },
    min_self_delegation: '50',
    delegator_address,
    validator_address,
    pubkey: newKey(),
    value: { denom, amount: '100' },
  })
  const unbonding = yield step('cosmos.staking.v1beta1.MsgUndelegate', delegation('10'))
  yield step('cosmos.staking.v1beta1.MsgCancelUnbondingDelegation', {
    ...delegation('10'),
    creation_height: `{${unbonding}.height}`,
  })
  yield step('cosmos.staking.v1beta1.MsgBeginRedelegate', {
    delegator_address,
    validator_src_address: validator_address,
    validator_dst_address: '{validator.0}',
    amount: { denom, amount: '60' },
  })
  yield step('cosmos.staking.v1beta1.MsgDelegate', delegation('60'))
  yield step('cosmos.slashing.v1beta1.MsgUnjail', { validator_addr: validator_address })
  yield step('cosmos.distribution.v1beta1.MsgDepositValidatorRewardsPool', {
    depositor: delegator_address,
    validator_address,
    amount: [{ denom, amount: '1000' }],
  })
  yield step('cosmos.distribution.v1beta1.MsgWithdrawValidatorCommission', { validator_address })
  yield step('cosmos.staking.v1beta1.MsgRotateConsPubKey', { validator_address, new_pubkey: newKey() })
}

/** Pays several outputs, submits a proposal with a deposit that starts the voting period, and votes on it. */
export function* accountLife({ chance, view: { denom, holdings }, account }: ScriptParts): MessageScript {
  const part = (holder: number, amount: string) => ({ address: `{account.${holder}}`, coins: [{ denom, amount }] })
  const outputs = [part(anyAccount(chance), '1'), part(anyAccount(chance), '2')]
  yield step('cosmos.bank.v1beta1.MsgMultiSend', { inputs: [part(account, '3')], outputs })
  const voter = `{account.${account}}`
  const held = BigInt(holdings[account]?.find(coin => coin.denom === denom)?.amount ?? 0)
  const texts = { title: 'Generated', summary: 'Generated', metadata: 'Generated' }
  const initial_deposit = [{ denom, amount: String(held / 10n) }]
  const proposal = yield step('cosmos.gov.v1.MsgSubmitProposal', { ...texts, initial_deposit, proposer: voter })
  const ballot = { proposal_id: `{${proposal}.proposal_id}`, voter }
  const option = 'VOTE_OPTION_NO'
  const votes = ['v1', 'v1beta1'].flatMap(version => [
    { '@type': `cosmos.gov.${version}.MsgVote`, ...ballot, option },
    { '@type': `cosmos.gov.${version}.MsgVoteWeighted`, ...ballot, options: [{ option, weight: '1' }] },
  ])
  yield { messages: votes }
}

/** Lets the grantee send a message for the granter, through the authz module. */
export function* throughGrant(message: Typed, granter: number, grantee: number): MessageScript {
  const parties = { granter: `{account.${granter}}`, grantee: `{account.${grantee}}` }
  const authorization = { '@type': 'cosmos.authz.v1beta1.GenericAuthorization', msg: `/${message['@type']}` }
  yield step('cosmos.authz.v1beta1.MsgGrant', { ...parties, grant: { authorization, expiration: '{now+60s}' } })
  yield {
    ...step('cosmos.authz.v1beta1.MsgExec', { grantee: parties.grantee, msgs: [message] }),
    from: grantee,
    tries: 1,
  }
}

/**
 * Lets another account pay the fee of a message. The allowance expires soon, because a pair of accounts can have only
 * one.
 */
export function* withFeeGrant(message: Typed, sender: number, payer: number): MessageScript {
  const granter = `{account.${payer}}`
  const allowance = { '@type': 'cosmos.feegrant.v1beta1.BasicAllowance', expiration: '{now+20s}' }
  const grant = step('cosmos.feegrant.v1beta1.MsgGrantAllowance', {
    granter,
    grantee: `{account.${sender}}`,
    allowance,
  })
  yield { ...grant, from: payer, tries: 1 }
  yield { messages: [message], feeGranter: granter, tries: 1 }
}
