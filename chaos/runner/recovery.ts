// The phases after the faults: waits for one head on all nodes, then observes the network until its findings have settled.

import { firstStable, isOneHead, withoutNodes } from '../convergence.ts'
import { observeMs, settleMs } from '../run-length.ts'
import { areCanariesSettled } from '../verdict/canaries.ts'
import { afterNewBlock, healedRound, heightAt } from '../verdict/healing.ts'
import { checkHistory } from '../verdict/invariants/history.ts'
import { observe, type RunRound } from '../verdict/observations.ts'
import { isSettled } from '../verdict/settled.ts'
import { type CanarySearch, findFates, noteDuringFault, sendLastCanaries } from './canaries.ts'
import { readHistory, targetsFirst } from './history.ts'
import { firstCanaryHeight } from './seen-blocks.ts'
import type { Session } from './session.ts'
import { elapse } from './time.ts'

/** Shorter rounds while the network heals, to measure the time to one head. */
const HEAL_SAMPLE_MS = 250
const SETTLE_CHECK_MS = 1_000
/** Chance practically never lets a network wait longer for its next block. */
const NEXT_BLOCK_INTERVALS = 12
/** Longest time of a round, even when no node answers. */
const ROUND_MS = 5_000

export async function recover(session: Session): Promise<void> {
  const { experiment, recorder, sampler, signal, now } = session
  const { withinMs, samples } = experiment.heal
  sampler.intervalMs = session.interval(HEAL_SAMPLE_MS)
  sampler.stopped = session.stoppedForGood()
  // The judge counts from this time too: from an earlier one, the record would end before the limits have passed.
  const ended = observe(recorder.record).faults?.to ?? session.enteredAt('inject') ?? now()
  const deadline = ended + withinMs
  if (experiment.expect === 'apart') return await watchApart(session, ended)
  session.enter('heal', 'one head on all nodes', deadline)
  await session.save()
  await noteDuringFault({ clients: session.fullClients, recorder }, signal)
  const after = (rounds: readonly RunRound[]): readonly RunRound[] =>
    afterNewBlock(
      rounds.filter(({ at }) => at >= ended).map(round => withoutNodes(sampler.stopped, round)),
      session.testnet,
      heightAt(rounds, ended),
    )
  const stable = (rounds: readonly RunRound[]) => firstStable(after(rounds), samples)
  // Longer than the limit, because a head that appears in time needs `samples` further rounds to count as stable.
  const latest = deadline + (samples + 2) * sampler.intervalMs
  let healed = await sampler.until(stable, latest, signal)
  // When all heads agree, only a new block is missing.
  const isAgreed = after(sampler.rounds).slice(-1).some(isOneHead)
  if (!healed && isAgreed)
    healed = await sampler.until(stable, latest + NEXT_BLOCK_INTERVALS * session.testnet.blockIntervalMs, signal)
  // The judge overlooks short forks and missed answers, so it may see a heal that needs its observation.
  healed ??= healedRound(observe(recorder.record))
  const { windows, starts = [] } = recorder.record
  // When no fault began there is no baseline to return to, and the observation would never settle.
  const noneBegan = windows.length === 0 && starts.some(({ failure }) => failure !== undefined)
  const failed = noneBegan || windows.some(({ failures }) => failures.length > 0)
  if (healed && !failed) await watch(session, healed.at, deadline)
  else await findFates(searchOf(session), signal)
}

/**
 * Observes the healed network until the record shows that it is healthy, including in the last round. It observes longer while
 * something has not settled: a node may be silent for a moment, or finality may need another checkpoint.
 */
async function watch(session: Session, healedAt: number, deadline: number): Promise<void> {
  const { experiment, testnet, now, signal } = session
  const enough = Math.min(deadline, healedAt) + observeMs(experiment, testnet)
  session.enter('observe', 'peers, mesh, finality and block delay to return to the baseline', enough)
  await sendCanariesAfterHeal(session, deadline)
  const includedBy = now() + (experiment.heal.includedWithinMs ?? 0)
  while (!signal.aborted) {
    const sentAt = now()
    await sendCanariesAfterHeal(session, deadline)
    if (now() < enough) {
      await elapse(Math.min(SETTLE_CHECK_MS, enough - now()), signal)
      continue
    }
    await findFates(searchOf(session), signal)
    const observations = observe(session.record)
    // After a relapse the observation begins again. A heal after the deadline fails anyway, and does not lengthen the run.
    const since = Math.min(deadline, Math.max(healedAt, healedRound(observations)?.at ?? 0))
    // A script may go on long after its last fault, and the canaries are sent only then.
    const watchedSince = Math.max(since, session.enteredAt('heal')!)
    const latest = Math.max(deadline, watchedSince + settleMs(experiment, testnet), includedBy)
    const isLongEnough = now() >= since + observeMs(experiment, testnet)
    const settled = isLongEnough && areCanariesSettled(observations) && isSettled(observations)
    // Not before the canaries that are due at the deadline were sent.
    const isLate = now() >= latest && sentAt >= deadline
    // A reading takes seconds, in which a network can become unsettled again by chance. So a good one is not repeated.
    if (isLate || (settled && checkHistory(observations).passed === null)) await readHistory(session)
    const isRead = session.record.history.every(({ problem }) => problem === undefined)
    // It must still be true in one more round, which becomes the last one of the record.
    if (isLate || (settled && isRead && (await oneMoreRound(session)) && isSettled(observe(session.record)))) return
    session.waitUntil(latest)
    await elapse(Math.min(SETTLE_CHECK_MS, latest - now()), signal)
  }
}

async function oneMoreRound({ sampler, now, signal }: Session): Promise<boolean> {
  const last = sampler.rounds.length
  // The current round may have begun earlier.
  const done = (rounds: readonly RunRound[]): true | undefined => rounds.length >= last + 2 || undefined
  return (await sampler.until(done, now() + 2 * sampler.intervalMs + ROUND_MS, signal)) === true
}

/** The sides must stay apart for as long as a heal could take, and a bit longer while the end is not clear, after a missed answer. */
async function watchApart(session: Session, faultsEndedAt: number): Promise<void> {
  const { now, signal, experiment, testnet } = session
  const { heal } = experiment
  const deadline = faultsEndedAt + Math.max(heal.withinMs, heal.observeMs ?? 0)
  session.enter('heal', 'the time in which the sides must stay apart', deadline)
  await session.save()
  await elapse(deadline - now(), signal)
  const latest = faultsEndedAt + heal.withinMs + settleMs(experiment, testnet)
  await oneMoreRound(session)
  // In two rounds, or a node that answers now and then would look alive.
  for (let before = false; !signal.aborted && now() < latest; ) {
    const settled = isSettled(observe(session.record))
    if (settled && before) return
    before = settled
    await oneMoreRound(session)
  }
}

function searchOf(session: Session): CanarySearch {
  const { fullClients: clients, recorder, seen, sampler } = session
  return {
    clients,
    recorder,
    seen,
    fromHeight: firstCanaryHeight(recorder.record),
    round: sampler.lastAnswered ?? { views: [] },
  }
}

async function sendCanariesAfterHeal(session: Session, deadline: number): Promise<void> {
  const { target, fullClients: clients, recorder, now, signal } = session
  if (target.canaries)
    await sendLastCanaries(targetsFirst(session), deadline, { source: target.canaries, clients, recorder, now }, signal)
}
