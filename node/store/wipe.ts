// Deletes a node's chain at start when that was requested (api/control/wipe.ts), or when it is damaged.
import { access, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { MOVED_FILE, WIPE_FILE } from '../../api/control/wipe.ts'
import type { Hash } from '../chain/types.ts'
import { Seal } from './seal.ts'
import { Store } from './store.ts'
import { storeErrorOf } from './store-error.ts'
import { removeSpareNames, syncDirectory } from './sync-directory.ts'

/** This file acts like WIPE_FILE, but the copy of the last vote stays. */
const DAMAGED_FILE = 'DAMAGED'

/**
 * Deletes the chain if a file requests that, and returns whether it did. It deletes only LevelDB's own files, even
 * damaged ones. The new store is marked as wiped, so that a validator knows that it may have signed before.
 * @throws StoreError
 */
export async function wipeIfAsked(directory: string, genesis: Hash): Promise<boolean> {
  const requests = [WIPE_FILE, DAMAGED_FILE].map(name => join(directory, name))
  const [isWiped, isDamaged] = await Promise.all(requests.map(exists))
  if (!isWiped && !isDamaged) return false
  try {
    // This comes first, because it takes the lock.
    await ClassicLevel.destroy(directory)
    await removeSpareNames(directory)
    await new Seal(directory).remove({ keepVote: !isWiped })
    const store = await Store.open(directory, genesis)
    await store.setSlot('wiped', Uint8Array.of(1), { sync: true }).finally(() => store.close())
    // The requests are removed last, so that the node repeats the wipe after a crash in between.
    for (const request of requests) await rm(request, { force: true })
    await syncDirectory(directory)
    return true
  } catch (error) {
    throw storeErrorOf(directory, error) ?? error
  }
}

/** Empties the address book of a store that was restored from a saved testnet. Throws StoreError. */
export async function forgetPeersIfMoved(directory: string, store: Store): Promise<void> {
  const request = join(directory, MOVED_FILE)
  if (!(await exists(request))) return
  await store.setSlot('address-book', new Uint8Array(), { sync: true })
  await rm(request, { force: true })
}

const exists = (path: string): Promise<boolean> =>
  access(path).then(
    () => true,
    () => false,
  )

/** Makes the next `wipeIfAsked` delete the chain, also after a power loss. Throws StoreError. */
export async function markDamaged(directory: string): Promise<void> {
  try {
    await writeFile(join(directory, DAMAGED_FILE), '', { flush: true })
    await syncDirectory(directory)
  } catch (error) {
    throw storeErrorOf(directory, error) ?? error
  }
}
