// The events in the life of a chain that a search can bring about: changes of the validators, of the release, and of
// the date.
//
// A period or window of the calendar is *near* if it is short enough for a run to wait for it.

import type { ValidatorChange } from '../../api/experiment/validator-changes.ts'
import type { SearchKind } from '../../api/results/search.ts'
import { JAIL_TIME, SIGNING_WINDOW } from '../../api/testnet/calendar.ts'
import { isProducer } from '../../api/testnet/roles.ts'
import { shuffled } from '../../foundation/math/random.ts'
import { median } from '../../foundation/math/statistics.ts'
import { longestEntryMs, nearPeriods, nearWindows } from '../model/calendar/near-entries.ts'
import { usualWaitMs } from '../model/run-length.ts'
import type { RunNode, TestnetFacts } from '../model/testnet-facts.ts'
import type { TriggerEvent } from '../model/values.ts'
import { type FaultChoices, type FaultDraft, tenthsText } from './choices.ts'
import { CHANGE_PERIODS } from './validator/action.ts'

/** The `when` of a drawn fault, as a file has it. */
export interface DrawnTrigger {
  readonly after?: string
  readonly height?: number
  readonly boundary?: string
  readonly blocks?: number
  readonly event?: TriggerEvent
  readonly delay?: string
  readonly within?: string
}

/** One fault of an event. Each step begins when the one before has ended. */
export interface EventStep extends Pick<FaultDraft, 'action' | 'nodes' | 'durationMs'> {
  readonly kind: SearchKind
  /**
   * Returns the trigger for the moment at which this step changes the chain, given the name that was drawn for it. By
   * default that moment is the step's end.
   */
  readonly moment?: (name: string) => DrawnTrigger
}

export interface LifeEvent {
  readonly kind: SearchKind
  /** This explains why a testnet gets no event of this kind, unless its faults are refused for another reason. */
  readonly whyNone: string
  /** True if the chain halts for the event. Such an event can come only once, and may have to come first. */
  readonly halts?: true
  /**
   * Draws the steps, or none if the testnet has no suitable node now. `taken` has the nodes of the stage's other
   * events.
   */
  draw(choose: FaultChoices, taken: readonly string[]): EventStep[]
}

/** With fewer validators than this, most chains stop for any fault, and some refuse the change. */
const FEWEST_VALIDATORS = 3
/**
 * A new weight is the old or the usual weight times one of these factors. Among four equal validators, tripling one
 * gives it half of all weight.
 */
const WEIGHT_FACTORS = [0.1, 0.5, 1.5, 2, 3]
/** A validator stays away for this many blocks longer than the window in which the chain counts missed blocks. */
const PAST_WINDOW_BLOCKS = 6
/** A jump that aims at no boundary lets a number of days in this range pass. */
const JUMP_DAYS = [2, 800] as const

const NO_CHANGE = 'Trellis knows no way to make this change of the validators (docs/guides/validators.md)'
const NO_JUMP = 'the clocks of this chain cannot jump'

/** Returns the nodes that can make this change, and that no other event of the stage has taken. */
const freeNodes = ({ present }: FaultChoices, taken: readonly string[], change: ValidatorChange): RunNode[] =>
  present.filter(({ name, changes }) => changes?.[change] && !taken.includes(name))

const freeValidators = (choose: FaultChoices, taken: readonly string[], change: ValidatorChange): RunNode[] =>
  freeNodes(choose, taken, change).filter(({ weight }) => weight > 0)

/**
 * Returns the step of a change. It sets a time limit, because the default includes the time of all other faults, and
 * would be far too long in a run with many stages.
 */
function changeOf(
  change: ValidatorChange,
  node: RunNode,
  { testnet }: FaultChoices['space'],
  weight?: number,
): EventStep {
  const within = tenthsText(usualWaitMs(testnet) + CHANGE_PERIODS * longestEntryMs(testnet))
  return {
    kind: change,
    action: { validator: { change, ...(weight && { weight }), within } },
    nodes: [node.name],
    moment: () => ({ event: 'validators-changed', within }),
  }
}

function otherWeight(weight: number, { chance }: FaultChoices): number {
  const drawn = Math.max(1, Math.round(weight * chance.pick(WEIGHT_FACTORS)))
  return drawn === weight ? weight + 1 : drawn
}

/**
 * Returns an event in which a node without weight joins the validators. It prefers the nodes for which `isWanted` is
 * true.
 */
const joining = (isWanted: (node: RunNode) => boolean): LifeEvent => ({
  kind: 'join',
  whyNone: NO_CHANGE,
  draw: (choose, taken) => {
    const outside = freeNodes(choose, taken, 'join').filter(({ weight }) => weight === 0)
    const [node] = shuffled(outside.some(isWanted) ? outside.filter(isWanted) : outside, choose.chance.rng)
    if (!node) return []
    const usual = median(choose.present.flatMap(({ weight }) => weight || [])) ?? 1
    const hasOwnWeight = node.changes?.weight && choose.chance.is(0.5)
    return [changeOf('join', node, choose.space, hasOwnWeight ? otherWeight(usual, choose) : undefined)]
  },
})

const leave: LifeEvent = {
  kind: 'leave',
  whyNone: `${NO_CHANGE}, or fewer than ${FEWEST_VALIDATORS} would be left`,
  draw: (choose, taken) => {
    const staying = choose.present.filter(({ name, weight }) => weight > 0 && !taken.includes(name))
    const [node] = shuffled(freeValidators(choose, taken, 'leave'), choose.chance.rng)
    return node && staying.length > FEWEST_VALIDATORS ? [changeOf('leave', node, choose.space)] : []
  },
}

