// Keeps the objects of a namespace up to date with a list and a watch, which reconnects by itself.
import { Informer } from '../../../operator/runtime/informers/informer.ts'
import { type ApiResource, type KubeObject, keyOf } from '../../../operator/runtime/resource.ts'
import type { Cluster } from '../connect.ts'

export class WatchedObjects<T extends KubeObject> {
  readonly #informer: Informer<T>
  #broken: string | undefined

  /**
   * Watches until the signal aborts. It calls `onChange` when an object changes, and when the connection is lost or
   * restored.
   */
  constructor(cluster: Cluster, kind: ApiResource<T>, signal: AbortSignal, onChange: () => void) {
    this.#informer = new Informer(cluster.api, kind, {
      selection: { namespace: cluster.namespace },
      onChange,
      onNote: note => {
        this.#broken = note.kind === 'broke' ? note.reason : undefined
        onChange()
      },
    })
    void this.#informer.run(signal)
  }

  /** Whether the first list has arrived. */
  get known(): boolean {
    return this.#informer.hasSynced
  }

  /** Says why there is no connection, or is undefined while there is one. The last known objects stay available. */
  get broken(): string | undefined {
    return this.#broken === undefined ? undefined : (this.#informer.problem ?? this.#broken)
  }

  list(): T[] {
    return this.#informer.store.list()
  }

  get(name: { readonly namespace: string; readonly name: string }): T | undefined {
    return this.#informer.store.get(keyOf(name))
  }
}
