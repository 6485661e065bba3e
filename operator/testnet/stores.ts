// The informers of the Testnet controller: one set for all namespaces, or one for each served namespace.

import { OWN_IMAGE_ANNOTATION, TESTNET_LABEL } from '../build/names.ts'
import type { Api } from '../runtime/api.ts'
import { Informer, type InformerNote, type InformerOptions, type StoreChange } from '../runtime/informer.ts'
import {
  type ApiResource,
  type Event,
  type KubeNode,
  type KubeObject,
  type Pod,
  resources,
} from '../runtime/resource.ts'
import type { ReadStore } from '../runtime/store.ts'
import { Machines } from './machines.ts'
import { testnets, withReadableTestnetStatus } from './stored-testnet.ts'
import type { StoredTestnet } from './world.ts'

/** Namespace of the kubelets' heartbeat leases. */
const NODE_LEASES = 'kube-node-lease'

type AnyInformer = Informer<KubeObject>

export interface Stores {
  /** The store of a resource: Testnets, or objects with the label of a testnet. */
  of<T extends KubeObject>(resource: ApiResource<T>, namespace: string): ReadStore<T> | undefined
  testnets(): readonly StoredTestnet[]
  /** The required informers, one list for each served namespace or one for all. */
  readonly places: readonly (readonly AnyInformer[])[]
  /** Whether all required informers of the namespace have listed. No testnet in it is reconciled before. */
  hasListed(namespace: string): boolean
  /** Informers that are only needed to find causes, and those of routes. */
  readonly optional: readonly AnyInformer[]
  /** Undefined when this operator may not read the cluster's Nodes. */
  readonly nodes: Informer<KubeNode> | undefined
  readonly machines: Machines
}

export type WatchTimes = Required<Pick<InformerOptions<KubeObject>, 'watchSeconds' | 'watchGraceMs'>>

export interface StoresOptions {
  /** All when empty. */
  readonly namespaces: readonly string[]
  /** Called when a testnet or one of its objects changed; `key` is `namespace/name`. */
  readonly onTestnet: (key: string) => void
  readonly onNote: (informer: string, resource: ApiResource, note: InformerNote) => void
  readonly onDeleted: (resource: ApiResource, object: KubeObject) => void
  readonly watchTimes?: WatchTimes | undefined
  readonly now: () => number
}

/** Kinds of objects that have the label of their testnet. */
export const labelled = [
  resources.statefulSets,
  resources.pods,
  resources.services,
  resources.configMaps,
  resources.secrets,
  resources.persistentVolumeClaims,
  resources.podDisruptionBudgets,
  resources.networkPolicies,
] as const

/** These have the label too. No testnet waits for their informers, because a cluster may lack the kind. */
export const routes: readonly ApiResource[] = [resources.ingresses, resources.httpRoutes]

/** Index of labelled objects by `namespace/testnet`. */
export const BY_TESTNET = 'testnet'
/** Index of events by namespace. */
export const BY_NAMESPACE = 'namespace'

export function testnetKey({ metadata }: KubeObject): string | undefined {
  const name = metadata.labels?.[TESTNET_LABEL]
  return name && metadata.namespace ? `${metadata.namespace}/${name}` : undefined
}

