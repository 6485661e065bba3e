// Searches for the other side of a partition. A node that gets too few blocks although its outbound slots are full
// dials *scouts*: extra peers in network groups (IP prefixes) where it has none. The model is Bitcoin's extra outbound
// peer for a stale tip. Scouts take no slot, so they never delay the redial of a lost peer.

import { isBehindNat } from '../../api/configs/nat-address.ts'
import { type Rng, sample } from '../../foundation/math/random.ts'
import { groupOfPeer, networkGroup } from '../../foundation/net/address-host.ts'
import { required } from '../../foundation/required.ts'
import type { PeerId } from '../port/stack.ts'
import { type BookEntry, hasTurnedAway } from './address-book.ts'
import { dialTimeoutMs, isDue } from './backoff.ts'
import {
  type Dial,
  type Drop,
  FEELER_INTERVAL_MS,
  type Limits,
  MAX_DIALS,
  type PolicyState,
  TRIM_AFTER_MS,
} from './policy.ts'
import { byUsefulness } from './usefulness.ts'

export const MAX_SCOUTS = 4
/**
 * The wait before the first scout. The whole chain may have stopped, so each node waits up to twice as long at random,
 * and doubles its wait with each scout.
 */
const FIRST_WAIT_MS = 500
/**
 * This many lost peers that do not answer explain the missing blocks. Scouts are then as rare as feelers (policy.ts).
 */
const EXPLAINING_LOSSES = 2

export class PartitionSearch {
  /** The scouts that are connected or being dialled. */
  readonly scouts = new Set<PeerId>()
  /** The wait for the next scout. It is undefined while the node is not cut off. */
  #wait: { readonly since: number; readonly ms: number } | undefined

  /**
   * Ends the trial of one scout that has been connected for `TRIM_AFTER_MS`. The scout becomes an ordinary outbound
   * peer. If there are then too many, it returns the least useful one to disconnect, which may be the scout.
   */
  settle({ connected, dialling, entries, deliveries }: PolicyState, limits: Limits, now: number): Drop[] {
    for (const id of this.scouts)
      if (!dialling.has(id) && !connected.some(peer => peer.id === id && peer.direction === 'outbound'))
        this.scouts.delete(id)
    const scout = connected.find(({ id, connectedAt }) => this.scouts.has(id) && now - connectedAt >= TRIM_AFTER_MS)
    if (scout === undefined) return []
    this.scouts.delete(scout.id)
    const exempt = new Set([...this.scouts, ...entries.filter(({ source }) => source === 'static').map(({ id }) => id)])
    const rivals = connected.filter(({ id, direction }) => direction === 'outbound' && !exempt.has(id))
    if (rivals.length <= limits.outbound) return []
    const leastUseful = required(byUsefulness(rivals, deliveries).at(-1), 'the least useful peer')
    return [{ peer: leastUseful.id, reason: 'other peers deliver newer blocks' }]
  }

  /** Returns the scout to dial now, if one is due. */
  dial(state: PolicyState, isCutOff: boolean, now: number, rng: Rng): Dial[] {
    this.#wait = isCutOff ? (this.#wait ?? { since: now, ms: FIRST_WAIT_MS * (1 + rng()) }) : undefined
    if (this.#wait === undefined || this.scouts.size >= MAX_SCOUTS || state.dialling.size >= MAX_DIALS) return []
    const losses = state.entries.filter(({ lostAt, failures }) => lostAt !== null && failures > 0).length
    if (now - this.#wait.since < (losses >= EXPLAINING_LOSSES ? FEELER_INTERVAL_MS : this.#wait.ms)) return []
    const entry = chooseScout(state, now, rng)
    if (entry === undefined) return []
    this.#wait = { since: now, ms: Math.min(FEELER_INTERVAL_MS, 2 * this.#wait.ms) }
    this.scouts.add(entry.id)
    return [{ peer: { id: entry.id, addresses: entry.addresses }, reason: 'scout', timeoutMs: dialTimeoutMs(entry) }]
  }
}

/**
 * Chooses a peer from a network group to which there is no connection. The first scout is a bootstrap node, because no
 * peer can have planted its address.
 */
function chooseScout(
  { connected, dialling, entries, blocked }: PolicyState,
  now: number,
  rng: Rng,
): BookEntry | undefined {
  const busy = new Set([...connected.map(({ id }) => id), ...dialling])
  const groups = new Set(connected.map(({ host }) => networkGroup(host)))
  const open = entries.filter(
    entry =>
      !busy.has(entry.id) &&
      !groups.has(groupOfPeer(entry)) &&
      !isBehindNat(entry) &&
      !hasTurnedAway(entry) &&
      blocked(entry.id) === null &&
      isDue(entry, now, false),
  )
  const hasBootstrap = entries.some(({ id, source }) => source === 'bootstrap' && busy.has(id))
  const bootstrap = open.filter(({ source, failures }) => source === 'bootstrap' && failures === 0)
  const candidates = hasBootstrap || bootstrap.length === 0 ? open : bootstrap
  const [group = []] = sample([...Map.groupBy(candidates, groupOfPeer).values()], 1, rng)
  return sample(group, 1, rng)[0]
}
