/**
 * Returns whether one of the patterns matches the whole text. `*` alone matches every text; within a pattern it matches
 * any characters but `/`. The chart's template `trellis.wildcards` has the same rule.
 */
export const matchesWildcards = (patterns: readonly string[], text: string): boolean =>
  patterns.some(
    pattern => pattern === '*' || new RegExp(`^${pattern.split('*').map(escaped).join('[^/]*')}$`).test(text),
  )

const escaped = (text: string): string => text.replace(/[^\w]/g, '\\$&')
