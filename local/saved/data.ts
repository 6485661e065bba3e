// Which data a testnet on this machine has, and how they are copied.

import { constants, existsSync } from 'node:fs'
import { cp, lstat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { HOST_FOLDER, PORTABLE_HOST_FILES } from '../../api/configs/host-folder.ts'
import { followsChain, isService } from '../../api/testnet/roles.ts'
import { OUTPUTS_FILE } from '../../api/testnet/service.ts'
import type { NodeRecord, TestnetRecord } from '../state/record.ts'
import { nodeDataFolder } from '../state/state-folder.ts'
import { ENGINE_DATA } from './manifest.ts'

interface CopyTerms {
  readonly signal: AbortSignal
  /** Is called with the size of each file or chunk before it is written, and may throw to end the copy. */
  readonly onBytes?: (bytes: number) => void
  /** Is called for each symbolic link in a node's folder, and may throw too. Links are not copied. */
  readonly onLink: (path: string) => void
}

export interface TestnetData {
  /** The names of the folders that a copy has. */
  readonly names: readonly string[]
  /** The nodes and services that must not run during a copy. */
  readonly writers: readonly NodeRecord[]
  /** Copies each folder to its place, which must not exist. @throws LocalError, or the system's error */
  copy(placeOf: (name: string) => string, terms: CopyTerms): Promise<void>
}

/** Returns the data from which another testnet can continue the chain of this one. */
export function testnetData(folder: string, record: TestnetRecord): TestnetData {
  // A service with outputs is copied too. Its outputs refer to what is on the chain, so its `prepare` must not run
  // again.
  const owners = record.nodes.filter(node =>
    isService(node)
      ? existsSync(join(nodeDataFolder(folder, node.name), OUTPUTS_FILE))
      : !node.joins && followsChain(node),
  )
  const names = owners.map(({ name }) => name)
  const copyFolders: TestnetData['copy'] = async (placeOf, terms) => {
    for (const name of names) await copyFolder(nodeDataFolder(folder, name), placeOf(name), terms)
  }
  if (!record.engine) return { names, writers: owners, copy: copyFolders }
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

/** Leaves out sockets, and all of Trellis' own folder but the version of the data. */
const copyFolder = (from: string, to: string, { signal, onBytes, onLink }: CopyTerms): Promise<void> =>
  cp(from, to, {
    recursive: true,
    mode: constants.COPYFILE_FICLONE,
    filter: async path => {
      signal.throwIfAborted()
      if (basename(dirname(path)) === HOST_FOLDER && basename(path) !== PORTABLE_HOST_FILES.version) return false
      const entry = await lstat(path)
      if (entry.isSymbolicLink()) onLink(path)
      if (entry.isFile()) onBytes?.(entry.size)
      return entry.isFile() || entry.isDirectory()
    },
  })
