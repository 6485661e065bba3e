// The memory, CPU time and other resources that the nodes used in a part of a run.

import type { NodeUsageFigures, PhaseFigures } from '../../../api/results/verdict.ts'
import { largest } from '../../../foundation/math/statistics.ts'
import { required } from '../../../foundation/required.ts'
import type { RunRecord } from '../../journal/record.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { isWithin } from '../spans.ts'

export type UsageSample = RunRecord['usage'][number]

export const countedFigures = ['openFiles', 'sockets', 'threads'] as const

/** Returns the nodes whose client runs outside the processes that Trellis has started, so its usage is unknown. */
export const nodesOutOfReach = ({ usage }: RunRecord): Set<string> =>
  new Set(usage.flatMap(({ node, isOutOfReach }) => (isOutOfReach ? node : [])))

/** Returns the peaks, and the mean CPU time, of each node that reported them in the spans. */
export function usageIn(record: RunRecord, spans: readonly TimeSpan[]): NodeUsageFigures[] {
  return [...Map.groupBy(record.usage, ({ node }) => node)].flatMap(([node, all]) => {
    const inside = all.filter(({ at }) => isWithin(spans, at))
    if (inside.length === 0 || all.some(({ isOutOfReach }) => isOutOfReach)) return []
    const peak = (field: (typeof countedFigures)[number]) => largest(inside.flatMap(it => it[field] ?? [])) ?? undefined
    // The CPU time of a new process begins at zero.
    const steps = all.slice(1).flatMap(({ at, cpuMs }, index) => {
      const before = required(all[index], 'usage sample', index)
      return isWithin(spans, at)
        ? [{ ms: at - before.at, cpuMs: cpuMs >= before.cpuMs ? cpuMs - before.cpuMs : cpuMs }]
        : []
    })
    const ms = steps.reduce((sum, step) => sum + step.ms, 0)
    return {
      node,
      memoryBytes: required(largest(inside.map(({ memoryBytes }) => memoryBytes)), 'the memory of node', node),
      diskBytes: required(largest(inside.map(({ diskBytes }) => diskBytes)), 'the disk space of node', node),
      ...Object.fromEntries(countedFigures.map(field => [field, peak(field)])),
      cpuShare: ms > 0 ? steps.reduce((sum, { cpuMs }) => sum + cpuMs, 0) / ms : null,
    }
  })
}

export const usageFields = {
  memory: 'memoryBytes',
  cpu: 'cpuShare',
  disk: 'diskBytes',
  openFiles: 'openFiles',
  sockets: 'sockets',
  threads: 'threads',
} as const
export type UsageFigure = keyof typeof usageFields

/** Returns the nodes that reported the figure, the one with the highest value first. */
export function usersOf({ usage }: Pick<PhaseFigures, 'usage'>, figure: UsageFigure) {
  const values = usage.flatMap(({ node, [usageFields[figure]]: value }) =>
    typeof value === 'number' ? { node, value } : [],
  )
  return values.sort((a, b) => b.value - a.value)
}
