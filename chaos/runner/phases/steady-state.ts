// Waits for one growing, finalizing chain on all nodes, without which the run would be inconclusive.

import { hasSlots } from '../../../api/testnet/promises.ts'
import { median } from '../../../foundation/math/statistics.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import {
  contradictionOf,
  isFarFrom,
  LEAST_WAITS,
  type MeasuredInterval,
  measureInterval,
} from '../../history/chain/block-interval.ts'
import { highestFinalized, problemTexts, type RunRound } from '../../history/rounds.ts'
import { firstHaltOf, isNearFixedHeight } from '../../model/calendar/fixed-heights.ts'
import {
  blocksAbove,
  checkpointBlocks,
  firstStable,
  headGroups,
  highestHead,
  isOneHead,
  nodesBehind,
} from '../../model/chain/convergence.ts'
import { baselineBlocks } from '../../model/run-length.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { slowFinalityFix } from '../../verdict/liveness/finalizing.ts'
import { readHistoryBefore, withinPhase } from '../observing/history.ts'
import { needsFinalBlock } from '../obstacles.ts'
import type { Session } from '../session.ts'
import { PreflightFailed } from './preflight.ts'

/**
 * If the chain does not promise who makes blocks, the judge expects blocks from the validators that made one before the
 * faults. The run waits up to this many block intervals for each to make one.
 */
const PRODUCER_BLOCKS = 32
/**
 * A relative limit such as `1.5x` depends on the figures of the steady state, which is then watched for this many block
 * intervals.
 */
const PACE_BLOCKS = 30
/**
 * A node does not count as finalizing if its final block is more than this many checkpoint intervals below its head.
 */
const MAX_FINALITY_LAG = 4
/**
 * A measurement of the block interval ends when its relative standard error is this small, or else after half of
 * `steadyState.within`.
 */
const WANTED_ERROR = 0.08
/** The block interval that the file declares is confirmed once at least this many measured intervals agree with it. */
const CONFIRMING_WAITS = 3
/**
 * If the measured interval is far from the declared one, but chance may still explain that, the run keeps measuring for
 * up to this share of `steadyState.within`.
 */
const COMPARING_SHARE = 0.8

/**
 * Waits for the steady state. If it is not reached in time, this returns false and records a note that says why.
 * @throws PreflightFailed if the chain contradicts its declared block interval.
 */
export async function reachSteadyState(session: Session): Promise<boolean> {
  const { experiment, now } = session
  const { withinMs, samples, finalizing } = experiment.steadyState
  const begun = now()
  session.enter('steady-state', `one growing${finalizing ? ', finalizing' : ''} chain on all nodes`, begun + withinMs)
  const isPaceKnown = await settleInterval(session, begun)
  if (!isPaceKnown) return false
  if (needsFinalBlock(session)) await awaitFinalBlock(session, begun + withinMs / 2)
  const { testnet } = session
  const producersMs =
    testnet.blocks === 'unknown' ? Math.min(withinMs / 2, PRODUCER_BLOCKS * testnet.blockIntervalMs) : 0
  const isCompared = experiment.limits?.some(({ atLeastTimes, atMostTimes }) => atLeastTimes ?? atMostTimes)
  const paceMs = isCompared ? Math.min(withinMs / 2, PACE_BLOCKS * testnet.blockIntervalMs) : 0
  const baselineMs = baselineBlocks(testnet) * testnet.blockIntervalMs
  // The workload sends its transfers only once the generator of transactions is ready, which `loadedAt` tracks. The
  // baseline should have the same load as the rest of the run, so it counts from then.
  let loadedAt = begun
  const isSteady = (rounds: readonly RunRound[]): true | undefined => {
    const awaitsGenerator = session.workload.awaitedGenerator !== undefined
    if (awaitsGenerator) loadedAt = now()
    const last = rounds.at(-1)
    if (!last || now() - begun < baselineMs || !isOneHead(last)) return undefined
    if (finalizing && !isFinalizing(last, testnet)) return undefined
    // The chain is on one head, but more of it is worth seeing: enough blocks for relative limits, a ready generator, a
    // block of each validator, and a whole baseline under load. The run does without these if the chain is about to
    // reach the height of a halt or a fork, which must not pass before the faults begin.
    const wantsMore =
      now() - begun < paceMs ||
      awaitsGenerator ||
      (now() - begun < producersMs && withoutBlock(session).length > 0) ||
      (now() - begun < withinMs / 2 && (session.workload.isOpening || now() - loadedAt < baselineMs))
    if (wantsMore && !isNearFixedHeight(highestHead(last), testnet, session.compiled)) return undefined
    return firstStable(rounds, samples) && true
  }
  const steady = await session.sampler.until(isSteady, begun + withinMs, session.signal)
  if (!steady && !session.signal.aborted) session.recorder.note(whyUnsteady(session))
  const idle = steady ? withoutBlock(session) : []
  if (idle.length > 0) session.recorder.note(`no block so far by ${listed(idle)}`)
  if (steady) await withinPhase(session, begun + withinMs, signal => readHistoryBefore(session, signal))
  return steady === true
}

