// Chooses the theme of each ordinary run of a search, which is what that run is about. Whole runs differ, because
// faults hide each other's bugs: a restart clears what has built up in a process, and a chain that is halted all the
// time stays young (ADR 32).

import type { SearchKind, ThemeName } from '../../api/results/search.ts'
import { Chance } from '../../foundation/math/chance.ts'
import { required } from '../../foundation/required.ts'
import { FaultChoices, type SearchSpace, type Variant } from '../faults/choices.ts'
import { crashes, impairments, longAbsence, silences } from '../faults/plainest.ts'
import type { CrashPoint } from './crash-points.ts'
import { crashRun } from './crash-runs.ts'
import { drawFaults, drawOne, drawRepeated, drawVariant, isOfKinds, type StageDraw } from './draw.ts'
import { drawStrain, everyPair, type Strain, shortCrashes, shortSilences, situations } from './situations.ts'

export interface Theme {
  readonly name: ThemeName
  /** The run has as many of these as the time allows. */
  readonly stages: readonly StageDraw[]
  /** These stages follow, and their time is set aside first. Only the last may leave nodes down. */
  readonly closing: readonly StageDraw[]
  /** True if the testnet stays as the user wrote it, without the drawn variations. */
  readonly isAsWritten?: boolean
  /**
   * True if the testnet gets only variations that rule out no fault. The first run of a theme has this, because a short
   * search has no second.
   */
  readonly needsAllFaults?: boolean
  /** True if the testnet has only one validator, whatever else is drawn. */
  readonly hasOneValidator?: boolean
  /** True if the testnet gets a late node that starts from a snapshot, provided that its preset can have one. */
  readonly hasSnapshotNode?: boolean
  /**
   * True if the stages change the testnet for good, so that each is drawn for the testnet that those before it leave.
   */
  readonly isSequential?: boolean
}

export interface ThemeTerms {
  readonly seed: string
  /** The run may have these kinds of faults. */
  readonly kinds: readonly SearchKind[]
  /**
   * True if a run follows from its seed alone. It is then simulated and costs no start, so a mixed run has a single
   * stage.
   */
  readonly isDeterministic: boolean
  /** True if the testnet has one validator, or may be drawn with one. */
  readonly mayHaveOneValidator?: boolean
  /** These are the nodes' timers, after which they behave differently. */
  readonly timersMs: readonly number[]
  readonly crashPoints: readonly CrashPoint[]
  /** This is the number of the first run that was drawn once there were crash points. */
  readonly firstCrashRun?: number | undefined
  /** These runs have no result yet. */
  readonly unfinished: readonly number[]
}

/** These kinds end a process, or may need a restart after them. */
const RESTARTING: readonly SearchKind[] = ['kill', 'powerLoss', 'restart', 'wipe', 'damage', 'disk']
/** These kinds get their own run first, in this order. The others follow. */
const REPEATED_FIRST: readonly SearchKind[] = ['pause', 'clock', 'kill', 'powerLoss', 'partition', 'latency', 'restart']
/** The theme `old chain` has this many stages in which one node is hit again and again while the chain grows. */
const WEAR_STAGES = 6
/**
 * A run of the theme `one kind` has this many stages, each of which repeats the fault about five times. A kind that
 * ends processes is over sooner and fits about ten times into a stage, so it gets fewer stages.
 */
const REPEATED_STAGES = { usual: 5, restarts: 3 }
/** In this share of the stages that repeat a fault, it hits only its victim. */
const ALONE_SHARE = 0.75
/**
 * The first real mixed run has `first` stages, and each later one two more, up to `most`. A longer run would delay the
 * results of the others.
 */
const MIXED_STAGES = { first: 6, most: 24 }
/** This many simulated mixed runs take the place of one real one. */
const SIMULATED_MIXED = 8
/**
 * Only one in `everyRun` real mixed runs has long faults, in this `share` of its stages. The longest stage sets the
 * time limit of every heal in its run, and a failure is known only when that limit has passed.
 */
const LONG_FAULTS = { everyRun: 2, share: 0.2 }
/** This share of the mixed runs ends with a *bare quorum*: all validators that the quorum can do without stay down. */
const BARE_QUORUM_SHARE = 0.6
/**
 * The search draws a stage again while the chain need not survive it. After this many attempts, the strong form of a
 * fault is taken not to suit the testnet, and a milder one takes its place.
 */
