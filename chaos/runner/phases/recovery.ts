// The phases after the faults: observes the network until the judge has the evidence that it needs.
//
// A *look* is one evaluation of the record so far by the judge. A finding is *open* while the record cannot decide it
// yet. This file also has the wait for the heal between two stages.

import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { historySince } from '../../faults/history-of.ts'
import { type BoundaryWait, boundaryWaitOf } from '../../history/chain/boundaries.ts'
import { followsWithinMs, healOf } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { oncePerHistory } from '../../history/once.ts'
import { boundaryText } from '../../model/calendar/calendar.ts'
import { firstStable, type SampleRound } from '../../model/chain/convergence.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { observeMs, settleMs } from '../../model/run-length.ts'
import { endsProcess } from '../../model/traits.ts'
import { hasFailedBeforeHeal, judgeStage, type OpenQuestion, openFindings } from '../../verdict/judge.ts'
import { readHistory, targetsFirst, withinPhase } from '../observing/history.ts'
import type { Session } from '../session.ts'
import type { OwnWorkload } from '../user-commands/own-workload.ts'

/** Rounds are shorter while the network heals, to measure the time until all nodes have one head. */
const HEAL_SAMPLE_MS = 250
/**
 * The judge looks at a healed network after this many rounds of samples, and half as often at one that has not healed.
 */
const ROUNDS_PER_LOOK = 2
/**
 * Sending stops this many block intervals before the earliest end, so that the run need not wait for its last
 * transactions.
 */
const DRAIN_BLOCKS = 2
/**
 * After the heal, this many nodes get transactions until each has accepted one. So do the nodes that refused their last
 * transaction.
 */
const PROBED_NODES = 8

/** These findings need what the runner reads at the end, which takes many requests. */
const readAtTheEnd: readonly OpenQuestion[] = ['transactions', 'reads', 'lookups', 'history']

/** These texts say what the runner usually waits for while a finding is open. */
const awaited: Readonly<Partial<Record<OpenQuestion, string>>> = {
  fork: 'a final block',
  state: 'the state of every node',
  answers: 'the answers of every node about old blocks',
  halt: 'a new block',
  responsive: 'an answer of every node',
  finalizing: 'a new final block on every node',
  validators: 'every validator to propose or sign',
  pace: 'enough blocks to compare the block rate',
}

/**
 * Names the first two things that are missing. While `healed` is open it hides the others, which mostly close in
 * that time.
 */
function awaitedText(open: readonly OpenQuestion[], wait?: BoundaryWait): string {
  if (open.includes('healed')) return 'the nodes to stay on one chain'
  if (wait && open.includes('calendar')) return `the chain to get past ${boundaryText(wait.boundary)}`
  if (open.length === 0) return 'the last transactions and reads'
  return open
    .slice(0, 2)
    .map(id => awaited[id] ?? `evidence for the rule \`${id}\``)
    .join(', and for ')
}

/**
 * Between two stages, the judge looks when the nodes have one head. Otherwise it looks only this often, because a long
 * record takes time.
 */
const UNHEALED_LOOK_MS = 5_000
/** After a look at the whole run, the runner rests this many times as long as the look took. */
const REST_FACTOR = 8

/**
 * Ends the run in an orderly way when the judge has thrown, so that its faults are lifted and its journal gets an end.
 */
export function abortForJudge(session: Session, error: unknown): false {
  session.abort(`judging the run so far threw ${error}; please report that with the journal of this run`)
  return false
}

/** While transactions are generated, the judge looks at most this often. */
const SENDING_LOOK_MS = 1_500

/** Resolves with true once the run has failed in a way that needs no heal, and with false when the signal aborts. */
export async function untilFailed(session: Session, signal: AbortSignal): Promise<boolean> {
  const { now } = session
  for (let restMs = 0; ;) {
    await pause(Math.max(SENDING_LOOK_MS, restMs), signal)
    if (signal.aborted) return false
    const lookedAt = now()
    session.noteExits()
    if (hasFailedBeforeHeal(session.history())) return true
    restMs = REST_FACTOR * (now() - lookedAt)
  }
}

/** Returns the stage of these faults, which must not be the first stage of the run. */
export const laterStageOf = (faults: readonly CompiledFault[]) =>
  required(faults[0]?.fault.stage, 'the stage of the next faults')

/**
 * Waits for the heal after the stages so far, and watches the nodes until every rule holds. Returns whether the next
 * stage, whose faults are `next`, may begin.
 */
