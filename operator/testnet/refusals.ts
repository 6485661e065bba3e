// Remembers the objects of a testnet that the API server has refused. The operator shows them in the status and retries
// them with backoff, because a quota or a policy may change. It also backs off for objects that a webhook changes.
import { type Backoff, retryDelayMs } from '../../foundation/async/backoff.ts'
import type { Rng } from '../../foundation/math/random.ts'
import type { WantedObject } from '../build/testnet-objects.ts'
import { INTENT_ANNOTATION } from '../runtime/drift.ts'
import type { ApplyOutcome, LastResult } from './apply.ts'
import type { ObjectRefusal } from './world.ts'

/** The time between two attempts to apply a refused object. */
const refusalBackoff: Backoff = { baseMs: 4_000, maxMs: 20_000 }

interface Entry {
  /** Undefined when the object was stored, but changed by a webhook. */
  readonly refusal: ObjectRefusal | undefined
  /** The digest of the applied object. Another version of the object is applied immediately. */
  readonly mark: string
  readonly times: number
  readonly dueAt: number
}

/** The refusals of one testnet. Times are monotonic milliseconds. */
export class Refusals {
  readonly #entries = new Map<string, Entry>()

  list(): ObjectRefusal[] {
    return [...this.#entries.values()].flatMap(({ refusal }) => refusal ?? [])
  }

  /** Returns the last result for this version of the object, or `due` if it should be applied now. */
  standing(wanted: WantedObject, now: number): LastResult {
    const entry = this.#entries.get(keyOf(wanted))
    if (entry === undefined || entry.mark !== markOf(wanted) || now >= entry.dueAt) return 'due'
    return entry.refusal ? 'refused' : 'altered'
  }

  /** When the next retry is due, or undefined if there is none. */
  get nextDue(): number | undefined {
    return this.#entries.size === 0 ? undefined : Math.min(...[...this.#entries.values()].map(({ dueAt }) => dueAt))
  }

  /** Records the outcome of a plan. Returns whether `list()` has changed. */
  learn(
    { refused, taken, altered }: Pick<ApplyOutcome, 'refused' | 'taken' | 'altered'>,
    asked: readonly WantedObject[],
    now: number,
    rng: Rng,
  ): boolean {
    const before = JSON.stringify(this.list())
    const wanted = new Set(asked.map(keyOf))
    for (const key of this.#entries.keys()) if (!wanted.has(key)) this.#entries.delete(key)
    for (const each of taken) this.#entries.delete(keyOf(each))
    const keep = (each: WantedObject, refusal: ObjectRefusal | undefined) => {
      const times = (this.#entries.get(keyOf(each))?.times ?? 0) + 1
      const dueAt = now + retryDelayMs(refusalBackoff, times, rng)
      this.#entries.set(keyOf(each), { refusal, mark: markOf(each), times, dueAt })
    }
    for (const { wanted: each, error } of refused) {
      const { kind, metadata } = each.object
      keep(each, { kind, name: metadata.name, status: error.status, message: error.message })
    }
    for (const each of altered) keep(each, undefined)
    return JSON.stringify(this.list()) !== before
  }
}

const keyOf = ({ resource, object }: WantedObject): string => `${resource.plural}/${object.metadata.name}`
const markOf = ({ object }: WantedObject): string => object.metadata.annotations?.[INTENT_ANNOTATION] ?? ''
