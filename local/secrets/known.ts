// Collects the secrets of a testnet on this machine from their origins (ADR 15). The testnet's folder *notes* those
// that come from files and containers, because a file may change or vanish while a log still repeats it.

import { statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { PREPARED_FILE } from '../../api/control/wipe.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { ARCHIVE_FILE, readSetupArchive, type SetupArchive } from '../../clients/setup/archive.ts'
import { identitiesIn } from '../../clients/setup/identities.ts'
import { Redactor, redactError } from '../../foundation/secrets/redaction.ts'
import { secretsIn } from '../../foundation/secrets/secret-fields.ts'
import { secretsOfVariables } from '../../foundation/secrets/secret-values.ts'
import { usesEngine } from '../../testnet/containers/images.ts'
import { findPublic, findSettings, secretSeedOf, secretsOfTestnet } from '../../testnet/secrets.ts'
import type { TestnetRecord } from '../state/record.ts'
import { nodeDataFolder, projectSecretsFile, readJson, writeFileWhole } from '../state/state-folder.ts'
import { isWorthReading, MAX_SECRET_FILE_BYTES, pathsIn, readFiles, secretsOfFiles } from './files.ts'

/** This bounds the memory and the time that redaction takes. */
const MAX_NOTED_SECRETS = 50_000

const readNoted = (folder: string): string[] =>
  (readJson(projectSecretsFile(folder)) as { secrets?: string[] } | undefined)?.secrets ?? []

/** Adds to the secrets that the testnet's folder notes. @throws the system's error */
export function noteSecrets(folder: string, more: readonly string[]): void {
  if (more.length === 0) return
  const secrets = [...new Set([...more, ...readNoted(folder)])].slice(0, MAX_NOTED_SECRETS)
  writeFileWhole(projectSecretsFile(folder), JSON.stringify({ secrets }))
}

/** Returns the secrets in the files that the commands and variables of a Testnet name. `file` is the Testnet's own. */
export function secretsOfNamedFiles(testnet: Testnet, file: string): string[] {
  const paths = testnetsIn(testnet).flatMap(({ spec }) => {
    const { groups, services, releases, variations, bridges, scripts = [] } = spec
    const commands = [groups.map(({ client, commands }) => [client, commands]), services, releases, variations, bridges]
    // In a container, the files of this machine are those of `scripts`.
    return pathsIn([scripts.map(({ path }) => path), usesEngine(spec) ? [] : commands], dirname(file))
  })
  return secretsOfFiles(readFiles(paths), findSettings(testnet))
}

/** Returns the secrets in the files that the setup has made. */
function secretsOfSetup(archive: SetupArchive, testnet: Testnet): string[] {
  const files = archive.flatMap(({ path, content = '' }) =>
    content.length <= MAX_SECRET_FILE_BYTES && isWorthReading(path)
      ? { path, content: Buffer.from(content, 'base64') }
      : [],
  )
  return [...secretsOfFiles(files, findSettings(testnet)), ...secretsIn(identitiesIn(archive))]
}

const writtenAt = (path: string): number => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0

/** Returns the folders of the nodes and services for which the Testnet has commands in `prepare`. */
function preparedFolders(folder: string, { testnet, nodes }: TestnetRecord): string[] {
  const { groups, services = [] } = (testnet as Testnet).spec
  const names = [...groups.filter(({ client }) => client?.exec?.prepare), ...services.filter(({ prepare }) => prepare)]
  return nodes.flatMap(({ name, group }) => (names.some(it => it.name === group) ? nodeDataFolder(folder, name) : []))
}

/** Returns the secrets in the files that `prepare` has left. Whatever is newer is the data of the running client. */
const secretsOfPrepared = (dataDir: string, testnet: Testnet): string[] =>
  secretsOfFiles(readFiles([dataDir], writtenAt(join(dataDir, PREPARED_FILE))), findSettings(testnet))

const setupFolder = (folder: string, { nodes }: TestnetRecord): string => nodeDataFolder(folder, nodes[0]?.name ?? '')

/** Returns the files of the setup from the first node whose copy no fault has damaged. */
function readSetup(folder: string, { nodes }: TestnetRecord): SetupArchive {
  for (const { name } of nodes) {
    try {
      const archive = readSetupArchive(nodeDataFolder(folder, name)) ?? []
      identitiesIn(archive)
      return archive
    } catch {
      // The next node has the same files.
    }
  }
  return []
}

const secretsOfAllPrepared = (folder: string, record: TestnetRecord): string[] =>
  preparedFolders(folder, record).flatMap(prepared => secretsOfPrepared(prepared, record.testnet as Testnet))

/** Notes what `prepare` has made, because a wipe replaces it while the log stays. @throws the system's error */
export const notePreparedSecrets = (folder: string, record: TestnetRecord): void =>
  noteSecrets(folder, secretsOfAllPrepared(folder, record))

/** Returns the secrets that a testnet's programs may print, with those of this process's environment and `more`. */
export function knownSecrets(folder: string, record: TestnetRecord, more: readonly string[] = []): string[] {
  const testnet = record.testnet as Testnet
  const archive = readSetup(folder, record)
  const isPublic = findPublic([record.nodes, identitiesIn(archive)], testnet)
  return [
    ...more,
    ...readNoted(folder),
    ...secretsOfTestnet(testnet),
    secretSeedOf(testnet),
    ...secretsOfSetup(archive, testnet),
    ...secretsOfAllPrepared(folder, record),
    ...secretsOfVariables(process.env),
  ].filter(secret => !isPublic(secret))
}

/** Whether the testnet has clients, attached or not, or services. Built-in nodes alone get no secret of the user. */
export const runsPrograms = ({ testnet, nodes }: TestnetRecord): boolean =>
  (testnet as Partial<Testnet> | undefined)?.spec !== undefined &&
  nodes.some(({ address, origin }) => address.client ?? origin)

/** Removes the testnet's secrets from an error that may quote one of its programs. */
export function withoutKnownSecrets(folder: string, record: TestnetRecord, error: unknown): unknown {
  const redactor = new Redactor(knownSecrets(folder, record))
  return redactError(error, text => redactor.text(text))
}

/** Returns a text that changes whenever `knownSecrets` may return more. */
export const secretsStamp = (folder: string, record: TestnetRecord): string =>
  [
    projectSecretsFile(folder),
    join(setupFolder(folder, record), ARCHIVE_FILE),
    ...preparedFolders(folder, record).map(prepared => join(prepared, PREPARED_FILE)),
  ]
    .map(writtenAt)
    .concat(record.createdAt)
    .join()
