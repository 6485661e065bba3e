import { dirname, resolve } from 'node:path'

/** Whether a word of a command is a path relative to its file: it begins with `./` or `../`. */
export const isRelativeWord = (word: string): boolean => /^\.\.?\//.test(word)

/** Returns the word with such a path made absolute. */
export const absoluteWord = (word: string, file: string): string =>
  isRelativeWord(word) ? resolve(dirname(file), word) : word
