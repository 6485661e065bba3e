// The Testnet as the API server returns it, and whether this operator understands it.
import { testnetKind } from '../../api/check/testnet.ts'
import { API_VERSION } from '../../api/metadata.ts'
import { testnetStatusSchema } from '../../api/status.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { resource } from '../runtime/resource.ts'
import { type CheckedObject, checkStoredObject, withReadableStatus as readable } from '../stored-document.ts'
import type { StoredTestnet, ValidTestnet } from './world.ts'

export const testnets = resource<StoredTestnet>(API_VERSION, 'Testnet', 'testnets')

export type CheckedTestnet = CheckedObject<ValidTestnet>

export const checkStored = (stored: StoredTestnet): CheckedTestnet => checkStoredObject(testnetKind, stored)

/** The Testnet with the readable fields of its status. */
export const withReadableTestnetStatus = (stored: StoredTestnet): StoredTestnet => readable(stored, testnetStatusSchema)

/** Testnets whose result is cached. */
const MAX_REMEMBERED = 1_024

/** Checks each generation of a Testnet once. */
export class StoredTestnets {
  readonly #known = new RecentMap<
    string,
    { readonly generation: number | undefined; readonly checked: CheckedTestnet }
  >(MAX_REMEMBERED)

  check(stored: StoredTestnet): CheckedTestnet {
    const { uid = '', generation } = stored.metadata
    const known = this.#known.get(uid)
    const same = known !== undefined && generation !== undefined && known.generation === generation
    const checked = same ? known.checked : checkStored(stored)
    this.#known.set(uid, { generation, checked })
    return checked.valid ? { valid: { ...stored, spec: checked.valid.spec } } : checked
  }
}
