// Puts the values that `spec.variations` lists into an experiment or a Testnet. Each entry of `variations` names a
// field and lists values for it. The *matrix* is the set of all their combinations, and each combination is one run.
import { formatPath, type Path, type RuleViolation } from '../parsing/errors.ts'
import { didYouMean, valueAt } from '../parsing/explain.ts'
import { checkPlain, type Kind } from '../parsing/parse.ts'
import { collectionAt, fieldsAt, schemaAt } from '../parsing/schema-walk.ts'
import type { Variations, VariedValue } from './variations.ts'

/** A message lists at most this many names. */
const MAX_LISTED = 16

/** One of the values that `variations` lists for a field, such as `10s` for `faults.far.duration`. */
export interface Assignment {
  readonly field: string
  readonly value: VariedValue
  /** Path of the value in its document. */
  readonly path: Path
}

/**
 * Returns the values of each varied field. The fields are sorted, because neither Helm nor an API server keeps their
 * order.
 */
export const variedFields = (variations: Variations = {}): Assignment[][] =>
  Object.entries(variations)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([field, values]) =>
      Array.isArray(values)
        ? [values.map((value, index) => ({ field, value, path: ['spec', 'variations', field, index] }))]
        : [],
    )

export const countCombinations = (variations?: Variations): number =>
  variedFields(variations).reduce((count, values) => count * values.length, 1)

/** Returns every combination, with one assignment for each field. The values of the last field change fastest. */
export const combinationsOf = (variations: Variations): Assignment[][] =>
  variedFields(variations).reduce<Assignment[][]>(
    (before, values) => before.flatMap(assignments => values.map(value => [...assignments, value])),
    [[]],
  )

/** The fields of the Testnet's spec have this prefix in the variations of an experiment. */
export const TESTNET = 'testnet.'
/** The message and the fix for a field of the Testnet, when all runs share one testnet. */
export const onlyOwnTestnets = {
  message: 'is a field of the Testnet, so every run needs its own testnet',
  fix: 'run it with the file of the testnet: `trellis chaos run FILE --on TESTNET.yaml`',
}
export const isOfTestnet = ({ field }: Pick<Assignment, 'field'>): boolean => field.startsWith(TESTNET)

/** Returns the assigned values by their fields. */
export const valuesOf = (assignments: readonly Assignment[]): Record<string, VariedValue> =>
  Object.fromEntries(assignments.map(({ field, value }) => [field, value]))

/** Returns a text such as `faults.far.duration 10s, testnet.network.stack casper`. */
export const assignmentsText = (assignments: readonly Assignment[]): string =>
  assignments.map(({ field, value }) => `${field} ${value}`).join(', ')

export type Varied<T> = { readonly value: T } | { readonly violations: readonly RuleViolation[] }

/**
 * Puts the values into the document, and checks the result. A violation names its place in the document, or in the
 * matrix if the matrix names an unknown field.
 * @param prefix The text that the matrix writes before the fields of this document.
 */
export function vary<T extends object>(
  kind: Kind<T>,
  document: T,
  assignments: readonly Assignment[],
  prefix = '',
): Varied<T> {
  const varied = withValues(kind, document, assignments, prefix)
  return 'value' in varied ? checkPlain(kind, varied.value) : varied
}

/** Puts the values into the document like `vary`, but does not check the result, and so adds no defaults. */
export function withValues<Written>(
  kind: Kind<unknown>,
  document: Written,
  assignments: readonly Assignment[],
  prefix = '',
): Varied<Written> {
  const violations: RuleViolation[] = []
  let varied: unknown = document
  for (const { field, value, path } of assignments) {
    const found = locate(kind, document, field.slice(prefix.length))
    if ('at' in found) varied = withValue(varied, found.at, convertForSchema(schemaAt(kind.schema, found.at), value))
    else violations.push({ ...found, path: path.slice(0, -1), atKey: true })
  }
  return violations.length > 0 ? { violations } : { value: varied as Written }
}

/**
 * Moves the violation to the place of the value in the matrix that causes it. Returns undefined if no single value
 * does.
 */
