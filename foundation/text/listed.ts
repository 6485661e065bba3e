/**
 * Lists up to `most` names, as in `miner-0, miner-1 and 4 more`. If only one name is left, it is shown instead
 * of `and 1 more`.
 */
export function listed(names: readonly string[], most = 6): string {
  if (names.length <= most + 1) return names.join(', ')
  return `${names.slice(0, most).join(', ')} and ${names.length - most} more`
}