export function openStores(api: Api, options: StoresOptions): Stores {
  const { namespaces, onTestnet, onNote, onDeleted, watchTimes, now } = options
  const everywhere = namespaces.length === 0
  const places = new Map<string | undefined, AnyInformer[]>()
  const optional: AnyInformer[] = []
  const byPlace = new Map<string, AnyInformer>()
  const open = <T extends KubeObject>(
    resource: ApiResource<T>,
    into: AnyInformer[],
    more: InformerOptions<T>,
    onListening?: () => void,
  ): Informer<T> => {
    let broken = false
    const informer: Informer<T> = new Informer<T>(api, resource, {
      now,
      ...watchTimes,
      ...more,
      onNote: note => {
        // A cluster without the Gateway API is healthy. A Testnet that needs it says so in its status.
        const isAbsent = routes.includes(resource) && note.kind === 'broke' && ['404', 'NotFound'].includes(note.reason)
        if (!isAbsent) onNote(informer.name, resource, note)
        if (note.kind === 'broke') broken = true
        else if (broken || note.kind === 'listed') {
          broken = false
          onListening?.()
        }
      },
    })
    into.push(informer as unknown as AnyInformer)
    return informer
  }

  for (const namespace of everywhere ? [undefined] : new Set(namespaces)) {
    const required: AnyInformer[] = []
    places.set(namespace, required)
    const keep = (resource: ApiResource, informer: unknown) =>
      byPlace.set(place(resource, namespace), informer as AnyInformer)
    keep(
      testnets,
      open(testnets, required, {
        selection: { namespace },
        trim: withReadableTestnetStatus,
        onChange: change => {
          if (change.kind === 'deleted') onDeleted(testnets, change.object)
          const { namespace: of, name } = change.object.metadata
          onTestnet(`${of}/${name}`)
        },
      }),
    )
    for (const resource of [...labelled, ...routes])
      keep(
        resource,
        open(resource as ApiResource<KubeObject>, routes.includes(resource) ? optional : required, {
          selection: { namespace, labelSelector: TESTNET_LABEL },
          indexes: { [BY_TESTNET]: object => [testnetKey(object) ?? ''] },
          ...(resource === resources.pods && { trim: trimPod as (object: KubeObject) => KubeObject }),
          onChange: (change: StoreChange<KubeObject>) => {
            if (change.kind === 'deleted') onDeleted(resource, change.object)
            const key = testnetKey(change.object)
            if (key !== undefined) onTestnet(key)
          },
        }),
      )
    keep(
      resources.events,
      open(resources.events, optional, {
        selection: { namespace, fieldSelector: 'type=Warning' },
        indexes: { [BY_NAMESPACE]: ({ metadata }) => [metadata.namespace ?? ''] },
        trim: trimEvent,
        onChange: ({ kind, object }) => {
          const key = kind === 'deleted' ? undefined : testnetOf(object)
          if (key !== undefined) onTestnet(key)
        },
      }),
    )
  }

  const of = <T extends KubeObject>(resource: ApiResource<T>, namespace: string) =>
    byPlace.get(place(resource, everywhere ? undefined : namespace))?.store as unknown as ReadStore<T> | undefined
  /** The testnet that a warning concerns; undefined when it concerns none. */
  const testnetOf = ({ regarding }: Event): string | undefined => {
    const found = regarding?.namespace && regardable.find(({ kind }) => kind === regarding.kind)
    if (!found) return undefined
    const about = of(found as ApiResource<KubeObject>, regarding.namespace!)?.get(
      `${regarding.namespace}/${regarding.name}`,
    )
    return about && testnetKey(about)
  }

  const machines = new Machines()
  let nodes: Informer<KubeNode> | undefined
  if (everywhere) {
    nodes = open(resources.nodes, optional, { trim: trimNode })
    open(
      resources.leases,
      optional,
      {
        selection: { namespace: NODE_LEASES },
        onChange: ({ kind, object }) =>
          kind === 'deleted' ? machines.removed(object) : machines.renewed(object, now()),
      },
      () => machines.listening(now()),
    )
  }
  return {
    of,
    testnets: () =>
      [...byPlace].flatMap(([key, informer]) =>
        key.startsWith(`${testnets.plural} `) ? (informer.store.list() as StoredTestnet[]) : [],
      ),
    places: [...places.values()],
    hasListed: namespace =>
      places.get(everywhere ? undefined : namespace)?.every(({ hasSynced }) => hasSynced) ?? false,
    optional,
    nodes,
    machines,
  }
}

/** Kinds whose warnings matter to a testnet. */
export const regardable = [resources.statefulSets, resources.pods, resources.persistentVolumeClaims] as const

const place = ({ plural }: ApiResource, namespace: string | undefined) => `${plural} ${namespace ?? ''}`

type PodContainer = NonNullable<Pod['spec']>['containers'][number]

/** Keeps only the fields that causes and views need, because there may be thousands of pods. */
function trimPod({ apiVersion, kind, metadata, spec, status }: Pod): Pod {
  const { annotations, ...kept } = metadata
  const own = annotations?.[OWN_IMAGE_ANNOTATION]
  const trimmed = (containers: readonly PodContainer[]) =>
    containers.map(({ name, image, resources: amounts }) => ({
      name,
      ...(image !== undefined && { image }),
      ...(amounts && { resources: amounts }),
    }))
  const volumes = (spec?.volumes ?? []).filter(({ persistentVolumeClaim }) => persistentVolumeClaim)
  return {
    ...(apiVersion && { apiVersion }),
    ...(kind && { kind }),
    metadata: own === undefined ? kept : { ...kept, annotations: { [OWN_IMAGE_ANNOTATION]: own } },
    spec: {
      ...(spec?.initContainers && { initContainers: trimmed(spec.initContainers) }),
      containers: trimmed(spec?.containers ?? []),
      volumes,
      ...(spec?.nodeName !== undefined && { nodeName: spec.nodeName }),
    },
    ...(status && { status }),
  }
}

const MAX_NOTE_CHARS = 1_024

function trimEvent({ note, ...event }: Event): Event {
  return { ...event, ...(note !== undefined && { note: note.slice(0, MAX_NOTE_CHARS) }) }
}

function trimNode({ apiVersion, kind, metadata: { name, uid, resourceVersion, labels }, status }: KubeNode): KubeNode {
  return {
    ...(apiVersion && { apiVersion }),
    ...(kind && { kind }),
    metadata: { name, ...(uid && { uid }), ...(resourceVersion && { resourceVersion }), ...(labels && { labels }) },
    status: { conditions: status?.conditions ?? [] },
  }
}
