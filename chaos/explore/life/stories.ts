// The runs of a search that are about the life of a chain (ADR 32). The first run of each theme has the scenes that a
// person would try first. Later ones combine the same parts by chance.
//
// A *story* is such a run: a list of scenes, each of which starts from the testnet that the earlier ones have left. A
// *scene* is one stage, with events such as a validator that joins, and a fault that disturbs them (scenes.ts).

import type { LifeThemeName, SearchKind } from '../../../api/results/search.ts'
import type { Chance } from '../../../foundation/math/chance.ts'
import { allLifeEvents, type LifeEvent, releaseEvents, timeEvents, validatorEvents } from '../../faults/life-events.ts'
import { crashes, silences } from '../../faults/plainest.ts'
import type { StageDraw } from '../draw.ts'
import { STRONG_ATTEMPTS, type Theme } from '../themes.ts'
import { type Disturbance, drawScene, meetings, type Scene } from './scenes.ts'

const { join, rejoin, leave, weight, jail } = validatorEvents
const { upgradeSome, upgradeHalf, upgradeRest, downgradeHalf, downgradeRest, upgrade } = releaseEvents
const { toBoundary, pastWaits, byDays } = timeEvents

const crash: Disturbance = { form: crashes.killOne, blocks: 2 }
const WHOLE_PERIOD = { periods: 1, blocks: 4 }
const absence: Disturbance = { form: crashes.killOne, ...WHOLE_PERIOD, hits: 'spare' }
/**
 * The node is away for only a third of a period. Many chains do the work of a period, such as a key ceremony, in its
 * first blocks, so it can miss that work and be back before the next boundary.
 */
const shortAbsence: Disturbance = { ...absence, periods: 1 / 3 }
const crashOfAll: Disturbance = { form: crashes.killAll }
const restartOfAll: Disturbance = { form: crashes.restartAll }
const noQuorum: Disturbance = { form: silences.cutHalf, blocks: 6 }
const wipe: Disturbance = { form: crashes.wipeOne, hits: 'spare' }
const disturbances: readonly Disturbance[] = [
  crash,
  crash,
  absence,
  shortAbsence,
  crashOfAll,
  restartOfAll,
  noQuorum,
  { form: crashes.powerLossOfAll },
  { form: silences.pauseOne, blocks: 6 },
  { form: silences.cutOne, ...WHOLE_PERIOD },
]

/** A scene with this aim begins early in a period. By then the nodes have passed the boundary undisturbed. */
const EARLY = 3
/** A drawn scene begins at one of these distances from a boundary of the calendar, in blocks. */
const AIMS = [-2, -1, -1, 0, 0, 1, EARLY]

/**
 * Every story ends with these scenes. Only a node that starts again, and one that syncs from the genesis, show whether
 * what has happened was stored and can be replayed.
 */
const ENDING: readonly Scene[] = [
  { disturbance: wipe },
  { aim: EARLY, disturbance: crash },
  { disturbance: restartOfAll },
]

const firstScenes: Readonly<Record<LifeThemeName, readonly Scene[]>> = {
  validators: [
    { events: [join] },
    { events: [weight], disturbance: { ...crash, meets: 'pending' } },
    { events: [leave], disturbance: crash },
    { events: [rejoin], aim: -1 },
    { events: [join, leave] },
    { events: [weight, weight], disturbance: { ...absence, meets: 'across' } },
    { events: [leave, leave] },
    { events: [rejoin, rejoin], disturbance: crashOfAll },
    { events: [jail] },
  ],
  epochs: [
    { needs: 'fork', aim: -2, disturbance: crash },
    { needs: 'period', aim: EARLY, disturbance: crash },
    { needs: 'period', aim: -1, disturbance: noQuorum },
    { needs: 'period', aim: 0, disturbance: crash },
    { needs: 'period', aim: -2, disturbance: absence },
    { needs: 'period', aim: -1, disturbance: crash },
    { needs: 'period', aim: -1, disturbance: shortAbsence, sequel: restartOfAll },
    { needs: 'period', aim: 0, disturbance: crashOfAll },
  ],
  releases: [
    { events: [upgrade, join] },
    { events: [upgrade] },
    { events: [upgradeSome] },
    { events: [weight], aim: EARLY },
    { events: [upgradeHalf], disturbance: { ...crash, hits: 'subject' } },
    { events: [join, leave], aim: EARLY },
    { events: [pastWaits] },
    { events: [upgradeRest], aim: -2 },
    { aim: EARLY, disturbance: wipe },
    { events: [downgradeHalf], aim: EARLY },
    { events: [downgradeRest], aim: EARLY },
  ],
  time: [
    { events: [toBoundary] },
    { events: [leave] },
    { events: [pastWaits], disturbance: { ...absence, meets: 'across' } },
    { events: [rejoin] },
    { events: [toBoundary], disturbance: crash },
    { events: [leave], disturbance: { ...crash, meets: 'after' } },
    { events: [byDays], aim: -1 },
  ],
}

