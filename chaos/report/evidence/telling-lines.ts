// Chooses the lines of the logs that most likely show the cause of a finding. This file is pure.

import type { LogLine } from '../../../api/observing/log-line.ts'
import type { Finding } from '../../../api/results/verdict.ts'
import { severities } from '../../../foundation/text/log-message.ts'
import type { RunRecord } from '../../journal/record.ts'
import { entriesOfNewKinds, type LogEntry, type NewKind, newKindOf } from './log-kinds.ts'

/**
 * Returns one log line of each kind that no client had written before the phase `inject`. If the run never reached that
 * phase, all kinds count. Lines of one *kind* differ only in their variable parts (log-kinds.ts). The lines of the
 * finding's nodes come first, then those with the worse level, and then those that are nearer to the time of the
 * finding. Every fault makes sound nodes log errors, while a bug often shows in one rare line of one node. So half of
 * the first `shown` places are kept for such lines, whatever their level.
 */
export function tellingLines(
  log: readonly LogEntry[],
  { phases }: Pick<RunRecord, 'phases'>,
  shown: number,
  { at, nodes }: Pick<Finding, 'at' | 'nodes'> = {},
): NewKind[] {
  const since = phases.find(({ phase }) => phase === 'inject')?.at ?? 0
  const isNamed = ({ node }: LogLine): boolean => nodes?.includes(node) ?? true
  const distance = (line: LogLine): number => Math.abs(line.at - (at ?? since))
  const ranked = entriesOfNewKinds(log, since)
    .map(alike => newKindOf(alike, alike.find(isNamed)))
    .sort(
      (a, b) =>
        Number(isNamed(b)) - Number(isNamed(a)) ||
        severities.indexOf(a.level) - severities.indexOf(b.level) ||
        distance(a) - distance(b),
    )
  const rare = ranked
    .filter(kind => isNamed(kind) && kind.nodes.length === 1)
    .sort((a, b) => a.count - b.count || distance(a) - distance(b))
  // The first `shown` places go to the rarest kinds, up to half of them, and then to the best ranked of the others.
  const first = new Set([...new Set([...rare.slice(0, shown / 2), ...ranked])].slice(0, shown))
  return ranked.sort((a, b) => Number(first.has(b)) - Number(first.has(a)))
}
