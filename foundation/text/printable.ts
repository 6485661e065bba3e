// Makes text that Trellis did not write, such as a client's log or the name of a file, safe to show. The code is pure.
//
// `printable` is the whole rule. It is applied where text leaves Trellis, so a message need not call it: in the
// command's streams (cli/terminal.ts), the text of a verdict, Markdown, and the errors of the library.

/** Control characters other than tab and line feed, changes of the writing direction, and Unicode's line breaks. */
const CONTROL = /[^\P{Cc}\t\n]|[\p{Bidi_Control}\u2028\u2029]/gu

/**
 * These are removed as a whole: colours and moves of the cursor, titles and links, and the carriage return at the end
 * of a line. No match has a character of HTML's markup, so a whole page can be cleaned.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern has to name them
const SEQUENCE = /(?:\x1b\[|\x9b)[\d;:?]*[A-Za-z]|\x1b\][^\p{Cc}<>"]*(?:\x07|\x1b\\)|\x1b\(B|\r(?=\n|$)/gu

/**
 * Matches one character of each mark by which a CI system knows a command in its log. GitHub's runner compares texts by
 * the rules of a language, which skip invisible characters (`\p{DI}`).
 */
const CI_MARK = new RegExp(
  [
    // GitHub Actions reads `::warning::` after blanks. `::1` is an address.
    /:(?=\p{DI}*:(?!\d))(?<=^[\s\p{DI}]*:)/u,
    // GitHub Actions reads `##[`, Azure Pipelines `##vso[`, and TeamCity `##teamcity[`, anywhere in a line.
    /#(?=\p{DI}*#[a-z\p{DI}]*\[)/u,
    // GitLab folds the lines after `section_start:TIME:NAME`.
    /:(?<=section_(?:start|end):)(?=\d)/u,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gimu',
)

/**
 * Returns text that cannot control a terminal, and of which no line is a command of a CI system. Tabs and line feeds
 * stay. A space breaks up each mark of a command, as in `: :warning::`.
 */
export const printable = (text: string): string => withoutControls(text).replace(CI_MARK, '$& ')

/**
 * Removes escape sequences, and puts a space in place of every other control character. This first step of `printable`
 * is for text that is stored, searched or measured before it is shown.
 */
export const withoutControls = (text: string): string =>
  text.search(CONTROL) < 0 ? text : text.replace(SEQUENCE, '').replace(CONTROL, ' ')

/** Returns the text without control characters, tabs and line feeds, for a cell of a table or a row of a screen. */
export const oneLine = (text: string): string => withoutControls(text).replace(/[\t\n]+/g, ' ')

/**
 * Encodes each character that `printable` would change. This keeps a value exact in a notation that has escapes, such
 * as JSON or the shell's.
 */
export const escapeUnprintable = (text: string, encode: (character: string) => string): string =>
  text.replace(CONTROL, encode).replace(CI_MARK, encode)

/** Returns printable JSON with the same value. It also takes YAML that has all such text in double quotes. */
export const printableJson = (json: string): string =>
  escapeUnprintable(json, character => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)
