// Turns a theme, which is a recipe for the stages of a run, into one experiment. It draws each stage at random, checks
// it, and keeps as many stages as the time allows. A *stage* is a set of faults that begins once the network has
// recovered from the previous one. A theme's *closing* stages come last, and test what the others have left behind.

import { MAX_FAULTS } from '../../api/cluster/status.ts'
import type { ThemeName } from '../../api/results/search.ts'
import { isFinalByVotes } from '../../api/testnet/promises.ts'
import { testnetAfter } from '../../chaos/experiment/planned-testnet.ts'
import { type CheckedCandidate, inStages, type WrittenFault } from '../../chaos/explore/candidate.ts'
import type { StageDraw } from '../../chaos/explore/draw.ts'
import type { Theme } from '../../chaos/explore/themes.ts'
import { FaultChoices, type SearchSpace } from '../../chaos/faults/choices.ts'
import { longestEntryMs } from '../../chaos/model/calendar/near-entries.ts'
import { type CompiledFault, disturbsForGood, endOf } from '../../chaos/model/network/link-rules.ts'
import { usualObserveMs } from '../../chaos/model/run-length.ts'
import { stagesOf } from '../../chaos/model/stages.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { MAX_RUN_FAULTS } from '../../chaos/model/values.ts'
import { Chance } from '../../foundation/math/chance.ts'

/** A stage, or a kind of fault, is given up after this many draws. */
export const MAX_DRAW_ATTEMPTS = 30
/** Nearly every stage adds this many blocks to the chain. */
const STAGE_BLOCKS = 4
/** The start and the end of a run together usually take this many block intervals, plus the fixed time below. */
const START_AND_END_BLOCKS = 15
const START_AND_END_MS = 15_000
/**
 * A run is planned for this share of the remaining time. With a larger share, a busy machine would make it miss its
 * closing stages.
 */
const PLANNED_SHARE = 0.85
/**
 * The search counts the passed runs of each theme. A run that was cut short has not tested its theme, so it
 * must have room for this share of the ordinary stages to be counted. If the stages are drawn independently, it also
 * needs room for the closing stages.
 */
const WHOLE_SHARE = 2 / 3

export interface RunDrawTerms {
  readonly space: SearchSpace
  /** All random choices of the run derive from this key. */
  readonly key: string
  /** The search has this much time left. */
  readonly leftMs: number
  /** Returns the experiment with these faults on the run's testnet, or why it must not run. */
  check(faults: WrittenFault[]): CheckedCandidate | string
}

/** `theme` is absent if the run lacks too many stages to be counted as a run of its theme (see `WHOLE_SHARE`). */
type DrawnRun = CheckedCandidate & { readonly theme?: ThemeName }

/**
 * Draws a run of the theme, with as many stages as fit into an experiment and into the remaining time. Returns
 * undefined if no run can be drawn.
 */
export const drawRun = (theme: Theme, terms: RunDrawTerms): DrawnRun | undefined =>
  theme.isSequential ? drawSequentially(theme, terms) : drawIndependently(theme, terms)

/** Draws the faults of a stage until `accept` returns a value for them, and returns that value. */
function drawStage<Accepted>(
  draw: StageDraw,
  position: number,
  { space, key }: RunDrawTerms,
  accept: (faults: WrittenFault[]) => Accepted | undefined,
): Accepted | undefined {
  for (let attempt = 0; attempt < MAX_DRAW_ATTEMPTS; attempt++) {
    const chance = new Chance(`${key}/${position}/${attempt}`)
    const faults = draw(new FaultChoices(chance, { ...space, height: STAGE_BLOCKS * position }), attempt)
    const accepted = faults.length > 0 ? accept(faults) : undefined
    if (accepted) return accepted
  }
  return undefined
}

/**
 * Tells whether these stages fit into one experiment and into the remaining time. `written` is the number of their
 * faults in the file.
 */
function hasRoom(
  stages: readonly (readonly CompiledFault[])[],
  written: number,
  { space, leftMs }: RunDrawTerms,
): boolean {
  const { testnet } = space
  const otherMs = START_AND_END_BLOCKS * testnet.blockIntervalMs + START_AND_END_MS + longestEntryMs(testnet) / 2
  const ms = stages.reduce((sum, stage) => sum + usualStageMs(stage, testnet), otherMs)
  return written <= MAX_FAULTS && stages.flat().length <= MAX_RUN_FAULTS && ms <= PLANNED_SHARE * leftMs
}

