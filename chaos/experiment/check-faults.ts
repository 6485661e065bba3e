// Checks the rules between the fields of a fault. The rules for one kind of fault are in its module in chaos/faults/,
// and the rules that depend on the testnet's nodes are in check.ts.

import type { RuleViolation } from '../../api/parsing/errors.ts'
import { milliseconds } from '../../api/values/units.ts'
import { secondsText } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import type { FaultRule } from '../faults/fault-type.ts'
import { processRules } from '../faults/process/one-process.ts'
import { faultKinds, lastingKinds, typesIn, writtenTraits } from '../faults/table.ts'
import { stopsNodes } from '../model/traits.ts'
import { MAX_RUN_FAULTS } from '../model/values.ts'
import { timeRules } from './check-times.ts'
import type { ChaosExperiment, FaultSpec } from './schema.ts'
import { durationOf } from './schema.ts'

/** Returns a violation for each broken rule. `index` is the position of the fault in `spec.faults`. */
export const brokenRules = (rules: readonly FaultRule[], index: number): RuleViolation[] =>
  rules.flatMap(([isBroken, field, message, fix]) => {
    // For example, `partition.groups.0` becomes `['partition', 'groups', 0]`.
    const below = field.split('.').flatMap(name => (name === '' ? [] : /^\d+$/.test(name) ? Number(name) : name))
    return isBroken
      ? { path: ['spec', 'faults', index, ...below], atKey: typeof below.at(-1) === 'string', message, fix }
      : []
  })

/** Returns the violations in `spec.faults` that can be found without knowing the testnet. */
export function checkFaults({ spec }: ChaosExperiment): RuleViolation[] {
  const { faults } = spec
  const violations = faults.flatMap((fault, index) =>
    brokenRules([...actionRules(fault), ...commonRules(fault, spec), ...timeRules(fault, spec)], index),
  )
  const count = faults.reduce((sum, { repeat }) => sum + (repeat?.times ?? 1), 0)
  if (count > MAX_RUN_FAULTS)
    violations.push({
      path: ['spec', 'faults'],
      atKey: true,
      message: `with their repetitions these are ${count} faults, and a run holds ${MAX_RUN_FAULTS}`,
      fix: 'lower `repeat.times`, or run the experiment several times',
    })
  return violations
}

/**
 * Returns the rules for the fault's action, such as `kill`. A fault needs exactly one action, with valid fields. It
 * also needs a duration, unless its kind may last until the end of the run.
 */
function actionRules(fault: FaultSpec): FaultRule[] {
  const [type, second] = typesIn(fault)
  if (!type) return [[true, '', `does not say what \`${fault.name}\` does`, `add one of ${faultKinds.join(', ')}`]]
  if (second)
    return [
      [
        true,
        second.kind,
        `cannot be combined with \`${type.kind}\`: a fault does one thing`,
        'move it into a separate fault; faults may overlap',
      ],
    ]
  const traits = writtenTraits(fault)
  const isEndless = durationOf(fault) === undefined
  return [
    ...(type.rules?.(fault[type.kind], fault) ?? []),
    ...processRules(fault, type.kind, type.onOneProcess),
    [
      isEndless && !type.mayLast,
      '',
      `\`${fault.name}\` needs a duration`,
      `add for example \`duration: 20s\`; only ${listed(lastingKinds)} may last until the end of the run`,
    ],
    [
      isEndless && type.mayLast && stopsNodes(traits) && traits.staggerMs,
      `${type.kind}.stagger`,
      'needs a duration: nodes that stay down until the end are stopped together',
      'remove it, or add a duration',
    ],
  ]
}

/** Returns the rules for every kind of fault: a unique name, an end within the run, and a consistent `select`. */
function commonRules(fault: FaultSpec, { faults, duration }: ChaosExperiment['spec']): FaultRule[] {
  const { name, at = '0s', repeat, select } = fault
  const first = faults.findIndex(other => other.name === name)
  const repeatsMs = ((repeat?.times ?? 1) - 1) * milliseconds(repeat?.every ?? '0s')
  const endMs = milliseconds(at) + repeatsMs + milliseconds(durationOf(fault) ?? '0s')
  const allowed = duration ?? '24h'
  return [
    [
      first < faults.indexOf(fault),
      'name',
      `\`${name}\` is already the name of spec.faults[${first}]`,
      'give each fault its own name',
    ],
    [
      endMs > milliseconds(allowed),
      'duration',
      `the fault ends ${secondsText(endMs)} after the start, but the run allows ${allowed}`,
      `end it within ${allowed}${duration ? ' or raise spec.duration' : ''}`,
    ],
    [select?.count && select.percent, 'select.percent', 'cannot be combined with `count`', 'keep one of the two'],
  ]
}
