// The protocol label of each message in the traffic metrics (api/metrics/node.ts).
import { methods } from '../../port/stack.ts'
import type { Message } from './messages.ts'

/** The value of `method` in answers to GetTransactions. */
export const TRANSACTIONS_OF_BLOCK = methods.length

export function trafficLabelOf(message: Message): string {
  switch (message.kind) {
    case 'Handshake':
      return 'identify'
    case 'Ping':
    case 'Pong':
      return 'ping'
    case 'Request':
    case 'Answer':
      return methods[message.method] ?? 'gossip'
    case 'Credit':
    case 'Cancel':
      return 'other'
    default:
      return 'gossip'
  }
}
