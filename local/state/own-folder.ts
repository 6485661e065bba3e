// Which folders in the state root are testnets, and what in them is Trellis' own. The root may be a folder of the user,
// so a name proves nothing. A testnet's folder has a *mark* from the moment in which it appears.

import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { z } from 'zod'
import { StoredFormat } from '../../foundation/stored-format.ts'
import { fromSystemError, LocalError } from '../errors.ts'
import { randomId } from './ledger.ts'
import {
  isOwnEntry,
  MAX_STATE_FILE_BYTES,
  makeRoot,
  markFile,
  nodeConfigFile,
  nodesFolder,
  recordFile,
  removalOptions,
  testnetFolder,
  unusedFile,
  writeFileWhole,
} from './state-folder.ts'
import { draftOf } from './temporary.ts'

/** More testnets than this are ignored. */
const MAX_TESTNETS = 1_024

const markFormat = new StoredFormat({ name: 'mark of a testnet' })
/**
 * The name shows that the folder is no copy that the user has made. The id tells this testnet from an earlier one of
 * the same name. Every release can read these two, so the version of a mark is not checked.
 */
const markSchema = z.object({ name: z.string(), id: z.string() })

// The first releases wrote no mark. Their folders are recognized by the record, or else by a node's configuration.
const unmarkedRecord = z.object({
  name: z.string(),
  createdAt: z.number(),
  genesisTime: z.number(),
  phase: z.string(),
  program: z.array(z.string()),
  supervisor: z.object({ identity: z.string() }).nullable(),
  nodes: z.array(z.object({ peerId: z.string(), restarts: z.int() })),
})
const unmarkedConfig = z.object({ testnet: z.string(), name: z.string(), dataDir: z.string(), adminToken: z.string() })

/** Returns the id in the mark of the folder, or undefined if it has no mark of its own. */
export function idOfFolder(folder: string): string | undefined {
  const mark = readAs(markSchema, markFile(folder))
  return mark?.name === basename(folder) ? mark.id : undefined
}

/** Returns whether the folder has a testnet. One in which `down` has left only the user's files has none. */
export function hasTestnet(folder: string): boolean {
  if (!isFolder(folder)) return false
  if (idOfFolder(folder)) return [recordFile, unusedFile, nodesFolder].some(path => existsSync(path(folder)))
  const name = basename(folder)
  if (readAs(unmarkedRecord, recordFile(folder))?.name === name) return true
  return entriesOf(nodesFolder(folder)).some(node => {
    const config = readAs(unmarkedConfig, nodeConfigFile(folder, node))
    return config?.testnet === name && config.name === node
  })
}

/** Returns the sorted names of the testnets' folders, or none if the root does not exist. */
export const listFolders = (root: string): string[] =>
  entriesOf(root)
    .filter(name => hasTestnet(testnetFolder(root, name)))
    .sort()
    .slice(0, MAX_TESTNETS)

/** Returns whether something is at the place of a testnet's folder that Trellis has not made. */
export const isForeignFolder = (folder: string): boolean =>
  lstatOf(folder) !== undefined && !(isFolder(folder) && idOfFolder(folder)) && !hasTestnet(folder)

/** @throws LocalError if the place of the testnet's folder is taken by something that Trellis has not made */
export function assertNotForeign(folder: string): void {
  if (!isForeignFolder(folder)) return
  throw new LocalError(
    'name-in-use',
    `${folder} exists and is not the folder of a testnet, so Trellis leaves it alone`,
    'start this testnet under another name with --name NAME, or put the state elsewhere with TRELLIS_HOME=DIR',
  )
}

/**
 * Claims the name for a new testnet with this id, and returns false if a testnet has it. The caller must keep other
 * processes from claiming it at the same time.
 * @throws LocalError
 */
export function claimFolder(root: string, name: string, id = randomId()): boolean {
  const folder = testnetFolder(root, name)
  const writeMark = (into: string, id: string): void =>
    writeFileWhole(markFile(into), JSON.stringify(markFormat.stamp({ name, id })))
  const begin = (into: string): void => {
    writeMark(into, id)
    writeFileSync(unusedFile(into), '')
  }
  makeRoot(root)
  assertNotForeign(folder)
  try {
    if (hasTestnet(folder)) {
      // An older testnet does not get the new one's id, because the ledger would then delete its data.
      if (!idOfFolder(folder)) writeMark(folder, randomId())
      return false
    }
    if (existsSync(folder)) {
      begin(folder)
      return true
    }
    using draft = draftOf(folder)
    mkdirSync(draft.path, { mode: 0o700 })
    begin(draft.path)
    renameSync(draft.path, folder)
    return true
  } catch (error) {
    throw fromSystemError(error, folder)
  }
}

/** Marks that the folder has a chain, so that only delete-testnet.ts may remove it. */
export function keepFromNowOn(folder: string): void {
  try {
    rmSync(unusedFile(folder), { force: true })
  } catch {
    // If the file cannot be removed, the folder cannot be removed either.
  }
}

export const isUnused = (folder: string): boolean => existsSync(unusedFile(folder))

/** Removes a testnet that never had a chain of its own. Returns false, and removes nothing, if it may have one. */
export function discardUnused(folder: string): boolean {
  if (!isUnused(folder)) return false
  removeFolder(folder)
  return true
}

/** Returns the names of what the user has put into the folder of a testnet. */
export const foreignEntries = (folder: string): string[] => entriesOf(folder).filter(name => !isOwnEntry(name))

/**
 * Removes a testnet's folder, if there is one. If the user has put something into it, that stays, with the mark. The
 * data are first moved aside, so that nobody resumes the half of them that a killed removal has left.
 */
export function removeFolder(folder: string): void {
  if (!existsSync(folder) || isForeignFolder(folder)) return
  const isShared = foreignEntries(folder).length > 0
  using aside = draftOf(folder)
  try {
    renameSync(isShared ? nodesFolder(folder) : folder, aside.path)
  } catch (error) {
    // Another command was first, or the testnet has no nodes yet.
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
  }
  if (!isShared) return
  for (const path of entriesOf(folder).flatMap(name => (isOwnEntry(name) ? join(folder, name) : [])))
    if (path !== markFile(folder)) rmSync(path, removalOptions)
}

/** A symbolic link is no folder of Trellis, wherever it leads. */
const isFolder = (path: string): boolean => lstatOf(path)?.isDirectory() === true

function lstatOf(path: string) {
  try {
    return lstatSync(path)
  } catch {
    return undefined
  }
}

function entriesOf(folder: string): string[] {
  try {
    return readdirSync(folder)
  } catch {
    return []
  }
}

/** Returns the content of a JSON file that fits the schema. The file may be anything of the user's, even a pipe. */
function readAs<Content>(schema: z.ZodType<Content>, path: string): Content | undefined {
  const stat = lstatOf(path)
  if (!stat?.isFile() || stat.size > MAX_STATE_FILE_BYTES) return undefined
  try {
    return schema.parse(JSON.parse(readFileSync(path, 'utf8')))
  } catch {
    return undefined
  }
}
