// Kinds of API objects and their paths. Objects are plain JSON as the server sends them: times are strings.
import type {
  EventsV1Event,
  V1ConfigMap,
  V1Ingress,
  V1Job,
  V1Lease,
  V1Namespace,
  V1NetworkPolicy,
  V1Node,
  V1ObjectMeta,
  V1PersistentVolumeClaim,
  V1Pod,
  V1PodDisruptionBudget,
  V1ResourceQuota,
  V1RoleBinding,
  V1Secret,
  V1Service,
  V1ServiceAccount,
  V1StatefulSet,
} from '@kubernetes/client-node'

/** Corrects the generated types, which have Date for strings, and `_from` and `_exec` for `from` and `exec`. */
type Plain<T> = T extends Date
  ? string
  : T extends readonly (infer U)[]
    ? Plain<U>[]
    : T extends object
      ? { [K in keyof T as K extends `_${infer Name}` ? Name : K]: Plain<T[K]> }
      : T

export type ObjectMeta = Plain<V1ObjectMeta> & { name: string }
export interface KubeObject {
  apiVersion?: string
  kind?: string
  metadata: ObjectMeta
}
/** An object of a generated type, as JSON, with its metadata. */
export type Json<T> = Omit<Plain<T>, 'metadata'> & KubeObject

export interface ApiResource<T extends KubeObject = KubeObject> {
  /** The group and version, such as `v1` or `apps/v1`. */
  readonly apiVersion: string
  readonly kind: string
  readonly plural: string
  readonly namespaced: boolean
  /** This field exists only for the compiler, and is never set. */
  readonly type?: T
}

/** Describes a resource whose objects are of type T. */
export const resource = <T extends KubeObject>(
  apiVersion: string,
  kind: string,
  plural: string,
  { namespaced = true } = {},
): ApiResource<T> => ({ apiVersion, kind, plural, namespaced })

export type StatefulSet = Json<V1StatefulSet>
export type Service = Json<V1Service>
export type ConfigMap = Json<V1ConfigMap>
export type Secret = Json<V1Secret>
export type Pod = Json<V1Pod>
export type PodDisruptionBudget = Json<V1PodDisruptionBudget>
export type NetworkPolicy = Json<V1NetworkPolicy>
export type Ingress = Json<V1Ingress>
/** A route of the Gateway API, which a cluster may lack. */
export interface HttpRoute extends KubeObject {
  spec: { hostnames?: string[]; parentRefs?: readonly object[]; rules?: readonly object[] }
}
export type PersistentVolumeClaim = Json<V1PersistentVolumeClaim>
export type Job = Json<V1Job>
export type ServiceAccount = Json<V1ServiceAccount>
export type RoleBinding = Json<V1RoleBinding>
export type Lease = Json<V1Lease>
export type Event = Json<EventsV1Event>
export type ResourceQuota = Json<V1ResourceQuota>
export type KubeNode = Json<V1Node>
export type Namespace = Json<V1Namespace>

export const resources = {
  statefulSets: resource<StatefulSet>('apps/v1', 'StatefulSet', 'statefulsets'),
  services: resource<Service>('v1', 'Service', 'services'),
  configMaps: resource<ConfigMap>('v1', 'ConfigMap', 'configmaps'),
  secrets: resource<Secret>('v1', 'Secret', 'secrets'),
  pods: resource<Pod>('v1', 'Pod', 'pods'),
  podDisruptionBudgets: resource<PodDisruptionBudget>('policy/v1', 'PodDisruptionBudget', 'poddisruptionbudgets'),
  networkPolicies: resource<NetworkPolicy>('networking.k8s.io/v1', 'NetworkPolicy', 'networkpolicies'),
  ingresses: resource<Ingress>('networking.k8s.io/v1', 'Ingress', 'ingresses'),
  httpRoutes: resource<HttpRoute>('gateway.networking.k8s.io/v1', 'HTTPRoute', 'httproutes'),
  persistentVolumeClaims: resource<PersistentVolumeClaim>('v1', 'PersistentVolumeClaim', 'persistentvolumeclaims'),
  jobs: resource<Job>('batch/v1', 'Job', 'jobs'),
  serviceAccounts: resource<ServiceAccount>('v1', 'ServiceAccount', 'serviceaccounts'),
  roleBindings: resource<RoleBinding>('rbac.authorization.k8s.io/v1', 'RoleBinding', 'rolebindings'),
  leases: resource<Lease>('coordination.k8s.io/v1', 'Lease', 'leases'),
  events: resource<Event>('events.k8s.io/v1', 'Event', 'events'),
  resourceQuotas: resource<ResourceQuota>('v1', 'ResourceQuota', 'resourcequotas'),
  namespaces: resource<Namespace>('v1', 'Namespace', 'namespaces', { namespaced: false }),
  nodes: resource<KubeNode>('v1', 'Node', 'nodes', { namespaced: false }),
} as const

/** Returns the path of a collection. Without a namespace, the path covers all namespaces. */
export function collectionPath({ apiVersion, plural, namespaced }: ApiResource, namespace?: string): string {
  const root = apiVersion.includes('/') ? `/apis/${apiVersion}` : `/api/${apiVersion}`
  return namespaced && namespace ? `${root}/namespaces/${encodeURIComponent(namespace)}/${plural}` : `${root}/${plural}`
}

/**
 * Returns the path of one object, or of one of its subresources.
 * @throws Error if the resource is namespaced and no namespace is given, because the path would mean another object.
 */
export function objectPath(kind: ApiResource, { namespace, name }: ObjectName, subresource?: string): string {
  if (kind.namespaced && !namespace) throw new Error(`${kind.kind} ${name} has no namespace`)
  const path = `${collectionPath(kind, namespace)}/${encodeURIComponent(name)}`
  return subresource ? `${path}/${subresource}` : path
}

export interface ObjectName {
  readonly namespace?: string | undefined
  readonly name: string
}

/** Returns the key of an object in queues and stores: `namespace/name`, or `name` without a namespace. */
export const keyOf = ({ namespace, name }: ObjectName): string => (namespace ? `${namespace}/${name}` : name)

/** Returns the namespace and the name in a key. It is the inverse of `keyOf`. */
export function nameOf(key: string): ObjectName {
  const slash = key.indexOf('/')
  return slash < 0 ? { name: key } : { namespace: key.slice(0, slash), name: key.slice(slash + 1) }
}

/** Formats a time as the API's MicroTime. */
export const microTime = (at: Date | number): string => new Date(at).toISOString().replace('Z', '000Z')

/** Orders objects by the time of their creation, and within a second by name. */
export function byAge({ metadata: a }: KubeObject, { metadata: b }: KubeObject): number {
  const born = a.creationTimestamp ?? ''
  const other = b.creationTimestamp ?? ''
  if (born !== other) return born < other ? -1 : 1
  return a.name < b.name ? -1 : 1
}
