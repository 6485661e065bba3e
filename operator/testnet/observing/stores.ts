// The informers of the Testnet controller: one set for all namespaces, or one for each served namespace.

import { OWN_IMAGE_ANNOTATION, TESTNET_LABEL } from '../../build/names.ts'
import type { Informer } from '../../runtime/informers/informer.ts'
import { InformerSet, type InformerSetOptions } from '../../runtime/informers/informer-set.ts'
import {
  type ApiResource,
  type Event,
  type KubeNode,
  type KubeObject,
  keyOf,
  type Pod,
  resources,
} from '../../runtime/resource.ts'
import { trimmedVolumes } from '../planning/old-revisions.ts'
import { testnets, withReadableTestnetStatus } from '../stored-testnet.ts'
import { Machines } from './machines.ts'

/** The kubelets keep their heartbeat leases in this namespace. */
const NODE_LEASES = 'kube-node-lease'

export interface Stores extends Pick<InformerSet, 'of'> {
  /** Testnets, and objects with the label of one. No testnet is reconciled before those of its namespace are listed. */
  readonly required: InformerSet
  /** The informers of routes, and those that only help to explain problems. No testnet waits for them. */
  readonly optional: readonly Informer<KubeObject>[]
  /** Undefined when this operator may not read the cluster's Nodes. */
  readonly nodes: Informer<KubeNode> | undefined
  readonly machines: Machines
}

/**
 * Objects of these kinds have the label of their testnet. Secrets have it too, but are not watched (own-secrets.ts).
 */
export const labelled = [
  resources.statefulSets,
  resources.pods,
  resources.services,
  resources.configMaps,
  resources.persistentVolumeClaims,
  resources.podDisruptionBudgets,
  resources.networkPolicies,
] as const

/** Routes have the label too. No testnet waits for their informers, because a cluster may lack the kind. */
export const routes: readonly ApiResource[] = [resources.ingresses, resources.httpRoutes]

/** The name of the index of events by namespace. */
export const BY_NAMESPACE = 'namespace'

/** Returns the `namespace/name` of the testnet in the object's label, or undefined without that label. */
export function testnetKey({ metadata }: KubeObject): string | undefined {
  const name = metadata.labels?.[TESTNET_LABEL]
  return name && metadata.namespace ? `${metadata.namespace}/${name}` : undefined
}

/** Creates the informers, without starting them. Machines are watched only if all namespaces are served. */
export function openStores(options: InformerSetOptions): Stores {
  const required = new InformerSet(options)
  const optional = new InformerSet({
    ...options,
    onNote: (informer, resource, note) => {
      // A cluster without the Gateway API is healthy. A Testnet that needs it says so in its status.
      const isAbsent = routes.includes(resource) && note.kind === 'broke' && ['404', 'NotFound'].includes(note.reason)
      if (!isAbsent) options.onNote(informer, resource, note)
    },
  })
  required.addByTestnet(testnets, ({ metadata }) => keyOf(metadata), { trim: withReadableTestnetStatus })
  const selection = { labelSelector: TESTNET_LABEL }
  for (const resource of labelled)
    required.addByTestnet(resource as ApiResource, testnetKey, {
      selection,
      ...(resource === resources.pods && { trim: trimPod as (object: KubeObject) => KubeObject }),
    })
  for (const resource of routes) optional.addByTestnet(resource, testnetKey, { selection })
  optional.add(resources.events, {
    selection: { fieldSelector: 'type=Warning' },
    indexes: { [BY_NAMESPACE]: ({ metadata }) => [metadata.namespace ?? ''] },
    trim: trimEvent,
    onChange: ({ kind, object }) => {
      const key = kind === 'deleted' ? undefined : testnetOf(object, required)
      if (key !== undefined) options.onTestnet(key)
    },
  })

  const machines = new Machines()
  const nodes = options.namespaces.length === 0 ? watchMachines(optional, machines) : undefined
  return {
    of: (resource, namespace) => required.of(resource, namespace) ?? optional.of(resource, namespace),
    required,
    optional: optional.places.flat(),
    nodes,
    machines,
  }
}

/** Returns the key of the testnet that a warning concerns; undefined when it concerns none. */
function testnetOf({ regarding }: Event, stores: InformerSet): string | undefined {
  if (!regarding?.namespace) return undefined
  const found = warnedKinds.find(({ kind }) => kind === regarding.kind)
  if (!found) return undefined
  const about = stores.of(found as ApiResource, regarding.namespace)?.get(`${regarding.namespace}/${regarding.name}`)
  return about && testnetKey(about)
}

/** Returns the informer of the cluster's Nodes. */
function watchMachines(informers: InformerSet, machines: Machines): Informer<KubeNode> | undefined {
  const [nodes] = informers.add(resources.nodes, { trim: trimNode })
  informers.add(resources.leases, {
    selection: { namespace: NODE_LEASES },
    onChange: ({ kind, object }) =>
      kind === 'deleted' ? machines.removed(object) : machines.renewed(object, performance.now()),
    onNote: ({ kind }) => machines.watchChanged(kind, performance.now()),
  })
  return nodes
}

/** Only warnings about objects of these kinds matter to a testnet. */
export const warnedKinds = [resources.statefulSets, resources.pods, resources.persistentVolumeClaims] as const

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
  const volumes = trimmedVolumes(spec?.volumes ?? [])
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
