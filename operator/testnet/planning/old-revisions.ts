// Decides which ConfigMaps and Secrets of earlier revisions are still needed, so that the operator deletes only the
// others. A *revision* is one version of a group's settings, and has its own ConfigMap and Secret. Pure.
import { GROUP_LABEL } from '../../build/names.ts'
import { type KubeObject, type Pod, resources, type StatefulSet } from '../../runtime/resource.ts'
import { isObserved, podsOf, revisionOf } from '../observing/pods.ts'
import type { TestnetWorld } from '../world.ts'

type PodVolume = NonNullable<NonNullable<Pod['spec']>['volumes']>[number]

/** Returns the names of the ConfigMaps and Secrets that a volume mounts. */
const mountedBy = ({ configMap, secret, projected }: PodVolume): string[] =>
  [
    configMap?.name,
    secret?.secretName,
    ...(projected?.sources ?? []).flatMap(source => [source.configMap?.name, source.secret?.name]),
  ].filter(name => name !== undefined)

/** Returns only the volumes that `stillMounted` and reporting/causes.ts read, so that cached pods stay small. */
export const trimmedVolumes = (volumes: readonly PodVolume[]): PodVolume[] =>
  volumes.filter(volume => volume.persistentVolumeClaim || mountedBy(volume).length > 0)

/**
 * Returns a function that tells whether a pod mounts a stored object, or may be created again with it. `key` is the
 * object's key in `world.stored`.
 */
export function stillMounted({
  statefulSets,
  pods,
}: Pick<TestnetWorld, 'statefulSets' | 'pods'>): (key: string, object: KubeObject) => boolean {
  const specs = [...pods, ...statefulSets.map(({ spec }) => spec?.template)].map(each => each?.spec)
  const names = new Set(specs.flatMap(spec => spec?.volumes?.flatMap(mountedBy) ?? []))
  const unsure = new Set(statefulSets.filter(set => hasUnseenRevision(set, pods)).map(groupOf))
  return (key, object) =>
    [resources.configMaps, resources.secrets].some(({ plural }) => key.startsWith(`${plural}/`)) &&
    (names.has(object.metadata.name) || unsure.has(groupOf(object)))
}

const groupOf = ({ metadata }: KubeObject): string | undefined => metadata.labels?.[GROUP_LABEL]

/**
 * Returns whether no pod shows what the StatefulSet's current revision mounts. Below its partition, it may still create
 * pods from that revision.
 */
function hasUnseenRevision(set: StatefulSet, pods: readonly Pod[]): boolean {
  const { currentRevision, updateRevision } = set.status ?? {}
  if (!isObserved(set)) return true
  return currentRevision !== updateRevision && podsOf(set, pods).every(pod => revisionOf(pod) !== currentRevision)
}