const weight: LifeEvent = {
  kind: 'weight',
  whyNone: NO_CHANGE,
  draw: (choose, taken) => {
    const [node] = shuffled(freeValidators(choose, taken, 'weight'), choose.chance.rng)
    return node ? [changeOf('weight', node, choose.space, otherWeight(node.weight, choose))] : []
  },
}

/**
 * In this event a validator is away for longer than every near period or window of the calendar, which may get it
 * jailed. It is then unjailed.
 */
const jail: LifeEvent = {
  kind: 'unjail',
  whyNone: `${NO_CHANGE}, or the calendar has no window or time in jail that is short enough`,
  draw: (choose, taken) => {
    const spare = choose.unneeded()
    const node = freeValidators(choose, taken, 'unjail').find(({ name }) => spare.includes(name))
    const { testnet } = choose.space
    const windowMs = longestEntryMs(testnet, [...nearPeriods(testnet), ...nearWindows(testnet)])
    const needed = testnet.calendar?.filter(({ name }) => name === SIGNING_WINDOW || name === JAIL_TIME) ?? []
    // A run cannot have the event if the chain's signing window or its time in jail is too long to wait for.
    if (!node || windowMs === 0 || longestEntryMs(testnet, needed) > windowMs) return []
    const durationMs = windowMs + choose.blocks(PAST_WINDOW_BLOCKS)
    return [
      { kind: 'kill', action: { kill: {} }, nodes: [node.name], durationMs },
      changeOf('unjail', node, choose.space),
    ]
  },
}

/**
 * Returns an event that changes the release of nodes one after the other. It takes this `share` of the nodes that run
 * the other release, rounded up.
 */
function rolling(kind: 'rollingUpgrade' | 'downgrade', share: number): LifeEvent {
  const release = kind === 'downgrade' ? 'previous' : 'next'
  return {
    kind,
    whyNone: 'it needs `spec.releases` with `sideBySide: true`, and for a downgrade `downgrade: true`',
    draw: choose => {
      const others = shuffled(
        choose.present.filter(node => (node.release ?? 'previous') !== release),
        choose.chance.rng,
      )
      // Validators come first, because only their blocks and votes can make the two releases disagree.
      const names = others.toSorted((a, b) => Math.sign(b.weight) - Math.sign(a.weight)).map(({ name }) => name)
      const nodes = names.slice(0, Math.ceil(share * names.length)).sort()
      const stagger = nodes.length > 1 && { stagger: tenthsText(choose.blocks(choose.chance.between(1, 3))) }
      return nodes.length > 0 ? [{ kind, action: { replace: { release, ...stagger } }, nodes }] : []
    },
  }
}

const upgrade: LifeEvent = {
  kind: 'upgrade',
  whyNone: 'the testnet names no releases that halt',
  halts: true,
  draw: () => [{ kind: 'upgrade', action: { upgrade: {} } }],
}

const entriesInTime = ({ calendar = [] }: TestnetFacts) => calendar.filter(({ unit }) => unit === 'ms')

/** Jumps to shortly before the next boundary of a random period or fork that counts time. */
const toBoundary: LifeEvent = {
  kind: 'timeJump',
  whyNone: NO_JUMP,
  draw: ({ space, chance }) => {
    const [entry] = shuffled(
      entriesInTime(space.testnet).filter(({ lasts }) => lasts === undefined),
      chance.rng,
    )
    if (!entry) return []
    const moment = (name: string) => ({ after: name, boundary: entry.name, blocks: -1 })
    return [{ kind: 'timeJump', action: { timeJump: { to: entry.name } }, moment }]
  },
}

/**
 * Jumps past the longest wait in the calendar, and so past all others. If the calendar has no wait, the clocks jump by
 * days.
 */
const pastWaits: LifeEvent = {
  kind: 'timeJump',
  whyNone: NO_JUMP,
  draw: (choose, taken) => {
    const [longest] = entriesInTime(choose.space.testnet)
      .flatMap(({ name, lasts }) => (lasts ? { name, lasts } : []))
      .sort((a, b) => b.lasts - a.lasts)
    return longest ? [{ kind: 'timeJump', action: { timeJump: { to: longest.name } } }] : byDays.draw(choose, taken)
  },
}

const byDays: LifeEvent = {
  kind: 'timeJump',
  whyNone: NO_JUMP,
  draw: ({ chance }) => [
    { kind: 'timeJump', action: { timeJump: { by: `${Math.round(chance.logarithmic(...JUMP_DAYS))}d` } } },
  ],
}

export const validatorEvents = {
  join: joining(node => !isProducer(node)),
  rejoin: joining(isProducer),
  leave,
  weight,
  jail,
} satisfies Record<string, LifeEvent>

export const releaseEvents = {
  upgradeSome: rolling('rollingUpgrade', 1 / 4),
  upgradeHalf: rolling('rollingUpgrade', 1 / 2),
  upgradeRest: rolling('rollingUpgrade', 1),
  downgradeHalf: rolling('downgrade', 1 / 2),
  downgradeRest: rolling('downgrade', 1),
  upgrade,
} satisfies Record<string, LifeEvent>

export const timeEvents = { byDays, toBoundary, pastWaits } satisfies Record<string, LifeEvent>

export const allLifeEvents: readonly LifeEvent[] = Object.values({
  ...validatorEvents,
  ...releaseEvents,
  ...timeEvents,
})

/** A search draws these kinds of faults only as part of an event. */
export const lifeKinds: readonly SearchKind[] = [...new Set(allLifeEvents.map(({ kind }) => kind))]
