// Draws the faults of a *scene*, which is one stage of a search about the life of a chain. A scene has *events*, such
// as a validator that joins or an upgrade, and a *disturbance*, which is a fault that coincides with them. It may begin
// near a boundary of the chain's calendar, such as the end of an epoch.

import type { CalendarEntry } from '../../../api/testnet/calendar.ts'
import { type FaultChoices, tenthsText, type Variant } from '../../faults/choices.ts'
import type { DrawnTrigger, EventStep, LifeEvent } from '../../faults/life-events.ts'
import { entryMs, nearForks, nearPeriods } from '../../model/calendar/near-entries.ts'
import { nameOfKind, type WrittenFault } from '../candidate.ts'

/**
 * These say when a fault comes, relative to the first event of its scene:
 * - `across`: the fault begins first, and is still in force at the event.
 * - `pending`: soon after the event was asked for.
 * - `moment`: when the event changes the chain.
 * - `after`: when the event is over.
 */
export const meetings = ['across', 'pending', 'moment', 'after'] as const

export interface Disturbance {
  readonly form: Variant
  /** Default: `moment`. Without events, the fault begins with the scene. */
  readonly meets?: (typeof meetings)[number]
  /**
   * If the form hits one node, that is a node of the event (`subject`), or one that the quorum can do without
   * (`spare`). By default it is the node that the form draws.
   */
  readonly hits?: 'subject' | 'spare' | undefined
  /** The fault lasts this many block intervals. By default it lasts as long as its form. */
  readonly blocks?: number
  /** The fault lasts this share of a period in addition. */
  readonly periods?: number
}

export interface Scene {
  /** The events are asked for at the same moment, so that changes of the set can land in one block. */
  readonly events?: readonly LifeEvent[]
  readonly disturbance?: Disturbance
  /**
   * This fault follows the disturbance immediately, so that it meets the state which the disturbance has left, before
   * the next boundary resets that.
   */
  readonly sequel?: Disturbance
  /** The scene begins this many blocks after a boundary. On a chain without a near boundary, it begins immediately. */
  readonly aim?: number
  /**
   * The scene aims at this kind of boundary, and is left out if the chain has no near one. By default it aims at a
   * period, if there is one.
   */
  readonly needs?: 'period' | 'fork'
}

/**
 * A fault that lasts `across` an event begins this many block intervals before it. A `pending` fault follows it by at
 * most as many.
 */
const LEAD_BLOCKS = 2
/** A wait for a boundary ends after two periods and this many block intervals, so that a halt is judged soon. */
const LATE_BLOCKS = 30

/** Returns the faults of the scene; none if the testnet cannot have all of its events now. */
export function drawScene(scene: Scene, choose: FaultChoices): WrittenFault[] {
  const { events = [], disturbance, sequel, aim, needs } = scene
  const { testnet } = choose.space
  const entries = needs === 'fork' ? nearForks(testnet) : nearPeriods(testnet)
  if (needs && entries.length === 0) return []
  const entry = entries.length > 0 ? choose.chance.pick(entries) : undefined
  const start = entry && aim !== undefined ? aimAt(entry, aim, choose) : {}

  const drawn: EventStep[][] = []
  for (const event of events) drawn.push(event.draw(choose, nodesOf(drawn.flat())))
  if (drawn.some(steps => steps.length === 0)) return []

  const leadMs = disturbance?.meets === 'across' ? choose.blocks(LEAD_BLOCKS) : 0
  const faults: WrittenFault[] = []
  const add = (step: EventStep, when: DrawnTrigger): string => {
    const name = `${nameOfKind(step.kind)}-${faults.length + 1}`
    faults.push(writtenFault(name, step, when))
    return name
  }
  // The first event begins at `start`. If the chain halts for it, as for an upgrade, the other events and the
  // disturbance aim at the blocks just before that halt.
  const meetingStart = (events[0]?.halts && beforeHalt(choose)) || start
  // Each step of an event waits for the step before. This keeps the name of each event's last fault.
  const lastNames = drawn.map((steps, index) => {
    const own = delayed(index === 0 ? start : meetingStart, leadMs)
    return steps.reduce<string | undefined>((before, step) => add(step, before ? { after: before } : own), undefined)
  })
  if (!disturbance) return faults

  const [subjectName] = lastNames
  const subject = drawn[0]?.at(-1)
  const periodMs = entry ? entryMs(entry, testnet) : 0
  const step = drawDisturbance(disturbance, subject, periodMs, choose)
  const when = subject && subjectName ? meetingTrigger(disturbance, subject, subjectName, meetingStart, choose) : start
  const name = add(step, when)
  if (sequel) add(drawDisturbance(sequel, subject, periodMs, choose), { after: name })
  return faults
}

