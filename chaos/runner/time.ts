// The runner counts in the chain's time, which a time lapse makes faster than that of this process. Time limits of requests stay true.
import { AsyncLocalStorage } from 'node:async_hooks'
import { pause } from '../../foundation/pause.ts'

const factors = new AsyncLocalStorage<number>()

/** Calls `work`. In all that it causes, the functions below use this factor. */
export const withFactor = <T>(factor: number | undefined, work: () => T): T =>
  factor === undefined ? work() : factors.run(factor, work)

export const asChainMs = (trueMs: number): number => trueMs * (factors.getStore() ?? 1)
export const asTrueMs = (chainMs: number): number => chainMs / (factors.getStore() ?? 1)

/** Waits so many milliseconds of the chain. Resolves early, without an error, when the signal aborts. */
export const elapse = (chainMs: number, signal?: AbortSignal): Promise<void> => pause(asTrueMs(chainMs), signal)