/** Resolves when a node names a final block, or at the deadline. */
async function awaitFinalBlock({ sampler, signal }: Session, deadline: number): Promise<void> {
  await sampler.until(rounds => highestFinalized(rounds.slice(-1)) > 0 || undefined, deadline, signal)
}

/**
 * Measures the block interval, or compares the declared one with the chain. Returns false if too few blocks came for a
 * measurement.
 */
async function settleInterval(session: Session, begun: number): Promise<boolean> {
  const { testnet, experiment, sampler, signal, now } = session
  const { withinMs } = experiment.steadyState
  const { previous } = session.record
  if (previous) {
    // A later round of a soak keeps the first measurement, so that a chain that has become slower is compared with its
    // start.
    if (previous.blockIntervalError !== undefined)
      session.setMeasuredInterval(previous.blockIntervalMs, previous.blockIntervalError)
    return true
  }
  const measure = (): MeasuredInterval | undefined => measureInterval(sampler.rounds, testnet)
  if (testnet.blockIntervalFrom === 'file') {
    const declaredMs = testnet.blockIntervalMs
    const compared = (): { readonly contradiction?: string } | undefined => {
      const measured = measure()
      const contradiction = measured && contradictionOf(measured, declaredMs)
      if (contradiction) return { contradiction }
      const isConfirmed = measured && measured.waits >= CONFIRMING_WAITS && !isFarFrom(measured, declaredMs)
      return isConfirmed && now() - begun >= baselineBlocks(testnet) * declaredMs ? {} : undefined
    }
    const { contradiction } = (await sampler.until(compared, begun + COMPARING_SHARE * withinMs, signal)) ?? {}
    if (contradiction) throw new PreflightFailed([contradiction], { mayBeOfSlowness: true })
  }
  if (testnet.blockIntervalFrom !== 'measurement') return true
  const usable = (): MeasuredInterval | undefined => {
    const measured = measure()
    return measured && measured.waits >= LEAST_WAITS ? measured : undefined
  }
  const isDone = (): true | undefined => {
    const measured = usable()
    return (measured && (measured.error <= WANTED_ERROR || now() - begun >= withinMs / 2)) || undefined
  }
  await sampler.until(isDone, begun + withinMs, signal)
  const measured = usable()
  if (measured) session.setMeasuredInterval(Math.ceil(slotMsOf(session, measured) ?? measured.meanMs), measured.error)
  else if (!signal.aborted)
    session.recorder.note(
      whyApart(session) ??
        `too few blocks came in ${span(withinMs)} to measure their interval: raise spec.steadyState.within, and write spec.chain.blockInterval`,
    )
  return measured !== undefined
}

/**
 * Returns the length of a slot, or undefined if the chain has no slots. It uses the times in the blocks, because the
 * judge counts empty slots with this length.
 */
function slotMsOf(session: Session, measured: MeasuredInterval): number | undefined {
  const { testnet } = session
  if (!hasSlots(testnet) || testnet.blockTimes === 'other') return undefined
  const { known } = session.history().blocks
  const gaps = [...known.values()].flatMap(({ parent, stampedAt }) => {
    const parentBlock = known.get(parent)
    return parentBlock ? stampedAt - parentBlock.stampedAt : []
  })
  const slotMs = median(gaps)
  return slotMs && !isFarFrom(measured, slotMs) ? slotMs : undefined
}

