// Decides where the file of `init` finds each secret: where it already lies, or else in a private file beside it. So
// the Testnet can be printed and committed.
import { statSync } from 'node:fs'
import { basename, relative, resolve } from 'node:path'
import { parseEnv } from 'node:util'
import { type Reference, withReferencePath } from '../../api/testnet/references.ts'
import { UsageError } from '../errors.ts'
import { envFilesOf, parseReference, ReferenceReader, readEnvFile } from '../references.ts'
import type { ProjectFile } from './project-files.ts'

/** The file for secrets that lie nowhere by themselves. Many projects already have git ignore such names. */
export const SECRETS_FILE = '.env.trellis'
const ENV_FILE_NAME = /^\.env|\.env$/

/** Two spellings of a key, with and without `0x`, are the same secret. */
const isSame = (a: string | undefined, b: string): boolean => a?.replace(/^0x/, '') === b.replace(/^0x/, '')

export class SecretPlaces {
  readonly #folder: string
  readonly #env: NodeJS.ProcessEnv
  readonly #envFiles: readonly string[]
  /** An answer is read only once, because it may name a pipe. */
  readonly #answers = new Map<string, string>()
  /** The references that the user has given, by their value. */
  readonly #given = new Map<string, Reference | undefined>()
  /** The variables of `SECRETS_FILE`, by their value. */
  readonly #stored = new Map<string, string>()

  /** `folder` is where the Testnet's file will be, and `compose` has the paths of its Compose project, if any. */
  constructor(folder: string, env: NodeJS.ProcessEnv, compose?: object) {
    this.#folder = resolve(folder)
    this.#env = env
    this.#envFiles = envFilesOf({ compose }, this.#folder)
  }

  /** The content of `SECRETS_FILE`, or undefined if no secret needs it. */
  get secretsText(): string | undefined {
    // Only a URL can have a quote, and it means the same when it is escaped.
    const lines = [...this.#stored].map(([value, name]) => `${name}='${value.replaceAll("'", '%27')}'\n`)
    return lines.length > 0 ? `# Secrets for testnet.yaml. Do not commit this file.\n${lines.join('')}` : undefined
  }

  /**
   * Returns the secret that the user means by an answer, which is the secret itself, `fromEnv:NAME` or `fromFile:PATH`.
   * @throws UsageError
   */
  readAnswer(answer: string): string {
    return this.#answers.getOrInsertComputed(answer, () => this.#read(answer))
  }

  #read(answer: string): string {
    const [, field, target] = /^\{?\s*(fromEnv|fromFile)\s*[:=]\s*(.*?)\s*\}?$/.exec(answer.trim()) ?? []
    const envFiles = [...this.#envFiles, resolve('.env')]
    const { value, reference } = field
      ? new ReferenceReader('.', envFiles, this.#env).read(parseReference({ [field]: target }))
      : { value: answer, reference: undefined }
    const secret = value.trim().replace(/\s+/g, ' ')
    this.#given.set(secret, reference)
    return secret
  }

  /**
   * Returns the reference to a secret, with relative paths. `files` are those of the project that may have it. If it has
   * to be stored, its variable begins with `name`.
   */
  referenceTo(secret: string, name: string, files?: Iterable<ProjectFile>): Reference {
    const found = this.#candidates(secret, files).find(reference => this.#gives(reference, secret))
    if (!found) return { fromEnv: this.#store(secret, name), envFile: SECRETS_FILE }
    const usual = 'fromEnv' in found && { fromEnv: found.fromEnv }
    // The file must also work in a shell that has not exported the variable.
    return usual && this.#gives(usual, secret, {})
      ? usual
      : withReferencePath(found, path => relative(this.#folder, path))
  }

  /** Yields the places that seem to have the secret by itself, the most lasting first. */
  *#candidates(secret: string, files: Iterable<ProjectFile> | undefined): Generator<Reference> {
    function* variablesIn(variables: NodeJS.Dict<string>, envFile?: string): Generator<Reference> {
      for (const [fromEnv, value] of Object.entries(variables))
        if (isSame(value, secret)) yield { fromEnv, ...(envFile && { envFile }) }
    }
    const given = this.#given.get(secret)
    if (given) yield given
    for (const path of this.#envFiles) yield* variablesIn(unlessRefused(() => readEnvFile(path)) ?? {}, path)
    for (const { absolute, text } of files ?? []) {
      if (isSame(text.trim(), secret)) yield { fromFile: absolute }
      else if (ENV_FILE_NAME.test(basename(absolute))) yield* variablesIn(parseEnv(text), absolute)
    }
    // A project that takes its key from the environment needs that variable anyway. The variable of a secret that the
    // user has typed may be gone with the shell.
    if (files && !this.#given.has(secret)) yield* variablesIn(this.#env)
  }

  /** Returns whether a run would get the secret by this reference. A pipe gives it only once. */
  #gives(reference: Reference, secret: string, env: NodeJS.ProcessEnv = this.#env): boolean {
    if ('fromFile' in reference && !isLastingFile(reference.fromFile)) return false
    const reader = new ReferenceReader(this.#folder, this.#envFiles, env)
    return isSame(unlessRefused(() => reader.read(parseReference(reference)))?.value, secret)
  }

  #store(secret: string, name: string): string {
    return this.#stored.getOrInsertComputed(secret, () => {
      const stem = name.toUpperCase().replace(/\W/g, '_')
      // The environment would hide a variable of the file.
      const isTaken = (each: string): boolean => each in this.#env || [...this.#stored.values()].includes(each)
      let variable = stem
      for (let number = 2; isTaken(variable); number++) variable = `${stem}_${number}`
      return variable
    })
  }
}

const isLastingFile = (path: string): boolean =>
  !/^\/(dev\/(fd|std)|proc\/)/.test(path) && statSync(path, { throwIfNoEntry: false })?.isFile() === true

function unlessRefused<Value>(read: () => Value): Value | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof UsageError) return undefined
    throw error
  }
}
