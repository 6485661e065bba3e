// The injection phase of a scripted experiment: injects and lifts faults when a program asks for it. The experiment in the record
// is rewritten to what happened, so the judge and the reports see an ordinary one (ADR 37).

import { span } from '../../foundation/format.ts'
import { pause } from '../../foundation/pause.ts'
import { durationOf, type FaultSpec } from '../experiment/schema.ts'
import type { ScriptState } from '../experiment/script.ts'
import { commandEndText, commandRunOf } from '../history/command-runs.ts'
import { type Limit, resolveLimit } from '../model/limits.ts'
import { endOf, staggerOf } from '../model/link-rules.ts'
import type { Experiment } from '../model/values.ts'
import { injectFault } from './injection.ts'
import { faultProblems, machineProblems } from './preflight.ts'
import type { Session } from './session.ts'
import type { SyncWatch } from './sync-watch.ts'

/** The shortest duration that a file may state. */
const MIN_DURATION_MS = 100

export interface ScriptSource {
  /** Returns the latest state that is known. Never rejects. */
  read(signal: AbortSignal): Promise<ScriptState>
  /** Time between two reads. */
  readonly everyMs: number
  /** Returns the values of the experiment with these faults. */
  resolve(faults: FaultSpec[]): Experiment
  /** Returns why a script may not inject the fault here, with the fix. */
  whyForbidden?(fault: FaultSpec): string | undefined
}

interface Step {
  /** The fault with the time at which it began, and with its real duration once it is over. */
  spec: FaultSpec
  readonly lift: AbortController
  isOver: boolean
}

/**
 * Resolves when the script is complete and all its faults are over. The planned faults of the experiment only set the time limit.
 * Aborts the run when that passes, or when a fault cannot be injected or lifted.
 */
export async function injectScript(session: Session, script: ScriptSource, syncs: SyncWatch): Promise<void> {
  const { recorder, now, signal, abort } = session
  const startedAt = now()
  const limitMs = endOf(session.compiled)
  // It follows from the plan, which the record is about to lose.
  recorder.set({ sampleMs: session.sampler.intervalMs })
  const steps = new Map<string, Step>()
  const running: Promise<void>[] = []
  let limits: Limit[] | undefined
  const revise = (): void =>
    session.revise({ ...script.resolve([...steps.values()].map(({ spec }) => spec)), ...(limits && { limits }) })
  const compiledOf = (name: string) => session.compiled.find(({ fault }) => fault.name === name)!
  const windowOf = (name: string) => session.record.windows.find(({ fault }) => fault === name)

  async function play(written: FaultSpec): Promise<void> {
    const { name } = written
    const forbidden = script.whyForbidden?.(written)
    if (forbidden !== undefined) return abort(forbidden)
    const atMs = now() - startedAt
    let spec = { ...written, at: asDuration(atMs), duration: written.duration ?? asDuration(limitMs) }
    const step: Step = { spec, lift: new AbortController(), isOver: false }
    steps.set(name, step)
    revise()
    const own = [compiledOf(name)]
    const [problem] = [...faultProblems(session.target, own), ...(await machineProblems(session, own))]
    if (problem !== undefined) return abort(problem)
    if (await syncs.prepare(compiledOf(name))) {
      step.spec = spec = { ...spec, at: asDuration(now() - startedAt) }
      revise()
    }
    await injectFault(session, compiledOf(name), startedAt, step.lift.signal)
    const window = windowOf(name)
    const never = session.record.starts?.find(({ fault }) => fault === name)?.failure
    if (never !== undefined) abort(`fault ${name} did not begin: ${never}`)
    const run = commandRunOf(session.record, name)
    if (run && run.exitCode !== 0) abort(`the step ${name} ${commandEndText(run)}`)
    const [failure] = window?.failures ?? []
    if (failure) abort(`fault ${name} failed at ${failure.node}: ${failure.message}`)
    if (window?.injectedAt && window.liftedAt && window.liftedAt <= window.plannedEnd && !staggerOf(compiledOf(name))) {
      recorder.evidence(name, { plannedEnd: window.liftedAt })
      step.spec = { ...spec, duration: asDuration(Math.max(MIN_DURATION_MS, window.liftedAt - window.injectedAt)) }
      revise()
    }
    step.isOver = true
  }

  session.enter('inject', 'the end of the script', startedAt + limitMs)
  while (!signal.aborted) {
    const { faults, lifted, isComplete, limits: written } = await script.read(signal)
    limits = written?.map(resolveLimit)
    for (const fault of faults) {
      if (!steps.has(fault.name)) running.push(play(fault))
      // The targets of a staggered fault have their own times.
      const isDue = lifted.includes(fault.name) || (isComplete && durationOf(fault) === undefined)
      if (isDue && !staggerOf(compiledOf(fault.name))) steps.get(fault.name)!.lift.abort()
    }
    if (isComplete && steps.values().every(({ isOver }) => isOver)) break
    if (!isComplete && now() >= startedAt + limitMs)
      abort(`the script did not end within ${span(limitMs)}; raise its \`within\``)
    await pause(script.everyMs, signal)
  }
  await Promise.all(running)
}

/** Returns a time as a file states it. */
export const asDuration = (ms: number): string => `${Math.round(ms)}ms`

/** Returns the experiment for which the injector of a script is chosen: its later faults may cut the links of any node. */
export function withAnyCut(experiment: Experiment): Experiment {
  const action = { kind: 'partition', shape: 'halves', direction: 'both' } as const
  return { ...experiment, faults: [...experiment.faults, { name: '', atMs: 0, durationMs: 0, select: {}, action }] }
}
