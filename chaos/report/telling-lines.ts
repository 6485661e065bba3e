// Chooses the lines of the logs that most likely show the cause of a finding. Pure.

import type { LogLine } from '../../api/log-line.ts'
import type { Finding } from '../../api/verdict.ts'
import type { RunRecord } from '../record.ts'
import { entriesOfNewKinds, type LogEntry, type NewKind, newKindOf } from './log-kinds.ts'
import { severities } from './log-message.ts'

/**
 * Returns a line of each kind that is new since the first fault. Those of the finding's nodes come first, then the worse level, and
 * then those whose kind appeared nearer to the bad moment. In a run without faults all kinds are new.
 */
export function tellingLines(
  log: readonly LogEntry[],
  { phases }: Pick<RunRecord, 'phases'>,
  { at, nodes }: Pick<Finding, 'at' | 'nodes'> = {},
): NewKind[] {
  const since = phases.find(({ phase }) => phase === 'inject')?.at ?? 0
  const isNamed = ({ node }: LogLine): boolean => nodes?.includes(node) ?? true
  const distance = (line: LogLine): number => Math.abs(line.at - (at ?? since))
  return entriesOfNewKinds(log, since)
    .map(alike => newKindOf(alike.some(isNamed) ? alike.filter(isNamed) : alike))
    .sort(
      (a, b) =>
        Number(isNamed(b)) - Number(isNamed(a)) ||
        severities.indexOf(a.level) - severities.indexOf(b.level) ||
        distance(a) - distance(b),
    )
}
