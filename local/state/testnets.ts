// Finds the testnets of this machine by their folders.
import { basename } from 'node:path'
import { nearestOf } from '../../api/parsing/explain.ts'
import { LocalError } from '../errors.ts'
import { hasTestnet, isForeignFolder, isUnused, listFolders } from './own-folder.ts'
import { isAlive } from './process-identity.ts'
import { readRecord, type TestnetRecord } from './record.ts'
import { testnetFolder } from './state-folder.ts'

/**
 * A testnet is `running` while its testnet supervisor lives, and `stopped` if only its data are left. It is `dead` if
 * the testnet supervisor has died.
 */
export type LocalState = 'running' | 'stopped' | 'dead'

export interface LocalTestnet {
  readonly name: string
  readonly folder: string
  /** Undefined while the folder is being prepared, or when that was interrupted. */
  readonly record: TestnetRecord | undefined
  readonly standing: LocalState
}

/**
 * Returns the testnet of this name, or undefined if Trellis has made no folder for one.
 * @throws NewerFormatError, or LocalError if its record cannot be read.
 */
export function findTestnet(root: string, name: string): LocalTestnet | undefined {
  const folder = testnetFolder(root, name)
  if (basename(folder) !== name || !hasTestnet(folder)) return undefined
  const record = readRecord(folder)
  return { name, folder, record, standing: standingOf(record) }
}

/** Returns all testnets, except for those with unreadable records. */
export function listTestnets(root: string): LocalTestnet[] {
  return listFolders(root).flatMap(name => {
    try {
      return findTestnet(root, name) ?? []
    } catch {
      return []
    }
  })
}

/** Returns the testnets that `listTestnets` leaves out, such as those of a newer release, each with its error. */
export function unreadableTestnets(root: string): { readonly name: string; readonly error: unknown }[] {
  return listFolders(root).flatMap(name => {
    try {
      findTestnet(root, name)
      return []
    } catch (error) {
      return { name, error }
    }
  })
}

/**
 * Returns the named testnet, or without a name the only running one.
 * @throws LocalError `not-found` or `ambiguous`.
 */
export function chooseTestnet(root: string, name: string | undefined): LocalTestnet {
  if (name !== undefined) {
    const found = findTestnet(root, name)
    if (found) return found
    const folder = testnetFolder(root, name)
    if (basename(folder) === name && isForeignFolder(folder))
      throw new LocalError(
        'not-found',
        `${folder} is not the folder of a testnet, so Trellis leaves it alone`,
        '`trellis status` lists the testnets',
      )
    const names = listFolders(root)
    const nearest = nearestOf(name, names)
    const have = names.length === 0 ? 'none runs' : `known: ${names.slice(0, 8).join(', ')}`
    throw new LocalError(
      'not-found',
      `there is no testnet ${name} on this machine (${have})`,
      nearest ? `did you mean ${nearest}?` : 'start one with `trellis up FILE`',
    )
  }
  const all = listTestnets(root)
  const running = all.filter(testnet => testnet.standing === 'running')
  const candidates = running.length > 0 ? running : all
  // One that cannot be read may be running, and may be the one that the user means.
  const names = [...candidates, ...unreadableTestnets(root)].map(testnet => testnet.name)
  const [only] = names
  if (only === undefined)
    throw new LocalError('not-found', 'no testnet runs on this machine', 'start one with `trellis up FILE`')
  if (names.length === 1) return candidates[0] ?? chooseTestnet(root, only)
  throw new LocalError('ambiguous', `there are ${names.length} testnets: ${names.join(', ')}`, 'give the name of one')
}

/** Returns whether the data of a testnet come from a saved file, and Trellis has not checked them yet. */
export const isUnproven = ({ folder, record }: Pick<LocalTestnet, 'folder' | 'record'>): boolean =>
  record?.restored !== undefined && isUnused(folder)

/** Returns whether another command has started a testnet in the folder since `record` was read. */
export const isStartedAgain = ({ folder, record }: Pick<LocalTestnet, 'folder' | 'record'>): boolean =>
  (readRecord(folder)?.createdAt ?? 0) > (record?.createdAt ?? 0)

function standingOf(record: TestnetRecord | undefined): LocalState {
  if (record !== undefined && isAlive(record.supervisor)) return 'running'
  return record?.phase === 'stopped' ? 'stopped' : 'dead'
}
