// Maps and sets with a maximum size.

/** Deletes the oldest entries, by when they were added, until at most `max` are left. */
export function dropOldest<K>(entries: Map<K, unknown> | Set<K>, max: number): void {
  for (const key of entries.keys()) {
    if (entries.size <= max) return
    entries.delete(key)
  }
}

/** A cache of at most `max` entries. When it is full, it drops the least recently used one. */
export class RecentMap<K, V> {
  readonly #max: number
  readonly #entries = new Map<K, V>()

  constructor(max: number) {
    this.#max = max
  }

  get size(): number {
    return this.#entries.size
  }

  /** Returns the value of the key, and marks it as the most recently used one. */
  get(key: K): V | undefined {
    const value = this.#entries.get(key)
    if (value === undefined) return undefined
    this.#entries.delete(key)
    this.#entries.set(key, value)
    return value
  }

  set(key: K, value: V): void {
    this.#entries.delete(key)
    this.#entries.set(key, value)
    dropOldest(this.#entries, this.#max)
  }

  delete(key: K): boolean {
    return this.#entries.delete(key)
  }

  /** Iterates over the entries, from the least to the most recently used. */
  [Symbol.iterator](): IterableIterator<[K, V]> {
    return this.#entries[Symbol.iterator]()
  }
}
