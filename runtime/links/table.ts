// A node's table of link rules, which are called *rows* here. It says what they do to the traffic with a peer in one
// direction, and counts what they have done. *Standing* links are the permanent ones from the configuration. It reads
// no clock: `now` is milliseconds since the epoch.

import {
  composeLinks,
  type Link,
  type LinkClass,
  type LinkPeer,
  type LinkRow,
  openLink,
  sameLink,
  whyKernelOnly,
} from '../../api/control/link.ts'
import type { FaultStatus } from '../../api/observing/observation.ts'
import { required } from '../../foundation/required.ts'
import { actionOf, type Influence, noBytes } from './byte-counter.ts'
import { freeLine, type SharedLine } from './shaper.ts'

/** At most this many link rules from the admin port are in force at one time. */
export const MAX_ROWS = 64
/** All link rules together name at most this many pairs of a peer and a direction. */
export const MAX_ENTRIES = 50_000
/** A link rule must end within a day, in case the client that set it is gone. */
export const MAX_ROW_MS = 24 * 60 * 60 * 1_000
/** The counters of this many ended link rules can still be read. */
export const MAX_ENDED_ROWS = 64
/** Id under which the links that are always in force are counted. */
const STANDING_ID = 'standing'

export type LinkDirection = 'in' | 'out'

/** The other end of a connection, as far as it is known. */
export interface Remote {
  readonly host: string
  readonly peerId?: string
}

/** A link rule was refused, and `code` says why. */
export class RowRefused extends Error {
  readonly code: 'past' | 'too-far' | 'too-many' | 'reserved' | 'unsupported'
  constructor(code: RowRefused['code'], message: string) {
    super(message)
    this.name = 'RowRefused'
    this.code = code
  }
}

/** What one link rule does, and did, to the traffic with one peer in one direction. */
export interface RowEntry extends Influence {
  readonly peer: string
  readonly direction: LinkDirection
  /** The peer's host. If it is unknown, it is empty, and the peer is recognised by its id alone. */
  readonly host: string
  readonly peerId: string
  readonly link: Link
}

interface Row {
  readonly id: string
  endsAt: number
  readonly entries: ReadonlyMap<string, RowEntry>
}

export interface LinkEffect {
  readonly link: Link
  /** What the link is composed of. */
  readonly entries: readonly RowEntry[]
  /** The line of a link with a rate, which all connections with that node share. */
  readonly line?: SharedLine
}

const nothing: LinkEffect = { link: openLink, entries: [] }

export class LinkTable {
  readonly #ownHost: string
  #standing: Row
  readonly #rows = new Map<string, Row>()
  readonly #ended: Row[] = []
  #byHost = new Map<string, RowEntry[]>()
  #byPeerId = new Map<string, RowEntry[]>()
  #sharedHosts = new Set<string>()
  /** Holds the line and the link of each peer whose link has a rate. A changed link begins with a free line. */
  readonly #lines = new Map<string, { readonly link: Link; readonly line: SharedLine }>()

  /** `ownHost` is where this node listens: peers on the same host are told apart by peer id only. */
  constructor(ownHost: string, standing: readonly LinkClass[]) {
    this.#ownHost = ownHost
    this.#standing = { id: STANDING_ID, endsAt: Number.POSITIVE_INFINITY, entries: entriesOf(standing, undefined) }
    this.#rebuildIndexes()
  }

  /** Replaces the links that are always in force; the counters of peers that stay are kept. */
  stand(standing: readonly LinkClass[]): void {
    this.#standing = { ...this.#standing, entries: entriesOf(standing, this.#standing.entries) }
    this.#rebuildIndexes()
  }

  /**
   * Applies a link rule. It replaces a rule with the same id, and keeps the counters of the peers that both name.
   * @throws RowRefused if it ends in the past or after more than `MAX_ROW_MS`, exceeds a limit, or asks for something
   * that a byte stream cannot do.
   */
  apply(row: LinkRow, now: number): 'applied' | 'replaced' {
    if (row.id === STANDING_ID) throw new RowRefused('reserved', `row id "${STANDING_ID}" is the configuration's own`)
    for (const { link } of row.classes) {
      const why = whyKernelOnly(link)
      if (why !== undefined) throw new RowRefused('unsupported', `row "${row.id}": ${why}`)
    }
    if (row.endsAt <= now) {
      throw new RowRefused(
        'past',
        `row "${row.id}" ended ${now - row.endsAt} ms ago (endsAt ${row.endsAt}, now ${now})`,
      )
    }
    if (row.endsAt - now > MAX_ROW_MS) {
      throw new RowRefused(
        'too-far',
        `row "${row.id}" ends in ${row.endsAt - now} ms; at most ${MAX_ROW_MS} ms (24 h) are allowed`,
      )
    }
    const old = this.#rows.get(row.id)
    if (!old && this.#rows.size >= MAX_ROWS) {
      throw new RowRefused('too-many', `${MAX_ROWS} rows are in force; remove one first`)
    }
    const named = row.classes.reduce((sum, { peers }) => sum + peers.length, 0)
    const others = this.entryCount - (old?.entries.size ?? 0)
    if (others + named > MAX_ENTRIES) {
      throw new RowRefused('too-many', `row "${row.id}" names ${named} peers; ${MAX_ENTRIES - others} more fit`)
    }
    this.#rows.set(row.id, { id: row.id, endsAt: row.endsAt, entries: entriesOf(row.classes, old?.entries) })
    this.#rebuildIndexes()
    return old ? 'replaced' : 'applied'
  }

