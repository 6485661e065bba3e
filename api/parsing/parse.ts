// Parses the text of a file into typed documents, or reports all their problems at once.
import type { z } from 'zod'
import { formatPath, formatProblem, InputError, type Path, type Problem, type RuleViolation } from './errors.ts'
import { didYouMean, explain, type FieldHint } from './explain.ts'
import { type FileKind, isManifest, kindOfData, kindOfText } from './file-kind.ts'
import { foreignKindOf, itemsOfList, withoutServerFields } from './kubernetes-output.ts'
import { checkNothingLeftOut } from './left-out.ts'
import { API_VERSION } from './metadata.ts'
import { DataReader } from './yaml-data.ts'
import { offsetsIn } from './yaml-place.ts'
import { parseYaml } from './yaml-syntax.ts'

export { MAX_INPUT_CHARS } from './yaml-syntax.ts'

/** A file may have this many documents for Trellis. */
export const MAX_DOCUMENTS = 64
/** Further problems are counted, not listed. */
export const MAX_PROBLEMS = 100
/** Of a document's issues with its schema, only this many are explained, because each takes a search for a fix. */
const MAX_EXPLAINED = 1_000

/** A kind of document: its schema, and the rules that a schema cannot express. */
export interface Kind<T> {
  readonly kind: string
  readonly schema: z.ZodType<T>
  /** Checks the rules between fields. It is called only for documents that match the schema. */
  check?(value: T): RuleViolation[]
  /** The fix for a field or value that is known but does not apply at `path`. */
  readonly hint?: FieldHint
  /** Completes a document of a file with the other files that it names, before it is checked. */
  resolve?(plain: object): Resolution
}

/** A document after the files that it names, such as presets, have been merged into it. `plain` is its data. */
export interface Resolution {
  readonly plain: object
  /** Why the document could not be completed. */
  readonly violations: readonly RuleViolation[]
  /** Returns the violation with its place in another file. Returns undefined if its field is the document's own. */
  problem(violation: RuleViolation): Problem | undefined
}

export interface ParsedDocument<T> {
  readonly kind: string
  readonly value: T
  /** The document as written, with its presets and without defaults. */
  readonly plain: object
  /** The document as written, without its presets. */
  readonly unresolved: object
  /** The kinds of the file's documents that were skipped, because they are objects of other APIs. */
  readonly skipped: readonly string[]
  /** The violation as a problem with its place in the file. */
  problem(violation: RuleViolation): Problem
}

/**
 * Parses every document of the file as the kind it names. `file` is used in messages only.
 * @throws InputError with all problems of all documents, at most MAX_PROBLEMS, in the file's order.
 */
export function parseDocuments<T>(text: string, file: string, kinds: readonly Kind<T>[]): ParsedDocument<T>[] {
  const whole = (message: string, fix: string): InputError => new InputError([{ file, path: '', message, fix }])
  const names = kinds.map(({ kind }) => kind)
  const wanted = `a ${names.join(' or a ')}`
  const wrongKind = ({ name, use = `name a file with ${wanted}` }: FileKind): InputError =>
    whole(`is ${name}, not ${wanted}`, use)
  const fileKind = kindOfText(text)
  if (fileKind && !isManifest(fileKind)) throw wrongKind(fileKind)
  const found = objectsOf(text, file)
  const skipped = found.flatMap(({ data }) => foreignKindOf(data) ?? [])
  const objects = found.filter(({ data }) => foreignKindOf(data) === undefined)
  if (objects.length > MAX_DOCUMENTS)
    throw whole(`has ${objects.length} documents, more than ${MAX_DOCUMENTS}`, 'split it into several files')
  if (objects.length === 0) {
    const workload = found.find(({ data }) => /^(StatefulSet|Deployment)$/.test(String(foreignKindOf(data))))
    const foreign = kindOfData((workload ?? found[0])?.data)
    throw foreign ? wrongKind(foreign) : whole('is empty', `describe one of ${names.join(', ')}`)
  }

  let problems: Problem[] = []
  const parsed: ParsedDocument<T>[] = []
  for (const { data, mistakes, problem } of objects) {
    if (mistakes.length > 0) {
      problems = problems.concat(mistakes)
      continue
    }
    const { resolution, ...result } = parseOne(data, kinds)
    const placed = (violation: RuleViolation): Problem => resolution?.problem(violation) ?? problem(violation)
    if ('violations' in result) problems = problems.concat(result.violations.slice(0, MAX_EXPLAINED).map(placed))
    else parsed.push({ ...result, skipped, problem: placed })
    if (problems.length >= MAX_EXPLAINED) break
  }
  if (problems.length > 0) throw new InputError(bounded(problems, file))
  return parsed
}