export const STRONG_ATTEMPTS = 4
/**
 * Before each stage of an old chain comes a calm time, in block intervals. It doubles with each such run, from `first`
 * up to `most`.
 */
const CALM_BLOCKS = { first: 8, most: 256 }

/** A silence lasts this many times as long as the timer that it should set off. */
const PAST_TIMER = 1.1

const { unevenLinks, slowLinks, slowDisks, noQuorum, lastingBareQuorum } = situations

/** A search begins with these themes. */
export const OPENING: readonly ThemeName[] = ['plain', 'old chain', 'no restart']
/** After the opening, a search goes through these themes again and again. */
const CYCLE: readonly ThemeName[] = [
  'one validator',
  'one kind',
  'failed rounds',
  'mixed',
  'one kind',
  'timers',
  'one kind',
  'crash points',
  'mixed',
  'one kind',
  'no restart',
  'mixed',
  'crash points',
  'one kind',
  'mixed',
  'old chain',
  'mixed',
]

/** Returns the themes of which a run must pass before the search does. */
export function owedThemes(kinds: readonly SearchKind[]): ThemeName[] {
  if (kinds.length === 0) return []
  const hasCalmKinds = kinds.some(kind => !RESTARTING.includes(kind))
  return ['one kind', 'mixed', ...(hasCalmKinds ? (['no restart', 'old chain'] as const) : [])]
}

/**
 * Returns the theme of the run with this number. If the kinds or the crash points do not allow that theme, the run is a
 * mixed one.
 */
export function themeOf(number: number, terms: ThemeTerms): Theme {
  const cycle = CYCLE.filter(name => name !== 'one validator' || terms.mayHaveOneValidator).flatMap(name =>
    name === 'mixed' && terms.isDeterministic ? Array(SIMULATED_MIXED).fill(name) : name,
  )
  const { firstCrashRun = Infinity } = terms
  // The crash points get a run as soon as they are known, and all later themes move back by one.
  const nameOf = (run: number): ThemeName =>
    run === firstCrashRun
      ? 'crash points'
      : (OPENING[run] ?? cycle[(run - OPENING.length - Number(run > firstCrashRun)) % cycle.length])
  const name = nameOf(number)
  const earlier = Array.from({ length: number }, (_, run) => nameOf(run))
  const turn = earlier.slice(name === 'crash points' ? firstCrashRun : 0).filter(other => other === name).length
  const draws = new ThemeDraws(number, terms)
  const theme = draws.of(name, turn)
  return theme ? { ...theme, needsAllFaults: turn === 0 } : draws.mixed(Math.floor(number / cycle.length))
}

/** Builds the stages of one run of the search, with a method for each theme. */
class ThemeDraws {
  readonly #number: number
  readonly #terms: ThemeTerms
  readonly #calmKinds: readonly SearchKind[]

  constructor(number: number, terms: ThemeTerms) {
    this.#number = number
    this.#terms = terms
    this.#calmKinds = terms.kinds.filter(kind => !RESTARTING.includes(kind))
  }

  /** Returns a run of the theme, or undefined if it is not possible. `turn` counts the earlier runs with this theme. */
  of(name: ThemeName, turn: number): Theme | undefined {
    if (name === 'plain') return this.#plain()
    if (name === 'crash points') return this.#crashPoints(turn)
    if (name === 'failed rounds') return this.#failedRounds()
    if (name === 'one validator') return this.#oneValidator()
    if (name === 'timers') return this.#timers(turn)
    if (name === 'one kind') return this.#oneKind(turn)
    if (name === 'mixed') return this.mixed(turn)
    if (this.#calmKinds.length === 0) return undefined
    return name === 'old chain' ? this.#oldChain(turn) : this.#noRestart(turn)
  }

  /** Each kind of crash gets a stage in its simplest form, on the testnet as the user wrote it. */
  #plain(): Theme | undefined {
    const stages = this.#stagesOfForms(Object.values(crashes), ['damage'])
    return stages.length > 0 ? { name: 'plain', stages, closing: [], isAsWritten: true } : undefined
  }

