// Waits for one growing, finalizing chain on all nodes, without which the run would be inconclusive.

import { listed } from '../../foundation/listed.ts'
import { checkpointBlocks, firstStable, headGroups, isOneHead, nodesBehind } from '../convergence.ts'
import type { TestnetFacts } from '../record.ts'
import { problemTexts } from '../verdict/exits.ts'
import type { RunRound } from '../verdict/observations.ts'
import { readHistoryBefore } from './history.ts'
import type { Session } from './session.ts'

/** Block intervals of steady state that the baseline of delays and peers needs. */
const BASELINE_BLOCKS = 8
/** Where nothing is promised, the judge expects blocks of the validators that had one before the faults. They get so many intervals. */
const PRODUCER_BLOCKS = 32
/** In a time lapse the judge expects the block rate of the steady state, which so many intervals show. */
const PACE_BLOCKS = 30
/** A checkpoint that lags the head by more than this many intervals is not "finalizing". */
const MAX_FINALITY_LAG = 4

/** False when the steady state was not reached in time; a note then says why. */
export async function reachSteadyState(session: Session): Promise<boolean> {
  const { experiment, testnet, now } = session
  const { withinMs, samples, finalizing } = experiment.steadyState
  const begun = session.enteredAt('steady-state') ?? now()
  session.enter('steady-state', `one growing${finalizing ? ', finalizing' : ''} chain on all nodes`, begun + withinMs)
  const producersMs =
    testnet.blocks === 'unknown' ? Math.min(withinMs / 2, PRODUCER_BLOCKS * testnet.blockIntervalMs) : 0
  const paceMs = session.record.timeLapse ? Math.min(withinMs / 2, PACE_BLOCKS * testnet.blockIntervalMs) : 0
  const isSteady = (rounds: readonly RunRound[]): true | undefined => {
    const last = rounds.at(-1)
    if (!last || now() - begun < BASELINE_BLOCKS * testnet.blockIntervalMs || !isOneHead(last)) return undefined
    if (now() - begun < paceMs || (finalizing && !isFinalizing(last, testnet))) return undefined
    if (now() - begun < producersMs && withoutBlock(session).length > 0) return undefined
    return firstStable(rounds, samples) && true
  }
  const steady = await session.sampler.until(isSteady, begun + withinMs, session.signal)
  if (!steady && !session.signal.aborted) session.recorder.note(whyUnsteady(session))
  const idle = steady ? withoutBlock(session) : []
  if (idle.length > 0) session.recorder.note(`no block so far by ${listed(idle)}`)
  if (steady) await readHistoryBefore(session)
  return steady === true
}

function isFinalizing(round: RunRound, testnet: TestnetFacts): boolean {
  const isUnknown = testnet.finality === 'reported' && testnet.finalityDistance === undefined
  return round.views.every(({ name, height }) => {
    const finalized = finalizedOf(round, name)
    return finalized > 0 && (isUnknown || height - finalized <= MAX_FINALITY_LAG * checkpointBlocks(testnet))
  })
}

const finalizedOf = ({ digests }: RunRound, node: string): number => digests.get(node)?.finalized.height ?? 0

/** Validators that have not produced a block according to the events. */
function withoutBlock({ record, recorder, testnet }: Session): string[] {
  const makers = new Set(
    record.events.flatMap(({ event }) => (event.kind === 'block' && event.producer !== '' ? [event.producer] : [])),
  )
  if (makers.size === 0) return []
  return testnet.nodes.flatMap(({ name, weight, validator }) =>
    weight > 0 && validator !== undefined && !makers.has(validator) && recorder.newcomers.takesPart(name) ? [name] : [],
  )
}

function whyUnsteady({ experiment, testnet, sampler }: Session): string {
  const { withinMs, finalizing } = experiment.steadyState
  const last = sampler.rounds.at(-1)
  if (!last) return 'no node was sampled yet'
  if (last.silent.length > 0) return `no answer from ${listed(last.silent)}`
  const [problem] = problemTexts(last)
  if (problem) return problem
  if (!isOneHead(last)) {
    const heads = listed(headGroups(last.views).map(({ height, members }) => `${height} (${listed(members)})`))
    const behind = nodesBehind(last)
    return `heads at ${heads}${behind.length > 0 ? `; behind: ${listed(behind)}` : ''}`
  }
  const baselineMs = BASELINE_BLOCKS * testnet.blockIntervalMs
  if (withinMs <= baselineMs)
    return `spec.steadyState.within is ${withinMs / 1_000} s, but the baseline takes ${baselineMs / 1_000} s: raise it`
  if (finalizing && !isFinalizing(last, testnet))
    return `finalized only up to height ${Math.min(...last.views.map(({ name }) => finalizedOf(last, name)))}`
  return 'the height does not advance, or the heads were not equal for long enough'
}
