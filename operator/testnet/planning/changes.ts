// Plans the writes that turn the stored objects into the wanted ones: changed objects are applied, unwanted ones
// removed. Objects with another owner are left alone, and StatefulSets that would read them wait.

import { GROUP_LABEL, groupObject } from '../../build/names.ts'
import { setupObject } from '../../build/setup.ts'
import { type WantedObject, withPartition } from '../../build/testnet-objects.ts'
import { matchesIntent } from '../../runtime/drift.ts'
import { isForeign } from '../../runtime/owner.ts'
import { type ApiResource, type KubeObject, resources, type StatefulSet } from '../../runtime/resource.ts'
import { podsOf } from '../observing/pods.ts'
import { isRetryDue, withRetryAnnotation } from '../reporting/missing-pods.ts'
import type { TestnetPlan, TestnetWorld } from '../world.ts'
import type { Blueprint } from './blueprint.ts'
import { environmentSecrets, withServedPorts } from './exposure.ts'
import { waitsWithTemplates } from './locked-specs.ts'
import { stillMounted } from './old-revisions.ts'
import type { Rollout } from './rollout.ts'
import { withTimeJumps } from './time-jumps.ts'

export interface ObjectChanges extends Pick<TestnetPlan, 'apply' | 'remove'> {
  /** What keeps objects from being applied. */
  readonly blocked: { readonly reason: string; readonly message: string } | undefined
}

/**
 * Returns the objects to apply and to remove. `awaited` has the groups that join later, which get all their objects
 * except the StatefulSet immediately. `now` is in milliseconds since the epoch.
 */
export function planChanges(
  world: TestnetWorld,
  blueprint: Blueprint,
  { partitions, replace }: Rollout,
  awaited: { has(group: string): boolean },
  now: number,
): ObjectChanges {
  const { blocked, owner } = blueprint
  if (!blueprint.objects) return { apply: [], remove: [], blocked }
  const secrets = environmentSecrets(world, blueprint)
  // The Secrets come before the routes, so that a cluster that refuses the routes does not hold them back.
  const objects = [
    ...secrets.wanted,
    ...blueprint.objects.map(wanted => withTimeJumps(world, withServedPorts(world, blueprint, wanted))),
  ]
  const testnet = world.testnet.metadata.name
  const foreign = objects.filter(wanted => {
    const stored = world.stored.get(keyOf(wanted.resource, wanted.object))
    return stored !== undefined && isForeign(stored, owner)
  })
  const leftovers = groupsWithLeftovers(world, blueprint)
  const outdated = world.statefulSets.filter(set => needsOtherStorageClass(set, objects, world))
  const partitionOf = new Map([...partitions].map(([group, partition]) => [groupObject(testnet, group), partition]))
  const keep = waitsWithTemplates(world, blueprint)
  const apply = objects.flatMap(wanted => {
    if (foreign.includes(wanted)) return []
    if (keep && world.stored.has(keyOf(wanted.resource, wanted.object))) return []
    const isSet = wanted.resource.plural === resources.statefulSets.plural
    const group = groupOf(wanted.object) ?? ''
    if (isSet && (foreign.some(other => isReadBy(other, wanted)) || leftovers.has(group) || awaited.has(group)))
      return []
    const { name } = wanted.object.metadata
    const final = isSet ? withPartition(wanted, partitionOf.get(name) ?? 0) : wanted
    const stored = world.stored.get(keyOf(final.resource, final.object))
    if (outdated.some(set => set === stored)) return []
    if (!stored || !matchesIntent(stored, final.object)) return [final]
    return isSet && isRetryDue(stored, world, now) ? [withRetryAnnotation(final, now)] : []
  })
  const wantedKeys = new Set(objects.map(({ resource, object }) => keyOf(resource, object)))
  for (const name of [...secrets.names, setupObject(owner)]) wantedKeys.add(`${resources.secrets.plural}/${name}`)
  const isMounted = stillMounted(world)
  const remove = [...world.stored].flatMap(([key, object]) => {
    const resource = resourceOf(key)
    const isWanted = wantedKeys.has(key) ? !outdated.some(set => set === object) : isMounted(key, object)
    if (keep || !resource || isWanted || isForeign(object, owner) || object.metadata.deletionTimestamp) return []
    return [{ resource, name: object.metadata.name, uid: object.metadata.uid ?? '' }]
  })
  const replaced = replace.map(({ metadata: { name, uid = '' } }) => ({ resource: resources.pods, name, uid }))
  return { apply, remove: [...remove, ...replaced], blocked: nameTaken(foreign, world) }
}