export async function healBeforeStage(session: Session, next: readonly CompiledFault[]): Promise<boolean> {
  const { experiment, testnet, sampler, signal, now } = session
  const { number } = laterStageOf(next)
  const since = now()
  const earlier = sampler.rounds.length
  const isStable = (rounds: readonly SampleRound[]) =>
    firstStable(rounds, experiment.heal.samples, followsWithinMs(testnet))
  while (!signal.aborted) {
    const lookAt = now() + UNHEALED_LOOK_MS
    await pause(sampler.intervalMs, signal)
    const together = sampler.until(
      rounds => isStable(rounds.slice(earlier).filter(({ at }) => at > since)),
      lookAt,
      signal,
    )
    await session.showWait(`the heal, to begin stage ${number}`, since + experiment.heal.withinMs, together)
    session.noteExits()
    const step = stepAfterStage(readLatest(session).history)
    if (step === 'end') return false
    if (step === 'next') break
  }
  const latest = Math.max(since + experiment.heal.withinMs, now() + settleMs(experiment, testnet))
  return await session.showWait(
    `all nodes at work, to begin stage ${number}`,
    latest,
    watchUntilWell(session, next, latest),
  )
}

/**
 * Returns whether all rules hold by the time `latest`. No further fault begins until they do, because it could cure a
 * node that has a problem and so hide it.
 */
async function watchUntilWell(session: Session, next: readonly CompiledFault[], latest: number): Promise<boolean> {
  const { sampler, recorder, signal, now } = session
  while (!signal.aborted) {
    session.noteExits()
    const lookedAt = now()
    const history = session.history()
    const step = stepAfterStage(history)
    const result =
      step === 'next' ? judgeStage(history) : { hasFailed: step === 'end', open: ['the network has split again'] }
    const restMs = Math.max(sampler.intervalMs, REST_FACTOR * (now() - lookedAt))
    const heal = healOf(history)
    const isWell = !result.hasFailed && result.open.length === 0
    const { hasFailed, open } = (isWell && (await judgeOldBlocks(session, next, latest))) || result
    if (hasFailed) return false
    if (open.length === 0) {
      session.healedIn = heal?.last
      return !signal.aborted
    }
    if (now() >= latest) {
      recorder.note(`no further stage begins, because ${open[0]}`)
      return false
    }
    await pause(Math.min(UNHEALED_LOOK_MS, restMs), signal)
  }
  return false
}

/**
 * Reads and judges the old blocks of one node that the next stage restarts or wipes. If the faults so far have damaged
 * those blocks, that stage might repair them before the end of the run reads them. It prefers a node that will be
 * wiped, and then the one that a fault has hit last.
 */
async function judgeOldBlocks(session: Session, next: readonly CompiledFault[], latest: number) {
  const { record, recorder } = session
  const lastHit = (node: string): number => record.windows.findLastIndex(({ targets }) => targets.includes(node))
  const ending = next.filter(({ traits }) => endsProcess(traits))
  const wiping = ending.filter(({ traits }) => traits.loses === 'chain')
  const names = (wiping.length > 0 ? wiping : ending).flatMap(({ targets }) => targets)
  const [node] = names.toSorted((a, b) => lastHit(b) - lastHit(a))
  if (node === undefined) return undefined
  await withinPhase(session, latest, signal => readHistory(session, signal, [node]))
  const result = judgeStage(session.history(), ['history'])
  // A good reading is removed from the record, or `readTheEnd` would take it for its own and not read the blocks again.
  if (!result.hasFailed && result.open.length === 0) recorder.set({ history: [] })
  return result
}

/**
 * Returns the history of only the present stage, which is quicker to judge than that of a long run. It returns the
 * whole history in the first stage, if no fault of this stage has begun, or if this stage alone would end the run.
 */
function readLatest(session: Session): { history: RunHistory; isWhole: boolean } {
  const { healedIn, record, recorder } = session
  const stage = healedIn && historySince(record, recorder.observations, healedIn)
  return stage?.windows.length && stepAfterStage(stage) !== 'end'
    ? { history: stage, isWhole: false }
    : { history: session.history(), isWhole: true }
}

/**
 * Returns `next` if the network has healed in time, `wait` if the heal still has time, and `end` if no further stage
 * may begin.
 */
export const stepAfterStage = oncePerHistory((history): 'next' | 'wait' | 'end' => {
  const { faults, deadline, launches, lastRoundAt, record } = history
  const heal = healOf(history)
  if (hasFailedBeforeHeal(history)) return 'end'
  // Without `faults`, no fault has begun so far, so there is nothing to heal from and the next stage may begin.
  if (heal || !faults) return (heal?.at ?? 0) <= deadline ? 'next' : 'end'
  // While Trellis is still starting a client, the deadline cannot be known yet, so the heal gets its time once more.
  const isLaunching = launches.some(({ to }) => to === Infinity)
  return lastRoundAt > deadline + (isLaunching ? record.experiment.heal.withinMs : 0) ? 'end' : 'wait'
})

/**
 * Runs the phases `heal` and `observe`. It resolves when the judge has all its evidence, the time limits have passed,
 * or the run is aborted.
 */
