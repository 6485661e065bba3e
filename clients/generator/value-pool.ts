// A bounded memory for the values that a generator has seen on the chain. Pure.
import { dropOldest, RecentMap } from '../../foundation/bounded-map.ts'
import type { Chance } from '../../foundation/math/chance.ts'

const MAX_KEYS = 2_000
/** A key keeps few values, so that the newest ones, which are the most likely to be still valid, are often chosen. */
const MAX_VALUES_PER_KEY = 32

/**
 * Stores the values that a generator has learned, by a key such as the name of a field. The oldest values are dropped
 * first. Where a value differs between runs, add its placeholder instead, such as `{12.order_id}`.
 */
export class ValuePool<Value = string> {
  readonly #values = new RecentMap<string, Set<Value>>(MAX_KEYS)

  /** Adds the value, or makes it the newest of its key. */
  add(key: string, value: Value): void {
    const values = this.#values.get(key) ?? new Set()
    values.delete(value)
    values.add(value)
    dropOldest(values, MAX_VALUES_PER_KEY)
    this.#values.set(key, values)
  }

  delete(key: string, value: Value): void {
    this.#values.get(key)?.delete(value)
  }

  keys(): string[] {
    return [...this.#values].flatMap(([key, values]) => (values.size > 0 ? [key] : []))
  }

  /** Returns the values of the key, the oldest first. */
  values(key: string): Value[] {
    return [...(this.#values.get(key) ?? [])]
  }

  /** Returns a random value of the key, or undefined if it has none. */
  pick(key: string, chance: Chance): Value | undefined {
    return chance.pick(this.values(key))
  }
}
