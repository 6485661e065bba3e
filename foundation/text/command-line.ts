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
type CommandPart = string | number | readonly string[]

/** Turns a template into a command, in which each value is quoted. */
export type CommandTag = (literals: TemplateStringsArray, ...parts: readonly CommandPart[]) => string

/** Returns the tag for the commands of a program. Each command ends with `options`. */
export const commandTag =
  (program: string, options: readonly string[] = []): CommandTag =>
  (literals, ...parts) => {
    let line = `${program} `
    for (const [index, part] of [...parts, options].entries()) {
      line += `${literals[index]}${index === parts.length ? ' ' : ''}`
      const words = typeof part === 'object' ? part : [asArgument(String(part), line)]
      line = words.length > 0 ? line + shellLine(...words) : line.trimEnd()
    }
    return line
  }

/** Returns a tag for the same commands in backticks, as a sentence has them. */
export const inBackticks =
  (tag: CommandTag): CommandTag =>
  (...template) =>
    `\`${tag(...template)}\``

/**
 * Returns a command of Trellis. The terminal later spells the name of the program as the user's shell knows it
 * (cli/program-name.ts).
 *
 * @example
 * trellis`up ${'my net.yaml'} ${['--name', 'a']}` // trellis up 'my net.yaml' --name a
 */
export const trellis = commandTag('trellis')

/** Returns a command of Trellis for a sentence. A `Cluster` has such a tag too, which adds its options. */
export const suggest = inBackticks(trellis)

/** Only a path can begin with a dash. Unless it is the value of an option, it would be read as an option itself. */
const asArgument = (value: string, before: string): string =>
  /^-./.test(value) && !/ --?[a-z-]+ $/.test(before) ? `./${value}` : value
