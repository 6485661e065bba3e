// The lifecycle of an operator process: start the informers, wait for the lease, reconcile, and shut down in an order
// in which nothing is written after the lease is released.
import { setTimeout as delay } from 'node:timers/promises'
import { unlessAborted } from '../../foundation/async/unless-aborted.ts'
import type { Controller } from './controller.ts'
import type { Leadership } from './election/leader.ts'
import type { EventRecorder } from './events.ts'
import type { HealthCheck } from './health.ts'
import { DEAF_AFTER_MS, type Informer } from './informers/informer.ts'
import type { KubeObject } from './resource.ts'

/** A shutdown waits this long for the reconciliations in progress. Their later writes are refused. */
export const DRAIN_MS = 20_000
/**
 * A process that gets no answer from the API server for this long should be restarted, because the problem may be its
 * own.
 */
const RESTART_AFTER_MS = 5 * 60_000

/** What informers of different resources have in common. */
type ManagedInformer = Pick<Informer<KubeObject>, 'name' | 'run' | 'settled' | 'hasSynced' | 'problem' | 'silentMs'>
type Informers = readonly ManagedInformer[]

export interface OperatorParts {
  /**
   * The start does not wait for informers that the server refuses: reconcilers check whether their stores have listed.
   */
  readonly informers: Informers
  /** These informers run too, but the start does not wait for them. */
  readonly optionalInformers?: Informers
  readonly controllers: readonly Controller[]
  readonly leader: Leadership
  readonly recorder: EventRecorder
}

/**
 * Runs until the signal aborts or another process leads, and resolves with `stopped` or `lost`. A process that has lost
 * should exit. Followers keep their stores up to date, so that a new leader can start immediately.
 */
export async function operate(parts: OperatorParts, stop: AbortSignal) {
  const { informers, optionalInformers = [], controllers, leader, recorder } = parts
  const following = new AbortController()
  const leading = new AbortController()
  const streams = [...informers, ...optionalInformers].map(informer => informer.run(following.signal))
  const election = leader.run(leading.signal)
  const ended = AbortSignal.any([stop, leader.term])
  await settledOrAborted(ended, Promise.all([leader.elected, ...informers.map(({ settled }) => settled)]))
  // 1. Finish the reconciliations that have begun, and begin no others.
  const work = Promise.all(controllers.map(controller => controller.run(ended)))
  await settledOrAborted(ended, work)
  await within(DRAIN_MS, work)
  // 2. Write the queued events.
  await within(DRAIN_MS, recorder.flush())
  // 3. Stop the informers.
  following.abort()
  await Promise.all(streams)
  // 4. Release the lease.
  leading.abort()
  await election
  const lost = leader.term.aborted
  // If this fails, the lease expires by itself.
  await leader.release().catch(() => {})
  return lost ? ('lost' as const) : ('stopped' as const)
}

/**
 * Returns the readiness and liveness checks of informers. Each argument is the list of informers for one namespace, or
 * for all. The process is ready while those of at least one namespace work.
 */
export function informerChecks(...places: readonly Informers[]): {
  ready: Record<string, HealthCheck>
  live: Record<string, HealthCheck>
} {
  const named = (informers: Informers, check: (informer: ManagedInformer) => string | undefined) =>
    Object.fromEntries(informers.map(informer => [`informer-${informer.name}`, () => check(informer)]))
  const silent = (limitMs: number) => (informer: ManagedInformer) =>
    informer.silentMs > limitMs
      ? `the API server has not answered for ${Math.round(informer.silentMs / 1_000)} s`
      : undefined
  const unready = (informer: ManagedInformer): string | undefined =>
    informer.problem ?? (informer.hasSynced ? silent(DEAF_AFTER_MS)(informer) : 'has no list yet')
  const live = named(places.flat(), silent(RESTART_AFTER_MS))
  const [only] = places
  if (only && places.length === 1) return { ready: named(only, unready), live }
  const problem = (informers: Informers): string | undefined => {
    const found = informers.find(informer => unready(informer) !== undefined)
    return found && `${found.name}: ${unready(found)}`
  }
  const informers = (): string | undefined => {
    const problems = places.map(problem)
    return problems.every(found => found !== undefined) ? problems.join('; ') : undefined
  }
  return { ready: { informers }, live }
}

/** Resolves when the promise settles or the signal aborts. */
const settledOrAborted = (signal: AbortSignal, promise: Promise<unknown>): Promise<unknown> =>
  unlessAborted(promise, signal).catch(() => {})

const within = (ms: number, promise: Promise<unknown>): Promise<unknown> =>
  Promise.race([promise, delay(ms, undefined, { ref: false })])
