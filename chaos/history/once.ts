// Apart from history.ts, which loads the modules of the faults, because those ask the timelines.

import type { RunHistory } from './history.ts'

/** Returns a function that derives something from a history once. */
export function oncePerHistory<T>(derive: (history: RunHistory) => T): (history: RunHistory) => T {
  const derived = new WeakMap<RunHistory, T>()
  return history => derived.getOrInsertComputed(history, derive)
}
