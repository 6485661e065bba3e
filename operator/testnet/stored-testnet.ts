// The Testnet as the API server returns it, and whether this operator understands it. If a Testnet selects existing
// pods, its *members* are those pods, each with its name as a node.

import { testnetKind } from '../../api/check/testnet.ts'
import { type PodMember, selectsPods } from '../../api/cluster/pod-members.ts'
import { testnetStatusSchema } from '../../api/cluster/status.ts'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { linkedTestnets } from '../../api/testnet/several-testnets.ts'
import { testnetDocument } from '../../api/testnet/testnet.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { withSelected } from '../../testnet/selected.ts'
import { digest } from '../runtime/drift.ts'
import type { ReadStore } from '../runtime/informers/store.ts'
import { type ObjectName, resource } from '../runtime/resource.ts'
import { type CheckedObject, checkStoredObject, withReadableStatus as readable } from '../stored-document.ts'
import type { StoredTestnet, ValidTestnet } from './world.ts'

export const testnets = resource<StoredTestnet>(API_VERSION, 'Testnet', 'testnets')

export type CheckedTestnet = CheckedObject<ValidTestnet>

/** Checks the spec. The pods that the status lists become the `nodes` of their groups. */
export function checkStored(stored: StoredTestnet): CheckedTestnet {
  const checked = checkStoredObject(testnetKind, stored)
  return checked.valid ? { valid: withMembers(checked.valid) } : checked
}

type Resolved = ReturnType<typeof withSelected>
/** The last result for each spec, because a blueprint is cached by the identity of its spec. */
const resolutions = new WeakMap<object, { readonly key: string; readonly resolved: Resolved }>()

/** Returns the document with these members as its nodes. It does not change when a pod is replaced by an equal one. */
export function resolveMembers(testnet: ValidTestnet, members: readonly PodMember[]): Resolved {
  const found = [...Map.groupBy(members, ({ group }) => group)].map(
    ([group, own]) =>
      [
        group,
        own.map(({ name, identity, freezeLimit }) => ({
          ...identity,
          name,
          source: name,
          ...(freezeLimit && { freezeLimit }),
        })),
      ] as const,
  )
  const key = digest(found)
  const known = resolutions.get(testnet.spec)
  const resolved = known?.key === key ? known.resolved : withSelected(testnetDocument(testnet), new Map(found))
  resolutions.set(testnet.spec, { key, resolved })
  return resolved
}

/**
 * Returns the testnet with its members as nodes, if they are valid. A spec that already lists its nodes, as in the plan
 * of a run, stays as it is.
 */
export function withMembers(testnet: ValidTestnet, members = testnet.status?.members ?? []): ValidTestnet {
  if (!selectsPods(testnet.spec) || testnet.spec.groups.some(({ nodes }) => nodes)) return testnet
  const resolved = resolveMembers(testnet, members)
  return 'value' in resolved ? { ...testnet, spec: resolved.value.spec } : testnet
}

/** Returns the Testnet with only the readable fields of its status. */
export const withReadableTestnetStatus = (stored: StoredTestnet): StoredTestnet => readable(stored, testnetStatusSchema)

/** The result of the check is cached for this many Testnets. */
const MAX_REMEMBERED = 1_024

/** Checks each generation of a Testnet once. The spec is as the user wrote it, without members. */
export class StoredTestnets {
  readonly #known = new RecentMap<
    string,
    { readonly generation: number | undefined; readonly checked: CheckedTestnet }
  >(MAX_REMEMBERED)

  check(stored: StoredTestnet): CheckedTestnet {
    const { uid = '', generation } = stored.metadata
    const known = this.#known.get(uid)
    const same = known !== undefined && generation !== undefined && known.generation === generation
    const checked = same ? known.checked : checkStoredObject(testnetKind, stored)
    this.#known.set(uid, { generation, checked })
    return checked.valid ? { valid: { ...stored, spec: checked.valid.spec } } : checked
  }
}

/** Returns the Testnets of the store that are linked with the named one. */
export const linkedIn = (
  store: ReadStore<StoredTestnet> | undefined,
  { namespace, name }: ObjectName,
): StoredTestnet[] =>
  linkedTestnets(store?.list().filter(({ metadata }) => metadata.namespace === namespace) ?? [], name)
