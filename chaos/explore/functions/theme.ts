// The runs in which a search holds and crashes nodes at the functions that it has seen run. Each takes the testnet of a
// run of the corpus, and repeats some of its stages with failpoints at the functions that only they reached (ADR 32).
// Further stages hit the functions of a running node, and those of its start.
//
// The *corpus* keeps earlier runs with their functions. A *failpoint* holds a thread when it enters a function. A
// *regular* function is one that nodes call every few blocks.

import type { SearchKind } from '../../../api/results/search.ts'
import { milliseconds } from '../../../api/values/units.ts'
import type { Chance } from '../../../foundation/math/chance.ts'
import { shuffled } from '../../../foundation/math/random.ts'
import { type FaultChoices, tenthsText } from '../../faults/choices.ts'
import { writtenTraits } from '../../faults/table.ts'
import { endsProcess } from '../../model/traits.ts'
import type { WrittenFault } from '../candidate.ts'
import { awaitedMs, BEHIND_BLOCKS, BRIEFLY_DOWN, FAILPOINT_LEAD_MS } from '../crash-points.ts'
import type { StageDraw } from '../draw.ts'
import { STRONG_ATTEMPTS, type Theme } from '../themes.ts'
import type { CorpusRun, PhasedFunction, StageFunction } from './corpus.ts'

export const HOLD: SearchKind = 'hold'

/**
 * While one thread is held, the others run for this long before the crash. That is longer than the usual time between
 * two flushes of a store, so they can write data that depends on the work which the held thread has not done.
 */
const HEAD_START = '0.3s'

/**
 * A *strike* is the fault that follows when a thread has reached its function. The `hold` is too short to set off a
 * client's watchdog, so the judge does not excuse a crash during it.
 */
const strikes: Readonly<Record<SearchKind, Partial<WrittenFault>>> = {
  kill: { when: { delay: HEAD_START }, duration: BRIEFLY_DOWN, kill: {} },
  hold: { duration: '0.6s', hold: {} },
  powerLoss: { when: { delay: HEAD_START }, duration: BRIEFLY_DOWN, powerLoss: {} },
}

/** Returns those of the kinds that can follow a function. */
export const strikesAmong = (kinds: readonly SearchKind[]): SearchKind[] =>
  Object.keys(strikes).filter(kind => kinds.includes(kind))

/**
 * A run has this many stages of each sort: with regular functions, from the corpus, and with the functions of a start.
 * That fills one experiment, and gives most of its failpoints to code that only a recovery, a sync or a reorg runs.
 */
const STAGES_OF_EACH = 4
const REGULAR_IN_STAGE = 6
const ADDED_TO_STAGE = 4
/** A stage may take this many times as long to reach a function as it did before. */
const LATER_FACTOR = 1.5

interface FunctionTerms {
  /** The run may have these kinds of faults. */
  readonly kinds: readonly SearchKind[]
  /** This counts how often each function was drawn before. */
  readonly drawn: Readonly<Record<string, number>>
  readonly chance: Chance
}

/** Returns a fault of this kind that strikes the first node to reach the function which `when` names. */
function faultAt(kind: SearchKind, number: number, when: WrittenFault['when']): WrittenFault {
  const strike = strikes[kind]
  return {
    name: `function-${number}`,
    ...strike,
    when: { event: 'function', ...when, ...strike?.when },
    select: { pick: 'event-node' },
  }
}

/**
 * Returns the nodes that wait for a function. Usually all do, except those that join later and cannot crash before
 * that. After several refused attempts only one waits, because the chain may not have to survive a crash of each.
 */
function watchedAt(attempt: number, kind: SearchKind, choose: FaultChoices) {
  if (attempt >= STRONG_ATTEMPTS / 2) return { nodes: { names: choose.nodes('one') } }
  const mayBeAny = kind === HOLD || choose.present.length === choose.space.testnet.nodes.length
  return mayBeAny ? {} : { nodes: { names: choose.nodes('all') } }
}

/**
 * Returns a stage with faults at regular functions, one after the other. With `during: run`, a node is hit only once it
 * has got a new block since its start. Otherwise a crash could repair a node that the previous one has left stuck, and
 * the bug would go unnoticed.
 */
const regularStage =
  (names: readonly string[], kind: SearchKind): StageDraw =>
  (choose, attempt) => {
    const watched = watchedAt(attempt, kind, choose)
    const within = tenthsText(awaitedMs(choose.space.testnet, choose.space.startMs))
    return names.map((name, index) =>
      faultAt(kind, index + 1, {
        name,
        during: 'run',
        ...watched,
        within,
        ...(index > 0 && { after: `function-${index}` }),
      }),
    )
  }

