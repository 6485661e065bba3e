// Decides which peers to dial and which to disconnect, as a pure function of the known peers.
// A peer is "lost" if its connection ended without this node closing it. A "feeler" is a dial that tests an address,
// and an "anchor" is a peer that is dialled first after a restart. Both terms are Bitcoin's.
// To "seek" is to redial a lost peer, and to "trim" is to disconnect an outbound peer above the limit.

import { isBehindNat } from '../../api/configs/nat-address.ts'
import type { NodeConfig } from '../../api/configs/node-config.ts'
import type { Defences } from '../../api/control/attack.ts'
import { type Rng, sample } from '../../foundation/math/random.ts'
import { groupOfPeer, isShared, networkGroup } from '../../foundation/net/address-host.ts'
import { required } from '../../foundation/required.ts'
import type { PeerAddress, PeerId, PeerInfo } from '../port/stack.ts'
import { BOOTSTRAP_GRACE_MS, type BookEntry, hasTurnedAway, hostOfEntry } from './address-book.ts'
import { BACKOFF_CAP_MS, dialTimeoutMs, isDue, mayVisit } from './backoff.ts'
import { byRandomGroup, missingRegionsFirst, mostRecentFirst } from './dial-order.ts'
import { chooseEviction, leastUseful, youngest } from './eviction.ts'
import { type BlockDeliveries, chooseAnchors } from './usefulness.ts'

export type Limits = NodeConfig['network']['limits']

/** The most dials in progress at one time, whatever their reason. */
export const MAX_DIALS = 16
/** The most dials that need a hole punch. They must leave room for reachable peers, through which a partition heals. */
export const MAX_PUNCHES = 3
/** Temporary outbound connections above the target, made to find lost peers and to test addresses. */
export const OUTBOUND_SLACK = 2
/** An excess outbound peer is disconnected after this; one at a time. */
export const TRIM_AFTER_MS = 30_000
/**
 * One lost peer is dialled this often, even with enough peers. Otherwise a partition of a large network would never
 * heal, because each side fills its slots with its own nodes. More frequent dials would take the CPU time that the
 * missed blocks need. See ADR 7.
 */
export const SEEK_INTERVAL_MS = 1_000
/**
 * One connection heals a whole side of a partition, so its nodes share the redials: each connected peer lengthens the
 * wait by at most one `SEEK_INTERVAL_MS`. At most this many peers count.
 */
const MAX_SHARERS = 4
/**
 * A lost peer is dialled out of turn if its round trip is this much shorter than that of the peer whose turn it is.
 * That saves time, because a handshake and a sync take about six round trips.
 */
const NEARER_MS = 20
/** How long lost peers are dialled. */
const LOST_MEMORY_MS = 86_400_000
/**
 * With enough peers, the node tests one address this often. It prefers an entry that may be evicted from the address
 * book, and otherwise takes a peer that never connected or had no free slot.
 */
export const FEELER_INTERVAL_MS = 120_000
/**
 * A bootstrap node keeps this many new peers above its limit, for a short time. That is half of what a stack admits
 * above the limit, so visitors cannot lock out a peer that eviction would keep.
 */
export const MAX_VISITORS = 4
/**
 * A node that has this many bootstrap peers dials no further one. Otherwise the first nodes of a large testnet would
 * fill all bootstrap nodes, and the others could not join.
 */
export const MAX_BOOTSTRAP_PEERS = 2

export interface PolicyState {
  readonly isBootstrap?: boolean
  readonly connected: readonly PeerInfo[]
  readonly dialling: ReadonlySet<PeerId>
  readonly entries: readonly BookEntry[]
  /** Returns why a peer may not be connected, or null. */
  readonly blocked: (peer: PeerId) => string | null
  /** Whether a connected peer can be asked for a hole punch with this one; absent when the node cannot punch. */
  readonly hasRelay?: (peer: PeerId) => boolean
  readonly defences: Defences
  readonly deliveries: BlockDeliveries
  /** The regions of the peers whose region is known. */
  readonly regions: ReadonlyMap<PeerId, string>
  /** The anchors of the last run; empty after the first plan. */
  readonly anchors: readonly PeerId[]
  /** The peers that must answer a dial to stay in the address book. */
  readonly colliding: readonly PeerId[]
  /** The extra peers that the search for a partition has dialled (partition-search.ts). */
  readonly scouts: ReadonlySet<PeerId>
  /** When a lost peer was last dialled. */
  readonly lastSeekAt: number
  /**
   * A random number from 0 to 1 that lengthens the wait after `lastSeekAt`. It spreads the redials, because the nodes
   * on one side of a partition lose their peers at the same moment.
   */
  readonly seekJitter?: number
  readonly lastFeelerAt: number
  readonly lastTrimAt: number
}

