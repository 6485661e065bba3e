// The order in which known peers are considered for free outbound slots.

import { type Rng, shuffled } from '../../foundation/math/random.ts'
import { groupOfPeer, isHostName } from '../../foundation/net/address-host.ts'
import type { PeerId } from '../port/stack.ts'
import { type BookEntry, hostOfEntry } from './address-book.ts'

/**
 * Orders the entries by network group, with the groups in random order, so that a group gains nothing by having many
 * identities. It leaves out DNS names, whose group is unknown.
 */
export function byRandomGroup(entries: readonly BookEntry[], rng: Rng): BookEntry[] {
  const located = entries.filter(entry => !isHostName(hostOfEntry(entry)))
  return shuffled([...Map.groupBy(located, groupOfPeer).values()], rng).flat()
}

/** Moves one entry of each region that `taken` lacks to the front. Peers whose last dial failed stay where they are. */
export function missingRegionsFirst(
  entries: readonly BookEntry[],
  taken: readonly PeerId[],
  regions: ReadonlyMap<PeerId, string>,
): BookEntry[] {
  if (regions.size === 0) return [...entries]
  const covered = new Set(taken.map(id => regions.get(id)))
  const first = new Set<BookEntry>()
  for (const entry of entries) {
    const region = regions.get(entry.id)
    if (region === undefined || covered.has(region) || entry.failures > 0) continue
    covered.add(region)
    first.add(entry)
  }
  return [...first, ...entries.filter(entry => !first.has(entry))]
}

/**
 * Orders the entries when the defence `outboundSpread` is off. Bitcoin favoured recent addresses until 0.10.1 (Heilman
 * et al. 2015).
 */
export const mostRecentFirst = (entries: readonly BookEntry[]): BookEntry[] =>
  entries.toSorted((a, b) => (b.lastSuccess ?? 0) - (a.lastSuccess ?? 0))
