// `trellis down`: stops a testnet, and deletes its data unless it is to be kept.

import { isUnused } from '../state/own-folder.ts'
import { isStartedAgain, isUnproven, type LocalTestnet } from '../state/testnets.ts'
import { clearEngine, deleteTestnet } from './delete-testnet.ts'
import { stopTestnet } from './stop-testnet.ts'

/**
 * Takes the testnet down, and resolves with the number of node processes that had lost their testnet supervisor.
 * Restored data that were never checked are not kept, because the saved file still has them.
 * @throws LocalError
 */
export async function takeDown(
  testnet: LocalTestnet,
  keepData: boolean,
  progress: (text: string) => void,
): Promise<number> {
  const orphans = await stopTestnet(testnet, progress)
  // A testnet that goes on from kept data has the same objects in the engine.
  if (isStartedAgain(testnet)) return orphans
  await clearEngine(testnet.folder, testnet.record, keepData && !isUnused(testnet.folder))
  if ((!keepData || isUnproven(testnet)) && !isStartedAgain(testnet)) deleteTestnet(testnet.folder)
  return orphans
}
