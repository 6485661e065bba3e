// Owner references, by which Kubernetes deletes dependents with their owner.
import type { KubeObject, ObjectMeta } from './resource.ts'

type OwnerReference = NonNullable<ObjectMeta['ownerReferences']>[number]

/** Returns the reference that makes this object the controlling owner of another object in its namespace. */
export function controlledBy({ apiVersion, kind, metadata }: KubeObject): OwnerReference {
  if (!apiVersion || !kind || !metadata.uid)
    throw new Error(`${kind ?? 'the object'} ${metadata.name} was never stored: it cannot own anything`)
  // `blockOwnerDeletion` is left out, because with it a foreground deletion of the owner needs rights on finalizers.
  return { apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true }
}

/**
 * Returns whether the object has another owner or none, so that applying to it would take it over. Names can be equal
 * by accident, as with group `b-c` of testnet `a` and group `c` of testnet `a-b`. The second testnet then reports that.
 */
export const isForeign = (stored: KubeObject, owner: OwnerReference): boolean =>
  stored.metadata.ownerReferences?.find(({ controller }) => controller)?.uid !== owner.uid
