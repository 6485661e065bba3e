// The messages that flood the network: one type for each topic, with an id that is a hash of the object.
import { createHash } from 'node:crypto'
import type { MessageId } from '../../gossip/flood.ts'
import type { Topic } from '../../port/stack.ts'
import { type Message, type MessageOf, type MessageType, textOf } from './messages.ts'

const types = { block: 'NEW_BLOCK', transaction: 'NEW_TRANSACTION', vote: 'NEW_VOTE' } as const
export type Announcement = MessageOf<(typeof types)[Topic]>

const ID_BYTES = 20

export function messageId(topic: Topic, bytes: Uint8Array): MessageId {
  return createHash('sha256')
    .update(topic)
    .update(bytes)
    .digest('hex')
    .slice(0, 2 * ID_BYTES)
}

export const announcementOf = (topic: Topic, id: MessageId, bytes: Uint8Array): Announcement => ({
  type: types[topic],
  id,
  data: textOf(bytes),
})

/** Returns the topic of an announcement, or null for other types of messages. */
export function topicOf(type: Announcement['type']): Topic
export function topicOf(type: MessageType): Topic | null
export function topicOf(type: MessageType): Topic | null {
  if (type === 'NEW_BLOCK') return 'block'
  if (type === 'NEW_TRANSACTION') return 'transaction'
  return type === 'NEW_VOTE' ? 'vote' : null
}

export const isAnnouncement = (message: Message): message is Announcement => topicOf(message.type) !== null

const announcementHead = /^\{"type":"(NEW_[A-Z]+)","id":"([0-9a-f]{40})"/
const ANNOUNCEMENT_HEAD_BYTES = 80

/**
 * Reads topic and id from the beginning of a message, as `encodeMessage` writes them; null for other messages. Most
 * announcements are duplicates, which need not be decoded any further.
 */
export function headOf(text: Buffer): { readonly topic: Topic; readonly id: MessageId } | null {
  const [, type, id] = announcementHead.exec(text.toString('latin1', 0, ANNOUNCEMENT_HEAD_BYTES)) ?? []
  if (id === undefined) return null
  const topic = topicOf(type as MessageType)
  return topic === null ? null : { topic, id }
}
