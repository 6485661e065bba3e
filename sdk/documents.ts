// Reads Testnets and ChaosExperiments from their files, for the commands and the library.

import { existsSync, globSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { checkAmong } from '../api/check/several-testnets.ts'
import { soakSchema } from '../api/experiment/soak.ts'
import { InputError, type RuleViolation } from '../api/parsing/errors.ts'
import type { ParsedDocument } from '../api/parsing/parse.ts'
import { joinTestnets } from '../api/testnet/several-testnets.ts'
import { type Testnet, testnetSchema } from '../api/testnet/testnet.ts'
import { parseResources, type Resource } from '../chaos/experiment/resources.ts'
import type { ChaosExperiment } from '../chaos/experiment/schema.ts'
import { packageFolder } from '../foundation/package-folder.ts'
import { checkVariableNames } from '../testnet/network/check-variables.ts'
import { UsageError } from './errors.ts'
import { readInput } from './input-file.ts'
import { testnetKindIn } from './presets.ts'

const MAX_FOLDER_FILES = 200

/** Holds a Testnet twice: with its defaults, and as written. Only the written fields are applied to a cluster. */
export interface TestnetFile {
  readonly testnet: Testnet
  readonly written: Pick<Testnet, 'metadata'> & {
    readonly spec: unknown
    readonly others?: readonly TestnetFile['written'][]
  }
}

/** Reads the file's Testnet, and renames it if a name is given. @throws InputError, UsageError */
export const readTestnet = (file: string, name: string | undefined): Testnet => readTestnetFile(file, name).testnet

/**
 * Reads the Testnet if `on` is a path, and otherwise returns it as a name. A testnet's name never has a dot or a slash.
 */
export const readTestnetOrName = (on: string): Testnet | string =>
  on === '-' || /[./]/.test(on) ? readTestnet(on, undefined) : on

/** Reads the Testnets of a file, and checks the rules between them. @throws InputError, UsageError */
export function readTestnetFile(
  file: string,
  name: string | undefined,
  documents: readonly ParsedDocument<Resource>[] = readDocuments(file),
): TestnetFile {
  const all = allOfKind<Testnet>(documents, file, 'Testnet', 'trellis chaos run')
  const values = all.map(({ value }) => value)
  const problems = all.flatMap(({ value, problem }) => checkAmong(value, values).map(problem))
  if (problems.length > 0) throw new InputError(problems)
  const misspelt = all.flatMap(({ value, problem }) => checkVariableNames(value, values).map(problem))
  if (misspelt.length > 0) throw new InputError(misspelt)
  const testnet = joinTestnets(values)
  const [firstDocument, ...otherDocuments] = all
  const first = firstDocument.plain as TestnetFile['written']
  const others = otherDocuments.map(({ plain }) => plain as TestnetFile['written'])
  const metadata = { ...first.metadata, ...(name && { name }) }
  return {
    testnet: renameTestnet(testnet, name),
    written: { metadata, spec: first.spec, ...(testnet.others && { others }) },
  }
}

/** Returns the testnet under this name, if one is given. @throws UsageError when it is not valid */
export function renameTestnet(testnet: Testnet, name: string | undefined): Testnet {
  if (name === undefined) return testnet
  assertAlone(testnet, 'another name')
  if (!testnetSchema.shape.metadata.shape.name.safeParse(name).success) {
    throw new UsageError(
      `--name ${JSON.stringify(name)} is not a valid testnet name`,
      'use at most 30 lowercase letters, digits and dashes',
    )
  }
  return { ...testnet, metadata: { ...testnet.metadata, name } }
}

/**
 * Refuses a file with several Testnets. `what` names the feature that works only for one, and begins the message.
 * @throws UsageError
 */
export function assertAlone({ metadata, others }: Testnet, what: string): void {
  if (!others) return
  const names = [metadata.name, ...others.map(other => other.metadata.name)].join(', ')
  throw new UsageError(
    `${what} works only for a file with one Testnet, and this one has ${names}`,
    'see docs/guides/several-chains.md for what works with several',
  )
}

/**
 * Throws UsageError when a document has a namespace, because testnets on this machine have none. Helm and kubectl write
 * `default` if nobody has chosen one.
 */
export function assertNoNamespace(...documents: readonly Resource[]): void {
  for (const { kind, metadata } of documents)
    if ((metadata.namespace ?? 'default') !== 'default')
      throw new UsageError(
        `${kind} ${metadata.name} has \`metadata.namespace: ${metadata.namespace}\`, and testnets on this machine have no namespace`,
        'remove that line, or choose a cluster with --context',
      )
}

/**
 * Reads the file's ChaosExperiment. The document's `problem` gives later errors their place in the file.
 * @throws InputError, UsageError
 */
export function readExperiment(
  file: string,
  documents: readonly ParsedDocument<Resource>[] = readDocuments(file),
): ParsedDocument<ChaosExperiment> {
  const [only, second] = allOfKind<ChaosExperiment>(documents, file, 'ChaosExperiment', 'trellis up')
  const message = 'is the second ChaosExperiment of this file'
  if (second) refuse(second, [{ path: ['kind'], message, fix: 'put each into a separate file' }])
  return only
}

/** Holds a ChaosExperiment twice: with its defaults, and as written. */
export interface ExperimentFile {
  readonly parsed: ParsedDocument<ChaosExperiment>
  readonly written: Pick<ChaosExperiment, 'metadata'> & { readonly spec: unknown }
}

/** Reads the file's ChaosExperiment, both with its defaults and as written. @throws InputError, UsageError */
export function readExperimentFile(
  file: string,
  documents: readonly ParsedDocument<Resource>[] = readDocuments(file),
): ExperimentFile {
  const parsed = readExperiment(file, documents)
  const { metadata, spec } = parsed.plain as ExperimentFile['written']
  return { parsed, written: { metadata, spec } }
}

/**
 * Returns the soak test with this length, as if its file had set it.
 * @throws UsageError if the experiment is no soak test, or the length is invalid
 */
export function withSoakLength({ parsed, written }: ExperimentFile, length: string): ExperimentFile {
  const { value } = parsed
  if (!value.spec.soak)
    throw new UsageError(
      `--for is only for a soak test, and ${value.metadata.name} is none`,
      'run `soak`, or leave it out',
    )
  const { data: soak, error } = soakSchema.safeParse({ for: length })
  if (!soak) throw new UsageError(`--for ${length}: ${error.issues[0]?.message}`, 'write a time such as `30m` or `8h`')
  return {
    parsed: { ...parsed, value: { ...value, spec: { ...value.spec, soak } } },
    written: { ...written, spec: { ...(written.spec as object), soak } },
  }
}

/** Returns the YAML files in a folder, sorted by name; undefined when the path is no folder. @throws UsageError */
export function filesInFolder(path: string): string[] | undefined {
  if (!existsSync(path) || !statSync(path).isDirectory()) return undefined
  const files = globSync('*.{yaml,yml}', { cwd: path }).sort()
  if (files.length > MAX_FOLDER_FILES)
    throw new UsageError(`${path} has ${files.length} YAML files`, `a folder may have at most ${MAX_FOLDER_FILES}`)
  return files.map(file => join(path, file))
}

const libraryFolder = (): string => join(packageFolder(), 'examples/chaos')

/** Returns the files of the library of experiments, sorted by name. */
export const libraryFiles = (): string[] => filesInFolder(libraryFolder()) ?? []

/**
 * Resolves the argument that names experiments. A path stays as it is, a name such as `halves` gives that file of the
 * library, and `all` gives the library's folder.
 * @throws UsageError if a name is neither a file nor in the library
 */
export function experimentPath(argument: string): string {
  if (!/^[a-z][a-z0-9-]*$/.test(argument) || existsSync(argument)) return argument
  if (argument === 'all') return libraryFolder()
  // The soak test takes hours, so it is not in the folder that `all` runs.
  if (argument === 'soak') return join(packageFolder(), 'examples/soak.yaml')
  const names = libraryFiles().map(file => basename(file, '.yaml'))
  if (names.includes(argument)) return join(libraryFolder(), `${argument}.yaml`)
  throw new UsageError(
    `${argument} does not exist`,
    `name a file, or an experiment of the library: ${[...names, 'soak'].join(', ')}`,
    'not-found',
  )
}

/** Throws InputError with the places of the violations, if there are any. */
export function refuse(document: ParsedDocument<Resource>, violations: readonly RuleViolation[]): void {
  if (violations.length > 0) throw new InputError(violations.map(violation => document.problem(violation)))
}

/** Reads all documents in the file. @throws InputError, UsageError */
export const readDocuments = (file: string): ParsedDocument<Resource>[] =>
  parseResources(readInput(file), file, testnetKindIn(file))

/** Returns the documents of one kind. @throws UsageError, which suggests `otherCommand`, if there is none */
function allOfKind<T extends Resource>(
  all: readonly ParsedDocument<Resource>[],
  file: string,
  kind: T['kind'],
  otherCommand: string,
): [ParsedDocument<T>, ...ParsedDocument<T>[]] {
  const [first, ...others] = all.filter((document): document is ParsedDocument<T> => document.kind === kind)
  if (!first) {
    throw new UsageError(
      `${file} contains no ${kind}, only ${all.map(document => document.kind).join(', ')}`,
      `name a file with a ${kind}, or use \`${otherCommand}\` for this one`,
    )
  }
  return [first, ...others]
}
