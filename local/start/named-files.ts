// Reads the files beside a Testnet that the commands of its clients name, such as `--chain ./spec.json`, so that a later
// `up` notices when one that defines the chain has changed.

import { hash } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { pathWordsOf } from '../../api/check/clients/scripts.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { chainSettingsIn, GENESIS_NAME, mayDefineChain } from '../../testnet/chain-files.ts'

/** The hash of what may define the chain in each file, by the word that names it. */
export type NamedFiles = Readonly<Record<string, string>>

/** A file with another ending may be a program, or something that the client writes. */
const SETTINGS_NAME = /\.(json5?|ya?ml|toml|ini|conf|cfg|properties|xml|txt|ssz|rlp)$/i
/** Only these commands give a client its chain. The others read what it has written. */
const STARTING_FIELDS: readonly unknown[] = ['command', 'args', 'setup', 'prepare']
/** A larger file is no configuration, so it is compared as a whole. */
const MAX_SETTINGS_BYTES = 1024 * 1024

/** Returns the hashes of the files that exist and may define the chain. `file` is that of the Testnet. */
export function readNamedFiles({ spec }: Testnet, file: string): NamedFiles {
  const hashes = pathWordsOf(spec).flatMap(({ word, owner, path, isNeeded }) => {
    const client = spec.groups.find(({ name }) => name === owner)?.client
    if (!client || isNeeded || !path.some(field => STARTING_FIELDS.includes(field))) return []
    const isSettings = client.settingsFiles?.length || SETTINGS_NAME.test(word) || GENESIS_NAME.test(word)
    const found = isSettings && mayDefineChain(spec, client.settingsFiles, word) && hashOf(word, file)
    return found ? [[word, found]] : []
  })
  return Object.fromEntries(hashes)
}

/**
 * Returns the files of the earlier start whose settings no file of this start has. A file may move, and one that is
 * still named may be gone, because only a new chain may need it.
 */
export function changedNamedFiles(testnet: Testnet, file: string, earlier: NamedFiles = {}): string[] {
  const present = new Set(Object.values(readNamedFiles(testnet, file)))
  const { spec } = testnet
  const isGone = (word: string): boolean => pathWordsOf(spec).some(each => each.word === word) && !contentOf(word, file)
  const counts = (word: string): boolean =>
    spec.groups.some(({ client }) => client && mayDefineChain(spec, client.settingsFiles, word))
  return Object.entries(earlier).flatMap(([word, old]) =>
    present.has(old) || !counts(word) || isGone(word) ? [] : word,
  )
}

function hashOf(word: string, file: string): string | undefined {
  const content = contentOf(word, file)
  if (!content) return undefined
  if (GENESIS_NAME.test(word) || content.length > MAX_SETTINGS_BYTES) return hash('sha256', content)
  // In this encoding, different bytes stay different also if the file is no text.
  const settings = chainSettingsIn(content.toString('latin1'))
  return settings.length > 0 ? hash('sha256', JSON.stringify(settings)) : undefined
}

function contentOf(word: string, file: string): Buffer | undefined {
  const path = resolve(dirname(file), word)
  try {
    return statSync(path).isFile() ? readFileSync(path) : undefined
  } catch {
    // If the file is missing and needed, the client reports that.
    return undefined
  }
}
