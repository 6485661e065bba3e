// Maps the methods of node/port/stack.ts to messages. A method has its own message if messages.ts defines one.
// Requests for bodies and transactions consist of concatenated hashes, which these messages list.
import { isPoolFilter } from '../../gossip/pool-filter.ts'
import { type Method, methods } from '../../port/stack.ts'
import { bytesOf, type Message, MessageError, type MessageOf, textOf } from './messages.ts'

/** A message that carries a request. */
export type Question = MessageOf<
  'BLOCK_REQUEST' | 'TRANSACTION_REQUEST' | 'MEMPOOL_SYNC' | 'PEER_DISCOVERY' | 'SYNC_REQUEST'
>
/** A part of an answer, independent of the type of message that carries it. */
export type AnswerPart = Omit<MessageOf<'BLOCK_RESPONSE'>, 'type'>

const HASH_DIGITS = 64

/** Builds the message for a request. `request` is the number by which the answer refers to it. */
export function questionOf(request: number, method: Method, bytes: Uint8Array): Question {
  switch (method) {
    case 'bodies':
      return { type: 'BLOCK_REQUEST', request, hashes: hashesOf(bytes) }
    case 'pool':
      if (isPoolFilter(bytes)) return { type: 'MEMPOOL_SYNC', request, filter: textOf(bytes) }
      return bytes.length === 0
        ? { type: 'MEMPOOL_SYNC', request }
        : { type: 'TRANSACTION_REQUEST', request, hashes: hashesOf(bytes) }
    case 'peers':
      return bytes.length === 0
        ? { type: 'PEER_DISCOVERY', request }
        : { type: 'SYNC_REQUEST', request, method, data: textOf(bytes) }
    case 'status':
    case 'headers':
    case 'finality':
    case 'proofs':
    case 'snapshot':
      return { type: 'SYNC_REQUEST', request, method, data: textOf(bytes) }
  }
}

/**
 * Reads the method and the request's bytes from a message. @throws MessageError if the request is longer than allowed.
 */
export function requestOf(
  question: Question,
  maxRequestBytes: (method: Method) => number,
): { readonly method: Method; readonly bytes: Uint8Array } {
  switch (question.type) {
    case 'BLOCK_REQUEST':
      return { method: 'bodies', bytes: joined(question.hashes, maxRequestBytes('bodies')) }
    case 'TRANSACTION_REQUEST':
      return { method: 'pool', bytes: joined(question.hashes, maxRequestBytes('pool')) }
    case 'MEMPOOL_SYNC':
      return { method: 'pool', bytes: bytesOf(question.filter ?? '', maxRequestBytes('pool')) }
    case 'PEER_DISCOVERY':
      return { method: 'peers', bytes: new Uint8Array(0) }
    case 'SYNC_REQUEST': {
      const method = methods.find(name => name === question.method)
      if (method === undefined) throw new MessageError('malformed', `unknown method ${question.method}`)
      return { method, bytes: bytesOf(question.data, maxRequestBytes(method)) }
    }
  }
}

/** Builds the message that carries this part of the answer. */
export function answerTo(question: Question, part: Omit<AnswerPart, 'request'>): Message {
  const answer = { request: question.request, ...part }
  switch (question.type) {
    case 'BLOCK_REQUEST':
      return { type: 'BLOCK_RESPONSE', ...answer }
    case 'TRANSACTION_REQUEST':
    case 'MEMPOOL_SYNC':
      return { type: 'TRANSACTION_RESPONSE', ...answer }
    case 'PEER_DISCOVERY':
      return { type: 'PEER_DISCOVERY', ...answer }
    case 'SYNC_REQUEST':
      return { type: 'SYNC_RESPONSE', method: question.method, ...answer }
  }
}

/** Returns the part of an answer in a message, or null if the message is not an answer. */
export function answerIn(message: Message): AnswerPart | null {
  switch (message.type) {
    case 'BLOCK_RESPONSE':
    case 'TRANSACTION_RESPONSE':
    case 'SYNC_RESPONSE':
      return message
    case 'PEER_DISCOVERY':
      return message.frames === undefined ? null : { ...message, frames: message.frames }
    default:
      return null
  }
}

/** Returns the protocol label of a message in the traffic metrics (api/metrics/node.ts). */
export function trafficLabelOf(message: Message): string {
  switch (message.type) {
    case 'VERSION':
      return 'identify'
    case 'PING':
    case 'PONG':
      return 'ping'
    case 'NEW_BLOCK':
    case 'NEW_TRANSACTION':
    case 'NEW_VOTE':
    case 'COMPACT_RELAY':
      return 'gossip'
    case 'BLOCK_REQUEST':
    case 'BLOCK_RESPONSE':
      return 'bodies'
    case 'TRANSACTION_REQUEST':
    case 'TRANSACTION_RESPONSE':
    case 'MEMPOOL_SYNC':
      return 'pool'
    case 'PEER_DISCOVERY':
      return 'peers'
    case 'SYNC_REQUEST':
    case 'SYNC_RESPONSE':
      return methods.find(method => method === message.method) ?? 'other'
    case 'SYNC_CREDIT':
      return 'other'
  }
}

const hashesOf = (bytes: Uint8Array): string[] => bytes.toHex().match(new RegExp(`.{1,${HASH_DIGITS}}`, 'g')) ?? []

function joined(hashes: readonly string[], maxBytes: number): Uint8Array {
  const digits = hashes.join('')
  if (digits.length > 2 * maxBytes) throw new MessageError('oversized', `${hashes.length} hashes are too many`)
  return Uint8Array.fromHex(digits)
}