/** Returns the time of a stage with its heal. On average, a boundary is half a period away. */
function usualStageMs(stage: readonly CompiledFault[], testnet: TestnetFacts): number {
  const waitMs = stage.some(({ fault }) => fault.when?.boundary) ? longestEntryMs(testnet) / 2 : 0
  const faultsMs = endOf(stage) - (stage[0]?.fault.stage?.atMs ?? 0)
  return waitMs + faultsMs + usualObserveMs(isFinalByVotes(testnet.finality), testnet)
}

const writtenFaults = ({ candidate }: CheckedCandidate): WrittenFault[] => candidate.experiment.spec.faults

/** Draws each stage as if it were the only one. */
function drawIndependently({ name, stages, closing }: Theme, terms: RunDrawTerms): DrawnRun | undefined {
  const all = [...stages, ...closing].map((draw, position) => ({ draw, position }))
  const fits = (stagesToFit: readonly CheckedCandidate[]): boolean =>
    hasRoom(
      stagesToFit.map(({ faults }) => faults),
      stagesToFit.flatMap(writtenFaults).length,
      terms,
    )
  const kept = new Map<number, CheckedCandidate>()
  let isWhole = true
  // The first stage and the closing stages matter most, so they get their room first.
  const firstStage = all.slice(0, 1)
  const closingStages = all.slice(stages.length)
  const stagesByPriority = new Set([...firstStage, ...closingStages, ...all])
  for (const { draw, position } of stagesByPriority) {
    // Only the last closing stage may have a fault that disturbs its targets until the end of the run.
    const mayDisturbForGood = closing.length > 0 && position === all.length - 1
    const stage = drawStage(draw, position, terms, faults => {
      const checked = terms.check(faults)
      return typeof checked === 'object' && (mayDisturbForGood || !checked.faults.some(disturbsForGood))
        ? checked
        : undefined
    })
    if (stage && kept.size > 0 && !fits([...kept.values(), stage])) {
      const isClosing = position >= stages.length
      if (isClosing || position < WHOLE_SHARE * stages.length) isWhole = false
      if (!isClosing) break
    } else if (stage) kept.set(position, stage)
  }
  const drawn = [...kept].sort(([a], [b]) => a - b).map(([, stage]) => writtenFaults(stage))
  const checked = drawn.length > 0 ? checkTogether(drawn, terms) : undefined
  return checked && { ...checked, ...(isWhole && { theme: name }) }
}

/** Leaves out the stages that break a rule about the whole experiment, such as that it has only one attack. */
function checkTogether(stages: readonly WrittenFault[][], { check }: RunDrawTerms): CheckedCandidate | undefined {
  const whole = check(inStages(stages))
  if (typeof whole === 'object') return whole
  const fitting: WrittenFault[][] = []
  let checked: CheckedCandidate | undefined
  for (const stage of stages) {
    const longer = check(inStages([...fitting, stage]))
    if (typeof longer === 'string') continue
    fitting.push(stage)
    checked = longer
  }
  return checked
}

/** Draws the stages in order, each for the validators and releases that the earlier stages leave behind. */
function drawSequentially({ name, stages, closing }: Theme, terms: RunDrawTerms): DrawnRun | undefined {
  const kept: WrittenFault[][] = []
  let run: CheckedCandidate | undefined
  let isWhole = true
  for (const [position, draw] of [...stages, ...closing].entries()) {
    // The closing stages only examine what the other stages have done, so they are useless alone.
    if (position >= stages.length && !run) return undefined
    const space = { ...terms.space, testnet: testnetAfter(terms.space.testnet, run?.faults ?? []) }
    const longer = drawStage(draw, position, { ...terms, space }, faults => {
      const checked = terms.check(inStages([...kept, faults]))
      return typeof checked === 'object' ? { faults, checked } : undefined
    })
    if (!longer) continue
    if (run && !hasRoom(stagesOf(longer.checked.faults), writtenFaults(longer.checked).length, terms)) {
      isWhole = position >= WHOLE_SHARE * stages.length
      break
    }
    kept.push(longer.faults)
    run = longer.checked
  }
  return run && { ...run, ...(isWhole && { theme: name }) }
}
