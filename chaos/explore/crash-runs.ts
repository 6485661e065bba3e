// Draws the runs in which the search crashes nodes at *crash points*, which are the writes, syncs and renames of a
// client (crash-points.ts). What a crash breaks depends on what the other nodes do in that moment, so there are several
// *forms*, each of which builds one stage around its points.

import type { SearchKind } from '../../api/results/search.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import { shuffled } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'
import { type FaultChoices, tenthsText } from '../faults/choices.ts'
import { nameOfKind, type WrittenFault } from './candidate.ts'
import { BRIEFLY_DOWN, type CrashPoint, crashAt, crashFor, failpointOf, waitingPoints } from './crash-points.ts'
import type { StageDraw } from './draw.ts'
import { atEffect, drawSituation, EFFECT_BLOCKS, type StageSituation, shortSilences, situations } from './situations.ts'

/** In this many block intervals, a node reaches a point, has a short fault and is back. */
const POINT_BLOCKS = 4.5
/** After this time, a node that is not held has stored its block, and the others are still down. */
const HEAD_START_MS = 300
/** The other nodes can decide a height again in this many block intervals. */
const AHEAD_BLOCKS = 8

interface StageTerms {
  readonly points: readonly CrashPoint[]
  /** These nodes have the points. */
  readonly group: string[]
  readonly mayLosePower: boolean
  readonly choose: FaultChoices
}

interface CrashForm {
  /**
   * This says how many points the form takes, and from which pool. `steps` are the calls that a running validator makes
   * for each block, and `commits` are those of them that it makes only once.
   */
  readonly takes: readonly [count: number, of: 'steps' | 'commits' | 'others']
  /** The form has these kinds of faults besides crashes. */
  readonly kinds?: readonly SearchKind[]
  draw(terms: StageTerms): WrittenFault[]
}

const pointAt = (points: readonly CrashPoint[], index: number): CrashPoint =>
  required(points[index], 'crash point', index)

const briefCrash = (point: CrashPoint, mayLosePower: boolean, number: number) => ({
  ...crashFor(point, mayLosePower, number),
  duration: BRIEFLY_DOWN,
})

/**
 * Makes each fault wait for the end of the fault before, and then for its crash point. A point with `during: run`
 * counts only once the node has a new block.
 */
const atPoints = (
  { points, group, choose }: StageTerms,
  faults: readonly WrittenFault[],
  opening?: WrittenFault,
): WrittenFault[] =>
  faults.map((fault, index) => {
    const previous = faults[index - 1] ?? opening
    const failpoint = failpointOf(pointAt(points, index), group, choose.space.testnet)
    return { ...fault, when: { ...(previous && { after: previous.name }), ...failpoint } }
  })

type Silence = (typeof shortSilences)['pauses' | 'cut']

/**
 * Returns the form in which the first node at each point crashes, or has the `silence`, while the situation lasts. A
 * fault can wait for only one event. So the stage opens with such a fault on any validator, which waits for the
 * situation's effect, and the points follow that one.
 */
const during = (situation: StageSituation, count: number, silence?: Silence): CrashForm => ({
  takes: [count, 'steps'],
  kinds: [situation.kind, silence?.kind ?? 'kill'],
  draw(terms) {
    const { points, mayLosePower, choose } = terms
    const { running, faultsFor } = drawSituation(situation, choose)
    const group = terms.group.filter(node => running.some(({ name }) => name === node))
    if (group.length === 0) return []
    const shortFault = (point: CrashPoint, number: number): WrittenFault =>
      silence
        ? {
            name: `${nameOfKind(silence.kind)}-${number}`,
            duration: tenthsText(choose.blocks(silence.lasts)),
            ...silence.action(),
          }
        : briefCrash(point, mayLosePower, number)
    const when = atEffect(situation.effect, group, choose)
    const select = { names: [choose.chance.pick(group)] }
    const opening = when && { ...shortFault(pointAt(points, 0), points.length + 1), when, select }
    // Each point is hit twice. The first hit comes while the nodes still recover from the previous fault. The second
    // comes at a new height, and mostly hits its proposer, which tends to reach the point first.
    const repeat = { times: 2, every: tenthsText(choose.blocks(POINT_BLOCKS)) }
    const faults = points.map(
      (point, index): WrittenFault => ({ ...shortFault(point, index + 1), repeat, select: { pick: 'event-node' } }),
    )
    const blocks = EFFECT_BLOCKS + POINT_BLOCKS * (1 + repeat.times * points.length)
    const hits = atPoints({ ...terms, group }, faults, opening)
    return [...faultsFor(choose.blocks(blocks)), ...(opening ? [opening] : []), ...hits]
  },
})

/** One node crashes, and the others go on. */
const alone: CrashForm = {
  takes: [1, 'others'],
  draw: ({ points, group, mayLosePower, choose }) =>
    crashAt(pointAt(points, 0), choose.chance.pick(group), mayLosePower, choose.space.testnet),
}

