// Checks the limits of an experiment against the table of figures and against its faults.

import { MAX_NAMED_METRICS } from '../../api/observing/usage.ts'
import type { Path, RuleViolation } from '../../api/parsing/errors.ts'
import { didYouMean } from '../../api/parsing/explain.ts'
import { checkPlain } from '../../api/parsing/parse.ts'
import {
  absoluteFigures,
  boundNames,
  factorOf,
  figures,
  type LimitSpec,
  namedMetrics,
  resolveLimit,
  wholePhases,
} from '../model/limits.ts'

/** The part of an experiment's spec that these checks read. */
interface Limited {
  readonly limits?: readonly LimitSpec[] | undefined
  readonly faults?: readonly { readonly name: string }[] | undefined
}

const metricFields = ['metric', 'measure', 'dividedBy'] as const

/** Returns the violations in `spec.limits`. */
export function checkLimits({ limits = [], faults = [] }: Limited): RuleViolation[] {
  const names = faults.map(({ name }) => name)
  const phases = [...wholePhases, ...names]
  return limits.flatMap((limit, index) => {
    const { figure, metric, during, select } = limit
    const path = ['spec', 'limits', index]
    const violations = checkBounds(limit, path)
    const refuse = (field: string, message: string, fix: string) =>
      violations.push({ path: [...path, field], message, fix })
    if (!phases.includes(during))
      refuse(
        'during',
        `the experiment has no fault \`${during}\``,
        didYouMean(during, phases) ?? 'write `faults`, `recovery` or the name of a fault',
      )
    if (wholePhases.includes(during) && names.includes(during))
      refuse('during', `\`${during}\` is both a phase and the name of a fault`, 'rename the fault')
    if (select && !figures[figure].isPerNode)
      refuse('select', `\`${figure}\` is a figure of the whole chain`, 'remove `select`')
    if (figure === 'metric' && !metric)
      refuse('figure', 'does not say which metric', 'add for example `metric: go_goroutines`')
    for (const field of metricFields)
      if (figure !== 'metric' && limit[field])
        refuse(field, `does not apply to \`${figure}\``, 'write `figure: metric`')
    for (const field of ['metric', 'dividedBy'] as const)
      if (namedMetrics({ limits }).indexOf(limit[field] ?? '') >= MAX_NAMED_METRICS)
        refuse(field, `the limits name more than ${MAX_NAMED_METRICS} metrics`, 'remove some')
    // Two limits without `select` must not bound the same figure in the same phase.
    const first = limits.findIndex(
      other =>
        other.figure === figure &&
        other.during === during &&
        !other.select &&
        metricFields.every(field => other[field] === limit[field]),
    )
    if (!select && first < index)
      refuse('figure', `\`spec.limits[${first}]\` already limits it during \`${during}\``, 'keep one of the two')
    return violations
  })
}

/** Checks that the limit has a bound, that each bound suits the figure and its unit, and that a run can meet all. */
function checkBounds(limit: LimitSpec, path: Path): RuleViolation[] {
  const { bounds, unit } = figures[limit.figure]
  const example = `write for example \`${bounds.at(-1)}: ${unit.example}\``
  const writtenBounds = boundNames.filter(name => limit[name] !== undefined)
  if (writtenBounds.length === 0)
    return [{ path, message: `the limit on \`${limit.figure}\` has no bound`, fix: example }]
  const violations = writtenBounds.flatMap((name): RuleViolation[] => {
    const at = [...path, name]
    if (!bounds.includes(name))
      return [{ path: at, atKey: true, message: `does not apply to \`${limit.figure}\``, fix: example }]
    if (name === 'is') return []
    // A bound such as `1.5x` is a factor, relative to the figure's value before the faults.
    const factor = factorOf(limit[name])
    if (factor !== undefined && absoluteFigures.includes(limit.figure))
      return [{ path: at, message: `cannot be relative for \`${limit.figure}\``, fix: example }]
    if (factor === 0) return [{ path: at, message: 'the factor must be above 0', fix: 'write for example `1.5x`' }]
    if (factor !== undefined) return []
    const checked = checkPlain({ kind: 'bound', schema: unit.schema }, limit[name])
    return 'violations' in checked
      ? checked.violations.map(wrong => ({ ...wrong, path: at, fix: wrong.fix || example }))
      : []
  })
  if (violations.length > 0) return violations
  const { atLeast = 0, atMost = Infinity, atLeastTimes = 0, atMostTimes = Infinity } = resolveLimit(limit)
  const message = 'no run could pass, because `atLeast` is above `atMost`'
  return atLeast > atMost || atLeastTimes > atMostTimes ? [{ path, message, fix: 'swap them, or remove one' }] : []
}
