// The injection phase of a scripted experiment: injects and lifts faults when a program asks for it. The experiment in
// the record is rewritten to what happened, so the judge and the reports see an ordinary one (ADR 2).

import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { durationOf, type FaultSpec } from '../../experiment/schema.ts'
import type { ScriptState } from '../../experiment/script.ts'
import { commandEndText, commandRunOf } from '../../history/command-runs.ts'
import { type Limit, resolveLimit } from '../../model/limits.ts'
import { endOf, staggerOf } from '../../model/network/link-rules.ts'
import { withWaitForOthers } from '../../model/run-length.ts'
import type { Experiment } from '../../model/values.ts'
import { faultProblems } from '../obstacles.ts'
import type { Session } from '../session.ts'
import type { PrepareFault } from '../shared-run.ts'
import { injectFault } from './injection.ts'

/** The shortest duration that a file may state. */
const MIN_DURATION_MS = 100

export interface ScriptSource {
  /** Returns the latest state that is known. Never rejects. */
  read(signal: AbortSignal): Promise<ScriptState>
  /** This is the time between two reads. */
  readonly everyMs: number
  /** Returns the values of the experiment with these faults for each chain, and the time limits of the bridges. */
  resolve(faults: FaultSpec[]): {
    readonly experiments: readonly Experiment[]
    readonly bridges: readonly BridgeLimit[]
  }
  /** Returns why a script may not inject the fault here, with the fix. */
  whyForbidden?(fault: FaultSpec): string | undefined
}

interface BridgeLimit {
  readonly name: string
  readonly withinMs: number
}

export interface ScriptedChain {
  readonly session: Session
  readonly prepare: PrepareFault
}

/** One fault that the script has asked for. It is not a step in the sense of a user's command. */
interface Step {
  /** This is the fault with the time at which it began, and with its real duration once it is over. */
  spec: FaultSpec
  readonly lift: AbortController
  isOver: boolean
}

/**
 * Resolves when the script is complete and all its faults are over. The planned faults of the experiment only set the
 * time limit. Aborts the run when that passes, or when a fault cannot be injected or lifted. `first` is the session of
 * the first chain.
 */
