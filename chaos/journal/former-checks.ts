// Reads records from the time when the user's checks were two lists, `heal.checks` and `probes`.
import { z } from 'zod'

const named = z.array(z.looseObject({ name: z.string() })).default([])
const formerRecord = z.looseObject({
  experiment: z.looseObject({ probes: named, heal: z.looseObject({ checks: named }) }),
  probes: named,
  commands: named,
})

/** Returns the record with one list of checks. Any other value stays as it is. */
export function upgradeChecks(plain: unknown): unknown {
  const { data } = formerRecord.safeParse(plain)
  if (!data) return plain
  const { probes, ...experiment } = data.experiment
  const { checks, ...heal } = experiment.heal
  if (checks.length + probes.length === 0) return plain
  const rename = (probe: { name: string }) =>
    checks.some(({ name }) => name === probe.name) ? { ...probe, name: `${probe.name}.probe` } : probe
  const ended = data.commands.filter(({ kind, endedAt }) => kind === 'check' && endedAt !== null)
  const runs = ended.map(({ name, node, startedAt, endedAt, ...end }) => {
    const from = Number(startedAt ?? endedAt)
    const to = Number(endedAt)
    const tried = { [end.exitCode === 0 ? 'passes' : 'misses']: [{ from, to, ...end }] }
    return { name, node, tries: 1, slowestMs: Math.max(0, to - from), passes: [], misses: [], ...tried }
  })
  return {
    ...data,
    experiment: { ...experiment, heal, checks: [...checks, ...probes.map(rename)] },
    commands: data.commands.filter(({ kind }) => kind === 'step'),
    checks: [...runs, ...data.probes.map(rename)],
  }
}