type DialReason = 'static' | 'anchor' | 'scout' | 'bootstrap' | 'reconnect' | 'fill' | 'seek lost' | 'feeler'
export interface Dial {
  readonly peer: PeerAddress
  readonly reason: DialReason
  readonly timeoutMs: number
}
export interface Drop {
  readonly peer: PeerId
  readonly reason: string
}
export interface PeerPlan {
  readonly connect: readonly Dial[]
  readonly disconnect: readonly Drop[]
}

/** Tells whether a peer is outside the limits on connections, as static peers and scouts are. */
type TakesNoSlot = (peer: PeerId) => boolean

/**
 * Plans the dials and disconnections for `now`, in milliseconds since the epoch. It never dials a peer that is blocked,
 * connected, being dialled or in its backoff.
 */
export function planPeers(state: PolicyState, limits: Limits, now: number, rng: Rng): PeerPlan {
  const ids = new Set(state.entries.filter(entry => entry.source === 'static').map(entry => entry.id))
  const takesNoSlot = (id: PeerId) => ids.has(id) || state.scouts.has(id)
  const disconnect = planDrops(state, takesNoSlot, limits, now)
  const going = new Set(disconnect.map(drop => drop.peer))
  const staying = state.connected.filter(peer => !going.has(peer.id))
  return { connect: planDials(state, staying, takesNoSlot, limits, now, rng), disconnect }
}

/**
 * Picks the peers to disconnect: blocked ones, those above the limits per host and for inbound peers, and at most one
 * excess outbound peer.
 */
function planDrops(state: PolicyState, takesNoSlot: TakesNoSlot, limits: Limits, now: number): Drop[] {
  const out: Drop[] = []
  let left = state.connected.filter(peer => {
    const reason = state.blocked(peer.id)
    if (reason !== null) out.push({ peer: peer.id, reason })
    return reason === null
  })
  const drop = (peer: PeerInfo, reason: string) => {
    out.push({ peer: peer.id, reason })
    left = left.filter(other => other.id !== peer.id)
  }
  const inbound = () => left.filter(peer => peer.direction === 'inbound' && !takesNoSlot(peer.id))
  for (const [host, peers] of Map.groupBy(inbound(), peer => peer.host)) {
    if (isShared(host)) continue
    for (let rest = peers; rest.length > limits.perHost; rest = rest.filter(peer => left.includes(peer))) {
      drop(youngest(rest), 'too many connections from one host')
    }
  }
  const visitors = inbound()
    .filter(peer => state.isBootstrap && now - peer.connectedAt < BOOTSTRAP_GRACE_MS)
    .sort((a, b) => a.connectedAt - b.connectedAt)
    .slice(0, MAX_VISITORS)
  const inSlots = () => inbound().filter(peer => !visitors.includes(peer))
  for (let peers = inSlots(); peers.length > limits.inbound; peers = inSlots()) {
    const evicted =
      state.defences.inboundEviction === false
        ? youngest(peers)
        : required(chooseEviction(peers, state.deliveries), 'the peer to evict')
    drop(evicted, 'too many inbound connections')
  }
  // A new peer gets time to show its latency, and no settled peer makes room for a trial.
  const settled = left.filter(
    peer => peer.direction === 'outbound' && !takesNoSlot(peer.id) && now - peer.connectedAt >= TRIM_AFTER_MS,
  )
  if (settled.length > limits.outbound && now - state.lastTrimAt >= TRIM_AFTER_MS)
    drop(toTrim(state, settled, limits), 'more outbound connections than wanted')
  return out
}

/** Chooses the excess outbound peer to disconnect. It is never an anchor. */
function toTrim({ defences, deliveries }: PolicyState, settled: readonly PeerInfo[], limits: Limits): PeerInfo {
  const anchors = defences.anchors === false ? [] : chooseAnchors(settled, deliveries, limits.outbound)
  const others = settled.filter(({ id }) => !anchors.includes(id))
  return defences.outboundSpread === false ? youngest(others) : required(leastUseful(others), 'the peer to trim')
}

/**
 * Picks the peers to dial, in three steps. Static peers come first. Then the free outbound slots are filled, with
 * anchors first. If there is still room, it seeks a lost peer or sends a feeler.
 */
