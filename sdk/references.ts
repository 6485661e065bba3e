// Reads the variables and files to which a Testnet refers (api/testnet/references.ts). No message shows a value.

import { statSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, resolve } from 'node:path'
import { parseEnv } from 'node:util'
import { formatPath, type Path, type RuleViolation } from '../api/parsing/errors.ts'
import { valueAt } from '../api/parsing/explain.ts'
import {
  annotationsOf,
  isWholeFile,
  looksLikeReference,
  type Reference,
  type ResolvedReference,
  referenceSchema,
  referencesIn,
  replaceParts,
  takesReference,
  textOfValue,
  withReferencePath,
} from '../api/testnet/references.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { keyFromSecret } from '../clients/presets/private-keys.ts'
import { UsageError } from './errors.ts'
import { readInput } from './input-file.ts'
import { shownPath } from './shown-path.ts'

/** Returns the files in which a variable is looked up, in this order: `.env` in `folder`, and those of Compose. */
export function envFilesOf(spec: unknown, folder: string): string[] {
  const pathsAt = (field: string): string[] =>
    [valueAt(spec, ['compose', field])].flat().flatMap(path => (typeof path === 'string' ? resolve(folder, path) : []))
  const [composeFile] = pathsAt('files')
  const listed = pathsAt('envFiles').toReversed()
  const ofCompose = listed.length === 0 && composeFile ? [resolve(dirname(composeFile), '.env')] : listed
  return [...new Set([resolve(folder, '.env'), ...ofCompose])]
}

/** Returns the variables of a file, or none if there is no such file. @throws UsageError if it cannot be read */
export function readEnvFile(path: string): NodeJS.Dict<string> {
  // Python's virtual environments are often folders named `.env`.
  const isAbsent = statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? true
  return isAbsent ? {} : parseEnv(readInput(path))
}

/** Reads references whose paths are relative to one folder. It reads each file once, because that may be a pipe. */
export class ReferenceReader {
  readonly #folder: string
  readonly #envFiles: readonly string[]
  readonly #env: NodeJS.ProcessEnv
  readonly #variables = new Map<string, NodeJS.Dict<string>>()
  readonly #texts = new Map<string, string>()

  constructor(folder: string, envFiles: readonly string[], env: NodeJS.ProcessEnv) {
    this.#folder = folder
    this.#envFiles = envFiles
    this.#env = env
  }

  /**
   * Returns the value, and a reference that finds it from any folder. A file loses the line breaks at its end, unless
   * it is wanted whole.
   * @throws UsageError
   */
  read(written: Reference, isWhole = false): { readonly value: string; readonly reference: Reference } {
    const absolute = withReferencePath(written, path => resolve(this.#folder, path.replace(/^~(?=\/)/, homedir())))
    const { value, reference } =
      'fromFile' in absolute
        ? { value: this.#readFile(absolute.fromFile, isWhole), reference: absolute }
        : this.#readVariable(absolute)
    if (reference.hdPath === undefined) return { value, reference }
    const words = value.trim().split(/\s+/)
    const key = words.length > 1 && keyFromSecret(words.join(' '), reference.hdPath)
    if (key) return { value: `0x${key.toHex()}`, reference }
    throw new UsageError(`${sourceText(reference)} has no mnemonic`, 'give it 12 to 24 words, or remove `hdPath`')
  }

  #readFile(path: string, isWhole: boolean): string {
    try {
      const text = this.#texts.getOrInsertComputed(path, readInput)
      return isWhole ? text : text.replace(/[\r\n]+$/, '')
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      throw new UsageError(
        error.message.replace(path, () => shownPath(path)),
        'put the value into a text file there, or correct the path',
      )
    }
  }

  /** An empty variable counts as missing, because CI systems pass a secret that they lack as an empty text. */
  #readVariable(reference: Extract<Reference, { fromEnv: string }>) {
    const { fromEnv: name, envFile: own } = reference
    const valueIn = (variables: NodeJS.Dict<string>) => (Object.hasOwn(variables, name) ? variables[name] : undefined)
    const inEnvironment = valueIn(this.#env)
    if (inEnvironment) return { value: inEnvironment, reference }
    const files = [...new Set([...(own === undefined ? [] : [own]), ...this.#envFiles])]
    for (const envFile of files) {
      const value = valueIn(this.#variables.getOrInsertComputed(envFile, readEnvFile))
      if (value) return { value, reference: { ...reference, envFile } }
    }
    throw new UsageError(
      `the variable ${name} is not set, or is empty`,
      `export it, or add a line ${name}=... to ${files.map(shownPath).join(' or ')}`,
    )
  }
}

const sourceText = (reference: Reference): string =>
  'fromFile' in reference ? shownPath(reference.fromFile) : `the variable ${reference.fromEnv}`

/** Returns a Testnet document with the values in place of its references, or why some cannot be read. */
export function resolveReferences(
  document: object,
  folder: string,
  env: NodeJS.ProcessEnv,
): { readonly plain: object; readonly violations: readonly RuleViolation[] } {
  const reader = new ReferenceReader(folder, envFilesOf(valueAt(document, ['spec']), folder), env)
  const resolved: ResolvedReference[] = []
  const violations: RuleViolation[] = []
  const resolveAt = (part: unknown, path: Path): string | undefined => {
    if (!looksLikeReference(part) || !takesReference(path)) return undefined
    try {
      const { value, reference } = reader.read(parseReference(part), isWholeFile(path))
      const text = textOfValue(value, path)
      resolved.push({ path, reference, text })
      return text
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      violations.push({ path, message: error.message, fix: error.fix })
      return undefined
    }
  }
  const plain = replaceParts(document, resolveAt) as Partial<Testnet>
  if (resolved.length === 0 || typeof plain.metadata !== 'object') return { plain, violations }
  const annotations = { ...plain.metadata?.annotations, ...annotationsOf(resolved) }
  return { plain: { ...plain, metadata: { ...plain.metadata, annotations } }, violations }
}

/** The error quotes nothing, because the user may have written the secret itself there. @throws UsageError */
export function parseReference(written: unknown): Reference {
  const { data } = referenceSchema.safeParse(written)
  if (data) return data
  throw new UsageError(
    'is not a valid reference',
    "write `{ fromEnv: NAME }` without a `$`, or `{ fromFile: PATH }`; for a mnemonic add `hdPath: m/44'/60'/0'/0/0`",
  )
}

/** A cluster would show the values to everybody who may read its Testnets. @throws UsageError */
export function assertNoReferences(testnet: Testnet): void {
  const [first] = referencesIn(testnet)
  if (!first) return
  throw new UsageError(
    `${formatPath(first.path)} refers to ${sourceText(first.reference)}, and a Testnet in a cluster cannot keep that value secret`,
    'give pods their secrets through `pod.envFrom` or `pod.volumes`, or write the value into the file if all who may read Testnets there may see it',
  )
}