  /**
   * No process ends until the chain is old. Then the plain faults come again, and nodes start, catch up and sync with a
   * long history.
   */
  #oldChain(turn: number): Theme {
    const kind = this.#calmKinds.includes('partition') ? 'partition' : this.#chance('wear').pick(this.#calmKinds)
    const wear: StageDraw[] = Array(WEAR_STAGES).fill(this.#repeatingStage(kind))
    const calmBlocks = Math.min(CALM_BLOCKS.most, CALM_BLOCKS.first * 2 ** turn)
    const afterCalm =
      (draw: StageDraw): StageDraw =>
      (choose, attempt) =>
        draw(choose, attempt).map(fault => (fault.when ? fault : { ...fault, at: `${choose.blocks(calmBlocks)}ms` }))
    return {
      name: 'old chain',
      stages:
        turn === 0 ? [...this.#stagesOfForms(Object.values(silences)), ...wear] : [...wear, ...wear].map(afterCalm),
      closing: this.#stagesOfForms([longAbsence, crashes.wipeOne, crashes.powerLossOfAll]),
    }
  }

  /** No process ends in the whole run, so that no restart clears what the faults leave behind. */
  #noRestart(turn: number): Theme {
    const planned = Object.values({ ...silences, ...impairments }).map(({ kind }) => kind)
    const others = this.#calmKinds.filter(kind => !planned.includes(kind))
    const usual =
      turn === 0
        ? this.#stagesOfForms(Object.values(impairments), others)
        : this.#stagesFromDeck(this.#calmKinds, this.#mixedStages(turn), 0)
    return {
      name: 'no restart',
      stages: [...usual, ...this.#stagesUnderStrain(everyPair([unevenLinks, slowLinks], shortSilences))],
      closing: this.#stagesUnderStrain(everyPair([lastingBareQuorum], shortSilences)),
    }
  }

  /** Heights take several rounds, or find no quorum, while nodes crash. */
  #failedRounds(): Theme | undefined {
    const stages = this.#stagesUnderStrain(everyPair([noQuorum, slowLinks, unevenLinks, slowDisks], shortCrashes))
    const closing = this.#crashesAtBareQuorum()
    return stages.length > 0 ? { name: 'failed rounds', stages, closing } : undefined
  }

  /**
   * A sole validator waits for no votes, and no peer can give back what it loses. Most clients have separate code for
   * this case.
   */
  #oneValidator(): Theme | undefined {
    const repeated = this.#terms.kinds.filter(kind => Object.values(shortCrashes).some(crash => crash.kind === kind))
    const stages = [
      ...this.#stagesUnderStrain(everyPair([slowDisks], shortCrashes)),
      ...repeated.map(kind => this.#repeatingStage(kind)),
    ]
    const closing = this.#crashesAtBareQuorum()
    return stages.length > 0 ? { name: 'one validator', stages, closing, hasOneValidator: true } : undefined
  }