function planDials(
  state: PolicyState,
  connected: readonly PeerInfo[],
  takesNoSlot: TakesNoSlot,
  limits: Limits,
  now: number,
  rng: Rng,
): Dial[] {
  const picked: Dial[] = []
  const busy = new Set([...state.connected.map(peer => peer.id), ...state.dialling])
  const dialled = connected.filter(peer => peer.direction === 'outbound')
  const pending = state.entries.filter(entry => state.dialling.has(entry.id))
  const groups = new Set([...dialled.map(peer => networkGroup(peer.host)), ...pending.map(groupOfPeer)])
  const perHost = new Map<string, number>()
  for (const { host } of connected) perHost.set(host, (perHost.get(host) ?? 0) + 1)
  const hasFewPeers = connected.length < limits.outbound
  const isAlone = connected.length === 0
  const urgent = (entry: BookEntry) =>
    entry.source === 'static' ||
    (hasFewPeers && entry.lastSuccess !== null) ||
    (isAlone && entry.source === 'bootstrap')

  const outbound = dialled.filter(peer => !takesNoSlot(peer.id)).length
  const underway = [...state.dialling].filter(id => !takesNoSlot(id)).length
  let openSlots = limits.outbound - outbound - underway
  // Most plans find all slots filled, and need not look at the whole book.
  const candidates =
    openSlots > 0 || now - state.lastFeelerAt >= FEELER_INTERVAL_MS
      ? state.entries
      : state.entries.filter(({ source, lostAt }) => source === 'static' || source === 'bootstrap' || lostAt !== null)
  const unblocked = sample(candidates, candidates.length, rng).filter(entry => {
    const host = hostOfEntry(entry)
    const room = isShared(host) || (perHost.get(host) ?? 0) < limits.perHost
    return room && !busy.has(entry.id) && state.blocked(entry.id) === null && (isAlone || mayVisit(entry, now))
  })
  // A static peer behind NAT dials us.
  const allowed = unblocked.filter(
    entry => !isBehindNat(entry) || (entry.source !== 'static' && state.hasRelay?.(entry.id)),
  )
  let punches = pending.filter(isBehindNat).length
  const mayDial = (entry: BookEntry) => !busy.has(entry.id) && (punches < MAX_PUNCHES || !isBehindNat(entry))
  const due = allowed.filter(entry => isDue(entry, now, urgent(entry)))
  const free = () => MAX_DIALS - state.dialling.size - picked.length
  const dial = (entry: BookEntry, reason: DialReason) => {
    busy.add(entry.id)
    if (isBehindNat(entry)) punches++
    groups.add(groupOfPeer(entry))
    picked.push({ peer: { id: entry.id, addresses: entry.addresses }, reason, timeoutMs: dialTimeoutMs(entry) })
  }
  for (const entry of due) if (entry.source === 'static' && free() > 0) dial(entry, 'static')

  // Redials of bootstrap nodes are exempt from MAX_BOOTSTRAP_PEERS. After a partition the lost ones are needed, and
  // dead ones must not keep a new one out.
  const isNewBootstrap = (entry: BookEntry) => isBootstrap(entry) && !wasPeer(entry)
  const bootstraps = state.entries.filter(entry => isBootstrap(entry) && dialled.some(({ id }) => id === entry.id))
  let bootstrapSlots = MAX_BOOTSTRAP_PEERS - bootstraps.length - pending.filter(isNewBootstrap).length
  const failedBefore = new Set(state.entries.filter(entry => entry.failures > 0).map(entry => entry.id))
  // A peer that does not answer occupies a slot for a whole time-out: while there are others, such peers get half of
  // the slots.
  const othersLeft = due.some(entry => entry.failures === 0 && (bootstrapSlots > 0 || !isNewBootstrap(entry)))
  let retries = othersLeft
    ? Math.floor((limits.outbound - outbound) / 2) - [...state.dialling].filter(id => failedBefore.has(id)).length
    : MAX_DIALS
  const lost = state.entries.filter(entry => entry.failures > 0 && isLost(entry, now) && !takesNoSlot(entry.id))
  // Lost peers are dialled one at a time only when no other peers are left and few are lost. Otherwise an attacker's
  // new addresses would get the slots first, or its lost ones would take most of the turns.
  const isPaced = !isAlone && !othersLeft && lost.length <= MAX_DIALS
  // Only a prompt first redial tells a peer that has died from one that is full.
  const isPrompt = allowed.some(entry => entry.failures === 0 && isLost(entry, now))
  const sharers = isPrompt ? 0 : Math.min(connected.length, MAX_SHARERS)
  const maySeek = now - state.lastSeekAt >= SEEK_INTERVAL_MS * (1 + sharers * (state.seekJitter ?? 0))
  if (isPaced) retries = Math.min(retries, Number(maySeek))
  const fill = (entries: readonly BookEntry[], reason: DialReason, isWanted = (_: BookEntry) => true) => {
    for (const entry of entries) {
      if (openSlots <= 0 || free() <= 0) return
      if (!mayDial(entry) || !isWanted(entry)) continue
      if (entry.failures > 0 && (retries <= 0 || (isPaced && isLost(entry, now)))) continue
      if (isNewBootstrap(entry) && bootstrapSlots-- <= 0) continue
      dial(entry, reason)
      if (entry.failures > 0) retries--
      openSlots--
    }
  }
  const isInNewGroup = (entry: BookEntry) => !groups.has(groupOfPeer(entry))
  const spreads = state.defences.outboundSpread !== false
  fill(due, 'anchor', entry => state.anchors.includes(entry.id))
  // Peers that turned this node away come last, unless it has no peer to ask for addresses.
  const preferred = isAlone ? due : due.filter(entry => !hasTurnedAway(entry))
  // When only peers that failed are left, all get the same chance: a dead group must not hold the last slot for ever.
  if (spreads && openSlots > 0 && othersLeft)
    for (const [entries, reason] of byPriority(byRandomGroup(preferred, rng), hasFewPeers)) {
      const taken = [...dialled, ...pending, ...picked.map(({ peer }) => peer)].map(({ id }) => id)
      fill(missingRegionsFirst(entries, taken, state.regions), reason, isInNewGroup)
    }
  // No slot stays empty for lack of groups: all pods of a cluster may be in one.
  for (const [entries, reason] of byPriority(spreads ? preferred : mostRecentFirst(preferred), hasFewPeers)) {
    if (spreads && reason === 'fill') fill(entries, reason, isInNewGroup)
    fill(entries, reason)
  }
  fill(due, 'reconnect', hasTurnedAway)

  const spare = limits.outbound + OUTBOUND_SLACK - outbound - underway - picked.length
  if ((hasFewPeers && !isPaced) || spare <= 0 || free() <= 0) return picked
  const sought = maySeek ? toSeek(state, allowed.filter(mayDial), now).slice(0, Math.min(spare, free())) : []
  if (sought.length > 0) for (const entry of sought) dial(entry, 'seek lost')
  else if (!hasFewPeers && now - state.lastFeelerAt >= FEELER_INTERVAL_MS) {
    const open = due.filter(mayDial)
    const tested = open.find(({ id }) => state.colliding.includes(id)) ?? open.find(entry => !wasPeer(entry))
    if (tested !== undefined) dial(tested, 'feeler')
  }
  return picked
}