export async function recover(session: Session, own?: OwnWorkload): Promise<void> {
  const { experiment, testnet, sampler, signal, now } = session
  sampler.intervalMs = session.interval(HEAL_SAMPLE_MS)
  const { faults, deadline: firstDeadline } = session.history()
  const staysApart = experiment.expect === 'apart'
  session.enter(
    'heal',
    staysApart ? 'the time in which the sides must stay apart' : 'one head on all nodes',
    faults && firstDeadline,
  )
  if (!faults) return
  const lookMs = ROUNDS_PER_LOOK * sampler.intervalMs
  while (!signal.aborted) {
    sampler.stopped = session.stoppedForGood()
    const settledAt = session.shared.settledAt()
    if (settledAt === undefined) {
      await pause(lookMs, signal)
      continue
    }
    const { history, isWhole } = readLatest(session)
    // The deadline moves if Trellis needs time to start a client.
    const { deadline } = history
    const heal = staysApart ? undefined : healOf(history)
    // The observation counts from the heal, or from the deadline if that comes first. But it begins no earlier than
    // this phase, because a script may go on long after its last fault. It also waits until all chains have settled.
    const healedAt = Math.max(
      Math.min(deadline, heal?.last.at ?? deadline),
      required(session.enteredAt('heal'), 'the start of the heal'),
      settledAt,
    )
    // If the run waits for a boundary, such as the end of an epoch, the observation counts from that crossing. A bug at
    // the boundary then has as much time to show as one that the faults have caused.
    const boundaries = boundaryWaitOf(history)
    const since = Math.max(healedAt, boundaries?.crossedBy ?? 0)
    // At `latest` the observation ends even if findings are open. With services it goes on beyond the deadline, because
    // only a reading from after the deadline shows that a service has missed it.
    const latest = Math.max(
      deadline,
      (session.services.clients.size === 0 ? since : Math.max(since, deadline)) + settleMs(experiment, testnet),
    )
    // The observation lasts at least until `enough`. Judging all stages is slow, so until then only the present stage
    // is read, and `healed` counts as open.
    const enough = heal ? Math.min(deadline, heal.last.at) + observeMs(experiment, testnet) : deadline
    if (heal && session.enteredAt('observe') === undefined) session.enter('observe', awaitedText(['healed']), null)
    const whole = isWhole ? history : now() >= enough && session.history()
    let open: readonly OpenQuestion[] = []
    if (now() < latest) open = whole ? openFindings(whole) : ['healed']
    const missing = open.filter(id => !readAtTheEnd.includes(id))
    const isNearlyOver = missing.length === 0
    // Few runs come near `latest`, so the screens count down to it only when a run needs more than the usual time.
    const watchedUntil = Math.max(enough, boundaries?.observedUntil ?? 0)
    if (heal) session.waitUntil(now() < watchedUntil || isNearlyOver ? null : latest, awaitedText(missing, boundaries))
    // The network has missed its deadline. A second countdown would look as if it still had time to heal.
    else if (now() >= deadline) session.waitUntil(null, 'the last evidence')
    // Sending stops shortly before the usual end, so that the mempools can drain. A chain that makes no empty blocks
    // would then stand still, and could not close the open findings. So it gets transactions until shortly before
    // `latest`, as does a network that has not healed.
    const drainsAt = (heal && testnet.emptyBlocks ? watchedUntil : latest) - DRAIN_BLOCKS * testnet.blockIntervalMs
    const nodes = heal ? targetsFirst(session).slice(0, PROBED_NODES) : []
    const last = { since, nodes: nodes.map(({ name }) => name) }
    const isDraining = isNearlyOver || now() >= drainsAt
    if (isDraining) await own?.finish(faults.to)
    session.workload.windDown(isDraining ? last : undefined)
    if (isNearlyOver) await withinPhase(session, latest, over => session.workload.readTheEnd(now() >= latest, over))
    if (isNearlyOver && (staysApart || (await readTheEnd(session, heal !== undefined, latest)))) return
    // A look at all stages of a long run is slow, so the next one waits for a hundredth of the run's length, and at
    // most for `UNHEALED_LOOK_MS`.
    const restMs = whole && !isWhole ? Math.min(UNHEALED_LOOK_MS, (now() - whole.began) / 100, latest - now()) : 0
    await pause(Math.max(restMs, heal && now() + lookMs >= enough ? lookMs : 2 * lookMs), signal)
  }
}

/** Reads the old blocks once nothing else is open. Returns whether the run can end. */
async function readTheEnd(session: Session, isHealed: boolean, latest: number): Promise<boolean> {
  const { record, now } = session
  const isLate = now() >= latest
  // If a person has restarted a node, the judge would take that for a crash until the interruption is recorded.
  session.noteExits()
  let lookedAt = now()
  let open = isLate ? [] : openFindings(session.history())
  if (open.some(id => id !== 'history')) return false
  // The old blocks are read if that has not been done, if `history` is still open, or if the time is up. A good reading
  // is not repeated otherwise. It takes seconds, in which an ordinary fork can reopen a finding, so the run might never
  // end.
  if (isHealed && (record.history.length === 0 || open.length > 0 || isLate)) {
    await withinPhase(session, latest, signal => readHistory(session, signal))
    lookedAt = now()
    open = isLate ? [] : openFindings(session.history())
    if (open.length > 0) return false
  }
  session.observedUntil = lookedAt
  return true
}
