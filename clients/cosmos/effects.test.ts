import { MsgSend } from 'cosmjs-types/cosmos/bank/v1beta1/tx'
import { Tx } from 'cosmjs-types/cosmos/tx/v1beta1/tx'
import { expect, test } from 'vitest'
import { cosmosEffects } from './effects.ts'

const value = MsgSend.encode({ fromAddress: 'a', toAddress: 'b', amount: [{ denom: 'coin', amount: '5' }] }).finish()
const transfer = Tx.encode(Tx.fromPartial({ body: { messages: [{ typeUrl: MsgSend.typeUrl, value }] } })).finish()
const followed = { addresses: new Set(['a', 'b']), denom: 'coin' }

const event = (type: string, fields: object) => ({
  type,
  attributes: Object.entries(fields).map(([key, value]) => ({ key, value })),
})
const paid = (from: string, to: string, amount: string) => [
  event('coin_spent', { spender: from, amount }),
  event('coin_received', { receiver: to, amount }),
  event('transfer', { sender: from, recipient: to, amount }),
]
const fee = [...paid('a', 'fees', '9bitcoin,100coin'), event('tx', { acc_seq: 'a/3' })]

test.each([
  ['takes the amount that was signed, whatever was paid', transfer, [...fee, ...paid('a', 'b', '6coin')], 'a -105,b 5'],
  [
    'counts a refund of the fee',
    transfer,
    [...fee, ...paid('a', 'b', '5coin'), ...paid('fees', 'a', '40coin')],
    'a -65,b 5',
  ],
  ['follows the events of any other transaction', Buffer.from('other'), paid('c', 'b', '8coin'), 'b 8'],
])('%s', (_, bytes, events, expected) => {
  const { changes } = cosmosEffects(bytes, { code: 0, events }, followed)
  expect(changes.flatMap(change => ('add' in change ? `${change.key} ${change.add}` : [])).join()).toBe(expected)
})

const unordered = Tx.encode(Tx.fromPartial({ body: { unordered: true } })).finish()
const next = { key: 'sequence a', set: '4' }
const unknown = (address: string) => ({ key: `sequence ${address}`, isUnknown: true })

test.each([
  ['a transfer', transfer, 0, [...fee, ...paid('a', 'b', '5coin')], [next]],
  ['one that fails after its fee', transfer, 5, fee, [next]],
  [
    'one with a second signer',
    transfer,
    0,
    [...fee, event('tx', { acc_seq: 'b/0' })],
    [next, { key: 'sequence b', set: '1' }],
  ],
  ['an unordered one', unordered, 0, fee, [unknown('a')]],
  ['one that was signed in another way', Buffer.from('other'), 0, paid('b', 'c', '1coin'), [unknown('b')]],
  ['a payment of somebody else', Buffer.from('other'), 0, paid('c', 'b', '1coin'), []],
])('the sequences after %s', (_, bytes, code, events, expected) => {
  const { changes } = cosmosEffects(bytes, { code, events }, followed)
  expect(changes.filter(change => !('add' in change))).toEqual(expected)
})

test('a transaction that fails before its fee uses no sequence', () => {
  expect(cosmosEffects(transfer, { code: 32, events: [] }, followed)).toEqual({ changes: [] })
})

test.each([
  ['a tax', [...paid('a', 'b', '4coin'), ...paid('a', 'c', '1coin')], '4'],
  ['another recipient', paid('a', 'c', '5coin'), '0'],
])('shows that the recipient got less than the signed amount, for %s', (_, events, add) => {
  const { changes } = cosmosEffects(transfer, { code: 0, events: [...fee, ...events] }, followed)
  expect(changes).toEqual(
    expect.arrayContaining([
      { key: 'a', add: '-105' },
      { key: 'b', add },
    ]),
  )
})

test.each([
  ['the signed amount', paid('a', 'b', '5coin'), '105', undefined],
  ['another amount', paid('a', 'b', '6coin'), '106', 'its events add 6 to b instead of the signed 5'],
  ['another recipient', paid('a', 'c', '5coin'), '105', undefined],
])('tells what the sender paid, and whether the events contradict a transfer, for %s', (_, events, cost, expected) => {
  const effects = cosmosEffects(transfer, { code: 0, events: [...fee, ...events] }, followed)
  expect([effects.fee, effects.contradiction]).toEqual([cost, expected])
})

test.each([
  ['sdk', true],
  ['bank', undefined],
])('the code 11 of %s means a lack of gas: %s', (codespace, expected) => {
  expect(cosmosEffects(transfer, { code: 11, codespace, events: fee }, followed).isOutOfGas).toBe(expected)
})
