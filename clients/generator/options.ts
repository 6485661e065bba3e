// Applies what a file says about the generated transactions.
import type { DraftValue, GeneratorOptions, TransactionType } from '../../api/generator.ts'
import { matchesWildcards } from '../../foundation/wildcard.ts'

/** A type that a generator knows. Its name contains no `/`, which `*` would not match. */
export interface KnownType extends TransactionType {
  /** Whether `include` overrides `whyLeftOut`. Otherwise the generator cannot make it at all. */
  readonly canBeIncluded?: boolean | undefined
}

/** Returns whether the pattern matches the whole name, or its end after a dot: `MsgSend` matches `bank.v1.MsgSend`. */
const matchesName = (pattern: string, name: string): boolean => matchesWildcards([pattern, `*.${pattern}`], name)

/** Returns the types with the reason for each that is left out. `exclude` wins over `include`. */
export function selectTypes(known: readonly KnownType[], options: GeneratorOptions): TransactionType[] {
  const { include = [], exclude = [] } = options
  return known.map(({ name, whyLeftOut, canBeIncluded }) => {
    const isListedIn = (patterns: readonly string[]): boolean => patterns.some(pattern => matchesName(pattern, name))
    if (isListedIn(exclude)) return { name, whyLeftOut: 'the file excludes it' }
    if (whyLeftOut === undefined || (canBeIncluded && isListedIn(include))) return { name }
    return { name, whyLeftOut }
  })
}

/** Returns the values that the file gives for a field of a type. The longest key that matches wins. */
export function givenValues(options: GeneratorOptions, type: string, field: string): readonly DraftValue[] | undefined {
  const matching = Object.entries(options.values ?? {}).filter(([key]) => matchesName(key, `${type}.${field}`))
  return matching.toSorted(([a], [b]) => b.length - a.length)[0]?.[1]
}
