import { expect, test } from 'vitest'
import { packetSteps } from './events.ts'
import { transfersIn } from './routes.ts'

const event = (type: string, fields: object) => ({
  type,
  attributes: Object.entries(fields).map(([key, value]) => ({ key, value })),
})
const paid = (receiver: string, amount: string) => event('coin_received', { receiver, amount })

/** Returns the events of one message about a packet. */
function message(type: string, sequence: number, payments: object[] = [], sender = 'ann') {
  const data = Buffer.from(JSON.stringify({ sender, receiver: 'bob', amount: '5', denom: 'stake' })).toString('hex')
  return [
    event('message', { action: type }),
    event(type, { packet_sequence: String(sequence), packet_data_hex: data }),
    ...payments,
  ]
}

test("counts the bank's payments for each message, so that a redundant relay is no second delivery", () => {
  const credit = [paid('module', '5ibc/AB'), paid('bob', '5ibc/AB')]
  const events = [
    ...[1, 2, 3].flatMap(sequence => message('send_packet', sequence, [paid('escrow', '5stake')])),
    ...[4, 5].flatMap(sequence => message('send_packet', sequence, [], 'stranger')),
    ...message('recv_packet', 1, credit),
    ...message('recv_packet', 1),
    ...message('acknowledge_packet', 1),
    ...message('recv_packet', 2, [...credit, ...credit]),
    ...message('timeout_packet', 3, [paid('ann', '5stake')]),
  ]
  const payees = { arrived: { to: 'bob', denom: 'ibc/AB' }, refunded: { to: 'ann', denom: 'stake' } }
  expect(transfersIn(packetSteps(events), new Set(['2', '5']), payees)).toEqual([
    { id: '1', sent: '5', arrived: ['5'], refunded: [], isPending: false },
    { id: '2', sent: '5', arrived: ['5', '5'], refunded: [], isPending: true },
    { id: '3', sent: '5', arrived: [], refunded: ['5'], isPending: false },
    { id: '5', arrived: [], refunded: [], isPending: true },
  ])
})
