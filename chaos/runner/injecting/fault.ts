// Takes one fault from its start to its end: injects it, renews its lease, and lifts it. No fault is left behind,
// because link rules and host faults expire with their leases, and a fault with a duration is always lifted before the
// promise resolves.
//
// A *lease* is the time for which a node keeps a fault unless the runner renews it. An *actuator* injects and lifts the
// fault at one node. The fault's *window* is its part of the record, and a *hit* is the entry for one target.

import { pause } from '../../../foundation/async/pause.ts'
import type { FaultActuator, FaultRun, KeepInForceOptions } from '../../faults/fault-run.ts'
import { faultTypeOf } from '../../faults/table.ts'
import { nodesNeeding } from '../../history/nodes/services.ts'
import { type CompiledFault, staggerOf } from '../../model/network/link-rules.ts'
import { ALLOWANCE_MS, LEASE_MS, RENEW_MS } from '../../model/run-length.ts'
import { reasonOf } from '../../target/reason.ts'
import type { Session } from '../session.ts'
import { runStep } from '../user-commands/commands.ts'
import type { ActuatorContext } from './actuator-context.ts'
import { LastingLeases } from './lasting-leases.ts'
import { leasedActuator } from './leases.ts'
import { maintenanceActuator } from './maintenance.ts'

/** How long a lease lasts and how often it is renewed, in milliseconds. */
export interface LeaseTiming {
  readonly lastsMs: number
  readonly renewMs: number
}

export interface FaultContext extends ActuatorContext {
  readonly session: Session
  /** Default: `LEASE_MS` and `RENEW_MS`. */
  readonly lease?: LeaseTiming
  readonly releaseFailpoint: FaultRun['releaseFailpoint']
  /** Resolves when the evidence is stored outside this process. */
  readonly flush: () => Promise<void>
  /**
   * Called with a function that injects the fault again into a node that lost it, and with null when the fault ends.
   */
  readonly onRenewal: (renew: ((node: string) => Promise<void>) | null) => void
}

/** Runs the fault and reports its evidence. If the signal aborts, it lifts the fault immediately. It never rejects. */
export const runFault = (compiled: CompiledFault, context: FaultContext, signal: AbortSignal): Promise<void> =>
  faultTypeOf(compiled.fault.action).act(compiled, {
    ...context,
    net: context.session,
    signal,
    giveUp: failure => {
      if (!signal.aborted) context.session.reportStart(compiled.fault.name, { failure })
    },
    keepInForce: (actuator, options) => keepInForce(actuator, compiled, context, { signal, ...options }),
    leased: terms => leasedActuator(terms, context),
    announceJump: jump => context.session.shared.announceJump(jump),
    sendDrafts: order => context.session.workload.sendDrafts(order),
    shapeLoad: shape => context.session.workload.shapeLoad(shape),
    step: command => runStep(context.session, command, context.window),
    maintaining: maintenance => maintenanceActuator(maintenance, context, context.session),
  })

/** Implements `FaultRun.keepInForce`: injects the fault, keeps it for its duration, and lifts it. */
async function keepInForce(
  act: FaultActuator,
  compiled: CompiledFault,
  context: FaultContext,
  { signal, around = work => work() }: KeepInForceOptions & { readonly signal: AbortSignal },
): Promise<void> {
  const { window, report, now } = context
  const { durationMs } = compiled.fault
  const stagger = staggerOf(compiled)
  const { lease = { lastsMs: act.leaseMs ?? LEASE_MS, renewMs: RENEW_MS } } = context
  if (act.leaseMs !== undefined) report({ leaseMs: lease.lastsMs })
  if (durationMs === null) return await holdUntilTheEnd(act, stagger, context, signal)
  if (stagger > 0) await holdInTurn(act, durationMs, stagger, context, signal)
  else await around(() => holdAllTogether(act, durationMs, { ...context, lease }, signal))
  // The fault may have taken away a service that nodes need, such as their database. Such a node may have exited at
  // each start, until its supervisor gave up. The service is back now, so the node is started again.
  const unserved = (compiled.isOnServices && nodesNeeding(context.session.testnet, compiled.targets)) || []
  for (const node of unserved) await context.processes.reviveCrashed(node)
  if (window.injectedAt !== null) report({ endedAt: now() })
}

/**
 * Injects a fault that lasts until the end of the run, so that the record ends while it is in force. If the signal
 * aborts, the remaining targets are skipped.
 */
async function holdUntilTheEnd(
  act: FaultActuator,
  staggerMs: number,
  context: FaultContext,
  signal: AbortSignal,
): Promise<void> {
  const { window, report, now, onLasting } = context
  const leases = new LastingLeases(act, context, context.lease)
  onLasting(async () => {
    await leases.stop()
    await Promise.allSettled(act.targets.map(node => act.lift(node)))
  })
  const injectLasting = async (nodes: readonly string[]): Promise<boolean> => {
    const end = leases.nextEnd()
    const isInjected = await inject(act, nodes, end + ALLOWANCE_MS, context)
    if (isInjected) for (const node of nodes) leases.keep(node, end)
    return isInjected
  }
  const injectWhenDue = async (node: string): Promise<boolean> => {
    const message = await act.whyNotDue?.(node)
    if (message !== undefined) report({ failures: [{ node, message }] })
    return message === undefined && (await injectLasting([node]))
  }
  // Either each target has its own moment, such as its halt for an upgrade, or the targets get the fault in turns.
  // Without a stagger there is one turn for all.
  if (act.whyNotDue) {
    const injected = await Promise.all(act.targets.map(injectWhenDue))
    if (injected.every(Boolean)) report({ injectedAt: now() })
  } else {
    const turns = staggerMs > 0 ? act.targets.map(node => [node]) : [act.targets]
    const firstTurn = Math.max(window.plannedStart, now())
    let done = 0
    for (const nodes of turns) {
      if (done > 0) await pause(firstTurn + done * staggerMs - now(), signal)
      if ((done > 0 && signal.aborted) || !(await injectLasting(nodes))) break
      done++
    }
    if (done === turns.length) report({ injectedAt: now() })
  }
}

