// The rules for a document that a user has written in a file. They do not apply to what Trellis or a cluster has
// stored, which must stay readable.
import { formatOfFile } from '../client/file-formats.ts'
import type { Path, RuleViolation } from '../parsing/errors.ts'
import type { Kind } from '../parsing/parse.ts'
import { visitValues } from '../parsing/visit-values.ts'
import { checkUnfilled } from './unfilled-placeholders.ts'

/** Returns the kind with these rules after its own. */
export const withWrittenRules = <T extends object>(kind: Kind<T>): Kind<T> => ({
  ...kind,
  check(document) {
    const own = kind.check?.(document) ?? []
    return own.length > 0 ? own : checkWritten(document)
  },
})

function checkWritten(document: object): RuleViolation[] {
  const violations: RuleViolation[] = []
  visitValues(document, (value, path) => {
    const name = path.at(-1)
    if (typeof name === 'string') violations.push(...checkUnfilled(document, path, name, true))
    if (typeof value === 'string') violations.push(...checkUnfilled(document, path, value, false))
    if (isFields(value) && path.at(-2) === 'files' && ['client', 'restart'].includes(String(path.at(-3))))
      violations.push(...checkFileFields([...path], value).slice(0, 1))
  })
  return violations
}

const isFields = (value: unknown): value is object => typeof value === 'object' && value !== null

/** Checks that Trellis can write these fields in the format of their file. */
function checkFileFields(path: Path, fields: object): RuleViolation[] {
  const format = formatOfFile(String(path.at(-1)))
  const fix = 'give the whole text of the file, as a block after `|`'
  if (!format) {
    const message = 'has fields, and Trellis writes fields only into .json, .toml, .yaml and .conf files'
    return [{ path, atKey: true, message, fix }]
  }
  if (format !== 'conf') return []
  return Object.entries(fields)
    .filter(([, value]) => [value].flat().some(isFields))
    .map(([name]) => ({
      path: [...path, name],
      message: 'has fields, and a .conf file has only `name=value` lines',
      fix,
    }))
}
