// Refuses a file from the folder of a run or from a dump, as long as it lacks the secrets that were left out of it.

import { REDACTED } from '../../foundation/secrets/redaction.ts'
import { takesReference } from '../testnet/references.ts'
import type { Path, RuleViolation } from './errors.ts'

/** Returns a violation for each text in which a secret has been replaced. */
export function checkNothingLeftOut(value: unknown, path: Path = []): RuleViolation[] {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([field, inner]) =>
      checkNothingLeftOut(inner, [...path, Array.isArray(value) ? Number(field) : field]),
    )
  if (typeof value !== 'string' || !value.includes(REDACTED)) return []
  const orReference = takesReference(path) ? ', or write `{ fromEnv: NAME }` or `{ fromFile: PATH }`' : ''
  const ifSettings = path.includes('files') ? '. Runs keep a file that `settingsFiles` names' : ''
  return [
    {
      path,
      message: `has ${REDACTED} in place of a secret that Trellis has left out`,
      fix: `copy the value from the original file${orReference}${ifSettings}`,
    },
  ]
}