/**
 * Splits the entries into lists by priority. With few peers, those that once worked come first, and then the bootstrap
 * nodes.
 */
function byPriority(entries: readonly BookEntry[], hasFewPeers: boolean): [readonly BookEntry[], DialReason][] {
  if (!hasFewPeers) return [[entries, 'fill']]
  return [
    [entries.filter(wasPeer), 'reconnect'],
    [entries.filter(isBootstrap).sort((a, b) => refusals(a) - refusals(b)), 'bootstrap'],
    [entries, 'fill'],
  ]
}

/**
 * Returns the lost peers to dial now: a reachable one, one behind NAT, and one that is nearer than the first. After a
 * partition no relay is connected to both sides. So a node that has lost peers behind NAT returns to a bootstrap node,
 * as those peers do.
 */
function toSeek(state: PolicyState, allowed: readonly BookEntry[], now: number): BookEntry[] {
  const needsBootstrap =
    state.entries.some(entry => isLost(entry, now) && isBehindNat(entry)) &&
    !state.entries.some(entry => isBootstrap(entry) && state.connected.some(({ id }) => id === entry.id))
  const due = allowed.filter(
    entry => (isLost(entry, now) || (needsBootstrap && isBootstrap(entry))) && isDue(entry, now, true),
  )
  const inTurn = due.toSorted((a, b) => turnOf(a, now) - turnOf(b, now))
  const reachable = inTurn.filter(entry => !isBehindNat(entry))
  const farMs = reachable[0]?.latencyMs ?? 0
  const nearer = reachable.find(({ latencyMs }) => latencyMs !== null && latencyMs + NEARER_MS <= farMs)
  return [reachable[0], inTurn.find(isBehindNat), nearer].filter(entry => entry !== undefined)
}

const isLost = ({ lostAt }: BookEntry, now: number): boolean => lostAt !== null && now - lostAt < LOST_MEMORY_MS
const isBootstrap = ({ source }: BookEntry): boolean => source === 'bootstrap'
const wasPeer = (entry: BookEntry): boolean => entry.lastSuccess !== null && !hasTurnedAway(entry)
const refusals = ({ failures, earlyDisconnects = 0 }: BookEntry): number => failures + earlyDisconnects
/**
 * Returns the key by which lost peers are redialled, the lowest first. It is the time of the last dial, and later for
 * peers that have long been gone, so that they do not delay the heal of a new partition.
 */
const turnOf = ({ lastAttempt, lostAt }: BookEntry, now: number): number =>
  (lastAttempt ?? 0) + Math.min(BACKOFF_CAP_MS, now - (lostAt ?? now))
