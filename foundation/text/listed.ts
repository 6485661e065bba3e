/** `miner-0, miner-1 and 4 more`. A single further name is shown, because it is no longer than its count. */
export function listed(names: readonly string[], most = 6): string {
  if (names.length <= most + 1) return names.join(', ')
  return `${names.slice(0, most).join(', ')} and ${names.length - most} more`
}
