// A set of informers for several resources. Each resource has one informer for all namespaces, or one for each served
// namespace. An *informer* keeps a local copy of the API server's objects, as in client-go.
import type { Api } from '../api.ts'
import type { ApiResource, KubeObject } from '../resource.ts'
import { Informer, type InformerNote, type InformerOptions } from './informer.ts'
import type { ReadStore } from './store.ts'

/** The index of objects by the `namespace/name` of their testnet. */
export const BY_TESTNET = 'testnet'

export type WatchTimes = Required<Pick<InformerOptions<KubeObject>, 'watchSeconds' | 'watchGraceMs'>>

export interface InformerSetOptions {
  readonly api: Api
  /** The served namespaces. An empty list means all of them. */
  readonly namespaces: readonly string[]
  readonly watchTimes?: WatchTimes | undefined
  readonly onNote: (informer: string, resource: ApiResource, note: InformerNote) => void
  /** Called when an object of a testnet changed; `key` is the testnet's `namespace/name`. */
  readonly onTestnet: (key: string) => void
  /** Called before `onTestnet` if the object was deleted. */
  readonly onDeleted: (resource: ApiResource, object: KubeObject) => void
}

export class InformerSet {
  readonly #options: InformerSetOptions
  readonly #byNamespace: ReadonlyMap<string | undefined, Informer<KubeObject>[]>

  constructor(options: InformerSetOptions) {
    this.#options = options
    const { namespaces } = options
    this.#byNamespace = new Map(namespaces.length === 0 ? [[undefined, []]] : namespaces.map(name => [name, []]))
  }

  /**
   * Returns the informers as one list for each served namespace, or one list for all. They do nothing until they are
   * run.
   */
  get places(): (readonly Informer<KubeObject>[])[] {
    return [...this.#byNamespace.values()]
  }

  add<T extends KubeObject>(resource: ApiResource<T>, options: InformerOptions<T>): Informer<T>[] {
    const { api, watchTimes, onNote } = this.#options
    return [...this.#byNamespace].map(([namespace, informers]) => {
      const informer: Informer<T> = new Informer<T>(api, resource, {
        ...watchTimes,
        ...options,
        selection: { namespace, ...options.selection },
        onNote: note => {
          onNote(informer.name, resource, note)
          options.onNote?.(note)
        },
      })
      informers.push(informer as unknown as Informer<KubeObject>)
      return informer
    })
  }

  /**
   * Adds a resource whose objects belong to testnets. `testnetKey` returns the `namespace/name` of an object's testnet.
   */
  addByTestnet<T extends KubeObject>(
    resource: ApiResource<T>,
    testnetKey: (object: T) => string | undefined,
    options: InformerOptions<T> = {},
  ): void {
    this.add(resource, {
      ...options,
      indexes: { ...options.indexes, [BY_TESTNET]: object => [testnetKey(object) ?? ''] },
      onChange: ({ kind, object }) => {
        if (kind === 'deleted') this.#options.onDeleted(resource, object)
        const key = testnetKey(object)
        if (key !== undefined) this.#options.onTestnet(key)
      },
    })
  }

  /** Whether all informers of the namespace have listed. */
  hasListed(namespace: string): boolean {
    return this.#informersOf(namespace)?.every(({ hasSynced }) => hasSynced) ?? false
  }

  /** Returns the store that has the resource's objects of this namespace. */
  of<T extends KubeObject>({ plural }: ApiResource<T>, namespace: string): ReadStore<T> | undefined {
    const informer = this.#informersOf(namespace)?.find(({ resource }) => resource.plural === plural)
    return informer?.store as ReadStore<T> | undefined
  }

  /** Returns the resource's objects of all namespaces, in no particular order. */
  list<T extends KubeObject>({ plural }: ApiResource<T>): T[] {
    return this.places
      .flat()
      .flatMap(({ resource, store }) => (resource.plural === plural ? (store.list() as T[]) : []))
  }

  #informersOf(namespace: string): readonly Informer<KubeObject>[] | undefined {
    return this.#byNamespace.get(undefined) ?? this.#byNamespace.get(namespace)
  }
}