/** Delays these faults, so that the failpoints are armed before the first of them. */
const afterLead = (faults: readonly WrittenFault[]): WrittenFault[] =>
  faults.map(fault =>
    fault.when ? fault : { ...fault, at: tenthsText(milliseconds(fault.at ?? '0s') + FAILPOINT_LEAD_MS) },
  )

/**
 * Returns the stage with failpoints at some of the functions that it has reached. Every second attempt arms them only
 * after the stage's first fault, which may have to stand alone. A stage that allows no failpoint is repeated as it was.
 */
const repeatedStage =
  (faults: readonly WrittenFault[], functions: readonly StageFunction[], kinds: readonly SearchKind[]): StageDraw =>
  (choose, attempt) => {
    if (attempt >= 2 * STRONG_ATTEMPTS) return attempt === 2 * STRONG_ATTEMPTS ? [...faults] : []
    const { chance, space } = choose
    const after = attempt % 2 === 1 ? faults[0]?.name : undefined
    const hasShutdown = faults.map(writtenTraits).some(traits => endsProcess(traits) && traits.process !== 'kill')
    const added = functions.flatMap(({ name, during: phases, afterMs }, index) => {
      const during = after ? undefined : phases.find(phase => phase === 'start' || phase === 'catch-up')
      // If the stage shuts a node down gracefully, the function may be one of that shutdown. A crash could come only
      // after the shutdown has ended, so only a hold is drawn, which lets the other threads overtake the held one.
      const kind = chance.pick(hasShutdown && !during ? kinds.filter(kind => kind === HOLD) : kinds)
      // A node may have to start again for each of the other functions.
      const restartsMs = functions.length * (space.startMs ?? 0)
      const within = tenthsText(LATER_FACTOR * afterMs + restartsMs + awaitedMs(space.testnet, space.startMs))
      const when = { name, ...(after && { after }), ...(during && { during }), within }
      return kind ? faultAt(kind, index + 1, { ...when, ...watchedAt(Math.floor(attempt / 2), kind, choose) }) : []
    })
    return [...afterLead(faults), ...added]
  }

/** Returns a stage in which a validator is down until it has to catch up, and then meets these functions. */
const startStage =
  (functions: readonly PhasedFunction[], kinds: readonly SearchKind[]): StageDraw =>
  (choose, attempt) => {
    const downMs = choose.blocks(BEHIND_BLOCKS)
    const down = { name: 'kill-1', duration: tenthsText(downMs), select: { names: [choose.validator()] }, kill: {} }
    const awaited = functions.map(each => ({ ...each, afterMs: downMs }))
    // Only the even attempts arm the failpoints before the kill, and without them this stage would try nothing new.
    return attempt < STRONG_ATTEMPTS ? repeatedStage([down], awaited, kinds)(choose, 2 * attempt) : []
  }

/** Returns a run on the testnet of this run of the corpus. It prefers the functions that were drawn least often. */
export function functionsTheme(source: CorpusRun, { kinds, drawn, chance }: FunctionTerms): Theme {
  const possible = strikesAmong(kinds)
  const leastDrawn = <T>(items: readonly T[], nameOf: (item: T) => string): T[] =>
    items.toSorted((a, b) => (drawn[nameOf(a)] ?? 0) - (drawn[nameOf(b)] ?? 0))
  const regular = leastDrawn(shuffled(source.regular, chance.rng), name => name)
  const starting = kinds.includes('kill') ? leastDrawn(shuffled(source.starting, chance.rng), ({ name }) => name) : []
  const chosen = shuffled(source.stages, chance.rng).slice(0, STAGES_OF_EACH)
  // They keep their order, because one may change the validators or the release for the next.
  const repeated = source.stages
    .filter(stage => chosen.includes(stage))
    .map(stage => {
      const isOfRun = ({ during }: StageFunction): number => Number(during.includes('run'))
      // Among functions that were drawn equally often, prefer those that run only in a start, a catch-up or a stop.
      const ofRecoveryFirst = shuffled(stage.functions, chance.rng).sort((a, b) => isOfRun(a) - isOfRun(b))
      return repeatedStage(
        stage.faults,
        leastDrawn(ofRecoveryFirst, ({ name }) => name).slice(0, ADDED_TO_STAGE),
        possible,
      )
    })
  const stages = Array.from({ length: STAGES_OF_EACH }, (_, index) => {
    const names = regular.slice(index * REGULAR_IN_STAGE, (index + 1) * REGULAR_IN_STAGE)
    const kind = possible[index % possible.length]
    const ofStart = starting.slice(index * ADDED_TO_STAGE, (index + 1) * ADDED_TO_STAGE)
    return [
      ...(kind && names.length > 0 ? [regularStage(names, kind)] : []),
      ...repeated.slice(index, index + 1),
      ...(ofStart.length > 0 ? [startStage(ofStart, possible)] : []),
    ]
  })
  return { name: 'functions', stages: stages.flat(), closing: [], isSequential: true }
}