/**
 * Returns whether every node has a final block that is not too far below its head. If the file does not say how far
 * finality usually lags, any final block is enough.
 */
function isFinalizing(round: RunRound, testnet: TestnetFacts): boolean {
  const isUnknown = testnet.finality === 'reported' && testnet.finalityDistance === undefined
  return round.views.every(view => {
    const finalized = finalizedOf(round, view.name)
    return finalized > 0 && (isUnknown || blocksAbove(view, finalized) <= MAX_FINALITY_LAG * checkpointBlocks(testnet))
  })
}

const finalizedOf = ({ digests }: RunRound, node: string): number => digests.get(node)?.finalized.height ?? 0

/**
 * Returns the validators that have not produced a block according to the events. It returns none if the events name no
 * producers, or if one leader makes all blocks.
 */
function withoutBlock(session: Session): string[] {
  const { record, recorder, testnet } = session
  const makers = new Set(
    record.events.flatMap(({ event }) => (event.kind === 'block' && event.producer !== '' ? [event.producer] : [])),
  )
  if (makers.size === 0 || testnet.blocks === 'leader') return []
  return session
    .history()
    .nodes.flatMap(({ name, weight, validator }) =>
      weight > 0 && validator !== undefined && !makers.has(validator) && recorder.newcomers.takesPart(name)
        ? [name]
        : [],
    )
}

/** Returns why the nodes are not on one head; undefined when they are. */
function whyApart({ sampler, record }: Session): string | undefined {
  const last = sampler.rounds.at(-1)
  if (!last) return 'no node was sampled yet'
  const error = record.statusErrors?.findLast(({ node }) => last.silent.includes(node))
  if (last.silent.length > 0)
    return `no answer from ${listed(last.silent)}${error ? `; ${error.node} reports "${error.message}"` : ''}`
  const [problem] = problemTexts(last)
  if (problem) return problem
  if (!isOneHead(last)) {
    const groups = headGroups(last.views).map(({ height, members }) => `${height} (${listed(members)})`)
    const heads = groups.length > 1 ? `heads at ${listed(groups)}` : `the chain is at height ${highestHead(last)}`
    const behind = nodesBehind(last)
    const alone = [...last.digests].flatMap(([node, { peers }]) => (peers === 0 ? node : []))
    const clause = (label: string, nodes: readonly string[]) => (nodes.length > 0 ? `; ${label}: ${listed(nodes)}` : '')
    return `${heads}${clause('behind', behind)}${clause('without peers', alone)}`
  }
  return undefined
}

/** Returns the most specific reason why the steady state was not reached. */
function whyUnsteady(session: Session): string {
  const { experiment, testnet, sampler } = session
  const { withinMs, finalizing } = experiment.steadyState
  const haltHeight = firstHaltOf(testnet, session.compiled)
  if (sampler.lastAnswered && highestHead(sampler.lastAnswered) >= haltHeight - 1)
    return `the previous release has reached its halt at height ${haltHeight} too early: start the testnet with the run (\`--on FILE\`), or let it halt later`
  const apart = whyApart(session)
  if (apart) return apart
  const { awaitedGenerator } = session.workload
  if (awaitedGenerator) return `the generator of transactions was not ready in time: ${awaitedGenerator}`
  const last = required(sampler.rounds.at(-1), 'the last round')
  const baselineMs = baselineBlocks(testnet) * testnet.blockIntervalMs
  if (withinMs <= baselineMs)
    return `spec.steadyState.within is ${withinMs / 1_000} s, but the baseline takes ${baselineMs / 1_000} s: raise it`
  if (finalizing && !isFinalizing(last, testnet)) {
    const height = Math.min(...last.views.map(({ name }) => finalizedOf(last, name)))
    const fix =
      testnet.finality === 'instant'
        ? 'with `finality: instant`, a script must report its head as `finalized`'
        : slowFinalityFix(testnet)
    return `finalized only up to height ${height}${fix ? `; ${fix}` : ''}`
  }
  return 'the height does not advance, or the heads were not equal for long enough'
}
