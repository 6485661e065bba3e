// Turns the issues that a schema found into sentences: what is wrong, and how to fix it.
import { closest, distance } from 'fastest-levenshtein'
import type { z } from 'zod'
import { replaceInArgument, replaceInNodeUrl } from '../../foundation/secrets/credentials.ts'
import { REDACTED } from '../../foundation/secrets/redaction.ts'
import { isFieldForSecrets } from '../../foundation/secrets/secret-fields.ts'
import { formatPath, type Path, type RuleViolation } from './errors.ts'
import { describedAt, fieldsAt, schemaAt } from './schema-walk.ts'
import { unitFix } from './unit-fixes.ts'

/** Returns the fix for a field or value that users may expect at `path` although it does not belong there. */
export type FieldHint = (path: Path, value: unknown) => string | undefined

/** Longer names are not compared, because the cost of an edit distance grows with the product of the two lengths. */
const MAX_COMPARED_CHARS = 64
/** A message quotes only the start of a text, so only this much of it is searched for secrets. */
const MAX_SEARCHED_CHARS = 1_024
/** Lists of valid names longer than this are cut. */
const MAX_LISTED_NAMES = 16

type Issue = z.core.$ZodIssue

/** Returns the violations behind one issue of zod. There are several if an object has several unknown fields. */
export function explain(issue: Issue, schema: z.ZodType, document: unknown, hint: FieldHint): RuleViolation[] {
  const path = issue.path.map(part => (typeof part === 'symbol' ? String(part) : part))
  if (issue.code === 'unrecognized_keys')
    return issue.keys.map(key => unknownField([...path, key], schema, document, hint))
  if (issue.code === 'invalid_union' && fieldsAt(schema, path).length > 0) {
    // The value is meant as the short form or as fields, and its type tells which.
    const meant = issue.errors[nameOf(valueAt(document, path)) === 'fields' ? issue.errors.length - 1 : 0] ?? []
    return meant.flatMap(inner => explain({ ...inner, path: [...path, ...inner.path] }, schema, document, hint))
  }
  const value = valueAt(document, path)
  const { title, examples, unit } = describedAt(schema, path)
  const accepts = (text: string): boolean => schemaAt(schema, path)?.safeParse(text).success === true
  // The examples of a unit are the same for all its fields, whatever their ranges.
  const fitting = unit ? examples.filter(accepts) : examples
  const write =
    (unit && unitFix(unit, value, accepts)) ?? (fitting.length > 0 ? `write for example ${list(fitting)}` : '')
  const violation = (message: string, fix: string): RuleViolation[] => [{ path, message, fix }]
  if (value === undefined) return violation('is missing', write || addition(path, schema))
  switch (issue.code) {
    case 'invalid_type': {
      const quoted = isQuotable(value, schemaAt(schema, path))
      // A custom resource has no fractions, so a field that takes a decimal takes it as a string.
      if (quoted && issue.expected === 'int' && title === undefined)
        return violation(`expected a whole number or a decimal in quotes, got ${quote(value)}`, 'put it in quotes')
      // The text in the file may differ from the value, as `0x10` and `1.10` do.
      const fix = quoted && issue.expected === 'string' ? 'put it in quotes' : write
      const expected = typeName(issue.expected)
      const fields = issue.expected === 'object' ? fieldsAt(schema, path) : []
      const plain = fields.length > 0 ? `its fields are ${list(fields)}` : `write ${expected}`
      const isEmpty =
        value === null && typeof path.at(-1) === 'string' && schemaAt(schema, path)?.safeParse({}).success === true
      const hinted = nameOf(value) === 'fields' ? hint(path, value) : undefined
      const empty = isEmpty ? `write \`${path.at(-1)}: {}\`` : ''
      return violation(
        `expected ${title ?? expected}, got ${safeNameOf(value, path)}`,
        hinted ?? (fix || empty || plain),
      )
    }
    case 'invalid_value': {
      const values = issue.values.map(String)
      const fix =
        hint(path, value) ??
        didYouMean(String(value), values) ??
        (values.length === 1 ? `write ${list(values)}` : 'choose one of them')
      return violation(`${quote(value)} is not one of ${list(values)}`, fix)
    }
    case 'too_small': {
      const message = `${measure(value, issue.origin)} is below the minimum, ${issue.minimum}`
      return violation(message, sizeFix(issue.origin, 'at least', issue.minimum))
    }
    case 'too_big': {
      const message = `${measure(value, issue.origin)} is above the maximum, ${issue.maximum}`
      return violation(message, sizeFix(issue.origin, 'at most', issue.maximum))
    }
    case 'invalid_format':
    case 'invalid_union':
      return violation(`${issue.message}, got ${safeNameOf(value, path)}`, write || 'write it in that form')
    case 'invalid_key':
      return violation(
        `${quote(path.at(-1))}: ${issue.issues[0]?.message ?? issue.message}`,
        write || 'correct its name',
      )
    case 'custom':
      return violation(
        nameOf(value) === 'fields' ? issue.message : `${safeNameOf(value, path)} ${issue.message}`,
        write,
      )
    default:
      return violation(issue.message, write)
  }
}

