import { relative, resolve } from 'node:path'

/** A path for messages: relative to the working directory, or absolute outside it. */
export function shownPath(file: string): string {
  const path = relative('', file)
  return path.startsWith('..') ? resolve(file) : path
}
