// Configures libp2p's gossipsub for this chain, and wraps its router: it subscribes to the topics, publishes, lets the
// node validate each message before it is forwarded, and reports changes of the mesh.
import { createHash } from 'node:crypto'
import { gossipsub, type Message, TopicValidatorResult } from '@libp2p/gossipsub'
import type { Connection } from '@libp2p/interface'
import type { NetworkOf } from '../../../api/configs/node-config.ts'
import { MIN_COMPACT_BLOCK_BYTES } from '../../../api/testnet/stacks.ts'
import { RecentMap } from '../../../foundation/bounded-map.ts'
import { type PeerId, type StackEvents, type Topic, topics, type ValidationResult } from '../../port/stack.ts'
import { topicLimits } from '../limits.ts'
import { PendingVerdicts } from '../pending.ts'
import { BlockAnnouncer } from './announcer.ts'
import type { ConnectionTable } from './connections.ts'
import type { GossipSubRouter } from './library.ts'
import { gossipBacklog, rpcEntryLimits, rpcLimit } from './limits.ts'
import type { GossipsubStackOptions, ProtocolNames } from './options.ts'
import { type ReaderInit, readGossip } from './reader.ts'
import { scoreParams, scoreThresholds } from './scoring.ts'
import { GossipStreams } from './streams.ts'

/** An id is the first 20 bytes of SHA-256 over topic and data, so it is the same for every sender. */
const MESSAGE_ID_BYTES = 20
/** Time until a pruned peer may graft again. The specification's minute is longer than many fault experiments. */
const PRUNE_BACKOFF_MS = 15_000
const GRAFT_FLOOD_THRESHOLD_MS = 5_000
/** The number of heartbeats between two attempts to replace mesh peers that have low scores. */
const OPPORTUNISTIC_GRAFT_TICKS = 30
/** How long ids are stored to recognize duplicates. The importer recognizes older ones. */
const SEEN_TTL_MS = 60_000
/** For a smaller message, an IDONTWANT to each mesh peer costs more than the copies that it prevents. */
const IDONTWANT_MIN_BYTES = 8_192
/** The most disconnected mesh peers that are remembered, to graft them again when they reconnect. */
const MAX_LOST_MESH_PEERS = 1_024

/** Returns the gossipsub service for libp2p, configured for one chain. */
export function gossipsubService(
  config: GossipsubStackOptions['config'],
  names: ProtocolNames,
  appScore: (peer: PeerId) => number,
) {
  const degrees: NetworkOf<'gossipsub'>['gossipsub'] = config.network.gossipsub
  const { floodPublish = false, lazyGossip = true, meshScores = true } = config.defences ?? {}
  const scores = scoreParams({
    degree: degrees.d,
    blockIntervalMs: config.genesis.blockIntervalMs,
    perHost: config.network.limits.perHost,
    validators: config.genesis.validators.length,
    checkpointInterval: config.genesis.checkpointInterval,
    topicName: names.topic,
    appScore,
  })
  return gossipsub({
    D: degrees.d,
    Dlo: degrees.dLow,
    Dhi: degrees.dHigh,
    ...(lazyGossip ? { Dlazy: degrees.dLazy } : { Dlazy: 0, gossipFactor: 0 }),
    Dout: degrees.dOut,
    Dscore: degrees.dScore,
    heartbeatInterval: degrees.heartbeatMs,
    fanoutTTL: degrees.fanoutTtlMs,
    seenTTL: SEEN_TTL_MS,
    pruneBackoff: PRUNE_BACKOFF_MS,
    graftFloodThreshold: GRAFT_FLOOD_THRESHOLD_MS,
    opportunisticGraftTicks: OPPORTUNISTIC_GRAFT_TICKS,
    // Flood publishing multiplies the upload, so by default `publish` floods only small blocks.
    floodPublish,
    fallbackToFloodsub: false,
    doPX: false,
    tagMeshPeers: false,
    emitSelf: false,
    asyncValidation: true,
    allowPublishToZeroTopicPeers: true,
    ignoreDuplicatePublishError: true,
    // Objects have their own signatures, so messages need no author.
    globalSignaturePolicy: 'StrictNoSign',
    msgIdFn: message => messageId(message.topic, message.data),
    msgIdToStrFn: id => Buffer.from(id.buffer, id.byteOffset, id.byteLength).toString('hex'),
    allowedTopics: [...topics.map(names.topic), names.compact],
    maxInboundStreams: 2,
    maxOutboundStreams: 2,
    maxInboundDataLength: rpcLimit(config.genesis.maxBlockBytes),
    maxTopicBytesPerPeer: 64 * 1_024,
    decodeRpcLimits: rpcEntryLimits,
    idontwantMinDataSize: IDONTWANT_MIN_BYTES,
    scoreParams: meshScores
      ? scores
      : { ...scores, topics: {}, IPColocationFactorWeight: 0, behaviourPenaltyWeight: 0 },
    scoreThresholds,
  })
}

