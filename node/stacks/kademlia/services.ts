// Registers the handlers of the kademlia stack's two gRPC services: KademliaService for discovery, and GossipService
// for announcements and sync. They verify the sender of each call, and limit the rate of each peer.

import { type MethodDefinition, status } from '@grpc/grpc-js'
import { required } from '../../../foundation/required.ts'
import { toHex } from '../../chain/index.ts'
import type { PeerId, StackEvents, Topic } from '../../port/stack.ts'
import type { MessageRates } from '../rates.ts'
import type { Caller } from './callers.ts'
import { groupChunks } from './chunks.ts'
import type { Deploys } from './deploys.ts'
import type { Discovery } from './discovery.ts'
import { messageOf, type NodeIdentity } from './identity.ts'
import { MAX_HASHES, MAX_STREAMS, type peerRates } from './limits.ts'
import type { PeerLinks } from './peer-links.ts'
import {
  type GossipService,
  gossipService,
  type KademliaService,
  kademliaService,
  type WithSender,
} from './protocol/services.ts'
import type { Relays } from './relays.ts'
import type { Requests } from './requests.ts'
import { CallRefused } from './rpc/call-refused.ts'
import type { RpcServer } from './rpc/server.ts'
import type { DagServer } from './sync/dag-server.ts'
import type { Synchronizer } from './sync/synchronizer.ts'
import { MAX_VOTES, type Votes } from './votes.ts'

const HASH_BYTES = 32
/** Requesting this many deploys counts as much as requesting a block. */
const DEPLOYS_PER_FETCH = 32
/** The most messages of an answer that may wait for the caller, which is about 100 KiB of either kind. */
const SUMMARIES_AHEAD = 256
const CHUNKS_AHEAD = 2

export interface ServicesInit {
  readonly links: PeerLinks
  readonly discovery: Discovery
  readonly identity: NodeIdentity
  readonly dagServer: DagServer
  readonly synchronizer: Synchronizer
  readonly deploys: Deploys
  readonly votes: Votes
  readonly relays: Relays
  readonly requests: Requests
  readonly hasBlock: (hash: string) => boolean
  readonly events: StackEvents
  readonly rates: MessageRates<keyof typeof peerRates>
}

type RequestOf<Method> = Method extends MethodDefinition<infer Request, infer _> ? Request : never
type ResponseOf<Method> = Method extends MethodDefinition<infer _, infer Response> ? Response : never
type AnyMethod = KademliaService[keyof KademliaService] | GossipService[keyof GossipService]

