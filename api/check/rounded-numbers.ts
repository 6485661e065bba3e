// Refuses numbers that have lost digits on their way. The reader of files keeps all digits, so such a document has come
// another way, for example through kubectl.
import { isRounded } from '../../foundation/json/exact-json.ts'
import { typedNumber } from '../../foundation/json/typed-number.ts'
import type { RuleViolation } from '../parsing/errors.ts'
import { visitValues } from '../parsing/visit-values.ts'

/** Returns a violation for each whole number above 2^53. */
export function checkRoundedNumbers({ spec }: { readonly spec: object }): RuleViolation[] {
  const violations: RuleViolation[] = []
  const message = 'is a number above 2^53, which may have lost digits'
  const fix = `put it in quotes, or write '${typedNumber('DIGITS')}' if the client needs a number`
  visitValues({ spec }, (value, path) => {
    if (isRounded(value)) violations.push({ path: [...path], message, fix })
  })
  return violations
}
