// Deletes a node's chain at start when that was requested (api/wipe.ts).
import { access, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { WIPE_FILE } from '../../api/wipe.ts'
import type { Hash } from '../chain/types.ts'
import { Seal } from './seal.ts'
import { Store } from './store.ts'
import { storeErrorOf } from './store-error.ts'

/**
 * True when the chain was deleted: only LevelDB's own files, even damaged ones. The new store is marked as wiped, so that a
 * validator knows that it may have signed before. Throws StoreError.
 */
export async function wipeIfAsked(directory: string, genesis: Hash): Promise<boolean> {
  const request = join(directory, WIPE_FILE)
  try {
    await access(request)
  } catch {
    return false
  }
  try {
    await new Seal(directory).remove()
    await ClassicLevel.destroy(directory)
    const store = await Store.open(directory, genesis)
    await store.setSlot('wiped', Uint8Array.of(1), { sync: true }).finally(() => store.close())
    // Last: after a crash in between the node repeats the wipe.
    await rm(request)
    return true
  } catch (error) {
    throw storeErrorOf(directory, error) ?? error
  }
}

/** Makes the next `wipeIfAsked` delete the chain, also after a power loss. Throws StoreError. */
export async function askForWipe(directory: string): Promise<void> {
  try {
    await writeFile(join(directory, WIPE_FILE), '', { flush: true })
  } catch (error) {
    throw storeErrorOf(directory, error) ?? error
  }
}