export function messageId(topic: string, data: Uint8Array): Uint8Array {
  return createHash('sha256').update(topic).update(data).digest().subarray(0, MESSAGE_ID_BYTES)
}

const acceptance: Readonly<Record<ValidationResult, TopicValidatorResult>> = {
  accept: TopicValidatorResult.Accept,
  ignore: TopicValidatorResult.Ignore,
  reject: TopicValidatorResult.Reject,
}

export interface GossipRouterInit extends Pick<ReaderInit, 'router' | 'rates' | 'onBroken'> {
  readonly names: ProtocolNames
  readonly config: GossipsubStackOptions['config']
  readonly connections: Pick<ConnectionTable, 'get' | 'infos'>
}

export class GossipRouter {
  readonly #router: GossipSubRouter
  readonly #streams: GossipStreams
  readonly #topicOf: ReadonlyMap<string, Topic>
  readonly #nameOf: (topic: Topic) => string
  readonly #maxBytes: Readonly<Record<Topic, number>>
  readonly #pending = new PendingVerdicts()
  readonly #meshes = new Map<Topic, string>()
  readonly #maxMesh: number
  readonly #floodsBelowBytes: number
  readonly #announcer: BlockAnnouncer | undefined
  /** Topics that this node subscribes to. */
  readonly #subscribed: readonly Topic[]
  /** Holds for each disconnected peer the topics in whose mesh it was. */
  readonly #lostMeshPeers = new RecentMap<PeerId, readonly string[]>(MAX_LOST_MESH_PEERS)

