// One fault from its start to its end: injected, renewed, lifted. Its window in the record is all its state, so another runner
// can continue from the window alone.
// No fault is left behind: rows and faults of machines expire with their leases, and the fault is always lifted before the promise resolves.

import type { ActuatorContext, FaultActuator } from '../faults/actuator.ts'
import type { HoldOptions } from '../faults/fault-type.ts'
import { faultTypeOf } from '../faults/table.ts'
import type { FaultWindow } from '../journal/record.ts'
import { type CompiledFault, isLasting, staggerOf } from '../model/link-rules.ts'
import { ALLOWANCE_MS, LEASE_MS, RENEW_MS } from '../model/run-length.ts'
import { runStep } from './commands.ts'
import { leasedActuator } from './leases.ts'
import { maintenanceActuator } from './maintenance.ts'
import { reasonOf } from './reason.ts'
import type { Session } from './session.ts'
import { asChainMs, elapse } from './time.ts'

/** Length and renewal interval of leases, milliseconds. */
export interface LeaseTiming {
  readonly lastsMs: number
  readonly renewMs: number
}

export interface FaultContext extends ActuatorContext {
  readonly session: Session
  /** LEASE_MS and RENEW_MS when absent. */
  readonly lease?: LeaseTiming
  /** Resolves when the window is stored outside this process. */
  readonly save: () => Promise<void>
  /** Called with a function that injects the fault again into a node that lost it, and with null when the fault ends. */
  readonly onRenewal: (renew: ((node: string) => Promise<void>) | null) => void
  /** Called with the function that ends a fault that lasts until the end of the run. */
  readonly onLasting: (end: () => Promise<void>) => void
  readonly onState: (state: 'injecting' | 'active' | 'lifting' | 'over' | 'failed', until: number | null) => void
}

/** Runs the fault and fills in its window, continuing from the state in the window. Lifts at once when the signal aborts. Never rejects. */
export const runFault = (
  compiled: CompiledFault,
  window: FaultWindow,
  context: FaultContext,
  signal: AbortSignal,
): Promise<void> =>
  faultTypeOf(compiled.fault.action).act(compiled, {
    ...context,
    signal,
    hold: (actuator, options) => hold(actuator, compiled, window, context, { signal, ...options }),
    leased: terms => leasedActuator(terms, context),
    step: command => runStep(context.session, command, window),
    maintaining: maintenance => maintenanceActuator(maintenance, context, context.session),
  })

async function hold(
  act: FaultActuator,
  compiled: CompiledFault,
  window: FaultWindow,
  context: FaultContext,
  { signal, around = work => work() }: HoldOptions & { readonly signal: AbortSignal },
): Promise<void> {
  if (window.endedAt !== null) return context.onState(window.failures.length > 0 ? 'failed' : 'over', null)
  const durationMs = compiled.fault.durationMs ?? window.plannedEnd - window.plannedStart
  for (const { node, at, until } of window.hits ?? [])
    if (until === null) act.adopt?.(node, at + durationMs + asChainMs(ALLOWANCE_MS))
  const stagger = staggerOf(compiled)
  const { lease = { lastsMs: asChainMs(act.leaseMs ?? LEASE_MS), renewMs: asChainMs(RENEW_MS) } } = context
  context.onState('injecting', null)
  if (isLasting(compiled)) return await untilTheEnd(act, durationMs, stagger, window, context, signal)
  if (stagger > 0) await oneAfterTheOther(act, durationMs, stagger, window, context, signal)
  else await around(() => allAtOnce(act, durationMs, window, { ...context, lease }, signal))
  if (window.injectedAt !== null) window.endedAt = context.now()
  context.onState(window.failures.length > 0 ? 'failed' : 'over', null)
  await context.save()
}

/** Injects the fault without lifting it: the record ends while it is in force. A signal that aborts skips the targets that are left. */
async function untilTheEnd(
  act: FaultActuator,
  durationMs: number,
  staggerMs: number,
  window: FaultWindow,
  context: FaultContext,
  signal: AbortSignal,
): Promise<void> {
  const { now, save, onLasting, onState } = context
  onLasting(async () => {
    await Promise.allSettled(act.targets.map(node => act.lift(node)))
  })
  const until = now() + durationMs + asChainMs(ALLOWANCE_MS)
  if (window.injectedAt === null && act.whyNotDue) {
    const injected = await Promise.all(act.targets.map(node => injectWhenDue(act, node, until, window, context)))
    if (injected.every(Boolean)) window.injectedAt = now()
    await save()
  } else if (window.injectedAt === null) {
    const turns = staggerMs > 0 ? act.targets.map(node => [node]) : [act.targets]
    const firstTurn = firstTurnAt(window, staggerMs, now())
    let done = 0
    for (const nodes of turns) {
      if (done > 0) await elapse(firstTurn + done * staggerMs - now(), signal)
      if ((done > 0 && signal.aborted) || !(await inject(act, nodes, until, window, context))) break
      done++
    }
    if (done === turns.length) window.injectedAt = now()
    await save()
  }
  onState(window.failures.length > 0 ? 'failed' : 'active', null)
}

async function injectWhenDue(
  act: FaultActuator,
  node: string,
  until: number,
  window: FaultWindow,
  context: FaultContext,
): Promise<boolean> {
  if (window.hits?.some(hit => hit.node === node)) return true
  const message = await act.whyNotDue?.(node)
  if (message !== undefined) window.failures.push({ node, message })
  return message === undefined && (await inject(act, [node], until, window, context))
}