  /** Nodes are silent for a little longer than one of their timers. Such runs have a long time limit for each heal. */
  #timers(turn: number): Theme | undefined {
    const { timersMs } = this.#terms
    if (timersMs.length === 0) return undefined
    const durationMs = PAST_TIMER * required(timersMs[turn % timersMs.length], 'the timer of turn', turn)
    const forms = [silences.cutHalf, silences.pauseOne, silences.cutOne, crashes.killOne].map(
      ({ kind, draw }): Variant => ({ kind, draw: choose => ({ ...draw(choose), durationMs }) }),
    )
    const stages = durationMs > 0 ? this.#stagesOfForms(forms) : []
    return stages.length > 0 ? { name: 'timers', stages, closing: [] } : undefined
  }

  /** All stages repeat one kind of fault. Each run of this theme takes the next kind. */
  #oneKind(turn: number): Theme | undefined {
    const { kinds } = this.#terms
    const order = [...new Set([...REPEATED_FIRST.filter(kind => kinds.includes(kind)), ...kinds])]
    const kind = order[turn % order.length]
    if (kind === undefined) return undefined
    const count = REPEATED_STAGES[RESTARTING.includes(kind) ? 'restarts' : 'usual']
    return { name: 'one kind', stages: Array(count).fill(this.#repeatingStage(kind)), closing: [] }
  }

  #crashPoints(turn: number): Theme | undefined {
    const { kinds, crashPoints, unfinished } = this.#terms
    if (crashPoints.length === 0 || !kinds.includes('kill')) return undefined
    const terms = { run: this.#number, turn, unfinished, kinds, chance: this.#chance('points') }
    return { name: 'crash points', ...crashRun(crashPoints, terms) }
  }

  /** Each stage combines faults of random kinds. */
  mixed(turn: number): Theme {
    const { kinds, isDeterministic } = this.#terms
    if (isDeterministic) return { name: 'mixed', stages: [], closing: this.#stagesFromDeck(kinds, 1, 1) }
    const longShare = (turn + 1) % LONG_FAULTS.everyRun === 0 ? LONG_FAULTS.share : 0
    const [last, ...stages] = this.#stagesFromDeck(kinds, this.#mixedStages(turn), longShare)
    const bare = this.#chance('end').is(BARE_QUORUM_SHARE) ? this.#crashesAtBareQuorum() : []
    return { name: 'mixed', stages, closing: [required(last, 'the last stage of a mixed run'), ...bare] }
  }

  #mixedStages(turn: number): number {
    return Math.min(MIXED_STAGES.most, MIXED_STAGES.first + 2 * turn)
  }

  /**
   * Returns stages of one to five faults. The stages of all runs are numbered, so that together they go through
   * the deck.
   */
  #stagesFromDeck(kinds: readonly SearchKind[], count: number, longShare: number): StageDraw[] {
    const { seed } = this.#terms
    return Array.from({ length: count }, (_, index): StageDraw => {
      const number = this.#number * (count > 1 ? MIXED_STAGES.most : 1) + index
      const isBrief = !new Chance(`${seed}/${number}/long`).is(longShare)
      return ({ space }, attempt) => drawFaults({ ...space, isBrief }, kinds, { seed, number, attempt })
    })
  }

  /** Returns a stage for each form whose kinds are allowed, and one with any form for each of the `others`. */
  #stagesOfForms(forms: readonly Variant[], others: readonly SearchKind[] = []): StageDraw[] {
    const allowed = [...forms, ...others.map(kind => ({ kind, draw: undefined }))].filter(form =>
      isOfKinds(form, this.#terms.kinds),
    )
    return allowed.map(
      form =>
        ({ space, chance }, attempt) =>
          form.draw && attempt < STRONG_ATTEMPTS
            ? drawVariant(form, { ...space, isBrief: true }, chance)
            : drawOne({ ...space, isBrief: true }, form.kind, chance),
    )
  }

  /**
   * Returns a stage in which a fault of this kind hits the run's victim again and again. After many refused attempts
   * the fault comes only once.
   */
  #repeatingStage(kind: SearchKind): StageDraw {
    return ({ space, chance }, attempt) => {
      if (attempt >= 4 * STRONG_ATTEMPTS) return drawOne({ ...space, isBrief: true }, kind, chance)
      const terms = {
        victim: this.#victim(space),
        isAlone: chance.is(ALONE_SHARE),
        once: attempt >= 2 * STRONG_ATTEMPTS,
      }
      return drawRepeated(kind, terms, new FaultChoices(chance, { ...space, isBrief: true }))
    }
  }

  /**
   * Returns a stage for each strain, which is a long fault with series of short ones (situations.ts). It leaves out the
   * kinds that are not allowed, and a strain that then lacks its long fault or all short ones.
   */
  #stagesUnderStrain(strains: readonly Strain[]): StageDraw[] {
    const isAllowed = ({ kind }: { readonly kind: SearchKind }): boolean => this.#terms.kinds.includes(kind)
    return strains
      .map(({ situation, series }) => ({ situation, series: series.filter(isAllowed) }))
      .filter(({ situation, series }) => isAllowed(situation) && series.length > 0)
      .map(strain => (choose, attempt) => drawStrain(strain, choose, attempt))
  }

  /**
   * Returns a last stage in which validators crash while the quorum needs each of them. If one does not catch up by
   * itself, the chain halts, whereas a spare validator would keep the chain going and hide that.
   */
  #crashesAtBareQuorum(): StageDraw[] {
    return this.#stagesUnderStrain(everyPair([lastingBareQuorum], shortCrashes))
  }

  /** Returns the validator that all repeating stages of this run hit. */
  #victim(space: SearchSpace): string {
    return new FaultChoices(this.#chance('victim'), space).validator()
  }

  #chance(purpose: string): Chance {
    return new Chance(`${this.#terms.seed}/${this.#number}/${purpose}`)
  }
}
