// Parses the text of a file into typed documents, or reports all their problems at once.
import { type Document, isScalar, LineCounter, parseAllDocuments, type YAMLError } from 'yaml'
import type { z } from 'zod'
import { formatPath, formatProblem, InputError, type Path, type Problem, type RuleViolation } from './errors.ts'
import { didYouMean, explain, type FieldHint } from './explain.ts'
import { API_VERSION } from './metadata.ts'
import { placeOf } from './yaml-place.ts'

/** A file larger than this is refused before it is read as YAML. */
export const MAX_INPUT_CHARS = 1_048_576
export const MAX_DOCUMENTS = 64
/** Only this many syntax errors of a document are reported, because later ones mostly follow from the first. */
const MAX_SYNTAX_PROBLEMS = 3
/** Aliases are expanded at most this often in all, which stops an alias bomb. */
const MAX_ALIAS_EXPANSIONS = 100
/** Further problems are counted, not listed. */
export const MAX_PROBLEMS = 100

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
  /** The violation as a problem with its place in the file. */
  problem(violation: RuleViolation): Problem
}

/**
 * Parses every document of the file as the kind it names. `file` is used in messages only.
 * @throws InputError with all problems of all documents, at most MAX_PROBLEMS, in the file's order.
 */
export function parseDocuments<T>(text: string, file: string, kinds: readonly Kind<T>[]): ParsedDocument<T>[] {
  const whole = (message: string, fix: string): InputError => new InputError([{ file, path: '', message, fix }])
  if (text.length > MAX_INPUT_CHARS)
    throw whole(`has ${text.length} characters, more than ${MAX_INPUT_CHARS}`, 'split it into several files')
  const lines = new LineCounter()
  const documents = [
    ...parseAllDocuments(text, { lineCounter: lines, prettyErrors: false, logLevel: 'error' }),
  ] as Document[]
  if (documents.length > MAX_DOCUMENTS)
    throw whole(`has ${documents.length} documents, more than ${MAX_DOCUMENTS}`, 'split it into several files')

  const problems: Problem[] = []
  const parsed: ParsedDocument<T>[] = []
  for (const document of documents) {
    const problem = ({ path, message, fix, atKey }: RuleViolation): Problem => ({
      file,
      ...placeOf(document, lines, path, atKey),
      path: formatPath(path),
      message,
      fix,
    })
    if (document.errors.length + document.warnings.length > 0) {
      const errors = [...document.errors, ...document.warnings].slice(0, MAX_SYNTAX_PROBLEMS)
      problems.push(...errors.map(error => syntaxProblem(error, file, lines)))
      continue
    }
    if (document.contents === null || (isScalar(document.contents) && document.contents.value === null)) continue
    const { resolution, ...result } = parseOne(document, kinds)
    const placed = (violation: RuleViolation): Problem => resolution?.problem(violation) ?? problem(violation)
    if ('violations' in result) problems.push(...result.violations.map(placed))
    else parsed.push({ ...result, problem: placed })
  }
  if (problems.length > 0) throw new InputError(bounded(problems, file))
  if (parsed.length === 0) throw whole('is empty', `describe one of ${kinds.map(({ kind }) => kind).join(', ')}`)
  return parsed
}

/** Finds the kind of one YAML document, resolves the files that it names, and checks it. */
function parseOne<T>(
  document: Document,
  kinds: readonly Kind<T>[],
): (Omit<ParsedDocument<T>, 'problem'> | { violations: RuleViolation[] }) & {
  resolution?: Resolution | undefined
} {
  const violation = (path: Path, message: string, fix: string, atKey = false): { violations: RuleViolation[] } => ({
    violations: [{ path, message, fix, atKey }],
  })
  let plain: unknown
  try {
    plain = document.toJS({ maxAliasCount: MAX_ALIAS_EXPANSIONS })
  } catch (error) {
    return violation([], `its aliases cannot be expanded: ${(error as Error).message}`, 'write the repeated part out')
  }
  if (typeof plain !== 'object' || plain === null || Array.isArray(plain)) {
    return violation(
      [],
      'expected an object with apiVersion, kind, metadata and spec',
      `begin with \`apiVersion: ${API_VERSION}\``,
    )
  }
  const names = kinds.map(({ kind }) => kind)
  const head = plain as { kind?: unknown }
  const kind = kinds.find(candidate => candidate.kind === head.kind)
  if (!kind) {
    if (head.kind === undefined) return violation(['kind'], 'is missing', `add \`kind: ${names[0]}\``)
    if (head.kind === 'Preset' || names.includes('Preset'))
      return violation(
        ['kind'],
        `a ${head.kind} does not belong here`,
        "a Testnet names a Preset, in a group's `client.from`",
      )
    return violation(
      ['kind'],
      `${JSON.stringify(head.kind)} is not a kind of ${API_VERSION}`,
      didYouMean(String(head.kind), names) ?? `choose one of ${names.join(', ')}`,
    )
  }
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
    : error.issues.flatMap(issue => explain(issue, schema, plain, hint))
  return success && violations.length === 0 ? { value: data } : { violations }
}

const syntaxFixes: Readonly<Record<string, string>> = {
  TAB_AS_INDENT: 'indent with spaces',
  DUPLICATE_KEY: 'keep one of the two',
  BAD_INDENT: 'align it with the fields beside it',
  MISSING_CHAR: 'close the quote or bracket',
  TAG_RESOLVE_FAILED: 'remove the tag',
}

function syntaxProblem({ code, message, pos }: YAMLError, file: string, lines: LineCounter): Problem {
  const { line, col } = lines.linePos(pos[0])
  return {
    file,
    line,
    column: col,
    path: '',
    message: `is not valid YAML: ${message}`,
    fix: syntaxFixes[code] ?? 'check quotes, colons and indentation there',
  }
}

/** Returns the distinct problems in the order of the file. Those beyond `MAX_PROBLEMS` are only counted. */
function bounded(problems: readonly Problem[], file: string): Problem[] {
  // Groups with the same preset have the same problems.
  const distinct = new Map(problems.map(problem => [formatProblem(problem), problem]))
  const sorted = [...distinct.values()].sort(
    (a, b) => (a.line ?? 0) - (b.line ?? 0) || (a.column ?? 0) - (b.column ?? 0),
  )
  if (sorted.length <= MAX_PROBLEMS) return sorted
  return [
    ...sorted.slice(0, MAX_PROBLEMS),
    {
      file,
      path: '',
      message: `has ${sorted.length - MAX_PROBLEMS} more ${sorted.length - MAX_PROBLEMS === 1 ? 'problem' : 'problems'}`,
      fix: 'fix these first',
    },
  ]
}
