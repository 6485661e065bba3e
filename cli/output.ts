// The option -o: the same rows as a table, as names for a shell, or as JSON or YAML for programs.
import { InvalidArgumentError, Option } from 'commander'
import { stringify } from 'yaml'
import { nearestOf } from '../api/parsing/explain.ts'

export type Format = 'table' | 'wide' | 'json' | 'yaml' | 'name'

/** Formats of commands that list rows. */
export const rowFormats: readonly Format[] = ['table', 'wide', 'json', 'yaml', 'name']

/** An option with a fixed set of values, which errors, shell completion and the reference list. */
export class ChoiceOption extends Option {
  readonly values: readonly string[]
  constructor(flags: string, description: string, values: readonly string[]) {
    super(flags, description)
    this.values = values
  }
}

/** `-o` with the given formats; the error for a wrong one suggests the nearest. */
export function outputOption(formats: readonly Format[]): Option {
  const listed = formats.filter(format => format !== 'table')
  return new ChoiceOption('-o, --output <format>', listed.join(', '), listed).argParser((text: string): Format => {
    const found = formats.find(format => format === text)
    if (found) return found
    const nearest = nearestOf(text, listed)
    throw new InvalidArgumentError(nearest ? `Did you mean ${nearest}?` : `Choose one of ${listed.join(', ')}.`)
  })
}

/** Text of a value in a format for programs. */
export function encode(value: unknown, format: 'json' | 'yaml'): string {
  return format === 'json' ? JSON.stringify(value, null, 2) : stringify(value)
}

/** What a command shows at one moment. */
export interface Listing<T> {
  readonly rows: readonly T[]
  readonly name: (row: T) => string
  /** A header, then one line per row. */
  readonly table: (wide: boolean) => string
  /** Lines for people below the table. */
  readonly below?: readonly string[]
  /** Sentences on stderr: what is wrong, and the fix. */
  readonly notes: readonly string[]
}

/** A line of output. */
export interface OutputLine {
  readonly text: string
  /** Its content without ages and column widths: with --watch a line is new when this changed. */
  readonly content: string
}

/** Lines for stdout. `repeated`: others follow, so that each JSON or YAML document must be separate. */
export function linesOf<T>(listing: Listing<T>, format: Format, repeated: boolean): OutputLine[] {
  const { rows, name, table, below = [] } = listing
  if (format === 'json' || format === 'yaml') {
    const text = !repeated ? encode(rows, format) : format === 'json' ? JSON.stringify(rows) : `---\n${stringify(rows)}`
    return [{ text: text.trimEnd(), content: withoutAges(rows) }]
  }
  if (format === 'name') return rows.map(row => ({ text: name(row), content: name(row) }))
  if (rows.length === 0) return []
  const [header = '', ...lines] = table(format === 'wide').split('\n')
  return [
    { text: header, content: 'header' },
    ...lines.map((text, at) => ({ text, content: withoutAges(rows[at]) })),
    ...below.map(text => ({ text, content: text })),
  ]
}

const withoutAges = (value: unknown): string =>
  JSON.stringify(value, (field, inner) => (field === 'ageMs' ? undefined : inner))
