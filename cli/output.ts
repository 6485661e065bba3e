// Implements the option -o, which prints the same rows as a table, as names for a shell, or as JSON or YAML.
import { InvalidArgumentError, Option } from 'commander'
import { Document, visit } from 'yaml'
import { nearestOf } from '../api/parsing/explain.ts'
import { writeTypedNumbers } from '../foundation/json/typed-number.ts'
import { printable, printableJson } from '../foundation/text/printable.ts'
import { exactYaml } from '../foundation/text/yaml-options.ts'

export type Format = 'table' | 'wide' | 'json' | 'yaml' | 'name'

/** The commands that list rows offer these formats. */
export const rowFormats: readonly Format[] = ['table', 'wide', 'json', 'yaml', 'name']

/** An option with a fixed set of values. Error messages, shell completion and the reference all list them. */
export class ChoiceOption extends Option {
  readonly values: readonly string[]
  constructor(flags: string, description: string, values: readonly string[]) {
    super(flags, description)
    this.values = values
  }
}

/** Returns the option `-o` with the given formats. For a wrong value, its error suggests the nearest format. */
export function outputOption(formats: readonly Format[]): Option {
  const listed = formats.filter(format => format !== 'table')
  return new ChoiceOption('-o, --output <format>', listed.join(', '), listed).argParser((text: string): Format => {
    const found = formats.find(format => format === text)
    if (found) return found
    const nearest = nearestOf(text, listed)
    throw new InvalidArgumentError(nearest ? `Did you mean ${nearest}?` : `Choose one of ${listed.join(', ')}.`)
  })
}

/** Serializes a value as JSON or YAML. The text is printable, so the terminal gets the exact value. */
export function encodeOutput(value: unknown, format: 'json' | 'yaml'): string {
  return printableJson(format === 'json' ? JSON.stringify(value, writeTypedNumbers, 2) : yamlOf(value))
}

/** Puts each text that needs escapes into double quotes, on one line, because only those can have them. */
function yamlOf(value: unknown): string {
  const document = new Document(value, exactYaml)
  visit(document, {
    Scalar(_, scalar) {
      if (typeof scalar.value !== 'string') return
      // A long text is folded, so any of its words may come to begin a line.
      const words = scalar.value.replaceAll(' ', '\n')
      if (printable(words) !== words) scalar.type = 'QUOTE_DOUBLE'
    },
  })
  return document.toString({ doubleQuotedAsJSON: true })
}

/** Holds what a command shows at one moment. */
export interface Listing<T> {
  readonly rows: readonly T[]
  readonly name: (row: T) => string
  /** Formats the table: a header, and then one line for each row. */
  readonly table: (wide: boolean) => string
  /** These lines are printed below the table, and not in the other formats. */
  readonly below?: readonly string[]
  /** These sentences go to stderr. They say what is wrong and how to fix it. */
  readonly notes: readonly string[]
}

export interface OutputLine {
  readonly text: string
  /**
   * This is the content without ages and column widths. With --watch, a line counts as new when its content changes.
   */
  readonly content: string
}

/**
 * Returns the lines for stdout. `isRepeated` says that more listings follow, so that JSON and YAML documents need a
 * separator.
 */
export function listingLines<T>(listing: Listing<T>, format: Format, isRepeated: boolean): OutputLine[] {
  const { rows, name, table, below = [] } = listing
  if (format === 'json' || format === 'yaml') {
    const text = isRepeated ? encodeForStream(rows, format) : encodeOutput(rows, format)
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

const encodeForStream = (value: unknown, format: 'json' | 'yaml'): string =>
  format === 'json' ? printableJson(JSON.stringify(value)) : `---\n${encodeOutput(value, format)}`

const withoutAges = (value: unknown): string =>
  JSON.stringify(value, (field, inner) => (field === 'ageMs' ? undefined : inner))
