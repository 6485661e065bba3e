// Tells the secrets of a Testnet from what is public about it (ADR 15). Pure.

import { referencedValues, withReferences } from '../api/testnet/references.ts'
import { isSettingsFile, settingsFilesOf } from '../api/testnet/settings-files.ts'
import { testnetsIn } from '../api/testnet/several-testnets.ts'
import type { WrittenTestnet } from '../chaos/explore/candidate.ts'
import { MAX_RUN_NODES } from '../chaos/model/testnet-facts.ts'
import { CHAIN_FILE } from '../clients/presets/exec.ts'
import { mayHaveCredential } from '../foundation/secrets/credentials.ts'
import { type IsSettings, secretsIn } from '../foundation/secrets/secret-fields.ts'
import { secretsOfText } from '../foundation/secrets/secret-values.ts'
import { settingsInLines } from './chain-files.ts'

/** A shorter seed can be guessed anyway. It is kept, so that the files can repeat the run. */
const MIN_SECRET_SEED_CHARS = 16
/** A value of this length may be a key, whatever its field is called. */
const MIN_KEY_CHARS = 32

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
 * and of a fault's repetitions, the ids of nodes, validators and accounts, and the settings in `testnet`.
 */
export function findPublic(data: unknown, testnet?: WrittenTestnet): (text: string) => boolean {
  const all = namesIn([data, testnet]).join('\n').toLowerCase()
  const settings = testnet ? settingsTextsOf(testnet) : []
  return text => all.includes(text.toLowerCase().replace(/^0x/, '')) || isSetting(text, settings)
}

/** Returns the settings that are written in a Testnet, in `chain` and in the settings files, with a line for each. */
function settingsTextsOf(testnet: WrittenTestnet): string[] {
  const isSettings = findSettings(testnet)
  const contents = testnetsIn(withReferences(testnet)).flatMap(({ spec: { chain, groups, services = [] } }) => {
    // A client may be just the name of a preset, which has no such field.
    const programs = [...groups.map(({ client }) => client), ...services] as ({ files?: object } | undefined)[]
    const files = programs.flatMap(program => Object.entries(program?.files ?? {}))
    return [chain, ...files.filter(([path]) => isSettings(path)).map(([, content]) => content)]
  })
  return contents.map(content => (typeof content === 'string' ? content : JSON.stringify(content ?? {}, null, 1)))
}

/**
 * A variable often repeats a setting, as CHAIN_ID does, and a run cannot be repeated without that value. But a key or a
 * password stays secret, even if a settings file has it.
 */
function isSetting(text: string, settings: readonly string[]): boolean {
  const files = text.length < MIN_KEY_CHARS ? settings.filter(file => file.includes(text)) : []
  const places = files.flatMap(file => placesOf(text, file))
  return places.length > 0 && !places.some(mayHaveCredential)
}

/** Returns what stands around each use of a value: the keys above it, the rest of its line, and an option before it. */
function placesOf(value: string, file: string): string[] {
  return settingsInLines(file).flatMap(([keys, line], index, all) => {
    if (!line.includes(value)) return []
    const option = /^(?:- )?["']?(-[\w.-]+)["']?,?$/.exec(all[index - 1]?.[1] ?? '')?.[1] ?? ''
    return [...keys, option, line.replaceAll(value, '')].join(' ')
  })
}

function namesIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return []
  const { name, repeat, count = repeat?.times ?? 1, env: _, files: __, ...rest } = value as NamedPart
  const length = typeof name === 'string' ? Math.min(count, MAX_RUN_NODES) + 1 : 0
  const ids = [rest.id, rest.peerId, rest.validator, rest.address].flat().filter(id => typeof id === 'string')
  return [...Array.from({ length }, (_, index) => `${name}-${index}`), ...ids, ...Object.values(rest).flatMap(namesIn)]
}
type NamedPart = Record<string, unknown> & { count?: number; repeat?: { times?: number } }
