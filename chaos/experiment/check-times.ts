// Rules for when a fault begins, how it repeats, and targets that are picked while the run goes on.
import type { Path, RuleViolation } from '../../api/errors.ts'
import { didYouMean } from '../../api/explain.ts'
import { milliseconds } from '../../api/units.ts'
import { durationOf, type FaultSpec, MAX_FAULT_NAME, MAX_RUN_FAULTS } from './schema.ts'
import { repetitionName } from './values.ts'

/** Whether the rule is broken, the field of the fault, what is wrong, and the fix. */
type FaultRule = readonly [isBroken: unknown, field: string, message: string, fix: string]

export function checkFaultTimes(faults: readonly FaultSpec[]): RuleViolation[] {
  const violations = faults.flatMap((fault, index) =>
    [...whenRules(fault), ...afterRules(fault, faults), ...repeatRules(fault, faults), ...pickRules(fault)].flatMap(
      ([isBroken, field, message, fix]): RuleViolation[] => {
        const path: Path = ['spec', 'faults', index, ...field.split('.')]
        return isBroken ? [{ path, atKey: true, message, fix }] : []
      },
    ),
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

function whenRules({ at, when }: FaultSpec): FaultRule[] {
  if (!when) return []
  const { height, event, after, nodes, within } = when
  return [
    [at !== undefined, 'when', 'cannot be combined with `at`', 'keep one of the two'],
    [!(height ?? event ?? after), 'when', 'does not say what to wait for', 'add `height`, `event` or `after`'],
    [height && event, 'when.event', 'cannot be combined with `height`', 'keep one of the two'],
    [nodes && !event, 'when.nodes', 'applies only to an `event`', 'remove it, or name the targets in `select`'],
    [within && !(height ?? event), 'when.within', 'applies only to a `height` or an `event`', 'remove it'],
  ]
}

function afterRules(fault: FaultSpec, faults: readonly FaultSpec[]): FaultRule[] {
  const after = fault.when?.after
  if (after === undefined) return []
  const before = ({ when }: FaultSpec): FaultSpec | undefined => faults.find(({ name }) => name === when?.after)
  const chain = [fault]
  for (let next = before(fault); next && !chain.includes(next); next = before(next)) chain.push(next)
  const names = faults.filter(other => other !== fault).map(({ name }) => name)
  const awaited = before(fault)
  return [
    [!awaited, 'when.after', `there is no fault \`${after}\``, didYouMean(after, names) ?? 'name another fault'],
    [
      awaited && durationOf(awaited) === undefined,
      'when.after',
      `\`${after}\` lasts until the end of the run`,
      'give it a `duration`',
    ],
    [
      before(chain.at(-1)!) === fault,
      'when.after',
      `\`${fault.name}\` waits for its own end: ${[...chain, fault].map(({ name }) => name).join(' after ')}`,
      'let one of them begin at a time or at an event',
    ],
  ]
}

function repeatRules(fault: FaultSpec, all: readonly FaultSpec[]): FaultRule[] {
  const { name, repeat, when, select, attack, run } = fault
  const duration = durationOf(fault)
  if (!repeat) return []
  const { every, times, targets } = repeat
  const names = Array.from({ length: times }, (_, index) => repetitionName(name, index + 1))
  const namesake = all.find(other => names.includes(other.name))
  return [
    [duration === undefined, 'repeat', 'needs a fault that ends', 'add a `duration`'],
    [attack, 'repeat', 'an experiment has at most one attack', 'remove it, and make the attack longer'],
    [every === undefined && !when?.event, 'repeat', 'needs a period', 'add for example `every: 10s`'],
    [
      every && duration && milliseconds(every) <= milliseconds(duration),
      'repeat.every',
      `${every} leaves no time between repetitions of ${duration}`,
      `it counts from start to start: make it longer than \`${run ? 'run.timeout' : 'duration'}\``,
    ],
    [
      targets === 'same' && select?.pick,
      'repeat.targets',
      'cannot be combined with `select.pick`, which picks anew each time',
      'remove one of the two',
    ],
    [namesake, 'name', `a repetition is named \`${namesake?.name}\`, like another fault`, 'rename one of the two'],
    [
      names.at(-1)!.length > MAX_FAULT_NAME,
      'name',
      `with the number of a repetition it has more than ${MAX_FAULT_NAME} characters`,
      'shorten it',
    ],
  ]
}

function pickRules({ select, when, partition, attack }: FaultSpec): FaultRule[] {
  if (!select?.pick) return []
  const { pick, percent, count } = select
  return [
    [
      pick === 'event-node' && !when?.event,
      'select.pick',
      'needs an event',
      'add for example `when: { event: signed }`',
    ],
    [percent, 'select.percent', 'cannot be combined with `pick`', 'remove it'],
    [count && pick !== 'most-weight', 'select.count', `\`${pick}\` is one node`, 'remove it'],
    [
      partition && partition.shape !== 'isolate',
      'select.pick',
      `does not apply to shape \`${partition?.shape}\``,
      'write `shape: isolate`',
    ],
    [attack, 'select.pick', 'the victims of an attack must be known before the run', 'remove it'],
  ]
}
