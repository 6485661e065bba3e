// Shortens the values with which a reader describes the execution of a block, such as gas and events, so that the
// record of a disagreement between nodes stays small.

import { hash } from 'node:crypto'
import { type ExecutedFields, MAX_FIELD_CHARS } from '../../api/observing/executed-block.ts'

const DIGEST_CHARS = 8

/** Shortens a long text, and ends it with a digest, so that texts which differ only at their ends still differ. */
function shortened(text: string): string {
  if (text.length <= MAX_FIELD_CHARS) return text
  const start = text.slice(0, MAX_FIELD_CHARS - DIGEST_CHARS - 2).toWellFormed()
  return `${start}…#${hash('sha256', text).slice(0, DIGEST_CHARS)}`
}

export type NamedValue = readonly [name: string, value: string]

/** Returns the values by their names, each at most MAX_FIELD_CHARS long. */
export const executedFields = (values: readonly NamedValue[]): ExecutedFields =>
  Object.fromEntries(values.map(([name, value]) => [shortened(name), shortened(value)]))