/** A document of a file, or an item of its `List`. */
interface FileObject {
  readonly data: unknown
  /** The keys and values that cannot be read. */
  readonly mistakes: readonly Problem[]
  problem(violation: RuleViolation): Problem
}

/** Returns the objects of a file, without its empty documents. @throws InputError */
export function objectsOf(text: string, file: string): FileObject[] {
  const yaml = parseYaml(text, file)
  const reader = new DataReader(yaml)
  return yaml.documents.flatMap(document => {
    const { data, problems, resolve } = reader.read(document)
    if (data === null) return []
    const offsetOf = offsetsIn(document, resolve)
    return itemsOfList(data).map(({ path: start, data }) => ({
      data,
      mistakes: problems.filter(({ path }) => path.startsWith(formatPath(start))),
      problem: ({ path, message, fix, atKey }) => ({
        ...yaml.problemAt(offsetOf([...start, ...path], atKey), message, fix),
        path: formatPath(path),
      }),
    }))
  })
}

/** Finds the kind of one object, resolves the files that it names, and checks it. */
function parseOne<T>(
  data: unknown,
  kinds: readonly Kind<T>[],
): (Omit<ParsedDocument<T>, 'problem' | 'skipped'> | { violations: RuleViolation[] }) & {
  resolution?: Resolution | undefined
} {
  const violation = (path: Path, message: string, fix: string, atKey = false): { violations: RuleViolation[] } => ({
    violations: [{ path, message, fix, atKey }],
  })
  if (typeof data !== 'object' || data === null || Array.isArray(data)) {
    return violation(
      [],
      'expected an object with apiVersion, kind, metadata and spec',
      `begin with \`apiVersion: ${API_VERSION}\``,
    )
  }
  const names = kinds.map(({ kind }) => kind)
  const plain = withoutServerFields(data as Record<string, unknown>)
  const kind = kinds.find(candidate => candidate.kind === plain.kind)
  if (!kind) {
    if (plain.kind === undefined) return violation(['kind'], 'is missing', `add \`kind: ${names[0]}\``)
    if (plain.kind === 'Preset' || names.includes('Preset'))
      return violation(
        ['kind'],
        `a ${plain.kind} does not belong here`,
        "a Testnet names a Preset, in a group's `client.from`",
      )
    return violation(
      ['kind'],
      `${JSON.stringify(plain.kind)} is not a kind of ${API_VERSION}`,
      didYouMean(String(plain.kind), names) ?? `choose one of ${names.join(', ')}`,
    )
  }
  const leftOut = checkNothingLeftOut(plain)
  if (leftOut.length > 0) return { violations: leftOut }
  const resolution = kind.resolve?.(plain)
  if (resolution?.violations.length) return { violations: [...resolution.violations] }
  const whole = resolution?.plain ?? plain
  const checked = checkPlain(kind, whole)
  return 'violations' in checked
    ? { violations: [...checked.violations], resolution }
    : { kind: kind.kind, value: checked.value, plain: whole, unresolved: plain, resolution }
}

/** Checks data against the schema of its kind and, if it matches, against the rules. */
export function checkPlain<T>(
  { schema, check, hint = () => undefined }: Kind<T>,
  plain: unknown,
): { readonly value: T } | { readonly violations: readonly RuleViolation[] } {
  const { success, data, error } = schema.safeParse(plain)
  const violations = success
    ? (check?.(data) ?? [])
    : firstIssues(error.issues).flatMap(issue => explain(issue, schema, plain, hint))
  return success && violations.length === 0 ? { value: data } : { violations }
}

/** Returns the issues that are explained. Each unknown field counts as one. */
const firstIssues = (issues: readonly z.core.$ZodIssue[]): z.core.$ZodIssue[] =>
  issues
    .values()
    .flatMap((issue): z.core.$ZodIssue[] =>
      issue.code === 'unrecognized_keys' ? issue.keys.map(key => ({ ...issue, keys: [key] })) : [issue],
    )
    .take(MAX_EXPLAINED)
    .toArray()

/** Returns the distinct problems in the order of the file. Those beyond `MAX_PROBLEMS` are only counted. */
function bounded(problems: readonly Problem[], file: string): Problem[] {
  // Groups with the same preset have the same problems.
  const distinct = new Map(problems.map(problem => [formatProblem(problem), problem]))
  const sorted = [...distinct.values()].sort(
    (a, b) => (a.line ?? 0) - (b.line ?? 0) || (a.column ?? 0) - (b.column ?? 0),
  )
  if (sorted.length <= MAX_PROBLEMS) return sorted
  const more = sorted.length - MAX_PROBLEMS
  const count = problems.length >= MAX_EXPLAINED ? `at least ${more}` : more
  const message = `has ${count} more ${more === 1 ? 'problem' : 'problems'}`
  return [...sorted.slice(0, MAX_PROBLEMS), { file, path: '', message, fix: 'fix these first' }]
}
