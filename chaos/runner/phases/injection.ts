// The injection phase: runs every fault at its time.

import { onlySends } from '../../faults/transactions/action.ts'
import { type CompiledFault, endOf, isLasting, lengthOf, rowId } from '../../model/network/link-rules.ts'
import { runLength } from '../../model/run-length.ts'
import { stagesOf } from '../../model/stages.ts'
import { aimOf } from '../../progress/faults.ts'
import { END_OF_FAULTS } from '../../progress/progress.ts'
import { Failpoint } from '../injecting/failpoint.ts'
import { type FaultContext, runFault } from '../injecting/fault.ts'
import { waitForStart } from '../injecting/start.ts'
import type { Session } from '../session.ts'
import { abortForJudge, healBeforeStage, laterStageOf, untilFailed } from './recovery.ts'

/**
 * Besides its faults, a last stage needs time for the heal before it, the heal after it and the final observation.
 * Together these usually take this many block intervals, plus `ENDING_MS`.
 */
const ENDING_BLOCKS = 12
const ENDING_MS = 10_000

/**
 * Resolves when every fault is over and lifted. It resolves early if the signal aborts, if a stage has failed, or if
 * the next stage would not end by `endsBy`.
 */
export async function injectFaults(session: Session, endsBy = Number.POSITIVE_INFINITY): Promise<void> {
  const { compiled } = session
  const stages = stagesOf(compiled)
  const firstStart = session.now()
  const isTimed = compiled.every(({ fault }) => !fault.when && !fault.stage && fault.select.pick !== 'next-proposer')
  session.enter('inject', END_OF_FAULTS, isTimed ? firstStart + endOf(compiled) : null)
  await injectStage(session, stages[0] ?? [], firstStart)
  for (const faults of stages.slice(1)) {
    const { atMs } = laterStageOf(faults)
    // The time is checked again after the heal, which may have taken longer than usual.
    const mayBegin =
      endsInTime(session, faults, endsBy) &&
      (await healBeforeStage(session, faults).catch(error => abortForJudge(session, error))) &&
      endsInTime(session, faults, endsBy)
    if (!(await session.shared.beforeStage(mayBegin))) return
    // The times of faults count from the start of the first stage. That start is shifted so that this stage begins now.
    await injectStage(session, faults, session.now() - atMs)
  }
}

/** Returns whether the run would be over by `endsBy`, if this stage began now and were its last. */
const endsInTime = ({ testnet }: Session, faults: readonly CompiledFault[], endsBy: number): boolean =>
  endOf(faults) - laterStageOf(faults).atMs + ENDING_BLOCKS * testnet.blockIntervalMs <= endsBy - Date.now() - ENDING_MS

/** Runs the faults of one stage side by side, each after the one that it waits for. Resolves when all are over. */
async function injectStage(session: Session, faults: readonly CompiledFault[], startedAt: number): Promise<void> {
  const runs = new Map<string, Promise<void>>()
  // A stage that sends transactions ends as soon as the run has failed. Further transactions would only make it harder
  // to find the one that caused the failure.
  const over = new AbortController()
  const watching =
    faults.some(onlySends) &&
    untilFailed(session, over.signal).then(
      hasFailed => {
        if (hasFailed) session.recorder.set({ cutShortAt: session.now() })
        over.abort()
      },
      error => abortForJudge(session, error),
    )
  const run = (each: CompiledFault): Promise<void> =>
    runs.getOrInsertComputed(each.fault.name, async () => {
      const before = faults.find(({ fault }) => fault.name === each.fault.when?.after?.fault)
      if (before) await run(before)
      if (each.fault.elsewhere) return await session.shared.untilOver(each.fault.name)
      await injectFault(session, each, startedAt, {
        calledOff: over.signal,
        lifted: onlySends(each) ? over.signal : undefined,
      })
      session.shared.reportOver(each.fault.name)
    })
  await Promise.all(faults.map(run)).finally(() => over.abort())
  await watching
}

interface EarlyEnd {
  /** Once this has aborted, a fault that waits for its time or its trigger does not begin. */
  readonly calledOff?: AbortSignal | undefined
  /** Ends the fault before its duration is over. */
  readonly lifted?: AbortSignal | undefined
}

/** Runs one fault from its start to its end. */
export async function injectFault(
  session: Session,
  planned: CompiledFault,
  startedAt: number,
  { calledOff, lifted }: EarlyEnd = {},
): Promise<void> {
  const failpoint = new Failpoint(session, planned)
  try {
    if (await waitForStart(session, planned, { startedAt, failpoint, calledOff }))
      await injectNow(session, planned, { startedAt, failpoint, lifted })
  } finally {
    await failpoint.release()
  }
}

/** Opens the window of a fault that is due, which is its part of the record, and runs the fault to its end. */
async function injectNow(
  session: Session,
  planned: CompiledFault,
  { startedAt, failpoint, lifted }: { startedAt: number; failpoint: Failpoint; lifted: AbortSignal | undefined },
): Promise<void> {
  const { experiment, recorder, now, signal, target, processes } = session
  const { name, atMs, when, select } = planned.fault
  const compiled = session.compiledFault(name)
  const { targets, sides } = aimOf(compiled, session.testnet.nodes)
  const plannedStart = when || select.pick ? now() : startedAt + atMs
  const window = recorder.window({
    fault: name,
    plannedStart,
    plannedEnd: isLasting(compiled)
      ? startedAt + runLength(experiment, session.compiled, session.testnet).restMs
      : plannedStart + lengthOf(compiled),
    injectedAt: null,
    liftedAt: null,
    endedAt: null,
    targets: [...targets],
    sides: sides.map(side => [...side]),
    failures: [],
    counters: [],
  })
  const context: FaultContext = {
    session,
    target,
    processes,
    window,
    now,
    id: rowId(experiment.name, name),
    ...session.nodeStates,
    isAwaited: node => recorder.newcomers.isAwaited(node),
    report: evidence => {
      recorder.evidence(name, evidence)
      if (evidence.injectedAt && !failpoint.isKept) void failpoint.release()
    },
    releaseFailpoint: () => failpoint.release(),
    flush: () => session.flush(),
    onRenewal: renew => {
      if (renew) session.renewals.set(name, renew)
      else session.renewals.delete(name)
    },
    onLasting: end => session.lasting.push(end),
  }
  await runFault(compiled, context, lifted ? AbortSignal.any([signal, lifted]) : signal)
  session.noteFaultEnd()
}
