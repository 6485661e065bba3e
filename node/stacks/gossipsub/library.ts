// Internals of the gossipsub library that this stack uses. The stack's tests fail when an upgrade changes them.
import type { GossipSub, TopicValidatorResult } from '@libp2p/gossipsub'
import type { RPC } from '@libp2p/gossipsub/message'
import type { Connection, PeerId as Libp2pPeerId, Stream } from '@libp2p/interface'
import type { PeerId } from '../../port/stack.ts'

export interface GossipStream {
  readonly rawStream: Stream
}

/** Members of the installed GossipSub class that are not in its interface. */
export interface GossipSubRouter extends GossipSub {
  reportMessageValidationResult(id: string, source: PeerId, acceptance: TopicValidatorResult): void
  getMeshPeers(topic: string): PeerId[]
  getScore(peer: PeerId): number
  pipePeerReadStream(peer: Libp2pPeerId, stream: { source: AsyncIterable<{ subarray(): Uint8Array }> }): Promise<void>
  decodeRpc(bytes: Uint8Array): RPC
  handleReceivedRpc(peer: Libp2pPeerId, rpc: RPC): Promise<void>
  handleReceivedMessage(peer: Libp2pPeerId, message: RPC.Message): Promise<void>
  handleIHave(peer: PeerId, entries: RPC.ControlIHave[]): RPC.ControlIWant[]
  /** Queues an IHAVE of the heartbeat. */
  pushGossip(peer: PeerId, entry: RPC.ControlIHave): void
  onPeerConnected(peer: Libp2pPeerId, connection: Connection): void
  onPeerDisconnected(peer: Libp2pPeerId): void
  createOutboundStream(peer: Libp2pPeerId, connection: Connection): Promise<void>
  addToMesh(peer: PeerId, topic: string, reason: string): void
  sendGraft(peer: PeerId, topics: readonly string[]): void
  sendRpc(peer: PeerId, rpc: RPC): boolean
  sendSubscriptions(peer: PeerId, topics: readonly string[], subscribe: boolean): void
  readonly protocols: string[]
  readonly peers: ReadonlyMap<PeerId, Libp2pPeerId>
  readonly score: { duplicateMessage(from: PeerId, id: string, topic: string): void }
  /** The subscribers of each topic. */
  readonly topics: ReadonlyMap<string, ReadonlySet<PeerId>>
  readonly seenCache: { has(id: string): boolean }
  readonly mcache: { get(id: Uint8Array): RPC.Message | undefined; observeDuplicate(id: string, from: PeerId): void }
  readonly backoff: ReadonlyMap<string, ReadonlyMap<PeerId, number>>
  readonly streamsOutbound: Map<PeerId, GossipStream>
  readonly streamsInbound: ReadonlyMap<PeerId, GossipStream>
}
