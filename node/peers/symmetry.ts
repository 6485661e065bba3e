// Tracks which directions of a peer are connected, for networks whose connections carry messages one way only: a peer
// is useful when each side has opened one. Source: Casper's network documentation, "Inter-node connections". The names
// are casper-node's, which however keeps a peer with one direction for ever.
export type ConnectionDirection = 'incoming' | 'outgoing'

export interface Symmetry {
  readonly kind: 'Gone' | 'IncomingOnly' | 'OutgoingOnly' | 'Symmetric'
  /** When this kind began, in milliseconds. */
  readonly since: number
}

/** Returns the state of a peer without connections. A peer that loses one direction starts again from there. */
export const gone = (now: number): Symmetry => ({ kind: 'Gone', since: now })

/** Returns the state after a connection in this direction came up. */
export function opened(before: Symmetry, direction: ConnectionDirection, now: number): Symmetry {
  const only = direction === 'incoming' ? 'IncomingOnly' : 'OutgoingOnly'
  if (before.kind === 'Symmetric' || before.kind === only) return before
  return { kind: before.kind === 'Gone' ? only : 'Symmetric', since: now }
}

/** True when the second direction has been missing for `deadlineMs`: the peer's connections are to be closed. */
export function isSymmetryOverdue({ kind, since }: Symmetry, now: number, deadlineMs: number): boolean {
  return (kind === 'IncomingOnly' || kind === 'OutgoingOnly') && now - since >= deadlineMs
}
