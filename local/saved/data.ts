// Which data a testnet on this machine has, and how they are copied.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { followsChain, isService } from '../../api/testnet/roles.ts'
import { OUTPUTS_FILE } from '../../api/testnet/service.ts'
import type { NodeRecord, TestnetRecord } from '../state/record.ts'
import { nodeDataFolder } from '../state/state-folder.ts'
import { type CopyTerms, copyFolder } from './copy-folder.ts'
import { ENGINE_DATA } from './manifest.ts'

export interface TestnetData {
  /** The names of the folders that a copy has. */
  readonly names: readonly string[]
  /** The nodes and services that must not run during a copy. */
  readonly writers: readonly NodeRecord[]
  /** Copies each folder to its place, which must not exist. @throws LocalError, or the system's error */
  copy(placeOf: (name: string) => string, terms: CopyTerms): Promise<void>
}

/**
 * Returns the data from which another testnet can continue the chain of this one. Those of a failure also have all
 * services, because one of them may be what has failed.
 */
export function testnetData(folder: string, record: TestnetRecord, isFailure: boolean): TestnetData {
  // A service with outputs is always copied. Its outputs refer to what is on the chain, so its `prepare` must not run
  // again.
  const owners = record.nodes.filter(node =>
    isService(node)
      ? existsSync(join(nodeDataFolder(folder, node.name), isFailure && !node.joins ? '' : OUTPUTS_FILE))
      : !node.joins && followsChain(node),
  )
  const names = owners.map(({ name }) => name)
  const copyFolders: TestnetData['copy'] = async (placeOf, terms) => {
    for (const name of names) await copyFolder(nodeDataFolder(folder, name), placeOf(name), terms)
  }
  if (!record.engine) return { names, writers: owners.filter(({ state }) => state !== 'finished'), copy: copyFolders }
  return {
    names: [...names, ENGINE_DATA],
    // Containers may share volumes, and a node may have its chain in a database, so all are copied.
    writers: record.nodes.filter(({ state }) => !['not-joined', 'finished', 'failed'].includes(state)),
    async copy(placeOf, terms) {
      await copyFolders(placeOf, terms)
      const { exportEngineData } = await import('../containers/kept-data.ts')
      await exportEngineData(folder, record, placeOf(ENGINE_DATA), terms)
    },
  }
}
