// The generator of transactions on a real node of the example chain.
// @module-tag full
import { beforeAll, describe, expect, test } from 'vitest'
import type { Draft } from '../../api/workload/generator.ts'
import { askCometbft } from '../../clients/cometbft/rpc.ts'
import { exampled } from './cosmos.ts'
import { type CosmosNode, drivenGenerator, startCosmosNode } from './cosmos-node.ts'

const program = await exampled()
const SEND = 'cosmos.bank.v1beta1.MsgSend'
const ROUNDS = { interval: 300, timeout: 600_000 }

describe.skipIf(!program)('the generator of a Cosmos SDK chain', { timeout: 900_000 }, () => {
  let node: CosmosNode
  beforeAll(async () => {
    node = await startCosmosNode(program ?? '')
    return node.stop
  }, 300_000)

  test('makes four fifths of the messages succeed, and changes no power and no balance of the workload', async () => {
    const { types, generate, succeeded, log, wallet } = await drivenGenerator(node)
    const reasons = new Map(types.map(({ name, whyLeftOut }) => [name, whyLeftOut]))
    expect(reasons.get('cosmos.staking.v1beta1.MsgUpdateParams')).toBe('only governance may send it')
    expect(reasons.get('cosmos.upgrade.v1beta1.MsgSoftwareUpgrade')).toBe('it stops or remakes the chain')
    // The program has the descriptors of this module, and does not use it.
    expect(reasons.has('cosmos.authz.v1beta1.MsgExec')).toBe(false)
    const followed = (await wallet.terms()).keys.map(key => ({ kind: 'read' as const, key }))
    const values = async () => (await wallet.query(followed)).map(result => 'value' in result && result.value)
    const before = await values()

    const share = () => succeeded().size / types.filter(({ whyLeftOut }) => !whyLeftOut).length
    await expect.poll(() => generate(5).then(share), ROUNDS).toBeGreaterThanOrEqual(0.8)

    expect(await values()).toEqual(before)
    expect((await askCometbft(node.calls.target, 'validators')).validators).toMatchObject([{ voting_power: 1n }])
    const answered = [...log.values()].filter(({ step }) => step?.kind === 'asked' && !step.failure)
    expect(new Set(answered.map(({ draft }) => draft.action))).toEqual(new Set(['query', 'simulate']))
  })

  test('sends a written list, and refuses what would harm the run', async () => {
    // The second generator finds its accounts funded, so no refusal has told it the fee yet.
    await drivenGenerator(node)
    const { advance, log } = await drivenGenerator(node)
    const draft = (label: number, type: string, fields: object): Draft => ({
      label,
      type,
      from: 0,
      content: { messages: [{ '@type': `cosmos.${type}`, ...fields }] },
    })
    const coin = (amount: number) => ({ denom: 'stake', amount })
    const own = '{account.0}'
    const proposal = { proposer: own, title: 'a', summary: 'b', metadata: 'c', initial_deposit: [coin(1e6)] }
    await advance([draft(0, 'gov.v1.MsgSubmitProposal', proposal)])
    await advance([
      draft(1, 'gov.v1.MsgSubmitProposal', proposal),
      draft(2, 'gov.v1.MsgDeposit', { proposal_id: '{1.proposal_id}', depositor: own, amount: [coin(1e6)] }),
      draft(3, 'gov.v1.MsgVote', { proposal_id: 1e9, voter: own, option: 'VOTE_OPTION_NO' }),
      draft(4, 'gov.v1.MsgVote', { proposal: 1 }),
      draft(5, 'bank.v1beta1.MsgSend', { from_address: own, to_address: node.accounts[1]?.address, amount: [coin(1)] }),
      draft(6, 'staking.v1beta1.MsgDelegate', {
        delegator_address: own,
        validator_address: '{validator.0}',
        amount: coin(1e6),
      }),
    ])
    const results = () => [...log.values()].map(({ step, outcome }) => outcome ?? step)
    await expect
      .poll(() => advance().then(results), ROUNDS)
      .toMatchObject([
        { result: 'refused', reason: expect.stringContaining('insufficient fee') },
        { result: 'succeeded' },
        { result: 'succeeded' },
        { result: 'failed', reason: expect.stringContaining('inactive proposal') },
        { kind: 'impossible', reason: expect.stringContaining('has no field proposal: write one of proposal_id') },
        { kind: 'impossible', reason: expect.stringContaining('whose balance the workload follows') },
        { kind: 'impossible', reason: expect.stringContaining('voting power') },
      ])
  })

  const payment = (label: number): Draft => {
    const amount = [{ denom: 'stake', amount: 1 }]
    const message = { '@type': SEND, from_address: '{account.1}', to_address: '{account.2}', amount }
    return { label, type: SEND, from: 1, content: { messages: [message] } }
  }

  /** Returns a generator that knows the fee, because a refusal has named it. */
  async function payingGenerator() {
    const driven = await drivenGenerator(node)
    await driven.advance([payment(0)])
    await expect.poll(() => driven.advance().then(() => driven.log.get(0)?.outcome), ROUNDS).toBeDefined()
    return driven
  }

  test('signs the drafts of one account at once, unless a node would refuse one of them', async () => {
    const { advance, log } = await payingGenerator()
    await advance([payment(1), payment(2), { ...payment(3), content: { ...payment(3).content, gas: 1 } }, payment(4)])
    const entries = () => [1, 2, 3, 4].map(label => log.get(label))
    expect(entries().map(each => each?.step?.kind)).toEqual(['signed', 'signed', 'signed', 'waiting'])
    await expect
      .poll(() => advance().then(() => entries().map(each => each?.outcome?.result)), ROUNDS)
      .toEqual(['succeeded', 'succeeded', 'refused', 'succeeded'])
  })

  test('uses the sequence of a lost transaction again as soon as a refusal shows the loss', async () => {
    const { advance, log, generator } = await payingGenerator()
    await generator.carryOut([payment(1)])
    const dropped: unknown[] = []
    const payAgain = async () => {
      dropped.push(...(await advance([payment(log.size + 1)])).filter(({ result }) => result === 'dropped'))
      return [...log.values()].slice(1).map(({ outcome }) => outcome?.result)
    }
    await expect.poll(payAgain, ROUNDS).toContain('succeeded')
    expect(dropped).toEqual([{ label: 1, result: 'dropped', reason: 'its node has lost it' }])
  })

  test('names a pattern that matches nothing', async () => {
    await expect(drivenGenerator(node, { values: { 'MsgSend.amount.denum': ['stake'] } })).rejects.toThrow(
      'matches no field of this chain: did you mean `MsgSend.amount.denom`?',
    )
  })

  test('takes a message of governance through a proposal that the operator votes for', async () => {
    const wanted = 'cosmos.distribution.v1beta1.MsgUpdateParams'
    const { types } = await drivenGenerator(node)
    const exclude = types.map(({ name }) => name).filter(name => name !== wanted)
    const { generate, succeeded } = await drivenGenerator(node, { governance: true, exclude })
    await expect.poll(() => generate(1).then(succeeded), ROUNDS).toContain(wanted)
  })
})
