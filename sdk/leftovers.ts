// Removes what killed commands have left behind, as the ledger lists it (local/state/ledger.ts).

import { rm } from 'node:fs/promises'
import { findLeftovers, type NotedThing } from '../local/state/ledger.ts'
import { removalOptions } from '../local/state/state-folder.ts'

export { temporaryFolder } from '../local/state/temporary.ts'

/** Removes the leftovers, and returns a warning for each that stays. Without leftovers, it only lists one folder. */
export async function removeLeftovers(): Promise<string[]> {
  const warnings: string[] = []
  // The earlier things of such a process stay too, because the next attempt may need them.
  const unfinished = new Set<number>()
  for (const { thing, owner, file, forget } of findLeftovers()) {
    if (unfinished.has(owner.pid)) continue
    try {
      await remove(thing)
      forget()
    } catch (error) {
      unfinished.add(owner.pid)
      warnings.push(
        `cannot clean up after a killed command: ${(error as Error).message}; the next command tries again, unless you delete ${file}`,
      )
    }
  }
  return warnings
}

/** Removes the thing if it exists. Two commands may do so at the same time. */
async function remove(thing: NotedThing): Promise<void> {
  switch (thing.kind) {
    case 'containers':
      return await (await import('../local/containers/testnet-engine.ts')).removeLeftContainers(thing)
    case 'path':
      return await rm(thing.path, removalOptions)
    case 'trial-data':
      return (await import('./run-folder/failure-data.ts')).dropSpareFailureData(thing.file)
    case 'testnet':
      return await (await import('../local/stop/abandoned.ts')).clearAbandoned(thing)
  }
}