/** Injects the fault into all targets at once, renews its leases until its end, and lifts it. */
async function holdAllTogether(
  act: FaultActuator,
  durationMs: number,
  context: FaultContext & { readonly lease: LeaseTiming },
  signal: AbortSignal,
): Promise<void> {
  const { window, report, now, lease } = context
  // A lease never reaches beyond the fault's end plus `ALLOWANCE_MS`. A fault that cannot be renewed, such as a kill,
  // gets all that time at once.
  const leaseEndFor = (end: number): number =>
    Math.min(act.renew ? now() + lease.lastsMs : Number.POSITIVE_INFINITY, end + ALLOWANCE_MS)
  const renewAll = (): void => {
    for (const node of act.targets) void act.renew?.(node, leaseEndFor(window.plannedEnd))
  }
  await inject(act, act.targets, leaseEndFor(now() + durationMs), context)
  if (window.failures.length === 0) {
    const injectedAt = now()
    // The duration of a fault starts once all targets have it.
    report({ injectedAt, plannedEnd: injectedAt + durationMs })
    if (act.endsWithLease) renewAll()
    context.onRenewal(async node => {
      if (act.targets.includes(node)) await act.renew?.(node, leaseEndFor(window.plannedEnd))
    })
    // The loop renews every `lease.renewMs` until the fault's end. With `firstRenewalMs`, the interval begins at that
    // value and doubles until it has reached the usual one.
    for (let earlyMs = act.firstRenewalMs ?? Infinity; !signal.aborted && now() < window.plannedEnd; earlyMs *= 2) {
      await pause(Math.min(earlyMs, act.renew ? lease.renewMs : Infinity, window.plannedEnd - now()), signal)
      if (signal.aborted || now() >= window.plannedEnd) break
      renewAll()
    }
    context.onRenewal(null)
    report({ liftedAt: now() })
  }
  await lift(act, act.targets, context)
}

/**
 * Runs a staggered fault. Each target has the fault for the whole duration, from its own turn on. After a failure, no
 * further target gets it.
 */
async function holdInTurn(
  act: FaultActuator,
  durationMs: number,
  staggerMs: number,
  context: FaultContext,
  signal: AbortSignal,
): Promise<void> {
  const { window, report, now } = context
  const over = new AbortController()
  const either = AbortSignal.any([signal, over.signal])
  const firstTurn = Math.max(window.plannedStart, now())
  await Promise.all(
    act.targets.map(async (node, turn) => {
      await pause(firstTurn + turn * staggerMs - now(), either)
      if (either.aborted) return
      if (!(await inject(act, [node], now() + durationMs + ALLOWANCE_MS, context))) return over.abort()
      if (window.injectedAt === null) report({ injectedAt: now() })
      await pause((window.hits?.find(hit => hit.node === node)?.at ?? now()) + durationMs - now(), either)
      await lift(act, [node], context)
    }),
  )
  if (window.injectedAt !== null) report({ liftedAt: now() })
}

/**
 * Injects the fault into these nodes, and returns whether all have it. A fault without a lease, such as a kill, is
 * first written to the journal. If the runner died in between, the journal could otherwise show a dead node without the
 * fault that killed it, and the judge would see a crash.
 */
async function inject(
  act: FaultActuator,
  nodes: readonly string[],
  until: number,
  { report, now, flush }: FaultContext,
): Promise<boolean> {
  if (act.beforeInject) await act.beforeInject(nodes)
  if (!act.renew) {
    report({ hits: nodes.map(node => ({ node, at: now(), until: null })) })
    await flush()
  }
  const injected = nodes.map(async node => {
    try {
      const acted = await act.inject(node, until)
      if (act.renew || !acted) return true
      const { at = now(), pid, lost, runningThreads } = acted
      report({
        hits: [{ node, at, until: null, pid, ...(lost && { lost }), ...(runningThreads && { runningThreads }) }],
      })
      return true
    } catch (error) {
      report({ failures: [{ node, message: reasonOf(error) }] })
      return false
    }
  })
  return (await Promise.all(injected)).every(Boolean)
}

/** Lifts the fault from these nodes, and reports a failure for each that keeps it. */
async function lift(
  act: FaultActuator,
  nodes: readonly string[],
  { window, report, now }: FaultContext,
): Promise<void> {
  await Promise.all(
    nodes.map(async node => {
      try {
        await act.lift(node)
        const hit = window.hits?.find(other => other.node === node)
        if (hit) report({ hits: [{ ...hit, until: now() }] })
      } catch (error) {
        report({ failures: [{ node, message: `could not be lifted: ${reasonOf(error)}`, isAtEnd: true }] })
      }
    }),
  )
}
