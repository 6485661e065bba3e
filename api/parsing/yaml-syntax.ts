// Turns a text into the syntax trees of its YAML documents, within limits. JSON is read as YAML too. Pure.
import { Composer, CST, type Document, Lexer, LineCounter, Parser, type YAMLError } from 'yaml'
import { InputError, type Problem } from './errors.ts'

/** A file larger than this is refused before it is read as YAML. */
export const MAX_INPUT_CHARS = 1_048_576
/** This counts all documents of a file, also the empty ones and those that are not for Trellis. */
const MAX_YAML_DOCUMENTS = 2_000
/** The YAML library is recursive, and overflows the stack when it writes a document of 700 levels. */
export const MAX_DEPTH = 500
export const MAX_KEYS = 30_000
/**
 * The time of parsing grows with the tokens: keys, values, signs, comments, runs of spaces and line breaks. This many
 * take about a second. A genesis of the largest size has half as many.
 */
const MAX_TOKENS = 400_000
/** Only this many syntax errors of a document are reported, because later ones mostly follow from the first. */
const MAX_SYNTAX_PROBLEMS = 3

/** Matches a space that only looks like one, where it stands for indentation or follows a colon or a dash. */
const FALSE_SPACE = /(?<=^-?|[ \n:])[\u00a0\u2000-\u200b\u202f]|[\u00a0\u2000-\u200b\u202f](?=$|[ \r\n])/

export interface YamlFile {
  readonly documents: readonly Document[]
  /** Returns a problem with the line and column of an offset in the text. */
  problemAt(offset: number, message: string, fix: string): Problem
}

/** Parses the text. `file` is used in messages only. @throws InputError for a syntax error, or past a limit */
export function parseYaml(text: string, file: string): YamlFile {
  if (text.length > MAX_INPUT_CHARS) {
    const message = `has ${text.length} characters, more than ${MAX_INPUT_CHARS}`
    throw new InputError([{ file, path: '', message, fix: 'split it into several files' }])
  }
  const lines = new LineCounter()
  const problemAt: YamlFile['problemAt'] = (offset, message, fix) => {
    const { line, col } = lines.linePos(offset)
    return { file, line: Math.max(line, 1), column: Math.max(col, 1), path: '', message, fix }
  }
  // YAML takes a carriage return alone for the end of a line, but the parser does not.
  const documents = compose(tokensOf(text.replace(/\r(?!\n)/g, '\n'), lines, problemAt))
  const errors = documents.flatMap(({ errors, warnings }) => errors.concat(warnings).slice(0, MAX_SYNTAX_PROBLEMS))
  const describe = ({ code, message, pos }: YAMLError): Problem =>
    problemAt(
      pos[0],
      `is not valid YAML: ${message.slice(0, 200)}`,
      syntaxFixes[code] ?? 'check quotes, colons and indentation there',
    )
  if (errors.length > 0) throw new InputError(errors.slice(0, 10 * MAX_SYNTAX_PROBLEMS).map(describe))
  return { documents, problemAt }
}

const syntaxFixes: Readonly<Record<string, string>> = {
  TAB_AS_INDENT: 'indent with spaces',
  BAD_INDENT: 'align it with the fields beside it',
  MISSING_CHAR: 'close the quote or bracket',
  TAG_RESOLVE_FAILED: 'remove the tag',
}

/** Feeds the parser one word at a time, so that it stops at the place where the text passes a limit. */
function tokensOf(text: string, lines: LineCounter, problemAt: YamlFile['problemAt']): CST.Token[] {
  const parser = new Parser(lines.addNewLine)
  lines.addNewLine(0)
  const refusal = (message: string, fix: string, ahead = 0): InputError =>
    new InputError([problemAt(parser.offset + ahead, message, fix)])
  const tokens: CST.Token[] = []
  let documents = 0
  let words = 0
  let isPlainScalar = false
  for (const word of new Lexer().lex(text)) {
    if (word !== CST.SCALAR && ++words > MAX_TOKENS)
      throw refusal(`has more than ${MAX_TOKENS} tokens (keys, values, signs and spaces)`, TOO_MANY_KEYS.fix)
    const falseSpace = isPlainScalar ? word.search(FALSE_SPACE) : -1
    if (falseSpace >= 0) {
      for (const { index } of word.matchAll(/\n/g)) lines.addNewLine(parser.offset + index + 1)
      const code = word.charCodeAt(falseSpace).toString(16).toUpperCase().padStart(4, '0')
      const name = code === '00A0' ? 'a no-break space' : 'a special space'
      throw refusal(`has ${name} (U+${code})`, 'replace it with an ordinary space', falseSpace)
    }
    if (isPlainScalar && word.startsWith('```'))
      throw refusal('has the fence of a Markdown code block', 'remove the lines that begin with ```')
    isPlainScalar = word === CST.SCALAR && parser.stack.at(-1)?.type !== 'block-scalar'
    for (const token of parser.next(word)) {
      tokens.push(token)
      if (token.type === 'document') documents++
    }
    if (tokens.at(-1)?.type === 'error') break
    if (documents >= MAX_YAML_DOCUMENTS && parser.stack.length > 0)
      throw refusal(`has more than ${MAX_YAML_DOCUMENTS} documents`, 'split it into several files')
    // The stack also holds the document and a scalar.
    if (parser.stack.length > MAX_DEPTH + 2) throw refusal(TOO_DEEP.message, TOO_DEEP.fix)
    if (keysOf(parser.stack.at(-1)) > MAX_KEYS + 1) throw refusal(TOO_MANY_KEYS.message, TOO_MANY_KEYS.fix)
  }
  return [...tokens, ...parser.end()]
}

export const TOO_DEEP = {
  message: `is nested more than ${MAX_DEPTH} levels deep`,
  fix: 'check the brackets and the indentation',
}
export const TOO_MANY_KEYS = {
  message: `has a mapping with more than ${MAX_KEYS} keys`,
  fix: "put so much data into a file of the client's own",
}

/** Returns the entries of a mapping so far, of which the last may still be empty. */
function keysOf(token: CST.Token | undefined): number {
  if (token?.type === 'block-map') return token.items.length
  return token?.type === 'flow-collection' && token.start.source === '{' ? token.items.length : 0
}

function compose(tokens: readonly CST.Token[]): Document[] {
  // The composer makes an Error for each mistake, and the stack traces of many thousands would take seconds.
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 0
  try {
    // Its own search for duplicate keys takes quadratic time, so yaml-data.ts finds them.
    return [...new Composer({ uniqueKeys: false, logLevel: 'error' }).compose(tokens, true)]
  } finally {
    Error.stackTraceLimit = stackTraceLimit
  }
}