  /** Ends a link rule. Returns its last counters, or undefined when no link rule has that id. */
  remove(id: string, now: number): FaultStatus | undefined {
    const row = this.#rows.get(id)
    if (!row) return undefined
    this.#end(row, now)
    this.#rebuildIndexes()
    return statusOf(row)
  }

  /** Returns what the link rules do to the traffic with `remote` in one direction. */
  effect(remote: Remote, direction: LinkDirection): LinkEffect {
    const host = normalHost(remote.host)
    const byHost = this.#isShared(host) ? undefined : this.#byHost.get(`${direction} ${host}`)
    const byId = remote.peerId ? this.#byPeerId.get(`${direction} ${remote.peerId}`) : undefined
    if (!byHost && !byId) return nothing
    // Entries by id come first, so that all connections of an identified peer find the same line.
    const entries = [...new Set([...(byId ?? []), ...(byHost ?? [])])]
    const link = entries.reduce((composed, entry) => composeLinks(composed, entry.link), openLink)
    return link.rate === undefined
      ? { link, entries }
      : { link, entries, line: this.#lineOf(required(entries[0], 'the first entry of a link'), link) }
  }

  /** Returns the rate-limited wire (shaper.ts) that all connections with this peer share in this direction. */
  #lineOf({ direction, peerId, host }: RowEntry, link: Link): SharedLine {
    const key = `${direction} ${peerId || host}`
    const known = this.#lines.get(key)
    if (known && sameLink(known.link, link)) return known.line
    const line = freeLine()
    this.#lines.set(key, { link, line })
    return line
  }

  /** Returns the link rules in force, without the standing links. With `ended`, the latest ended rules follow. */
  status(options: { readonly ended?: boolean } = {}): FaultStatus[] {
    const rows = [...this.#rows.values(), ...(options.ended ? this.#ended.toReversed() : [])]
    return rows.map(statusOf)
  }

  /**
   * Returns the link rule with this id that is in force, or else the last one that has ended. For that, `endsAt` is its
   * actual end.
   */
  find(id: string): FaultStatus | undefined {
    const row = this.#rows.get(id) ?? this.#ended.findLast(ended => ended.id === id)
    return row && statusOf(row)
  }

  get rowIds(): string[] {
    return [...this.#rows.keys()]
  }

  get entryCount(): number {
    let count = 0
    for (const row of this.#rows.values()) count += row.entries.size
    return count
  }

  #end(row: Row, at: number): void {
    this.#rows.delete(row.id)
    row.endsAt = Math.min(row.endsAt, at)
    this.#ended.push(row)
    if (this.#ended.length > MAX_ENDED_ROWS) this.#ended.shift()
  }

  /** Returns whether several nodes have this host, so that it does not identify a peer. */
  #isShared(host: string): boolean {
    return host === normalHost(this.#ownHost) || this.#sharedHosts.has(host)
  }

  #rebuildIndexes(): void {
    this.#byHost = new Map()
    this.#byPeerId = new Map()
    this.#sharedHosts = new Set()
    const idOfHost = new Map<string, string>()
    for (const row of [this.#standing, ...this.#rows.values()]) {
      for (const entry of row.entries.values()) {
        push(this.#byPeerId, `${entry.direction} ${entry.peerId}`, entry)
        if (entry.host === '') continue
        push(this.#byHost, `${entry.direction} ${entry.host}`, entry)
        const known = idOfHost.get(entry.host)
        if (known !== undefined && known !== entry.peerId) this.#sharedHosts.add(entry.host)
        idOfHost.set(entry.host, entry.peerId)
      }
    }
    for (const key of this.#lines.keys())
      if (!this.#byPeerId.has(key) && !this.#byHost.has(key)) this.#lines.delete(key)
  }
}

/** Returns the canonical spelling of a host: in lower case, and without the IPv6 form of an IPv4 address. */
export function normalHost(host: string): string {
  return host.toLowerCase().replace(/^::ffff:(?=\d+\.)/, '')
}

const entryKey = (direction: LinkDirection, { peerId, host }: LinkPeer): string => `${direction} ${peerId} ${host}`

/**
 * Returns one entry for each peer and direction of a rule. Peers that `old` has too keep their counters, also at a new
 * address.
 */
function entriesOf(
  classes: readonly LinkClass[],
  old: ReadonlyMap<string, RowEntry> | undefined,
): Map<string, RowEntry> {
  const keys = new Set(classes.flatMap(({ direction, peers }) => peers.map(peer => entryKey(direction, peer))))
  const outdated = [...(old ?? [])].flatMap(([key, entry]) => (keys.has(key) ? [] : entry))
  const outdatedByName = Map.groupBy(outdated, ({ direction, peer }) => `${direction} ${peer}`)
  const entries = new Map<string, RowEntry>()
  for (const { direction, link: given, peers } of classes) {
    for (const peer of peers) {
      const { name, host, peerId } = peer
      const key = entryKey(direction, peer)
      const twice = entries.get(key)
      const link = twice ? composeLinks(twice.link, given) : given
      const before = twice ?? old?.get(key) ?? outdatedByName.get(`${direction} ${name}`)?.shift()
      const counts = before?.counts ?? noBytes()
      entries.set(key, { peer: name, direction, host: normalHost(host), peerId, link, does: actionOf(link), counts })
    }
  }
  return entries
}

const statusOf = ({ id, endsAt, entries }: Row): FaultStatus => ({
  id,
  endsAt,
  links: [...entries.values()].map(({ peer, direction, counts }) => ({ peer, direction, ...counts })),
})

function push(map: Map<string, RowEntry[]>, key: string, entry: RowEntry): void {
  const list = map.get(key)
  if (list) list.push(entry)
  else map.set(key, [entry])
}
