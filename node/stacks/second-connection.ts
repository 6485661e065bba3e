// Chooses between two connections to the same peer: both ends must keep the same one.
import type { PeerId } from '../port/stack.ts'

/**
 * Two connections opened within this time are a simultaneous dial; a later one means that the peer has lost the first.
 */
const SIMULTANEOUS_MS = 5_000

type Direction = 'inbound' | 'outbound'

/**
 * Tells whether a second connection to the peer replaces the first. If two dials crossed, the one by the smaller id
 * stays. If the same end made both, the newer stays, because that end has given up the older.
 */
export function replacesFirst(
  self: PeerId,
  peer: PeerId,
  first: { readonly direction: Direction; readonly connectedAt: number },
  direction: Direction,
  now: number,
): boolean {
  if (direction === first.direction || now - first.connectedAt >= SIMULTANEOUS_MS) return true
  const dialler = direction === 'outbound' ? self : peer
  return dialler === (self < peer ? self : peer)
}
