import { relative, resolve } from 'node:path'

/** Formats a path for a message. It is relative if it lies in the working directory, and absolute otherwise. */
export function shownPath(file: string): string {
  const path = relative('', file)
  return path.startsWith('..') ? resolve(file) : path
}
