// Keeps the traffic of peers from a client that starts again, until it has said what it still has. Otherwise a sync
// could hide what a crash has destroyed (ADR 23), or what a wipe has missed.
import type { ClientStart } from '../../../api/observing/observation.ts'
import { pause } from '../../../foundation/async/pause.ts'
import type { ClientConnections } from './connections.ts'

/**
 * Traffic is held for at most this time. TCP resends dropped bytes after 1.4 s, 3 s and 6.2 s, so a hold that ends
 * before 3 s does not delay them until 6.2 s.
 */
const MAX_HELD_MS = 2_000
const STEP_MS = 100
/** A step counts for at most this time. If it took longer, the process was paused. */
const MAX_STEP_MS = 5 * STEP_MS

export interface PeerHoldParts {
  readonly connections: Pick<ClientConnections, 'hasTraffic' | 'open' | 'cannotHold'>
  /** Returns whether the hold has served its purpose. */
  readonly isDone: () => boolean
  /**
   * Returns whether Trellis is setting up the client, which would fail with peers. Then only `startTimeoutMs` limits
   * the hold.
   */
  readonly isSettingUp: () => boolean
  readonly startTimeoutMs: number
  /** This is called while traffic waits. */
  readonly askClient?: () => void
  /** Resolves once the node is not paused. */
  readonly untilRunning?: (() => Promise<void>) | undefined
}

/**
 * Opens the connections when the hold is done or has run out. Only the time in which traffic waits counts towards
 * `MAX_HELD_MS`.
 */
export async function holdPeers(
  { connections, isDone, isSettingUp, startTimeoutMs, askClient, untilRunning }: PeerHoldParts,
  signal: AbortSignal,
): Promise<Pick<ClientStart, 'heldMs' | 'ranOut'>> {
  const isUnprotected = connections.cannotHold === true && !isDone()
  let elapsedMs = 0
  let heldMs = 0
  const hasTime = (): boolean => elapsedMs < startTimeoutMs && (heldMs < MAX_HELD_MS || isSettingUp())
  while (!isDone() && hasTime() && !signal.aborted) {
    await untilRunning?.()
    const isWaiting = connections.hasTraffic
    const from = performance.now()
    if (isWaiting) askClient?.()
    await pause(STEP_MS, signal)
    const ms = Math.min(MAX_STEP_MS, performance.now() - from)
    elapsedMs += ms
    if (isWaiting) heldMs += ms
  }
  if (!signal.aborted) connections.open()
  return { heldMs: Math.round(heldMs), ranOut: isUnprotected || !isDone() }
}
