// Parses the output of `ip` and `tc`: the devices, and the schedulers and classes of Trellis on them.
import { isRecord, list } from '../json.ts'
import type { Device, Present } from './tc-commands.ts'
import { ROOT_HANDLE } from './tc-names.ts'

/** A scheduler of a device, with its counters. */
export interface Qdisc {
  readonly kind: string
  /** The handle's major number; 0 for the kernel's own schedulers. */
  readonly handle: number
  /** The parent is `root` or the id of a class. */
  readonly parent: string
  readonly packets: number
  readonly bytes: number
  readonly drops: number
  /** Packets waiting in it. */
  readonly queued: number
}

/** Reads `tc -s -j qdisc show dev …`. @throws SyntaxError when it is no JSON */
export function parseQdiscs(json: string): Qdisc[] {
  return list(JSON.parse(json || '[]')).flatMap(entry => {
    if (!isRecord(entry)) return []
    const count = (name: string): number => (typeof entry[name] === 'number' ? entry[name] : 0)
    return {
      kind: String(entry.kind),
      handle: Number.parseInt(String(entry.handle), 16),
      parent: entry.root === true ? 'root' : String(entry.parent),
      packets: count('packets'),
      bytes: count('bytes'),
      drops: count('drops'),
      queued: count('qlen'),
    }
  })
}

/** Reads `ip -j link show up`, without loopback. @throws SyntaxError when it is no JSON */
export function parseDevices(json: string): Device[] {
  return list(JSON.parse(json || '[]')).flatMap(link => {
    // Devices that are not up are printed as empty objects.
    if (!isRecord(link) || typeof link.ifname !== 'string' || list(link.flags).includes('LOOPBACK')) return []
    return { name: link.ifname, mtu: Number(link.mtu) }
  })
}

/**
 * Returns the minor numbers of Trellis' classes in the output of `tc class show dev …`, which has no JSON form for
 * them.
 */
export function parseClasses(text: string): Set<number> {
  const ours = new RegExp(`^class htb ${ROOT_HANDLE}:([0-9a-f]+) `, 'gm')
  return new Set([...text.matchAll(ours)].map(([, minor]) => Number.parseInt(minor ?? '', 16)))
}

export type DeviceState =
  { readonly kind: 'present'; readonly present: Present } | { readonly kind: 'foreign'; readonly root: string }

/** Returns the objects of Trellis on the device, or `foreign` if its root is the scheduler of another program. */
export function presentOf(qdiscs: readonly Qdisc[], classes: ReadonlySet<number>): DeviceState {
  const root = qdiscs.find(({ parent }) => parent === 'root')
  const ours = root?.kind === 'htb' && root.handle === Number.parseInt(ROOT_HANDLE, 16)
  if (root && !ours && root.handle !== 0) return { kind: 'foreign', root: root.kind }
  const handles = ours ? qdiscs.filter(qdisc => qdisc !== root).map(({ handle }) => handle) : []
  return { kind: 'present', present: { root: ours, classes: ours ? classes : new Set(), handles: new Set(handles) } }
}