export async function injectScript(
  first: Session,
  chains: readonly ScriptedChain[],
  script: ScriptSource,
): Promise<void> {
  const { now, signal, abort } = first
  const sessions = chains.map(({ session }) => session)
  const startedAt = now()
  const limitMs = Math.max(...sessions.map(({ compiled }) => endOf(compiled)))
  // The interval between samples normally follows from the experiment in the record. `revise` is about to replace that
  // experiment, so the interval is recorded explicitly.
  for (const { recorder, sampler } of sessions) recorder.set({ sampleMs: sampler.intervalMs })
  const steps = new Map<string, Step>()
  const running: Promise<void>[] = []
  let limits: Limit[] | undefined
  /** Rewrites the experiment in each chain's record to the faults so far. */
  const revise = (): void => {
    const { experiments, bridges } = script.resolve([...steps.values()].map(({ spec }) => spec))
    const testnets = sessions.map(({ testnet }) => testnet)
    for (const [index, experiment] of withWaitForOthers(experiments, bridges, testnets).entries())
      sessions[index]?.revise(index === 0 && limits ? { ...experiment, limits } : experiment)
    limitTransfers(first, bridges)
  }
  const ownFault = ({ compiled }: Session, name: string) =>
    compiled.find(({ fault }) => fault.name === name && !fault.elsewhere)
  const compiledOf = (name: string) =>
    required(sessions.map(session => ownFault(session, name)).find(Boolean), 'compiled fault', name)

  /** Runs one fault of the script, and records its real start and duration. Aborts the run if the fault fails. */
  async function play(written: FaultSpec): Promise<void> {
    const { name } = written
    const forbidden = script.whyForbidden?.(written)
    if (forbidden !== undefined) return abort(forbidden)
    const atMs = now() - startedAt
    // A fault without a duration lasts until the script lifts it, so it gets the script's whole time limit for now.
    let spec = { ...written, at: asDuration(atMs), duration: written.duration ?? asDuration(limitMs) }
    const step: Step = { spec, lift: new AbortController(), isOver: false }
    steps.set(name, step)
    revise()
    const chain = chains.find(({ session }) => ownFault(session, name))
    if (!chain) return abort(`fault ${name} selects a testnet that is not part of the run`)
    const { session, prepare } = chain
    const [problem] = await faultProblems(session, compiledOf(name))
    if (problem !== undefined) return abort(problem)
    if (await prepare(compiledOf(name))) {
      step.spec = spec = { ...spec, at: asDuration(now() - startedAt) }
      revise()
    }
    await injectFault(session, compiledOf(name), startedAt, { lifted: step.lift.signal })
    const window = session.record.windows.find(({ fault }) => fault === name)
    const whyNotBegun = session.record.starts?.find(({ fault }) => fault === name)?.failure
    if (whyNotBegun !== undefined) abort(`fault ${name} did not begin: ${whyNotBegun}`)
    const run = commandRunOf(session.record, name)
    if (run && run.exitCode !== 0) abort(`the step ${name} ${commandEndText(run)}`)
    const [failure] = window?.failures ?? []
    if (failure) abort(`fault ${name} failed at ${failure.node}: ${failure.message}`)
    // If the script has lifted the fault before its planned end, the record gets the real end and duration.
    if (window?.injectedAt && window.liftedAt && window.liftedAt <= window.plannedEnd && !staggerOf(compiledOf(name))) {
      session.recorder.evidence(name, { plannedEnd: window.liftedAt })
      step.spec = { ...spec, duration: asDuration(Math.max(MIN_DURATION_MS, window.liftedAt - window.injectedAt)) }
      revise()
    }
    step.isOver = true
  }

  for (const session of sessions) session.enter('inject', 'the end of the script', startedAt + limitMs)
  while (!signal.aborted) {
    const { faults, lifted, isComplete, limits: written } = await script.read(signal)
    limits = written?.map(resolveLimit)
    for (const fault of faults) {
      if (!steps.has(fault.name)) running.push(play(fault))
      if (signal.aborted) break
      // A fault is lifted when the script asks for that, or at the end of the script if it has no duration. A staggered
      // fault is never lifted early, because each of its targets has its own start and end.
      const isDue = lifted.includes(fault.name) || (isComplete && durationOf(fault) === undefined)
      if (isDue && !staggerOf(compiledOf(fault.name)))
        required(steps.get(fault.name), 'the step of fault', fault.name).lift.abort()
    }
    if (isComplete && steps.values().every(({ isOver }) => isOver)) break
    if (!isComplete && now() >= startedAt + limitMs)
      abort(`the script did not end within ${span(limitMs)}; raise its \`within\``)
    await pause(script.everyMs, signal)
  }
  await Promise.all(running)
}

/**
 * Records new time limits for the bridges. A limit grows with the longest fault. It was first computed from the
 * script's planned faults, which are longer than the real ones, so it is computed again from the faults so far.
 */
export function limitTransfers({ record, recorder }: Session, bridges: readonly BridgeLimit[]): void {
  for (const [route, { bridge, withinMs }] of (record.routes ?? []).entries()) {
    const limit = bridges.find(({ name }) => name === bridge)
    if (limit && limit.withinMs !== withinMs) recorder.append({ kind: 'route-limit', route, withinMs: limit.withinMs })
  }
}

/** Returns a time as a file states it. */
export const asDuration = (ms: number): string => `${Math.round(ms)}ms`

/**
 * Returns the experiment with a placeholder partition. The injector of a script is chosen for this, because the
 * script's later faults may cut the links of any node.
 */
export function withAnyCut(experiment: Experiment): Experiment {
  const action = { kind: 'partition', shape: 'halves', direction: 'both' } as const
  return { ...experiment, faults: [...experiment.faults, { name: '', atMs: 0, durationMs: 0, select: {}, action }] }
}
