// Checks the rules of a series, which is an experiment that starts other runs: on a schedule, repeatedly, or one for
// each combination of its `variations`.
import { problemOf } from '../../api/experiment/cron.ts'
import type { RuleViolation } from '../../api/parsing/errors.ts'
import { type ChaosExperiment, isSeries, MAX_SERIES_NAME } from './schema.ts'

export function checkSeries({ metadata: { name }, spec }: Pick<ChaosExperiment, 'metadata' | 'spec'>): RuleViolation[] {
  const violations: RuleViolation[] = []
  if (isSeries({ spec }) && name.length > MAX_SERIES_NAME)
    violations.push({
      path: ['metadata', 'name'],
      message: `has ${name.length} characters, and the names of its runs are longer`,
      fix: `choose a name of at most ${MAX_SERIES_NAME} characters`,
    })
  if (spec.suspend && !spec.schedule)
    violations.push({
      path: ['spec', 'suspend'],
      message: 'applies only to a schedule',
      fix: 'remove it, or end the experiment with `abort`',
    })
  if (!spec.schedule) return violations
  const { cron, timeZone } = spec.schedule
  const problem = problemOf(cron, timeZone)
  if (problem?.of === 'zone')
    violations.push({
      path: ['spec', 'schedule', 'timeZone'],
      message: `\`${timeZone}\` is not a known time zone`,
      fix: 'write an IANA time zone, for example `UTC` or `Europe/Berlin`',
    })
  if (problem?.of === 'date')
    violations.push({
      path: ['spec', 'schedule', 'cron'],
      message: `\`${cron}\` ${problem.message}`,
      fix: 'choose a day that the month has',
    })
  if (problem?.of === 'cron')
    violations.push({
      path: ['spec', 'schedule', 'cron'],
      message: `\`${cron}\` is not a cron expression: ${problem.message}`,
      fix: 'write minute, hour, day of month, month and day of week, for example `30 3 * * *`',
    })
  return violations
}