/**
 * All nodes crash when the first one reaches the point. No peer is then further ahead and could supply what it lost.
 */
const together: CrashForm = {
  takes: [1, 'commits'],
  draw: terms => atPoints(terms, [briefCrash(pointAt(terms.points, 0), terms.mayLosePower, 1)]),
}

/**
 * All nodes but one crash at the point, before they have stored a block. That one node runs for `HEAD_START_MS` longer,
 * stores the block, and is then killed for a long time. The others come back without it, and must not decide on another
 * block at that height.
 */
const ahead: CrashForm = {
  takes: [1, 'commits'],
  draw({ points, group, mayLosePower, choose }) {
    const point = pointAt(points, 0)
    const node = choose.chance.pick(group)
    const others = choose.present.flatMap(({ name }) => (name === node ? [] : name))
    const when = failpointOf(
      point,
      group.filter(name => name !== node),
      choose.space.testnet,
    )
    const away = { duration: tenthsText(choose.blocks(AHEAD_BLOCKS)), select: { names: [node] }, kill: {} }
    return [
      {
        ...crashFor(point, mayLosePower, 1),
        when,
        duration: tenthsText(3 * HEAD_START_MS),
        select: { names: others },
      },
      { name: 'kill-2', when: { ...when, delay: tenthsText(HEAD_START_MS) }, ...away },
    ]
  },
}

/** A stage with a situation takes this many points. */
const POINTS_UNDER_STRAIN = 2
/** Each sort of short fault meets each situation. The crashes come first, because a short search has only one run. */
const STRAINED = [undefined, shortSilences.cut, shortSilences.pauses].flatMap(silence =>
  [situations.unevenLinks, situations.bareQuorum].map(situation => during(situation, POINTS_UNDER_STRAIN, silence)),
)
/** A run has this many rounds. Each crashes all nodes but one, all nodes and one node, and then has a situation. */
const ROUNDS = 3
/** A run ends with a bare quorum, in which it goes through the steps of a block with a dozen points. */
const CLOSING = during(situations.lastingBareQuorum, 12)
/** A form that is refused this often does not suit the testnet, and one node crashes alone instead. */
const FORM_ATTEMPTS = 3

interface RunTerms {
  /** `run` is the number of this run, and `turn` counts the earlier runs with crash points. */
  readonly run: number
  readonly turn: number
  readonly unfinished: readonly number[]
  readonly kinds: readonly SearchKind[]
  readonly chance: Chance
}

/**
 * Returns the stages of a run, which has as many of them as its time allows. They prefer the points that are still
 * undecided, and the first occurrence of a call to a later one.
 */
export function crashRun(all: readonly CrashPoint[], { run, turn, unfinished, kinds, chance }: RunTerms) {
  const waiting = shuffled(waitingPoints(all, unfinished, run), chance.rng).sort((a, b) => a.occurrence - b.occurrence)
  // The undecided points come first, and all others follow.
  const order = [...new Set([...waiting, ...shuffled(all, chance.rng)])]
  const steps = order.filter(({ during, isRare, isOfFollower }) => during === 'run' && !isRare && !isOfFollower)
  const once = steps.filter(
    ({ file, call }) => !steps.some(it => it.file === file && it.call === call && it.occurrence > 1),
  )
  const pools = {
    steps,
    commits: once.length > 0 ? once : [...steps],
    others: order.filter(point => !steps.includes(point)),
  }
  const mayLosePower = kinds.includes('powerLoss')
  /**
   * Gives the form the next points of its pool, and returns its stage. Returns `[]` if the run cannot have the form.
   */
  const stageOf = (form: CrashForm): StageDraw | [] => {
    const [count, from] = form.takes
    const pool = pools[from].length > 0 ? pools[from] : form === alone ? steps : []
    if (pool.length === 0 || form.kinds?.some(kind => !kinds.includes(kind))) return []
    const ofGroup = pool.filter(({ group }) => group === pointAt(pool, 0).group)
    // If the pool has too few points, some are used again. That is no waste, because a second crash at a point may find
    // the node at another step of its consensus round.
    const points = Array.from({ length: count }, (_, index) => pointAt(ofGroup, index % ofGroup.length))
    // Move these points to the end of the pool, so that the next form takes others.
    for (const point of points) pool.push(...pool.splice(pool.indexOf(point), 1))
    return (choose, attempt) => {
      // A variation may have split the group, or left it out.
      const group = choose.present.filter(({ group }) => group === pointAt(points, 0).group).map(({ name }) => name)
      return group.length > 0
        ? (attempt < FORM_ATTEMPTS ? form : alone).draw({ points, group, mayLosePower, choose })
        : []
    }
  }
  const strained = (round: number) => required(STRAINED[round % STRAINED.length], 'the form of round', round)
  const rounds = Array.from({ length: ROUNDS }, (_, round) => [ahead, together, alone, strained(turn * ROUNDS + round)])
  return { closing: [CLOSING].flatMap(stageOf), stages: rounds.flat().flatMap(stageOf) }
}
