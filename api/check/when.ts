import type { Path, RuleViolation } from '../parsing/errors.ts'

/** Returns the violation in a list if the rule is broken, and otherwise an empty list. */
export const when = (isBroken: unknown, path: Path, message: string, fix: string): RuleViolation[] =>
  isBroken ? [{ path, message, fix }] : []
