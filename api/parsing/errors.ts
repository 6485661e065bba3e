// What is wrong with an input, where, and how to fix it. Files, flags and API objects are refused with a list of all
// their problems.

export type Path = readonly (string | number)[]

/** The schemas have no deeper field. Below that, a path leads through a user's own data. */
export const MAX_SCHEMA_DEPTH = 16

export interface Problem {
  /** The file name that the caller used. */
  readonly file: string
  /** Lines are counted from 1. The line is absent if the input has none. */
  readonly line?: number
  readonly column?: number
  /** The field, as in `spec.groups[1].count`. It is empty for the document itself. */
  readonly path: string
  /** What is wrong. */
  readonly message: string
  /** What to do about it. */
  readonly fix: string
}

/** A rule that a document breaks; the parser turns it into a Problem with the place in the file. */
export interface RuleViolation {
  readonly path: Path
  readonly message: string
  readonly fix: string
  /** With `true` the problem points at the field's name, and not at its value. */
  readonly atKey?: boolean
}

/** The error for an input that is refused. It lists all problems of that input. */
export class InputError extends Error {
  readonly code = 'invalid-input'
  readonly problems: readonly Problem[]
  constructor(problems: readonly Problem[]) {
    super(problems.map(formatProblem).join('\n'))
    this.name = 'InputError'
    this.problems = problems
  }
}

/** Returns a path as text, such as `spec.groups[1].count`. */
export function formatPath(path: Path): string {
  let text = ''
  for (const part of path) {
    if (typeof part === 'number') text += `[${part}]`
    else text += text === '' ? part : `.${part}`
  }
  return text
}

/**
 * Returns a problem as one line, such as `file.yaml:12:7: spec.groups[1].count: must be at least 1; write a number of
 * nodes`.
 */
export function formatProblem(problem: Problem): string {
  const { path, message, fix } = problem
  return `${formatPlace(problem)}: ${path === '' ? '' : `${path}: `}${message}${fix === '' ? '' : `; ${fix}`}`
}

/** Returns where the problem is, as in `file.yaml:12:7`. */
export const formatPlace = ({ file, line, column }: Problem): string =>
  [file, line, column].filter(part => part !== undefined).join(':')

/** No field of a schema has a longer name. */
const MAX_FIELD_CHARS = 32

/** Returns a path as `/spec/groups/0/`, against which patterns are matched. The text is short, whatever the keys are. */
export const patternText = (path: Path): string =>
  `/${path
    .slice(0, MAX_SCHEMA_DEPTH)
    .map(part => String(part).slice(0, MAX_FIELD_CHARS).replaceAll('/', '_'))
    .join('/')}/`
