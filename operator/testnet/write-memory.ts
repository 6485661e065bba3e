// Remembers the recent writes of this process. Informer stores lag behind the server, and a reconciliation that does
// not see its own writes would repeat them.
import { RecentMap } from '../../foundation/bounded-map.ts'
import { isOlderVersion } from '../runtime/informers/resource-version.ts'
import { type ApiResource, type KubeObject, keyOf } from '../runtime/resource.ts'

/** An object that is not in the store after this time was deleted before the store saw it. */
const KEEP_MS = 20_000
/** At most this many objects are remembered. Forgetting one early costs at most a write that changes nothing. */
export const MAX_REMEMBERED = 4_096

export class WriteMemory {
  readonly #written = new RecentMap<string, { readonly object: KubeObject; readonly at: number }>(MAX_REMEMBERED)
  readonly #now: () => number

  constructor(now: () => number = () => performance.now()) {
    this.#now = now
  }

  wrote(resource: ApiResource, object: KubeObject): void {
    this.#written.set(memoryKey(resource, object.metadata), { object, at: this.#now() })
  }

  removed(resource: ApiResource, { metadata }: KubeObject): void {
    this.#written.delete(memoryKey(resource, metadata))
  }

  /** Returns whichever is newer: the object from the store, or the one that this process has written. */
  newest<T extends KubeObject>(
    resource: ApiResource<T>,
    name: { readonly namespace?: string | undefined; readonly name: string },
    stored: T | undefined,
  ): T | undefined {
    const key = memoryKey(resource, name)
    const written = this.#written.get(key)
    if (!written) return stored
    const { object, at } = written
    const caughtUp =
      stored !== undefined &&
      !isOlderVersion(stored.metadata.resourceVersion ?? '', object.metadata.resourceVersion ?? '')
    if (!caughtUp && this.#now() - at < KEEP_MS) return object as T
    this.#written.delete(key)
    return stored
  }

  /** Returns the recently written objects of the resource in the namespace. */
  all(resource: ApiResource, namespace: string): KubeObject[] {
    const prefix = memoryKey(resource, { namespace, name: '' })
    return [...this.#written].flatMap(([key, { object, at }]) =>
      key.startsWith(prefix) && this.#now() - at < KEEP_MS ? [object] : [],
    )
  }
}

const memoryKey = ({ plural }: ApiResource, name: { readonly namespace?: string | undefined; readonly name: string }) =>
  `${plural} ${keyOf(name)}`
