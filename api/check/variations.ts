// Rules of a Testnet's `spec.variations`, which lists the changes to the testnet that a search tries at random. A
// variation is built in, or has *alternatives* in `oneOf`. Whether an alternative fits the rest of the testnet is
// checked only when a search begins.

import { builtInVariations, hasAlternatives, isBuiltInVariation } from '../experiment/variations.ts'
import type { Path, RuleViolation } from '../parsing/errors.ts'
import { didYouMean } from '../parsing/explain.ts'
import { checkPlain } from '../parsing/parse.ts'
import { type Testnet, testnetSpecSchema } from '../testnet/testnet.ts'

const alternativeKind = {
  kind: 'an alternative',
  schema: testnetSpecSchema.shape.groups.element
    .omit({ name: true, role: true, count: true })
    .extend({ chain: testnetSpecSchema.shape.chain }),
}

/**
 * Checks that each variation is built in or has alternatives, and that each alternative has only the fields of a group
 * or `chain`.
 */
export function checkVariations({ spec: { variations = {} } }: Testnet): RuleViolation[] {
  return Object.entries(variations).flatMap(([name, entry]): RuleViolation | RuleViolation[] => {
    const path: Path = ['spec', 'variations', name]
    if (typeof entry === 'object' && isBuiltInVariation(name))
      return { path, message: 'is built in', fix: 'write `true` or `false`, or give your variation another name' }
    if (entry === true && !isBuiltInVariation(name))
      return {
        path,
        atKey: true,
        message: `is not one of the built-in variations, ${builtInVariations.join(', ')}`,
        fix: didYouMean(name, builtInVariations) ?? 'write its alternatives in `oneOf`',
      }
    if (!hasAlternatives(entry)) return []
    const example = 'for example `oneOf: { small: { client: { args: [--cache=16] } } }`'
    if (Object.keys(entry.oneOf).length === 0) return { path: [...path, 'oneOf'], message: 'is empty', fix: example }
    return Object.entries(entry.oneOf).flatMap(([key, alternative]) => {
      const checked = checkPlain(alternativeKind, alternative)
      return ('violations' in checked ? checked.violations : []).map(violation => ({
        ...violation,
        path: [...path, 'oneOf', key, ...violation.path],
        message: violation.message.replace(/^the document/, alternativeKind.kind),
      }))
    })
  })
}
