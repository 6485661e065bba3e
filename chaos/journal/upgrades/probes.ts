// A record of version 1 may have the user's checks in two lists, `heal.checks` and `probes`. Pure.

import type { StoredData } from '../../../foundation/stored-format.ts'

/** Returns the record with one list of checks. */
export function withOneListOfChecks(record: StoredData): StoredData {
  const { probes = [], ...experiment } = record.experiment ?? {}
  const { checks = [], ...heal } = experiment.heal ?? {}
  if (checks.length + probes.length === 0) return record
  const renamed = (probe: StoredData): StoredData =>
    checks.some(({ name }: StoredData) => name === probe.name) ? { ...probe, name: `${probe.name}.probe` } : probe
  const commands: StoredData[] = record.commands ?? []
  const ended = commands.filter(({ kind, endedAt }) => kind === 'check' && endedAt !== null)
  return {
    ...record,
    experiment: { ...experiment, heal, checks: [...checks, ...probes.map(renamed)] },
    commands: commands.filter(({ kind }) => kind === 'step'),
    checks: [...ended.map(checkRunOf), ...(record.probes ?? []).map(renamed)],
  }
}

/** One of `heal.checks` ran once, and was recorded as a command. */
function checkRunOf({ name, node, startedAt, endedAt, ...end }: StoredData): StoredData {
  const onlyTry = { from: startedAt ?? endedAt, to: endedAt, ...end }
  const hasPassed = end.exitCode === 0
  return {
    name,
    node,
    tries: 1,
    slowestMs: Math.max(0, onlyTry.to - onlyTry.from),
    passes: hasPassed ? [onlyTry] : [],
    misses: hasPassed ? [] : [onlyTry],
  }
}
