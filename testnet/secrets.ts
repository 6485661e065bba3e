// Tells the secrets of a Testnet from what is public about it (ADR 15). Pure.

import { referencedValues } from '../api/testnet/references.ts'
import { isSettingsFile, settingsFilesOf } from '../api/testnet/settings-files.ts'
import { testnetsIn } from '../api/testnet/several-testnets.ts'
import type { WrittenTestnet } from '../chaos/explore/candidate.ts'
import { MAX_RUN_NODES } from '../chaos/model/testnet-facts.ts'
import { CHAIN_FILE } from '../clients/presets/exec.ts'
import { type IsSettings, secretsIn } from '../foundation/secrets/secret-fields.ts'
import { secretsOfText } from '../foundation/secrets/secret-values.ts'

/** A shorter seed can be guessed anyway. It is kept, so that the files can repeat the run. */
const MIN_SECRET_SEED_CHARS = 16

/** Returns the test for the settings files of a Testnet and of the others of its file. */
export function findSettings(testnet: WrittenTestnet | undefined): IsSettings {
  const named = [CHAIN_FILE, ...(testnet ? testnetsIn(testnet).flatMap(({ spec }) => settingsFilesOf(spec)) : [])]
  return path => isSettingsFile(named, path)
}

/** Returns the seed if it is a secret. Returns an empty text if it is short, or if the testnet's name gives it away. */
export function secretSeedOf({ metadata, spec }: WrittenTestnet): string {
  const seed = String(spec.seed ?? '')
  return seed.length < MIN_SECRET_SEED_CHARS || metadata.name.startsWith(seed) ? '' : seed
}

/** Returns the secrets that are written in a Testnet, or that its references have given. */
export const secretsOfTestnet = (testnet: WrittenTestnet): string[] => [
  ...secretsIn(testnet, findSettings(testnet)),
  ...referencedValues(testnet).flatMap(secretsOfText),
]

/**
 * Returns the test for texts that every report shows anyway: the names in the data, with those of the nodes of a group
 * and of a fault's repetitions, and the ids of nodes, validators and accounts.
 */
export function findPublic(data: unknown): (text: string) => boolean {
  const all = namesIn(data).join('\n').toLowerCase()
  return text => all.includes(text.toLowerCase().replace(/^0x/, ''))
}

function namesIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return []
  const { name, repeat, count = repeat?.times ?? 1, env: _, files: __, ...rest } = value as NamedPart
  const length = typeof name === 'string' ? Math.min(count, MAX_RUN_NODES) + 1 : 0
  const ids = [rest.id, rest.peerId, rest.validator, rest.address].flat().filter(id => typeof id === 'string')
  return [...Array.from({ length }, (_, index) => `${name}-${index}`), ...ids, ...Object.values(rest).flatMap(namesIn)]
}
type NamedPart = Record<string, unknown> & { count?: number; repeat?: { times?: number } }
