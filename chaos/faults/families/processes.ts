// Shared code of the faults that end or stop processes. Unlike a link rule, such a fault has no lease and cannot safely
// be injected again. So the runner records each target before it hits it.

import type { ActionOptions } from '../../../api/control/node-action.ts'
import { duration, milliseconds } from '../../../api/values/units.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { keepsNodesDown } from '../../model/traits.ts'
import type { FaultEffect } from '../effect.ts'
import type { FaultActuator, FaultRun } from '../fault-run.ts'
import type { SimplerFault } from '../fault-type.ts'
import { describeMissingSyncs } from '../host/missing-syncs.ts'
import { processEffect } from './process-effect.ts'

export interface Stagger {
  /** This is the time from one target to the next. It is absent if all targets are hit together. */
  readonly staggerMs?: number | undefined
}

/** The schema of the field `stagger`, which these faults share. */
export const stagger = duration({ max: '1h' })
  .default('0s')
  .describe(
    'Time from one target to the next, for a rolling fault. Each target has the fault for the whole `duration`.',
  )
/** Converts `stagger` to milliseconds. The result is empty if all targets are hit together. */
export const staggered = (fields: { readonly stagger: string }): Stagger => {
  const staggerMs = milliseconds(fields.stagger)
  return staggerMs > 0 ? { staggerMs } : {}
}

/** Runs a fault on processes. It refuses nodes that have not joined yet, because they have no process. */
export function keepProcessFault(
  { targets }: CompiledFault,
  run: FaultRun,
  act: Omit<FaultActuator, 'targets'>,
): Promise<void> {
  const refused = new Set<string>()
  return run.keepInForce({
    ...act,
    targets,
    inject: async (node, until) => {
      if (!run.isAwaited(node)) return await act.inject(node, until)
      refused.add(node)
      throw new Error('it has not joined yet: select other nodes, or begin the fault later')
    },
    lift: async node => {
      if (!refused.has(node)) await act.lift(node)
    },
  })
}

const REFRESH_WITHIN_MS = 500

/**
 * Fetches the nodes' latest events right before a crash, so that the record has the last block which each called final.
 * A client that syncs to disk one block late loses only that block, and the regular samples may not have seen it.
 */
const refreshNodes = ({ net }: FaultRun, nodes: readonly string[]) =>
  Promise.allSettled(nodes.map(node => net.refresh(node, REFRESH_WITHIN_MS)))

/** Runs a fault that keeps its targets killed or paused. A killed node may lose data or its pod, as `options` say. */
export function holdDown(
  compiled: CompiledFault,
  run: FaultRun,
  options: Pick<ActionOptions, 'how' | 'wipe' | 'loss'> = {},
): Promise<void> {
  const { processes } = run
  const kills = compiled.traits.process === 'kill'
  /** This is the end that each node was given, by which `Processes` tells this fault from others on the same node. */
  const ends = new Map<string, number>()
  const prolong = (node: string, until: number): Promise<void> => {
    const old = ends.get(node) ?? 0
    ends.set(node, until)
    return processes.prolong(node, kills ? 'kill' : 'pause', old, until)
  }
  const { when } = compiled.fault
  // A kill that must follow its event immediately has no time to fetch the events first.
  const isUrgent = when?.event !== undefined && when.delayMs === 0
  return keepProcessFault(compiled, run, {
    beforeInject: kills && !isUrgent ? nodes => refreshNodes(run, nodes) : undefined,
    inject: (node, until) => {
      ends.set(node, until)
      return kills ? processes.kill(node, until, options) : processes.pause(node, until)
    },
    prolong: keepsNodesDown(compiled.traits) ? prolong : undefined,
    lift: node => {
      const end = ends.get(node) ?? 0
      return kills ? processes.revive(node, end, compiled.traits.release) : processes.resume(node, end)
    },
  })
}

/** Shrinking tries a plain kill in place of a fault that ends a process in another way. */
export const plainKill: SimplerFault = ['kill', { kill: {} }]

/**
 * Returns the effect of a kill that changes files. `name` and `how` describe the change, and `figure` names the count
 * of its bytes.
 */
export function lostDataEffect(
  history: RunHistory,
  window: Window,
  { name, how, figure }: Record<'name' | 'how' | 'figure', string>,
): FaultEffect {
  const kill = processEffect(history, window)
  if (kill.holds !== true) return kill
  const { hits = [] } = window.record
  const bytes = hits.reduce((sum, { lost }) => sum + (lost?.bytes ?? 0), 0)
  const lines = hits.flatMap(({ node, lost }) => {
    if (!lost) return []
    const amount = `${node}: ${plural(lost.bytes, 'byte')} ${how}`
    if (lost.unsynced?.length) return `${amount}; it lost ${describeMissingSyncs(lost).join(' and ')}`
    return lost.bytes > 0 ? `${amount} in ${listed(lost.files)}` : amount
  })
  const shown = { lines: [...kill.lines, ...lines], figures: { ...kill.figures, [figure]: bytes } }
  const unknown = window.compiled.targets.filter(node => !hits.some(hit => hit.node === node && hit.lost))
  return unknown.length > 0
    ? { ...shown, holds: null, text: `the record does not show what the files of ${listed(unknown)} lost` }
    : { ...shown, holds: true, text: `${kill.text.replace(/^kill/, name)}: ${plural(bytes, 'byte')} ${how}` }
}
