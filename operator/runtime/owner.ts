// Owner references, by which Kubernetes deletes dependents with their owner.
import type { KubeObject, ObjectMeta } from './resource.ts'

type OwnerReference = NonNullable<ObjectMeta['ownerReferences']>[number]

/** The reference that makes `owner` the one controller of an object in its own namespace. */
export function controlledBy({ apiVersion, kind, metadata }: KubeObject): OwnerReference {
  if (!apiVersion || !kind || !metadata.uid)
    throw new Error(`${kind ?? 'the object'} ${metadata.name} was never stored: it cannot own anything`)
  // Without blockOwnerDeletion: with it, foreground deletion of the owner needs rights on finalizers.
  return { apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true }
}

/**
 * True when the object has another owner or none, so that applying to it would take it over. Names may be equal by accident
 * (group `b-c` of testnet `a`, group `c` of testnet `a-b`); the second testnet then reports that.
 */
export const isForeign = (stored: KubeObject, owner: OwnerReference): boolean =>
  stored.metadata.ownerReferences?.find(({ controller }) => controller)?.uid !== owner.uid
