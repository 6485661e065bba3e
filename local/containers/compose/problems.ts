// Turns all problems of a Compose project into one error. The error includes an override file that corrects as many of
// them as a file can. Pure.
import { Document, Scalar, YAMLSeq } from 'yaml'
import { LocalError } from '../../errors.ts'

/**
 * One value of the override file, which Compose merges over the user's files. Several overrides may have the same path,
 * because Compose merges lists.
 */
export interface ComposeOverride {
  readonly path: readonly string[]
  readonly value: unknown
}

export interface ComposeProblem {
  /** With a service, `what` continues a sentence that begins with its name. */
  readonly service?: string
  readonly what: string
  readonly fix: string | readonly ComposeOverride[]
}

/** The value that removes a field. */
export const reset = () => Object.assign(new Scalar(null), { tag: '!reset' })
/** Returns a list that takes the place of the user's. */
export const replacing = (items: readonly string[]) => Object.assign(new YAMLSeq(), { tag: '!override', items })

/** Returns the overrides that set these fields of a service. */
export const inService = (service: string, fields: Readonly<Record<string, unknown>>): ComposeOverride[] =>
  Object.entries(fields).map(([field, value]) => ({ path: ['services', service, field], value }))

const USE_FILE =
  'save the lines below as a file, and add it at the end of `spec.compose.files`, or as another --from of `init`; `scale: 0` in it turns off a service that you do not need'

/** Returns the lines of the YAML file with all these overrides. */
function overrideLines(overrides: readonly ComposeOverride[]): string[] {
  const file = new Document({})
  const byPath = new Map<string, ComposeOverride>()
  for (const { path, value } of overrides) {
    const key = JSON.stringify(path)
    const earlier = byPath.get(key)?.value
    byPath.set(key, { path, value: Array.isArray(earlier) ? earlier.concat(value) : value })
  }
  for (const { path, value } of byPath.values()) file.setIn(path, value)
  return file.toString().trimEnd().split('\n')
}

const sentenceOf = ({ service, what }: ComposeProblem): string =>
  service ? `the Compose service ${service} ${what}` : what

/** Throws one LocalError with all these problems, if there are any. */
export function refuseProject(problems: readonly ComposeProblem[]): void {
  if (problems.length > 0) throw projectRefusal(problems)
}

/** Returns the error for one or more problems. */
export function projectRefusal(found: readonly ComposeProblem[]): LocalError {
  // Each replica of a service has the same problems.
  const problems = [...new Map(found.map(problem => [sentenceOf(problem), problem])).values()]
  const [first, second] = problems
  const overrides = problems.flatMap(({ fix }) => (typeof fix === 'string' ? [] : fix))
  const file = overrides.length > 0 ? overrideLines(overrides) : []
  if (first && !second)
    return new LocalError('refused', sentenceOf(first), typeof first.fix === 'string' ? first.fix : USE_FILE, file)
  const lines = problems.map(each => `  - ${sentenceOf(each)}${typeof each.fix === 'string' ? `; ${each.fix}` : ''}`)
  const message = [
    `the Compose project has ${problems.length} problems:`,
    ...lines,
    '  Trellis has started nothing',
  ].join('\n')
  return new LocalError('refused', message, file.length > 0 ? USE_FILE : 'correct them, and run it again', file)
}
