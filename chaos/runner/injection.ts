// The injection phase: runs every fault at its time and sends canary transactions.

import { faultTypeOf } from '../faults/table.ts'
import type { FaultWindow } from '../journal/record.ts'
import type { Connectivity } from '../model/connectivity.ts'
import { type CompiledFault, endOf, isLasting, lengthOf, rowId, staggerOf, untilHealOf } from '../model/link-rules.ts'
import { runLength } from '../model/run-length.ts'
import { stagesOf } from '../model/stages.ts'
import { plannedConnectivity } from '../model/timeline.ts'
import { aimOf } from '../progress/faults.ts'
import { type CanaryPlan, sendCanaries } from './canaries.ts'
import { type FaultContext, runFault } from './fault.ts'
import { abortForJudge, healBeforeStage } from './recovery.ts'
import type { Session } from './session.ts'
import { waitForStart } from './start.ts'
import { asChainMs } from './time.ts'

/** Nobody knows how many faults a script will have and how long they will last: its first ones get the canaries, early. */
const SCRIPTED_FAULTS_WITH_CANARIES = 3
const SCRIPTED_CANARIES_MS = 4_000
/** The usual time of the heals before and after a last stage, and of the observation: block intervals, and true milliseconds more. */
const ENDING_BLOCKS = 12
const ENDING_MS = 30_000

/**
 * Resolves when every fault is over and lifted, early when the signal aborts, a stage has failed, or the next would not end by `endsBy`.
 */
export async function injectFaults(session: Session, endsBy = Number.POSITIVE_INFINITY): Promise<void> {
  const { compiled } = session
  const stages = stagesOf(compiled)
  const firstStart = session.now()
  const isTimed = compiled.every(({ fault }) => !fault.when && !fault.stage && fault.select.pick !== 'next-proposer')
  session.enter('inject', 'the end of the last fault', isTimed ? firstStart + endOf(compiled) : null)
  await injectStage(session, stages[0] ?? [], firstStart)
  for (const faults of stages.slice(1)) {
    const { number, atMs } = faults[0]!.fault.stage!
    if (!endsInTime(session, faults, endsBy)) return
    if (!(await healBeforeStage(session, number).catch(error => abortForJudge(session, error)))) return
    await injectStage(session, faults, session.now() - atMs)
  }
}

/** Whether the run would be over at this true time, if the stage began now and were its last. */
const endsInTime = ({ testnet }: Session, faults: readonly CompiledFault[], endsBy: number): boolean =>
  endOf(faults) - faults[0]!.fault.stage!.atMs + ENDING_BLOCKS * testnet.blockIntervalMs <=
  asChainMs(endsBy - Date.now() - ENDING_MS)

async function injectStage(session: Session, faults: readonly CompiledFault[], startedAt: number): Promise<void> {
  const runs = new Map<string, Promise<void>>()
  const run = (each: CompiledFault): Promise<void> =>
    runs.getOrInsertComputed(each.fault.name, async () => {
      const before = faults.find(({ fault }) => fault.name === each.fault.when?.after?.fault)
      if (before) await run(before)
      await injectFault(session, each, startedAt)
    })
  await Promise.all(faults.map(run))
}

const windowOf = ({ record }: Session, { fault }: CompiledFault): FaultWindow | undefined =>
  record.windows.find(window => window.fault === fault.name)

/** Runs one fault from its start to its end. `lifted`: of a script, which ends the fault before its duration is over. */
export async function injectFault(
  session: Session,
  planned: CompiledFault,
  startedAt: number,
  lifted?: AbortSignal,
): Promise<void> {
  const { experiment, recorder, now, signal, target, processes } = session
  const { name, atMs, when, select } = planned.fault
  if (!(await waitForStart(session, planned, startedAt))) return
  const compiled = session.compiled.find(({ fault }) => fault.name === name)!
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
  let sending: Promise<void> | undefined
  const context: FaultContext = {
    session,
    target,
    processes,
    window,
    now,
    id: rowId(experiment.name, name),
    isStopped: node => session.isStopped(node),
    isDown: node => session.isDown(node),
    isAwaited: node => recorder.newcomers.isAwaited(node),
    isGone: () => session.gone,
    report: evidence => {
      recorder.evidence(name, evidence)
      if (beginningOf(session, compiled) !== undefined) sending ??= sendCanariesOf(session, compiled, startedAt, lifted)
    },
    flush: () => session.flush(),
    onRenewal: renew => {
      if (renew) session.renewals.set(name, renew)
      else session.renewals.delete(name)
    },
    onLasting: end => session.lasting.push(end),
  }
  await runFault(compiled, context, lifted ? AbortSignal.any([signal, lifted]) : signal)
  await sending
}

/** Each fault has canaries of its own, so that a short one gets some, and one that waits for an event too. */
async function sendCanariesOf(
  session: Session,
  compiled: CompiledFault,
  startedAt: number,
  lifted: AbortSignal | undefined,
): Promise<void> {
  const { target, fullClients: clients, recorder, now, signal } = session
  if (!target.canaries) return
  const from = beginningOf(session, compiled)!
  const { action } = compiled.fault
  const lastsMs = (faultTypeOf(action).timeLimit?.blocks?.(action) ?? Infinity) * session.testnet.blockIntervalMs
  const plan: CanaryPlan = {
    position: session.compiled.findIndex(({ fault }) => fault.name === compiled.fault.name),
    faults: lifted ? SCRIPTED_FAULTS_WITH_CANARIES : session.compiled.length,
    span: {
      from,
      to: from + Math.min(untilHealOf(compiled), lastsMs, lifted ? SCRIPTED_CANARIES_MS : Number.POSITIVE_INFINITY),
    },
    lifted,
    sidesAt: sidesByTime(session, compiled, startedAt),
    isUp: node => !session.isStopped(node) && !session.sampler.rounds.at(-1)?.silent.includes(node),
  }
  await sendCanaries(plan, { source: target.canaries, clients, recorder, now }, signal)
}

/** The time from which the duration or the turns of the fault count; undefined until that is known. A kernel needs seconds. */
function beginningOf(session: Session, compiled: CompiledFault): number | undefined {
  const window = windowOf(session, compiled)
  return staggerOf(compiled) > 0 ? window?.plannedStart : (window?.injectedAt ?? undefined)
}

/** Which nodes reach each other at a time, by the faults of this one's stage that have begun and the plan of the others. */
function sidesByTime(session: Session, { fault: { stage } }: CompiledFault, startedAt: number): CanaryPlan['sidesAt'] {
  // Kept while the times stay the same, because it takes seconds for thousands of nodes.
  let known: { readonly times: string; readonly network: Connectivity } | undefined
  return at => {
    const faults = session.compiled.flatMap(compiled => {
      const { fault } = compiled
      if (fault.stage?.number !== stage?.number) return []
      const atMs =
        beginningOf(session, compiled) ?? (fault.when || compiled.isTentative ? undefined : startedAt + fault.atMs)
      return atMs === undefined ? [] : [{ ...compiled, fault: { ...fault, atMs } }]
    })
    const times = faults.map(({ fault }) => `${fault.atMs}+${fault.durationMs}`).join()
    if (known?.times !== times) known = { times, network: plannedConnectivity(session.testnet.nodes, faults) }
    return known.network.at(at).sides()
  }
}
