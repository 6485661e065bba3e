// Applies `include`, `exclude` and `values` of `spec.load.generator` to the types that a generator knows.
import { didYouMean, nearestNames } from '../../api/parsing/explain.ts'
import type { DraftValue, GeneratorOptions, TransactionType } from '../../api/workload/generator.ts'
import { matchesWildcards } from '../../foundation/text/wildcard.ts'

const MAX_SUGGESTIONS = 3

/** A type that a generator knows. Its name must not contain `/`, which `*` would not match. */
export interface KnownType extends TransactionType {
  /** Whether `include` overrides `whyLeftOut`. Otherwise the generator cannot make it at all. */
  readonly canBeIncluded?: boolean | undefined
}

/** Returns whether the pattern matches the whole name, or its end after a dot: `MsgSend` matches `bank.v1.MsgSend`. */
const matchesName = (pattern: string, name: string): boolean => matchesWildcards([pattern, `*.${pattern}`], name)

export const isTypeExcluded = ({ exclude = [] }: GeneratorOptions, name: string): boolean =>
  exclude.some(pattern => matchesName(pattern, name))

/** Returns the types with the reason for each that is left out. `exclude` wins over `include`. */
export function selectTypes(known: readonly KnownType[], options: GeneratorOptions): TransactionType[] {
  const { include = [] } = options
  return known.map(({ name, whyLeftOut, canBeIncluded }) => {
    if (isTypeExcluded(options, name)) return { name, whyLeftOut: 'the file excludes it' }
    const isIncluded = canBeIncluded && include.some(pattern => matchesName(pattern, name))
    if (whyLeftOut === undefined || isIncluded) return { name }
    return { name, whyLeftOut }
  })
}

/** Returns the values that the file gives for a field of a type. The longest key that matches wins. */
export function configuredValues(
  options: GeneratorOptions,
  type: string,
  field: string,
): readonly DraftValue[] | undefined {
  const matching = Object.entries(options.values ?? {}).filter(([key]) => matchesName(key, `${type}.${field}`))
  return matching.toSorted(([a], [b]) => b.length - a.length)[0]?.[1]
}

/**
 * Returns what is wrong with the first pattern that matches none of these types, or of these fields, each of which is
 * written as `TYPE.field`. A misspelled `exclude` would otherwise send what its author wanted to prevent.
 */
export function explainUnmatched(
  { include = [], exclude = [], values = {} }: GeneratorOptions,
  types: readonly string[],
  fields: readonly string[],
): string | undefined {
  const settings = [
    { setting: 'include', patterns: include, names: types, kind: 'type' },
    { setting: 'exclude', patterns: exclude, names: types, kind: 'type' },
    { setting: 'values', patterns: Object.keys(values), names: fields, kind: 'field' },
  ]
  for (const { setting, patterns, names, kind } of settings) {
    const unmatched = patterns.find(pattern => !names.some(name => matchesName(pattern, name)))
    if (unmatched === undefined) continue
    const candidates = names.map(name => writtenLike(unmatched, name))
    const nearest = nearestNames(unmatched, candidates, MAX_SUGGESTIONS).map(name => `\`${name}\``)
    const hint = nearest.length > 0 ? ` (the nearest: ${nearest.join(', ')})` : ''
    const advice = didYouMean(unmatched, candidates) ?? `correct or remove it${hint}`
    return `\`${unmatched}\` in \`spec.load.generator.${setting}\` matches no ${kind} of this chain: ${advice}`
  }
  return undefined
}

/**
 * Returns the name with as many parts as the pattern has: its beginning if the pattern ends in `.*`, and else its end.
 */
function writtenLike(pattern: string, name: string): string {
  const count = pattern.split('.').length
  const parts = name.split('.')
  return (pattern.endsWith('.*') ? [...parts.slice(0, count - 1), '*'] : parts.slice(-count)).join('.')
}
