// Splits link rules into *parts*. A part is one link in one direction of one rule, with the addresses of its peers.
// Each part has its own maps and counters in the kernel, so that overlapping rules are counted separately and end
// separately.
import { type Link, type LinkRow, linkKey } from '../../api/control/link.ts'
import { type IpAddress, parseAddress } from './address.ts'

/** A link rule that is in force until `end`, milliseconds of the monotonic clock. */
export interface ActiveRow {
  readonly experiment: string
  readonly row: LinkRow
  readonly end: number
  /**
   * When drops and losses start: a whole second, in milliseconds since the epoch. If it is absent, they start
   * immediately.
   */
  readonly startsAt?: number | undefined
}

/** One address of a peer, which may have several. With the family `port`, it is a TCP port inside the node itself. */
export interface PeerIpAddress extends Pick<IpAddress, 'text'> {
  readonly family: IpAddress['family'] | 'port'
  readonly peer: string
}

export interface Part {
  /** Identifies the part while it exists, even when its peers change. */
  readonly key: string
  readonly experiment: string
  readonly rowId: string
  readonly direction: 'in' | 'out'
  readonly link: Link
  readonly addresses: readonly PeerIpAddress[]
  readonly end: number
  readonly startsAt?: number | undefined
}

/**
 * Returns the parts of the link rules, in their order. The classes of one rule with the same direction and link form
 * one part.
 */
export function partsOf(rows: readonly ActiveRow[]): Part[] {
  const parts = new Map<string, Part & { addresses: PeerIpAddress[] }>()
  for (const { experiment, row, end, startsAt } of rows) {
    const named = new Map<string, Set<string>>()
    for (const { direction, link, peers } of row.classes) {
      const key = JSON.stringify([experiment, row.id, direction, linkKey(link)])
      let part = parts.get(key)
      if (!part) {
        part = { key, experiment, rowId: row.id, direction, link, addresses: [], end, startsAt }
        parts.set(key, part)
        named.set(key, new Set())
      }
      const seen = named.get(key)
      for (const { name, host, port } of peers) {
        const address = port && link.drop ? { family: 'port' as const, text: String(port) } : parseAddress(host)
        if (!address || seen?.has(address.text)) continue
        seen?.add(address.text)
        part.addresses.push({ ...address, peer: name })
      }
    }
  }
  return [...parts.values()].filter(({ addresses }) => addresses.length > 0)
}
