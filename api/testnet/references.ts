// A Testnet can refer to a variable or a file in place of a secret (docs/guides/secrets.md). sdk/references.ts reads
// the values with the file, so all other code sees plain texts. Annotations remember where each value came from, and
// whatever stores a Testnet puts the references back. Pure.

import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import { z } from 'zod'
import { tryParseJson } from '../../foundation/json/json.ts'
import { escapePlaceholders, fill } from '../client/placeholders.ts'
import type { Path } from '../parsing/errors.ts'

const filePath = z.string().min(1).max(1_024)
const hdPath = z
  .string()
  .max(128)
  .regex(/^m(\/\d{1,9}'?)+$/)
  .optional()
  .describe("The value is a mnemonic, and its key at this path is meant, such as `m/44'/60'/0'/0/0`.")

export const referenceSchema = z.union([
  z.strictObject({
    fromEnv: z
      .string()
      .max(256)
      .regex(/^[A-Za-z_][\w.-]*$/)
      .describe('The variable that has the value: in the environment, or else in a `.env` file.'),
    envFile: filePath.optional().describe('A further file of variables, relative to this file. It precedes `.env`.'),
    hdPath,
  }),
  z.strictObject({ fromFile: filePath.describe('The file that has the value, relative to this file.'), hdPath }),
])
export type Reference = z.infer<typeof referenceSchema>

/** Returns whether a value is written as a reference, which need not be a valid one. */
export const looksLikeReference = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && ('fromEnv' in value || 'fromFile' in value)

const below = (prefixes: readonly string[], fields: readonly string[]): string[] =>
  prefixes.flatMap(prefix => fields.map(field => `${prefix}.${field}`))
const CLIENTS = ['groups.*.client', 'variations.*.oneOf.*.client']

// The fields of `spec` that take a reference. `*` is any one key or index, and `**` any number of them.
/** These texts may have placeholders, but the value of a reference is no template and so gets escaped. */
const ESCAPED = [
  ...below(CLIENTS, ['args.*', 'env.*', 'files.**', 'exec.command.*', 'exec.api.headers.*']),
  ...below(CLIENTS, ['exec.processes.*.command.*', 'exec.processes.*.env.*']),
  ...below(['services.*'], ['command.*', 'env.*', 'files.*', 'progress.headers.*', 'compare.*.headers.*']),
  'releases.*.args.*',
]
/** These texts have no placeholders, except for the URL of an API, which needs them for the node's address. */
const UNESCAPED = ['seed', 'groups.*.nodes.*.url', ...below(CLIENTS, ['exec.accounts.*.privateKey', 'exec.api.url'])]

const matching = (patterns: readonly string[]) => {
  const all = patterns.map(pattern => ['spec', ...pattern.split('.')])
  return (path: Path): boolean =>
    all.some(
      parts =>
        (parts.at(-1) === '**' ? path.length >= parts.length : path.length === parts.length) &&
        parts.every((part, index) => part.startsWith('*') || part === path[index]),
    )
}
const isEscaped = matching(ESCAPED)

/** Returns whether a Testnet may have a reference at this path, such as `['spec', 'seed']`. */
export const takesReference = matching([...ESCAPED, ...UNESCAPED])

/** Returns whether the value at this path is the whole content of a file that a client or a service gets. */
export const isWholeFile = matching([...below(CLIENTS, ['files.*']), 'services.*.files.*'])

/** Returns the text that stands for the value of a reference at this path. */
export const textOfValue = (value: string, path: Path): string => (isEscaped(path) ? escapePlaceholders(value) : value)

const ANNOTATION_PREFIX = 'trellis.dev/reference-'
const originSchema = z.object({ mark: z.string(), reference: referenceSchema })

/**
 * Identifies a text by its content and the name of its field, and not by its whole path. Presets, variations and
 * searches move, copy and replace the parts of a Testnet.
 */
const markOf = (text: string, path: Path): string =>
  bytesToHex(sha256(utf8ToBytes(JSON.stringify([path.findLast(part => typeof part === 'string'), text]))))

/** A reference with absolute paths, and the text that has taken its place. */
export interface ResolvedReference {
  readonly path: Path
  readonly reference: Reference
  readonly text: string
}

/** Returns the annotations by which `withReferences` finds these texts again. */
export const annotationsOf = (resolved: readonly ResolvedReference[]): Record<string, string> =>
  Object.fromEntries(
    resolved.map(({ path, reference, text }, index) => [
      `${ANNOTATION_PREFIX}${index}`,
      JSON.stringify({ mark: markOf(text, path), reference }),
    ]),
  )

/** Returns a copy of plain data, in which each part for which `replace` returns a value is that value. */
export function replaceParts(part: unknown, replace: (part: unknown, path: Path) => unknown, path: Path = []): unknown {
  const replaced = replace(part, path)
  if (replaced !== undefined) return replaced
  if (Array.isArray(part)) return part.map((item, index) => replaceParts(item, replace, [...path, index]))
  if (typeof part !== 'object' || part === null) return part
  return Object.fromEntries(
    Object.entries(part).map(([field, inner]) => [field, replaceParts(inner, replace, [...path, field])]),
  )
}

/** A Testnet, with its defaults or as written. */
interface TestnetLike {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> | undefined }
  readonly spec?: unknown
  readonly others?: readonly TestnetLike[] | undefined
}

/** Returns the spec of one Testnet, in which `replace` has replaced each text that came from a reference. */
function replaceResolved({ metadata, spec }: TestnetLike, replace: (resolved: ResolvedReference) => unknown): unknown {
  const origins = Object.entries(metadata.annotations ?? {})
    .filter(([name]) => name.startsWith(ANNOTATION_PREFIX))
    .flatMap(([, text]) => originSchema.safeParse(tryParseJson(text)).data ?? [])
  if (origins.length === 0) return spec
  const references = new Map(origins.map(({ mark, reference }) => [mark, reference]))
  const inText = (text: unknown, path: Path): unknown => {
    if (typeof text !== 'string' || !takesReference(path)) return undefined
    const reference = references.get(markOf(text, path))
    return reference && replace({ path, reference, text })
  }
  return replaceParts(spec, inText, ['spec'])
}

/** Returns the references of a Testnet and of the others of its file. */
export function referencesIn(testnet: TestnetLike): ResolvedReference[] {
  const all: ResolvedReference[] = []
  for (const each of [testnet, ...(testnet.others ?? [])]) replaceResolved(each, resolved => all.push(resolved))
  return all
}

/** Returns the values that the references of a Testnet and of the others of its file have given. */
export const referencedValues = (testnet: TestnetLike): string[] =>
  referencesIn(testnet).map(({ path, text }) => (isEscaped(path) ? fill(text, {}) : text))

/**
 * Returns the Testnet as it may be stored or shown: with its references in place of their values. `writePath` gets
 * their absolute paths. The result is only for writing, because its type still promises texts.
 */
export function withReferences<Document extends TestnetLike>(
  testnet: Document,
  writePath = (path: string): string => path,
): Document {
  const { annotations = {}, ...metadata } = testnet.metadata
  const own = Object.entries(annotations).filter(([name]) => !name.startsWith(ANNOTATION_PREFIX))
  return {
    ...testnet,
    metadata: { ...metadata, ...(own.length > 0 && { annotations: Object.fromEntries(own) }) },
    spec: replaceResolved(testnet, ({ reference }) => withReferencePath(reference, writePath)),
    ...(testnet.others && { others: testnet.others.map(other => withReferences(other, writePath)) }),
  }
}

/** These decide which chain a Testnet is, and the data of its nodes have them anyway, or the keys that follow. */
const isOfChain = matching(['seed', 'groups.*.client.files.**'])

/**
 * Returns one Testnet for a saved file. It is still valid, but has stand-ins for the values that no comparison of
 * chains needs. `withReferences` gives its references again.
 */
export function withoutReferencedValues<Document extends TestnetLike>(testnet: Document): Document {
  const kept: ResolvedReference[] = []
  const spec = replaceResolved(testnet, resolved => {
    const text = isOfChain(resolved.path) ? resolved.text : `(reference ${kept.length})`
    kept.push({ ...resolved, text })
    return text
  })
  if (kept.length === 0) return testnet
  const { metadata } = withReferences(testnet)
  return {
    ...testnet,
    metadata: { ...metadata, annotations: { ...metadata.annotations, ...annotationsOf(kept) } },
    spec,
  }
}

/** Returns the reference with `change` applied to its path, if it has one. */
export function withReferencePath(reference: Reference, change: (path: string) => string): Reference {
  if ('fromFile' in reference) return { ...reference, fromFile: change(reference.fromFile) }
  return reference.envFile === undefined ? reference : { ...reference, envFile: change(reference.envFile) }
}
