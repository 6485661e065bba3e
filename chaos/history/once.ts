// Caches what is derived from a history, because many checks ask for the same facts.

import type { RunHistory } from './history.ts'

/** Wraps `derive` so that it runs only once for each history, and returns the cached result afterwards. */
export function oncePerHistory<T>(derive: (history: RunHistory) => T): (history: RunHistory) => T {
  const derived = new WeakMap<RunHistory, T>()
  return history => derived.getOrInsertComputed(history, derive)
}