async function allAtOnce(
  act: FaultActuator,
  durationMs: number,
  window: FaultWindow,
  context: FaultContext & { readonly lease: LeaseTiming },
  signal: AbortSignal,
): Promise<void> {
  const { now, lease } = context
  const lapse = (end: number): number =>
    Math.min(act.renew ? now() + lease.lastsMs : Number.POSITIVE_INFINITY, end + asChainMs(ALLOWANCE_MS))
  const renewAll = (): void => {
    for (const node of act.targets) void act.renew?.(node, lapse(window.plannedEnd))
  }
  const renewed = window.injectedAt !== null
  if (renewed) await Promise.all(act.targets.map(node => act.renew?.(node, lapse(window.plannedEnd))))
  else await inject(act, act.targets, lapse(now() + durationMs), window, context)
  if (!renewed && window.failures.length === 0) {
    window.injectedAt = now()
    // The duration of a fault starts once all targets have it.
    window.plannedEnd = window.injectedAt + durationMs
    if (act.endsWithLease) renewAll()
    await context.save()
  }
  if (window.failures.length === 0) {
    context.onState('active', window.plannedEnd)
    context.onRenewal(async node => {
      if (act.targets.includes(node)) await act.renew?.(node, lapse(window.plannedEnd))
    })
    for (let earlyMs = act.firstRenewalMs ?? Infinity; !signal.aborted && now() < window.plannedEnd; earlyMs *= 2) {
      await elapse(
        Math.min(asChainMs(earlyMs), act.renew ? lease.renewMs : Infinity, window.plannedEnd - now()),
        signal,
      )
      if (signal.aborted || now() >= window.plannedEnd) break
      renewAll()
    }
    context.onRenewal(null)
    window.liftedAt = now()
  }
  context.onState('lifting', null)
  await lift(act, act.targets, window, now)
}

/** Each target has the fault for the whole duration, from its own turn on. After a failure no further target is injected. */
async function oneAfterTheOther(
  act: FaultActuator,
  durationMs: number,
  staggerMs: number,
  window: FaultWindow,
  context: FaultContext,
  signal: AbortSignal,
): Promise<void> {
  const { now } = context
  const over = new AbortController()
  const either = AbortSignal.any([signal, over.signal])
  const firstTurn = firstTurnAt(window, staggerMs, now())
  const end = firstTurn + (act.targets.length - 1) * staggerMs + durationMs
  await Promise.all(
    act.targets.map(async (node, turn) => {
      const known = window.hits?.find(hit => hit.node === node)
      if (known && known.until !== null) return
      if (!known) {
        await elapse(firstTurn + turn * staggerMs - now(), either)
        if (either.aborted) return
        if (!(await inject(act, [node], now() + durationMs + asChainMs(ALLOWANCE_MS), window, context)))
          return over.abort()
        window.injectedAt ??= now()
        context.onState('active', end)
      }
      await elapse((window.hits?.find(hit => hit.node === node)?.at ?? now()) + durationMs - now(), either)
      await lift(act, [node], window, now)
      await context.save()
    }),
  )
  if (window.injectedAt !== null) window.liftedAt = now()
}

/** The time from which the turns of a staggered fault count. After a slow takeover it moves, so that overdue turns stay apart. */
const firstTurnAt = ({ plannedStart, hits = [] }: FaultWindow, staggerMs: number, now: number): number =>
  Math.max(plannedStart, now - hits.length * staggerMs)

/** True when all nodes have the fault. Faults without leases are not repeated on nodes that an earlier runner hit. */
async function inject(
  act: FaultActuator,
  nodes: readonly string[],
  until: number,
  window: FaultWindow,
  { now, save }: FaultContext,
): Promise<boolean> {
  const isHit = (node: string): boolean => window.hits?.some(hit => hit.node === node) === true
  const due = act.renew ? nodes : nodes.filter(node => !isHit(node))
  if (!act.renew) {
    window.hits ??= []
    for (const node of due) window.hits.push({ node, at: now(), until: null })
    await save()
  }
  const outcomes = await Promise.allSettled(
    due.map(async node => {
      const acted = await act.inject(node, until)
      const hit = window.hits?.find(other => other.node === node)
      if (!hit || !acted) return
      const { at = now(), pid, lost, runningThreads } = acted
      Object.assign(hit, { at, pid }, lost && { lost }, runningThreads ? { runningThreads } : {})
    }),
  )
  const failures = outcomes.flatMap((outcome, index) =>
    outcome.status === 'rejected' ? [{ node: due[index]!, message: reasonOf(outcome.reason) }] : [],
  )
  window.failures.push(...failures)
  return failures.length === 0
}

async function lift(
  act: FaultActuator,
  nodes: readonly string[],
  window: FaultWindow,
  now: () => number,
): Promise<void> {
  const lifted = await Promise.allSettled(
    nodes.map(async node => {
      await act.lift(node)
      const hit = window.hits?.find(other => other.node === node)
      if (hit) hit.until = now()
    }),
  )
  for (const [index, outcome] of lifted.entries()) {
    if (outcome.status === 'rejected')
      window.failures.push({ node: nodes[index]!, message: `could not be lifted: ${reasonOf(outcome.reason)}` })
  }
}