const ownEvents: Readonly<Record<LifeThemeName, readonly LifeEvent[]>> = {
  validators: Object.values(validatorEvents),
  epochs: [],
  releases: Object.values(releaseEvents),
  time: Object.values(timeEvents),
}

/**
 * This story has every kind of event once, in an order in which each makes the next possible. It shows which kinds a
 * testnet can have.
 */
export const storyOfAllEvents: Theme = {
  name: 'validators',
  stages: [upgrade, upgradeRest, downgradeRest, join, leave, rejoin, weight, jail, byDays].map(
    event => (choose, attempt) => (attempt < STRONG_ATTEMPTS ? drawScene({ events: [event] }, choose) : []),
  ),
  closing: [],
  isSequential: true,
}

/** The themes that find the most bugs come first. */
export const lifeThemeNames: readonly LifeThemeName[] = ['validators', 'epochs', 'releases', 'time']

/** Returns the themes that a chain with these kinds of faults can have. */
export function lifeThemesOf(kinds: readonly SearchKind[], hasNearBoundary: boolean): LifeThemeName[] {
  const has = (name: LifeThemeName): boolean =>
    name === 'epochs'
      ? hasNearBoundary && disturbances.some(({ form }) => kinds.includes(form.kind))
      : ownEvents[name].some(({ kind }) => kinds.includes(kind))
  return lifeThemeNames.filter(has)
}

/**
 * A later run has `DRAWN_SCENES` scenes. `SHARES` says how many of them have an event of another theme, a second event,
 * a fault, a restart after that fault, and an aim.
 */
const DRAWN_SCENES = 7
const SHARES = { otherEvent: 0.35, secondEvent: 0.3, disturbance: 0.7, sequel: 0.25, aim: 0.4 }

/**
 * Returns a run of the theme. `turn` counts the theme's earlier runs, and `kinds` are the kinds of faults that the run
 * may have.
 */
export function lifeTheme(name: LifeThemeName, turn: number, kinds: readonly SearchKind[], chance: Chance): Theme {
  const isAllowed = ({ kind }: { readonly kind: SearchKind }): boolean => kinds.includes(kind)
  const stageOf = ({ disturbance, sequel, ...scene }: Scene): StageDraw[] => {
    const { events = [] } = scene
    const own = disturbance && isAllowed(disturbance.form) ? disturbance : undefined
    if (!events.every(isAllowed) || (events.length === 0 && !own)) return []
    const faults = { ...(own && { disturbance: own }), ...(sequel && isAllowed(sequel.form) && { sequel }) }
    // The search refuses a scene whose faults the chain need not survive. After several refusals the scene keeps only
    // its events, because they are what the story is about.
    const hasFaults = (attempt: number): boolean => events.length === 0 || attempt < STRONG_ATTEMPTS
    return [(choose, attempt) => drawScene({ ...scene, ...(hasFaults(attempt) && faults) }, choose)]
  }
  const scenes = turn === 0 ? firstScenes[name] : drawScenes(name, allLifeEvents.filter(isAllowed), chance)
  return {
    name,
    stages: scenes.flatMap(stageOf),
    closing: ENDING.flatMap(stageOf),
    needsAllFaults: turn === 0,
    isSequential: true,
  }
}

/** Draws the scenes of a later run of the theme from the allowed events. */
function drawScenes(name: LifeThemeName, allowed: readonly LifeEvent[], chance: Chance): Scene[] {
  const own = ownEvents[name].filter(event => allowed.includes(event))
  const others = allowed.filter(event => event !== upgrade && !own.includes(event))
  const pickFrom = (events: readonly LifeEvent[]): LifeEvent[] => (events.length > 0 ? [chance.pick(events)] : [])
  const repeatable = own.filter(event => event !== upgrade)
  return Array.from({ length: DRAWN_SCENES }, (_, index): Scene => {
    // A chain has only one coordinated upgrade, which may have to come first, so only the first scene can have it. The
    // other scenes take an event of the theme, or one of another theme by chance or if it has no further one.
    const usual = chance.is(SHARES.otherEvent) || (own.length > 0 && repeatable.length === 0) ? others : repeatable
    const first = index === 0 && own.includes(upgrade) ? [upgrade] : pickFrom(usual)
    const second = chance.is(SHARES.secondEvent)
      ? pickFrom(allowed.filter(event => [join, leave, weight].includes(event)))
      : []
    const events = [...first, ...second]
    const disturbance = {
      ...chance.pick(disturbances),
      meets: chance.pick(meetings),
      hits: chance.pick(['subject', 'spare'] as const),
    }
    return {
      events,
      ...((events.length === 0 || chance.is(SHARES.disturbance)) && { disturbance }),
      ...(chance.is(SHARES.sequel) && { sequel: restartOfAll }),
      ...((name === 'epochs' || chance.is(SHARES.aim)) && first[0] !== upgrade && { aim: chance.pick(AIMS) }),
      ...(name === 'epochs' && { needs: index === 0 ? 'fork' : 'period' }),
    }
  })
}
