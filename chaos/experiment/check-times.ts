// Checks the fields that say when a fault begins and how it repeats: `stage`, `when`, `repeat` and `select.pick`.

import { failpointFields } from '../../api/experiment/failpoints.ts'
import { didYouMean } from '../../api/parsing/explain.ts'
import { milliseconds } from '../../api/values/units.ts'
import { required } from '../../foundation/required.ts'
import type { FaultRule } from '../faults/fault-type.ts'
import { writtenTraits } from '../faults/table.ts'
import { isOverOnceInjected } from '../model/traits.ts'
import { repetitionName, type TriggerEvent } from '../model/values.ts'
import { type ChaosExperiment, durationOf, type FaultSpec, MAX_FAULT_NAME } from './schema.ts'

export const timeRules = (fault: FaultSpec, { faults, expect }: ChaosExperiment['spec']): FaultRule[] => [
  ...stageRules(fault, faults, expect),
  ...whenRules(fault),
  ...afterRules(fault, faults),
  ...repeatRules(fault, faults),
  ...pickRules(fault),
]

/**
 * Returns whether the fault makes a permanent change. Without a `duration`, such a fault is over once it has reached
 * all its targets.
 */
const changesForGood = (fault: FaultSpec): boolean => isOverOnceInjected(writtenTraits(fault))

function stageRules(fault: FaultSpec, faults: readonly FaultSpec[], expect: string): FaultRule[] {
  const { name, stage = 1, when } = fault
  const later = faults.find(other => (other.stage ?? 1) > stage)
  const awaited = faults.find(other => other.name === when?.after)
  return [
    [
      later && durationOf(fault) === undefined && !changesForGood(fault),
      '',
      `\`${name}\` lasts until the end of the run, so the stage of \`${later?.name}\` could never begin`,
      'give it a `duration`, or move it to the last stage',
    ],
    [
      awaited && (awaited.stage ?? 1) !== stage,
      'when.after',
      `\`${awaited?.name}\` is in another stage`,
      'name a fault of the same stage; a stage waits for the earlier ones by itself',
    ],
    [stage > 1 && expect === 'apart', 'stage', 'needs a network that heals, and `expect` is `apart`', 'remove it'],
  ]
}

/** For each event that holds a client at a failpoint, these fields of `when` say where it is held. */
const failpointFieldsOf: Partial<Record<TriggerEvent, string[]>> = {
  disk: ['call', 'file', 'hold', 'occurrence', 'during'],
  log: ['line', 'occurrence'],
  function: ['name', 'during'],
}

/** Returns the events that allow this field of `when`, quoted for a message. */
const eventsWith = (field = ''): string[] =>
  Object.entries(failpointFieldsOf).flatMap(([event, fields]) => (fields.includes(field) ? `\`event: ${event}\`` : []))

function whenRules({ at, when }: FaultSpec): FaultRule[] {
  if (!when) return []
  const { height, boundary, blocks, event, after, nodes, within } = when
  const awaited = height ?? boundary ?? event
  const allowed = (event && failpointFieldsOf[event]) || []
  const misplaced = Object.keys(failpointFields).find(field => field in when && !allowed.includes(field))
  return [
    [at !== undefined, 'when', 'cannot be combined with `at`', 'keep one of the two'],
    [!(awaited ?? after), 'when', 'does not say what to wait for', 'add `height`, `boundary`, `event` or `after`'],
    [height && event, 'when.event', 'cannot be combined with `height`', 'keep one of the two'],
    [
      boundary && (height ?? event),
      'when.boundary',
      `cannot be combined with \`${height ? 'height' : 'event'}\``,
      'keep one of the two',
    ],
    [blocks !== undefined && !boundary, 'when.blocks', 'applies only to a `boundary`', 'remove it, or add `boundary`'],
    [nodes && !event, 'when.nodes', 'applies only to an `event`', 'remove it, or name the targets in `select`'],
    [within && !awaited, 'when.within', 'applies only to a `height`, a `boundary` or an `event`', 'remove it'],
    [misplaced, `when.${misplaced}`, `applies only to ${eventsWith(misplaced).join(' and ')}`, 'remove it'],
    [event === 'disk' && !when.call, 'when', 'does not name the call', 'add for example `call: sync`'],
    [event === 'log' && !when.line, 'when', 'does not name the line', 'add for example `line: committed state`'],
    [
      event === 'function' && !when.name,
      'when',
      'does not name the function',
      'add for example `name: BlockStore.SaveBlock`',
    ],
  ]
}

/** Returns the rules that `when.after` names a fault which exists and ends, and that no faults wait in a circle. */
function afterRules(fault: FaultSpec, faults: readonly FaultSpec[]): FaultRule[] {
  const after = fault.when?.after
  if (after === undefined) return []
  const before = ({ when }: FaultSpec): FaultSpec | undefined => faults.find(({ name }) => name === when?.after)
  // Follow `when.after` from fault to fault, until one waits for nothing or for a fault that is already in the chain.
  const chain = [fault]
  for (let next = before(fault); next && !chain.includes(next); next = before(next)) chain.push(next)
  const names = faults.filter(other => other !== fault).map(({ name }) => name)
  const awaited = before(fault)
  return [
    [!awaited, 'when.after', `there is no fault \`${after}\``, didYouMean(after, names) ?? 'name another fault'],
    [
      awaited && durationOf(awaited) === undefined && !changesForGood(awaited),
      'when.after',
      `\`${after}\` lasts until the end of the run`,
      'give it a `duration`',
    ],
    [
      before(required(chain.at(-1), 'the last fault of the chain')) === fault,
      'when.after',
      `\`${fault.name}\` waits for its own end: ${[...chain, fault].map(({ name }) => name).join(' after ')}`,
      'let one of them begin at a time or at an event',
    ],
  ]
}

function repeatRules(fault: FaultSpec, all: readonly FaultSpec[]): FaultRule[] {
  const { name, repeat, when, select } = fault
  const duration = durationOf(fault)
  if (!repeat) return []
  const { every, times, targets } = repeat
  const names = Array.from({ length: times }, (_, index) => repetitionName(name, index + 1))
  const namesake = all.find(other => names.includes(other.name))
  return [
    [duration === undefined, 'repeat', 'needs a fault that ends', 'add a `duration`'],
    [
      every === undefined && !(when?.event ?? when?.boundary),
      'repeat',
      'needs a period',
      'add for example `every: 10s`',
    ],
    [
      every && duration && milliseconds(every) <= milliseconds(duration),
      'repeat.every',
      `${every} leaves no time between repetitions of ${duration}`,
      `it counts from start to start: make it longer than \`${writtenTraits(fault).commands === 'beside-nodes' ? 'run.timeout' : 'duration'}\``,
    ],
    [
      targets === 'same' && select?.pick,
      'repeat.targets',
      'cannot be combined with `select.pick`, which picks anew each time',
      'remove one of the two',
    ],
    [namesake, 'name', `a repetition is named \`${namesake?.name}\`, like another fault`, 'rename one of the two'],
    [
      repetitionName(name, times).length > MAX_FAULT_NAME,
      'name',
      `with the number of a repetition it has more than ${MAX_FAULT_NAME} characters`,
      'shorten it',
    ],
  ]
}

function pickRules({ select, when }: FaultSpec): FaultRule[] {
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
  ]
}
