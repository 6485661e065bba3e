// Reads the one document that a command works on from its file.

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
import { UsageError } from './errors.ts'
import { readInput } from './input-file.ts'
import { testnetKindIn } from './presets.ts'

const MAX_FOLDER_FILES = 200

/** A Testnet, and the same as written, without defaults: only written fields are applied to a cluster. */
export interface TestnetFile {
  readonly testnet: Testnet
  readonly written: Pick<Testnet, 'metadata'> & {
    readonly spec: unknown
    readonly others?: readonly TestnetFile['written'][]
  }
}

/** The file's Testnet, under another name when one is given. Throws InputError or UsageError. */
export const readTestnet = (file: string, name: string | undefined): Testnet => readTestnetFile(file, name).testnet

/** Reads the Testnet of a file, or returns a name as it is. No name of a testnet has a dot or a slash. */
export const readTestnetOrName = (on: string): Testnet | string =>
  on === '-' || /[./]/.test(on) ? readTestnet(on, undefined) : on

/** Throws InputError or UsageError. */
export function readTestnetFile(
  file: string,
  name: string | undefined,
  documents: readonly ParsedDocument<Resource>[] = readDocuments(file),
): TestnetFile {
  const all = allOfKind<Testnet>(documents, file, 'Testnet', 'trellis chaos run')
  const values = all.map(({ value }) => value)
  const problems = all.flatMap(({ value, problem }) => checkAmong(value, values).map(problem))
  if (problems.length > 0) throw new InputError(problems)
  const testnet = joinTestnets(values)
  const [first, ...others] = all.map(({ plain }) => plain as TestnetFile['written'])
  const metadata = { ...first!.metadata, ...(name && { name }) }
  return {
    testnet: renamed(testnet, name),
    written: { metadata, spec: first!.spec, ...(testnet.others && { others }) },
  }
}

/** Returns the testnet under this name, if one is given. @throws UsageError when it is not valid */
export function renamed(testnet: Testnet, name: string | undefined): Testnet {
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

/** @throws UsageError when the testnet's file has others. `what` does not work for several, and begins the sentence. */
export function assertAlone({ metadata, others }: Testnet, what: string): void {
  if (!others) return
  const names = [metadata.name, ...others.map(other => other.metadata.name)].join(', ')
  throw new UsageError(
    `${what} works only for a file with one Testnet, and this one has ${names}`,
    'see docs/guides/several-chains.md for what works with several',
  )
}

/** Throws UsageError when a document has a namespace, because testnets on this machine have none. */
export function assertNoNamespace(...documents: readonly Resource[]): void {
  for (const { kind, metadata } of documents)
    if (metadata.namespace !== undefined)
      throw new UsageError(
        `${kind} ${metadata.name} has \`metadata.namespace: ${metadata.namespace}\`, and testnets on this machine have no namespace`,
        'remove that line, or choose a cluster with --context',
      )
}

/** The file's ChaosExperiment; its `problem` adds the place in the file to later findings. Throws InputError or UsageError. */
export function readExperiment(
  file: string,
  documents: readonly ParsedDocument<Resource>[] = readDocuments(file),
): ParsedDocument<ChaosExperiment> {
  const [only, second] = allOfKind<ChaosExperiment>(documents, file, 'ChaosExperiment', 'trellis up')
  const message = 'is the second ChaosExperiment of this file'
  if (second) refuse(second, [{ path: ['kind'], message, fix: 'put each into a separate file' }])
  return only!
}

/** A ChaosExperiment, and the same as written, without defaults. */
export interface ExperimentFile {
  readonly parsed: ParsedDocument<ChaosExperiment>
  readonly written: Pick<ChaosExperiment, 'metadata'> & { readonly spec: unknown }
}

/** Throws InputError or UsageError. */
export function readExperimentFile(
  file: string,
  documents: readonly ParsedDocument<Resource>[] = readDocuments(file),
): ExperimentFile {
  const parsed = readExperiment(file, documents)
  const { metadata, spec } = parsed.plain as ExperimentFile['written']
  return { parsed, written: { metadata, spec } }
}

/** Returns the soak with this length, as if its file had it. @throws UsageError for another experiment, or a wrong length */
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
 * Returns the path that a user means: a path as it is, the file of an experiment of the library such as `halves`, or for `all` the
 * library's folder. @throws UsageError for a name that is neither a file nor in the library
 */
export function experimentPath(given: string): string {
  if (!/^[a-z][a-z0-9-]*$/.test(given) || existsSync(given)) return given
  if (given === 'all') return libraryFolder()
  // It takes hours, so it is not among `all`.
  if (given === 'soak') return join(packageFolder(), 'examples/soak.yaml')
  const names = libraryFiles().map(file => basename(file, '.yaml'))
  if (names.includes(given)) return join(libraryFolder(), `${given}.yaml`)
  throw new UsageError(
    `${given} does not exist`,
    `name a file, or an experiment of the library: ${[...names, 'soak'].join(', ')}`,
    'not-found',
  )
}

/** Throws InputError with the places of the violations, if there are any. */
export function refuse(document: ParsedDocument<Resource>, violations: readonly RuleViolation[]): void {
  if (violations.length > 0) throw new InputError(violations.map(violation => document.problem(violation)))
}

/** Everything in the file. Throws InputError or UsageError. */
export const readDocuments = (file: string): ParsedDocument<Resource>[] =>
  parseResources(readInput(file), file, testnetKindIn(file))

function allOfKind<T extends Resource>(
  all: readonly ParsedDocument<Resource>[],
  file: string,
  kind: T['kind'],
  otherCommand: string,
): ParsedDocument<T>[] {
  const found = all.filter((document): document is ParsedDocument<T> => document.kind === kind)
  if (found.length === 0) {
    throw new UsageError(
      `${file} contains no ${kind}, only ${all.map(document => document.kind).join(', ')}`,
      `name a file with a ${kind}, or use \`${otherCommand}\` for this one`,
    )
  }
  return found
}