/** Returns the fix for a missing field: to add it, with the fields that it can have. */
function addition(path: Path, schema: z.ZodType): string {
  const fields = fieldsAt(schema, path)
  return fields.length > 0 ? `add \`${path.at(-1)}:\` with ${list(fields)}` : `add \`${path.at(-1)}: ...\``
}

/** Returns whether the value is a number or a boolean that would be valid as text in quotes. */
const isQuotable = (value: unknown, schema: z.ZodType | undefined): boolean =>
  (typeof value === 'number' || typeof value === 'boolean') && schema?.safeParse(String(value)).success === true

function unknownField(path: Path, schema: z.ZodType, document: unknown, hint: FieldHint): RuleViolation {
  const name = String(path.at(-1))
  const parent = path.slice(0, -1)
  const valid = fieldsAt(schema, parent)
  const where = parent.length === 0 ? 'the document' : `\`${formatPath(parent)}\``
  const hinted = hint(path, valueAt(document, path))
  return {
    path,
    atKey: true,
    message: hinted ? `\`${name}\` does not apply here` : `${where} has no field \`${name}\``,
    fix: hinted ?? didYouMean(name, valid) ?? (valid.length > 0 ? `valid here: ${list(valid)}` : 'remove it'),
  }
}

/** Returns ``did you mean `x`?`` if one of the names is similar enough, and otherwise undefined. */
export function didYouMean(name: string, names: readonly string[]): string | undefined {
  if (name.length > MAX_COMPARED_CHARS || names.length === 0) return undefined
  const near = closest(name, [...names])
  return distance(name.toLowerCase(), near.toLowerCase()) <= Math.max(2, name.length / 3)
    ? `did you mean \`${near}\`?`
    : undefined
}

/** Returns the value at this path of a document, or undefined if it has none. */
export function valueAt(document: unknown, path: Path): unknown {
  return path.reduce<unknown>(
    (value, part) =>
      typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[String(part)] : undefined,
    document,
  )
}

const list = (names: readonly string[]): string =>
  names
    .slice(0, MAX_LISTED_NAMES)
    .map(name => `\`${name}\``)
    .join(', ') + (names.length > MAX_LISTED_NAMES ? ', ...' : '')

const typeNames: Readonly<Record<string, string>> = {
  object: 'an object',
  array: 'a list',
  string: 'a string',
  number: 'a number',
  int: 'an integer',
  boolean: 'true or false',
  record: 'an object',
}
const typeName = (expected: string): string => typeNames[expected] ?? expected

/** Describes a value for a message. An object is called `fields`, and a scalar is quoted. */
function nameOf(value: unknown): string {
  if (value === null) return 'nothing'
  if (Array.isArray(value)) return 'a list'
  if (typeof value === 'object') return 'fields'
  return quote(value)
}

/** Works like `nameOf`, but shows no secret, because the message may reach the log of a CI job. */
function safeNameOf(value: unknown, path: Path): string {
  const maybeSecret = path.some(part => isFieldForSecrets(String(part)))
  if (typeof value !== 'string') return maybeSecret && typeof value === 'number' ? 'a number' : nameOf(value)
  if (maybeSecret) return 'a text'
  const hide = (): string => REDACTED
  const start = value.slice(0, MAX_SEARCHED_CHARS)
  return quote(path.at(-1) === 'url' ? replaceInNodeUrl(start, hide) : replaceInArgument(start, '', hide))
}

const quote = (value: unknown): string => {
  let text = String(typeof value === 'object' ? nameOf(value) : value)
  if (typeof value === 'string') text = JSON.stringify(value)
  return text.length > MAX_COMPARED_CHARS ? `${text.slice(0, MAX_COMPARED_CHARS)}...` : text
}

/** Describes a value that is too small or too large: by its length if it is a list or a text. */
function measure(value: unknown, origin: string): string {
  if (origin === 'array' && Array.isArray(value)) return `a list of ${value.length}`
  if (origin === 'string' && typeof value === 'string') return `text of ${value.length} characters`
  return quote(value)
}

function sizeFix(origin: string, bound: string, limit: number | bigint): string {
  if (origin === 'array') return `list ${bound} ${limit}`
  if (origin === 'string') return `write ${bound} ${limit} characters`
  return `write a number of ${bound} ${limit}`
}

/** Returns the candidate of which `word` is probably a misspelling, or undefined if none is similar. */
export function nearestOf(word: string, candidates: readonly string[]): string | undefined {
  const limit = Math.max(2, Math.floor(word.length / 3))
  const ranked = candidates.map(name => ({ name, far: distance(word, name) })).sort((a, b) => a.far - b.far)
  const [best] = ranked
  return best !== undefined && best.far <= limit ? best.name : undefined
}

/** Returns up to `count` different names, the most similar first. */
export function nearestNames(name: string, names: readonly string[], count: number): string[] {
  const compared = name.slice(0, MAX_COMPARED_CHARS).toLowerCase()
  return [...new Set(names)]
    .map(other => ({ other, edits: distance(compared, other.toLowerCase()) }))
    .sort((a, b) => a.edits - b.edits)
    .slice(0, count)
    .map(({ other }) => other)
}
