// Reads the gossip RPCs of peers and limits their rate before the library handles them: the library does not limit
// subscriptions, duplicates and entries that it ignores.
import type { RPC } from '@libp2p/gossipsub/message'
import type { PeerId as Libp2pPeerId } from '@libp2p/interface'
import type { PeerId, Topic } from '../../port/stack.ts'
import type { MessageRates } from '../rates.ts'
import type { GossipSubRouter } from './library.ts'
import type { peerRates } from './limits.ts'
import type { FrameOffence } from './requests.ts'

const KIB = 1_024
/** Room for the topic, lengths and tags around the data of a message. */
const MESSAGE_OVERHEAD_BYTES = 128

/** Errors of it-length-prefixed for invalid lengths. Other errors mean that the stream has ended. */
const framingErrors: ReadonlyMap<string, FrameOffence> = new Map([
  ['InvalidDataLengthError', 'oversized-frame'],
  ['InvalidDataLengthLengthError', 'malformed-frame'],
  ['InvalidMessageLengthError', 'malformed-frame'],
])

type Kind = keyof typeof peerRates
type Take = (kind: Kind, cost?: number) => boolean

export interface ReaderInit {
  readonly router: GossipSubRouter
  readonly topicOf: ReadonlyMap<string, Topic | 'compact'>
  readonly rates: MessageRates<Kind>
  /** The peer sent an invalid or oversized RPC, and its stream is not read any further. */
  readonly onBroken: (peer: PeerId, offence: FrameOffence) => void
}

/** Replaces the library's reader. Call it before the first stream opens. */
export function readGossip(init: ReaderInit): void {
  init.router.pipePeerReadStream = (peer, { source }) => read(init, peer, source)
}

async function read(
  { router, topicOf, rates, onBroken }: ReaderInit,
  peer: Libp2pPeerId,
  source: AsyncIterable<{ subarray(): Uint8Array }>,
): Promise<void> {
  const from = peer.toString()
  const take: Take = (kind, cost) => rates.take(kind, from, cost)
  try {
    for await (const data of source) {
      const bytes = data.subarray()
      const rpc = decoded(router, bytes)
      if (typeof rpc === 'string') return onBroken(from, rpc)
      // An error in the library is not the peer's fault.
      router.handleReceivedRpc(peer, admitted(rpc, bytes.length, topicOf, take)).catch(() => undefined)
    }
  } catch (error) {
    const offence = framingErrors.get((error as Error).name)
    if (offence !== undefined) onBroken(from, offence)
  }
}

/** Decodes an RPC, or returns the offence if it is invalid. */
function decoded(router: GossipSubRouter, bytes: Uint8Array): RPC | FrameOffence {
  try {
    return router.decodeRpc(bytes)
  } catch (error) {
    return (error as Error).name === 'MaxLengthError' ? 'oversized-frame' : 'malformed-frame'
  }
}

/** Returns the RPC without the entries that exceed the sender's rates. */
function admitted(rpc: RPC, bytes: number, topicOf: ReaderInit['topicOf'], take: Take): RPC {
  const { subscriptions, messages, control } = rpc
  const { graft = [], prune = [], ihave = [], iwant = [], idontwant = [] } = control ?? {}
  const carried = messages.reduce((sum, { data }) => sum + (data?.length ?? 0) + MESSAGE_OVERHEAD_BYTES, 0)
  const kib = Math.floor(Math.max(0, bytes - carried) / KIB)
  const changes = subscriptions.length + graft.length + prune.length
  const isGossipAllowed = take('gossip', 1 + ihave.length + iwant.length + idontwant.length + kib)
  const areChangesAllowed = changes === 0 || take('interest', changes)
  return {
    subscriptions: areChangesAllowed ? subscriptions : [],
    messages: messages.filter(({ topic }) => take(topicOf.get(topic) ?? 'interest')),
    control: isGossipAllowed && areChangesAllowed ? control : undefined,
  }
}