  constructor({ router, names, config, connections, rates, onBroken }: GossipRouterInit) {
    const { maxBlockBytes } = config.genesis
    this.#maxBytes = topicLimits(maxBlockBytes)
    this.#router = router
    this.#streams = new GossipStreams({
      router,
      isConnected: peer => connections.get(peer) !== null,
      maxDataBytes: this.#maxBytes.block,
      maxBacklogBytes: gossipBacklog(maxBlockBytes),
    })
    this.#maxMesh = config.network.gossipsub.dHigh
    this.#floodsBelowBytes = config.defences?.floodPublish === false ? 0 : MIN_COMPACT_BLOCK_BYTES
    if (config.defences?.eagerGossip !== false)
      this.#announcer = new BlockAnnouncer(router, names.topic('block'), () => connections.infos())
    this.#subscribed = config.role === 'light' ? [] : topics
    this.#topicOf = new Map(topics.map(topic => [names.topic(topic), topic]))
    this.#nameOf = names.topic
    readGossip({
      router,
      topicOf: new Map<string, Topic | 'compact'>(this.#topicOf).set(names.compact, 'compact'),
      rates,
      onBroken,
    })
  }

  /** Subscribes to the topics. */
  start(events: StackEvents): void {
    this.#router.addEventListener('gossipsub:message', event => {
      const { msg, msgId, propagationSource } = event.detail
      void this.#validate(events, msg, msgId, propagationSource.toString())
    })
    for (const change of ['graft', 'prune'] as const) {
      this.#router.addEventListener(`gossipsub:${change}`, ({ detail }) => {
        const topic = this.#topicOf.get(detail.topic)
        if (topic !== undefined) events.onMeshControl?.(change, topic, detail.direction === 'inbound' ? 'in' : 'out')
      })
    }
    const onMeshChange = () => this.#reportMesh(events)
    for (const event of ['gossipsub:graft', 'gossipsub:prune', 'gossipsub:heartbeat'] as const) {
      this.#router.addEventListener(event, onMeshChange)
    }
    for (const event of ['subscription-change', 'gossipsub:heartbeat'] as const) {
      this.#router.addEventListener(event, () => this.#regraft())
    }
    // The library reports duplicates only to its score.
    const { score } = this.#router
    const onDuplicate = score.duplicateMessage.bind(score)
    score.duplicateMessage = (from, id, name) => {
      onDuplicate(from, id, name)
      this.#announcer?.holds(from, id)
      const topic = this.#topicOf.get(name)
      if (topic !== undefined) events.onDuplicate?.(topic)
    }
    for (const topic of this.#subscribed) this.#router.subscribe(this.#nameOf(topic))
  }

  async publish(topic: Topic, bytes: Uint8Array): Promise<number> {
    const name = this.#nameOf(topic)
    const served = (await this.#router.publish(name, bytes)).recipients.map(String)
    if (topic !== 'block' || served.length === 0) return served.length
    if (bytes.length < this.#floodsBelowBytes) served.push(...this.#flood(bytes, served))
    this.#announcer?.relayed(messageId(name, bytes).toHex(), bytes.length, served)
    return served.length
  }

  /**
   * Sends one of our own blocks to the peers outside the mesh too, which saves them a hop, and returns those peers.
   * Source: "flood publishing" of gossipsub v1.1. The library offers it only for all messages, whatever their size.
   */
  #flood(data: Uint8Array, served: readonly PeerId[]): PeerId[] {
    const topic = this.#nameOf('block')
    const others = [...(this.#router.topics.get(topic) ?? [])].filter(
      peer => !served.includes(peer) && this.score(peer) >= scoreThresholds.publishThreshold,
    )
    return others.filter(peer => this.#router.sendRpc(peer, { subscriptions: [], messages: [{ topic, data }] }))
  }

  mesh(topic: Topic): PeerId[] {
    return this.#router.getMeshPeers(this.#nameOf(topic))
  }

  score(peer: PeerId): number {
    return this.#router.getScore(peer)
  }

  /** Whether both gossip streams of the peer are open. */
  hasStreams(peer: PeerId): boolean {
    return [this.#router.streamsOutbound, this.#router.streamsInbound].every(
      streams => streams.get(peer)?.rawStream.status === 'open',
    )
  }

  /** Opens our gossip stream again when it is missing. */
  reopen(connection: Connection): void {
    this.#streams.reopen(connection)
  }

  /** Forgets a peer whose connection has ended, but remembers its meshes for when it returns. */
  lost(peer: PeerId): void {
    const meshes = [...this.#topicOf.keys()].filter(name => this.#router.getMeshPeers(name).includes(peer))
    this.#streams.ended(peer)
    if (meshes.length === 0) return
    this.#lostMeshPeers.set(peer, meshes)
  }

  /**
   * Grafts mesh peers that have reconnected. Gossipsub grafts only while a mesh is small: after a partition, both sides
   * have filled their meshes with their own peers, and would stay two meshes that only exchange IHAVE.
   */
  #regraft(): void {
    for (const [peer, meshes] of this.#lostMeshPeers) {
      if (!this.hasStreams(peer)) continue
      const subscribed = (name: string) => this.#router.getSubscribers(name).some(id => id.toString() === peer)
      if (!meshes.every(subscribed)) continue
      this.#lostMeshPeers.delete(peer)
      if (this.#router.getScore(peer) < 0) continue
      const grafted = meshes.filter(name => {
        const mesh = this.#router.getMeshPeers(name)
        const backsOff = this.#router.backoff.get(name)?.has(peer) ?? false
        return !mesh.includes(peer) && mesh.length < this.#maxMesh && !backsOff
      })
      for (const name of grafted) this.#router.addToMesh(peer, name, 'not_enough')
      if (grafted.length > 0) this.#router.sendGraft(peer, grafted)
    }
  }

  async #validate(events: StackEvents, message: Message, id: string, from: PeerId): Promise<void> {
    const verdict = await this.#verdictOn(events, message, from)
    this.#router.reportMessageValidationResult(id, from, acceptance[verdict])
    if (verdict === 'accept' && this.#topicOf.get(message.topic) === 'block')
      this.#announcer?.relayed(id, message.data.length, [from, ...this.mesh('block')])
  }

  async #verdictOn(events: StackEvents, message: Message, from: PeerId): Promise<ValidationResult> {
    const topic = this.#topicOf.get(message.topic)
    if (topic === undefined) return 'ignore'
    if (message.data.byteLength > this.#maxBytes[topic]) {
      events.onMisbehaviour(from, 'oversized-message')
      return 'reject'
    }
    const bytes = message.data.byteLength
    if (!this.#pending.take(from, bytes)) return 'ignore'
    try {
      return await events.onGossip(topic, message.data, from)
    } catch {
      // A defect of ours is not the peer's fault.
      return 'ignore'
    } finally {
      this.#pending.release(from, bytes)
    }
  }

  #reportMesh(events: StackEvents): void {
    for (const topic of topics) {
      const peers = this.mesh(topic).sort()
      const key = peers.join()
      if (this.#meshes.get(topic) === key) continue
      this.#meshes.set(topic, key)
      events.onMesh(topic, peers)
    }
  }
}