export function atItsValue(
  violation: RuleViolation,
  document: unknown,
  assignments: readonly Assignment[],
  prefix = '',
): RuleViolation | undefined {
  const names = violation.path.map((part, index) =>
    typeof part === 'number' ? (nameOf(valueAt(document, violation.path.slice(0, index + 1))) ?? part) : part,
  )
  const place = `${prefix}${names.slice(1).join('.')}.`
  const assignment = assignments.find(({ field }) => place.startsWith(`${field}.`))
  return (
    assignment && { path: assignment.path, message: `${assignment.field}: ${violation.message}`, fix: violation.fix }
  )
}

type Missing = Omit<RuleViolation, 'path'>

/**
 * Returns the place of a field that a matrix names. The name is a path below `spec`, in which the items of lists have
 * their names. A map takes any key without a dot, also one that the document does not have yet.
 */
function locate({ schema }: Kind<unknown>, document: unknown, field: string): { readonly at: Path } | Missing {
  let at: Path = ['spec']
  for (const part of field.split('.')) {
    const here = formatPath(at)
    const collection = collectionAt(schema, at)
    if (collection === 'list') {
      const items = (valueAt(document, at) ?? []) as readonly unknown[]
      const index = items.findIndex(item => nameOf(item) === part)
      if (index < 0) {
        const names = items.flatMap(item => nameOf(item) ?? [])
        return missing(`\`${here}\` has no item named \`${part}\``, part, names)
      }
      if (items.findLastIndex(item => nameOf(item) === part) > index)
        return {
          message: `\`${here}\` has several items named \`${part}\``,
          fix: 'give one a `name`, and write that here',
        }
      at = [...at, index]
    } else {
      const fields = fieldsAt(schema, at)
      if (collection !== 'map' && !fields.includes(part))
        return missing(`\`${here}\` has no field \`${part}\``, part, fields)
      at = [...at, part]
    }
  }
  const holds = (what: string, fix: string): Missing => ({
    message: `\`${field}\` holds ${what}, and only single values can vary`,
    fix,
  })
  const fields = fieldsAt(schema, at)
  if (fields.length > 0) return holds('fields', `name one of them: ${listed(fields)}`)
  switch (collectionAt(schema, at)) {
    case 'list':
      return holds('a list', 'vary another field')
    case 'map':
      return holds('a map', `name one of its keys, as in \`${field}.KEY\``)
    default:
      return { at }
  }
}

const missing = (message: string, name: string, names: readonly string[]): Missing => ({
  message,
  fix: didYouMean(name, names) ?? (names.length > 0 ? `it has ${listed(names)}` : 'vary another field'),
})

const listed = (names: readonly string[]): string =>
  `${names.slice(0, MAX_LISTED).join(', ')}${names.length > MAX_LISTED ? ', ...' : ''}`

/** Returns the name of an item of a list. A limit without a name is known by its figure. */
function nameOf(item: unknown): string | undefined {
  const { figure, name = figure } = (item ?? {}) as { figure?: unknown; name?: unknown }
  return typeof name === 'string' ? name : undefined
}

/**
 * Converts the value to the type that the schema of its field wants. A matrix has `true` and `0.5` as text, and `50` as
 * a number even if its field takes only text.
 */
function convertForSchema(schema: Kind<unknown>['schema'] | undefined, value: VariedValue): unknown {
  if (schema?.safeParse(value).success) return value
  const converted = typeof value === 'number' ? String(value) : fromText(value)
  return schema?.safeParse(converted).success ? converted : value
}

const fromText = (text: string): boolean | number =>
  text === 'true' || text === 'false' ? text === 'true' : Number(text)

/** Returns a copy of the document with the value at that path. Missing parents are added. */
function withValue(document: unknown, [part, ...rest]: Path, value: unknown): unknown {
  if (part === undefined) return value
  if (Array.isArray(document))
    return document.map((item, index) => (index === part ? withValue(item, rest, value) : item))
  const fields = document as Readonly<Record<string, unknown>> | undefined
  return { ...fields, [part]: withValue(fields?.[part], rest, value) }
}
