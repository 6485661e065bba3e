// Lists when faults killed, paused or restarted the process of each node. That includes faults that reached only some
// of their targets.

import type { FaultWindow, RunRecord } from '../../journal/record.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { type CompiledFault, isLasting } from '../../model/network/link-rules.ts'
import { actsOnProcesses, keepsNodesDead, losesData } from '../../model/traits.ts'

/** A stop lasts from the end or the pause of a process until the node may run again. */
export interface ProcessStop extends TimeSpan {
  readonly node: string
  /** The fault that caused the stop. It is absent for an interruption. */
  readonly fault?: string
  /** After a `restart` the next process may start immediately, so such a stop by a fault has no length. */
  readonly how: 'kill' | 'pause' | 'restart'
  /** The id of the process that was ended, if that is known. */
  readonly pid: number | null
  /** What the node may come back with: all its data, only what it had synced, or none. */
  readonly data: 'kept' | 'synced' | 'lost'
  /** How many of its newest blocks it may lack although it keeps its data. */
  readonly losesBlocks?: number | undefined
}

/** Returns the stops that faults have caused. `ended` is the end of the record. */
export function stopsOf(record: RunRecord, compiled: ReadonlyMap<string, CompiledFault>, ended: number): ProcessStop[] {
  return record.windows.flatMap(window => {
    const fault = compiled.get(window.fault)
    if (!fault || !actsOnProcesses(fault.traits)) return []
    const { traits } = fault
    const data = losesData(traits) ? 'lost' : traits.loses === 'unsynced-writes' ? 'synced' : 'kept'
    const losesBlocks = typeof traits.loses === 'number' ? traits.loses : undefined
    return hitsOf(window).flatMap(({ node, at, until, pid = null }): ProcessStop[] => {
      const stop = { node, fault: window.fault, pid, data, losesBlocks, from: at } as const
      const to = until ?? (isLasting(fault) ? Number.POSITIVE_INFINITY : ended)
      if (traits.process === 'pause') return [{ ...stop, how: 'pause', to }]
      if (keepsNodesDead(traits))
        return [{ ...stop, how: 'kill', to: Math.min(to, startedAgain(record, node, at) ?? to) }]
      // The remaining faults restart the node. One that swaps its build (`replace`) restarts it a second time at its
      // end, with the node's own build. If the journal stops before that is confirmed, the restart counts from when it
      // was due.
      const dueAt = window.liftedAt ?? at + (fault.fault.durationMs ?? Infinity)
      const backAt = until ?? (ended === record.cutOffAt && dueAt <= ended ? dueAt : null)
      const back = traits.process === 'replace' && backAt !== null ? [{ ...stop, pid: null, from: backAt }] : []
      return [stop, ...back].map(each => ({ ...each, how: 'restart', to: each.from }))
    })
  })
}

/**
 * Returns when the next process started after a kill, or undefined if no sample shows one. A killed node starts again
 * by itself when the runner is gone.
 */
export function startedAgain({ samples }: RunRecord, node: string, killedAt: number): number | undefined {
  const next = samples.find(({ node: name, status }) => name === node && status && status.startedAt > killedAt)
  return next?.status?.startedAt
}

/**
 * Returns when each target was hit and released. If the window has no such times, each target gets those of the whole
 * window.
 */
function hitsOf({ hits, targets, injectedAt, liftedAt, endedAt }: FaultWindow): NonNullable<FaultWindow['hits']> {
  if (hits) return hits
  return injectedAt === null ? [] : targets.map(node => ({ node, at: injectedAt, until: endedAt ?? liftedAt }))
}