const nodesOf = (steps: readonly EventStep[]): string[] => steps.flatMap(({ nodes = [] }) => nodes)

/** Returns a trigger for `blocks` blocks after the next boundary of the entry, or before it if that is negative. */
function aimAt(entry: CalendarEntry, blocks: number, choose: FaultChoices): DrawnTrigger {
  const withinMs = 2 * entryMs(entry, choose.space.testnet) + choose.blocks(LATE_BLOCKS)
  return { boundary: entry.name, ...(blocks !== 0 && { blocks }), within: tenthsText(withinMs) }
}

const delayed = (when: DrawnTrigger, ms: number): DrawnTrigger => (ms > 0 ? { ...when, delay: tenthsText(ms) } : when)

/** Returns a moment shortly before the previous release halts, if its height is known. */
function beforeHalt({ space, chance }: FaultChoices): DrawnTrigger | undefined {
  const height = space.testnet.releases?.halt?.height
  return height === undefined ? undefined : { height: Math.max(1, height - chance.whole(2, 4)) }
}

/** Returns when the disturbance begins. `subject` is the last step of the first event, and `name` names its fault. */
function meetingTrigger(
  { meets = 'moment' }: Disturbance,
  subject: EventStep,
  name: string,
  start: DrawnTrigger,
  choose: FaultChoices,
): DrawnTrigger {
  if (meets === 'after') return { after: name }
  if (meets === 'moment') return subject.moment?.(name) ?? { after: name }
  return meets === 'across' ? start : delayed(start, choose.blocks(choose.chance.between(1, LEAD_BLOCKS)))
}

/** Draws the disturbance's fault, and gives it the node and the duration that the scene asks for. */
function drawDisturbance(
  { form, hits, blocks, periods = 0 }: Disturbance,
  subject: EventStep | undefined,
  periodMs: number,
  choose: FaultChoices,
): EventStep {
  const draft = form.draw(choose)
  const among = hits === 'spare' ? spareNodes(choose) : hits && subject?.nodes
  const ms = blocks && choose.blocks(blocks) + periods * periodMs
  const nodes = among?.length && draft.nodes?.length === 1 ? [choose.chance.pick(among)] : draft.nodes
  const isAll = nodes?.length === choose.space.testnet.nodes.length
  return { kind: form.kind, action: draft.action, nodes: isAll ? undefined : nodes, durationMs: ms ?? draft.durationMs }
}

/** Returns the validators that the quorum can do without, or if there are none, the other nodes. */
function spareNodes(choose: FaultChoices): string[] {
  const spare = choose.unneeded()
  const validators = spare.filter(node => choose.present.some(({ name, weight }) => name === node && weight > 0))
  return validators.length > 0 ? validators : spare
}

function writtenFault(name: string, { action, nodes, durationMs }: EventStep, when: DrawnTrigger): WrittenFault {
  const { delay, ...awaited } = when
  return {
    name,
    ...(Object.keys(awaited).length > 0 ? { when } : delay && { at: delay }),
    ...(durationMs && { duration: tenthsText(durationMs) }),
    ...(nodes && { select: { names: [...nodes] } }),
    ...action,
  }
}
