// Builds command lines that can be pasted into a shell. The code is pure.
import { escapeUnprintable, printable } from './printable.ts'

/** Joins words, and quotes them where necessary. The line is printable, and every POSIX shell reads the same words. */
export const shellLine = (...words: readonly string[]): string => words.map(shellWord).join(' ')

function shellWord(word: string): string {
  // In zsh, a word that begins with `=` is replaced by the path of a program.
  if (/^(?!=)[\w@%+=:,./-]+$/.test(word) && printable(word) === word) return word
  return `'${escapeUnprintable(word.replaceAll("'", `'\\''`), character => `'"$(printf '${octalOf(character)}')"'`)}'`
}

const octalOf = (character: string): string =>
  [...new TextEncoder().encode(character)].map(byte => `\\${byte.toString(8).padStart(3, '0')}`).join('')

/** A text or a number is one argument. A list has options with their values, and may be empty. */
export type CommandPart = string | number | readonly string[]

/**
 * Returns a command of Trellis, with each value quoted. The terminal later spells the name of the program as the user's
 * shell knows it (cli/program-name.ts).
 *
 * @example
 * trellis`up ${'my net.yaml'} ${['--name', 'a']}` // trellis up 'my net.yaml' --name a
 */
export function trellis(literals: TemplateStringsArray, ...parts: readonly CommandPart[]): string {
  let line = 'trellis '
  for (const [index, part] of parts.entries()) {
    line += literals[index]
    const words = typeof part === 'object' ? part : [asArgument(String(part), line)]
    line = words.length > 0 ? line + shellLine(...words) : line.trimEnd()
  }
  return line + literals.at(-1)
}

/** Only a path can begin with a dash. Unless it is the value of an option, it would be read as an option itself. */
const asArgument = (value: string, before: string): string =>
  /^-./.test(value) && !/ --?[a-z-]+ $/.test(before) ? `./${value}` : value