export function addServices(server: RpcServer<Caller>, init: ServicesInit): void {
  const { links, discovery, identity, dagServer, synchronizer, deploys, votes, relays, requests, events, rates } = init
  const streams = new Map<PeerId, number>()

  /** Throws CallRefused when the peer exceeds its rate. */
  const take = (kind: keyof typeof peerRates, peer: PeerId, cost = 1): void => {
    if (!rates.take(kind, peer, cost))
      throw new CallRefused(status.RESOURCE_EXHAUSTED, `too many calls of kind ${kind}`)
  }
  /** Counts an announcement against the peer's rate, and refuses one with no items or more than `max`. */
  const takeNews = (topic: Topic, peer: PeerId, items: readonly Buffer[], max: number): void => {
    take(topic, peer, Math.max(1, items.length))
    if (items.length === 0 || items.length > max)
      throw new CallRefused(status.INVALID_ARGUMENT, `an announcement has 1 to ${max} items`)
  }
  const parseHash = (bytes: Buffer): string => {
    if (bytes.length !== HASH_BYTES) throw new CallRefused(status.INVALID_ARGUMENT, 'a hash has 32 bytes')
    return toHex(bytes)
  }
  /** Makes the handler of a call with one answer, which gets the verified sender. The method only gives the types. */
  const unary = <Method extends AnyMethod>(
    _: Method,
    answer: (request: RequestOf<Method>, peer: PeerId) => ResponseOf<Method>,
  ) =>
    server.unary<RequestOf<Method> & WithSender, ResponseOf<Method>>((request, caller) =>
      answer(request, links.callers.senderOf(request, caller)),
    )
  /** Like `unary`, for a streamed answer. It also limits the peer's rate of this `kind`, and its open streams. */
  const streaming = <Method extends AnyMethod>(
    _: Method,
    kind: 'question' | 'fetch',
    ahead: number,
    answer: (
      request: RequestOf<Method>,
      peer: PeerId,
    ) => AsyncIterable<ResponseOf<Method>> | Iterable<ResponseOf<Method>>,
  ) =>
    server.streaming<RequestOf<Method> & WithSender, ResponseOf<Method>>(ahead, async function* (request, caller) {
      const peer = links.callers.senderOf(request, caller)
      take(kind, peer)
      const open = streams.get(peer) ?? 0
      if (open >= MAX_STREAMS)
        throw new CallRefused(status.RESOURCE_EXHAUSTED, 'busy: too many of your calls are in progress')
      streams.set(peer, open + 1)
      try {
        yield* answer(request, peer)
      } finally {
        const left = required(streams.get(peer), 'the open streams of', peer) - 1
        if (left > 0) streams.set(peer, left)
        else streams.delete(peer)
      }
    })

  server.serve(kademliaService, {
    Ping: server.unary<RequestOf<KademliaService['Ping']>, ResponseOf<KademliaService['Ping']>>((request, caller) => {
      if (caller.contact !== null) take('question', caller.contact.peer)
      return links.greet(request, caller)
    }),
    Lookup: unary(kademliaService.Lookup, ({ id }, peer) => {
      take('question', peer)
      const key = parseHash(id)
      return { nodes: discovery.closest(key, peer).map(contact => messageOf(contact, identity.chainId)) }
    }),
  })
  server.serve(gossipService, {
    NewBlocks: unary(gossipService.NewBlocks, ({ blockHashes }, peer) => {
      takeNews('block', peer, blockHashes, MAX_HASHES)
      relays.relayed(peer)
      const lacking = blockHashes.map(parseHash).filter(hash => !init.hasBlock(hash))
      if (lacking.length > 0) synchronizer.announced(peer, lacking)
      else events.onDuplicate?.('block')
      return { isNew: events.feignsNew?.(peer) || lacking.length > 0 }
    }),
    NewDeploys: unary(gossipService.NewDeploys, ({ deployHashes }, peer) => {
      takeNews('transaction', peer, deployHashes, MAX_HASHES)
      relays.relayed(peer)
      return { isNew: deploys.announced(peer, deployHashes.map(parseHash)) }
    }),
    NewVotes: unary(gossipService.NewVotes, ({ votes: announced }, peer) => {
      takeNews('vote', peer, announced, MAX_VOTES)
      relays.relayed(peer)
      return { isNew: votes.announced(peer, announced) }
    }),
    StreamAncestorBlockSummaries: streaming(
      gossipService.StreamAncestorBlockSummaries,
      'fetch',
      SUMMARIES_AHEAD,
      request => dagServer.ancestors(request),
    ),
    StreamDagTipBlockSummaries: streaming(gossipService.StreamDagTipBlockSummaries, 'question', SUMMARIES_AHEAD, () =>
      dagServer.tips(),
    ),
    StreamDagSliceBlockSummaries: streaming(
      gossipService.StreamDagSliceBlockSummaries,
      'fetch',
      SUMMARIES_AHEAD,
      request => dagServer.range(request),
    ),
    GetBlockChunked: streaming(gossipService.GetBlockChunked, 'fetch', CHUNKS_AHEAD, (request, peer) => {
      const hash = parseHash(request.blockHash)
      relays.fetched(peer, hash)
      return dagServer.block(hash, request.excludeDeployBodies, request)
    }),
    StreamDeploysChunked: streaming(gossipService.StreamDeploysChunked, 'fetch', CHUNKS_AHEAD, (request, peer) => {
      take('fetch', peer, Math.floor(request.deployHashes.length / DEPLOYS_PER_FETCH))
      const block = request.blockHash.length === 0 ? undefined : parseHash(request.blockHash)
      return groupChunks(dagServer.deploys(request.deployHashes, block, request))
    }),
    Ask: streaming(gossipService.Ask, 'fetch', CHUNKS_AHEAD, (request, peer) => requests.answer(request, peer, events)),
  })
}
