// Deletes the data of a testnet. `npm run lint` lets only two files import this one: take-down.ts for `trellis down`,
// and supervise.ts, which decides when a testnet that ends is deleted, for example when its ttl expires or it was
// temporary. A testnet whose restore has failed is deleted too, because the saved file still has its data.

import { fromSystemError } from '../errors.ts'
import { removeFolder } from '../state/own-folder.ts'
import type { TestnetRecord } from '../state/record.ts'

/**
 * Deletes the testnet's folder, except for what the user has put into it. Its processes must have ended.
 * @throws LocalError if the folder cannot be deleted.
 */
export function deleteTestnet(folder: string): void {
  try {
    removeFolder(folder)
  } catch (error) {
    throw fromSystemError(error, folder)
  }
}

/** Removes what Trellis has created for the testnet in a container engine, if it uses one. @throws LocalError */
export async function clearEngine(folder: string, record: TestnetRecord | undefined, keepData = false): Promise<void> {
  if (record?.engine) await (await import('../containers/testnet-engine.ts')).removeFromEngine(folder, record, keepData)
}