const keyOf = ({ plural }: Pick<ApiResource, 'plural'>, { metadata }: KubeObject): string =>
  `${plural}/${metadata.name}`

const resourceOf = (key: string): ApiResource | undefined =>
  Object.values(resources).find(({ plural }) => key.startsWith(`${plural}/`)) as ApiResource | undefined

const groupOf = ({ metadata }: KubeObject): string | undefined => metadata.labels?.[GROUP_LABEL]

/**
 * Returns whether the StatefulSet's pods mount the object. They mount the ConfigMaps and Secrets of their group and of
 * the whole testnet.
 */
function isReadBy({ resource, object }: WantedObject, set: WantedObject): boolean {
  const mounted: readonly string[] = [resources.configMaps.plural, resources.secrets.plural]
  if (!mounted.includes(resource.plural)) return false
  return groupOf(object) === undefined || groupOf(object) === groupOf(set.object)
}

/**
 * Returns the groups whose volumes belong to an earlier testnet of the same name, and are being deleted with its
 * StatefulSet. New pods would start with the data of another chain, and then lose it.
 */
function groupsWithLeftovers(
  { stored, claims, testnet }: TestnetWorld,
  { groups }: Blueprint,
): ReadonlySet<string | undefined> {
  const going = claims.filter(
    ({ metadata }) =>
      metadata.deletionTimestamp !== undefined ||
      metadata.ownerReferences?.some(({ kind }) => kind === resources.statefulSets.kind),
  )
  if (going.length === 0) return new Set()
  const fresh = groups.filter(
    ({ name }) => !stored.has(`${resources.statefulSets.plural}/${groupObject(testnet.metadata.name, name)}`),
  )
  return new Set(fresh.map(({ name }) => name).filter(name => going.some(claim => groupOf(claim) === name)))
}

/**
 * Whether the StatefulSet has another StorageClass than the wanted one, and no volume yet. The class of a StatefulSet
 * cannot change, so it is removed with its claims and created again.
 */
function needsOtherStorageClass(
  set: StatefulSet,
  objects: readonly WantedObject[],
  { claims, pods }: TestnetWorld,
): boolean {
  const key = keyOf(resources.statefulSets, set)
  const wanted = objects.find(({ resource, object }) => keyOf(resource, object) === key)
  if (!wanted || classOf(set) === classOf(wanted.object)) return false
  const hasVolume = claims.some(claim => groupOf(claim) === groupOf(set) && claim.status?.phase !== 'Pending')
  // A pod gets a machine only with its volume.
  return !hasVolume && !podsOf(set, pods).some(pod => pod.spec?.nodeName)
}

const classOf = ({ spec }: StatefulSet): string | undefined => spec?.volumeClaimTemplates?.[0]?.spec?.storageClassName

/** Returns why the testnet is blocked if objects of another owner have the names that it needs. */
function nameTaken(foreign: readonly WantedObject[], { testnet, stored }: TestnetWorld): ObjectChanges['blocked'] {
  const [first] = foreign
  if (!first) return undefined
  const { kind, metadata } = first.object
  const other = stored.get(keyOf(first.resource, first.object))
  const owner = other?.metadata.ownerReferences?.find(({ controller }) => controller)
  const more = foreign.length > 1 ? ` (and ${foreign.length - 1} more)` : ''
  const what = `${kind} ${metadata.name}${more}`
  if (owner?.kind === 'Testnet' && owner.name === testnet.metadata.name)
    return {
      reason: 'NameTaken',
      message: `${what} belongs to a deleted Testnet of the same name: waiting for its deletion`,
    }
  // The operator cannot read the owner of another application's Secret.
  const unowned = kind === resources.secrets.kind ? 'belongs to no Testnet' : 'has no owner'
  const ownership = owner ? `belongs to ${owner.kind} ${owner.name}` : unowned
  return {
    reason: 'NameTaken',
    message: `${what} ${ownership} and is left alone. Delete it, or give the testnet or its group another name`,
  }
}
