// Texts that describe which chains the nodes follow.
import { chainsOf, forkText } from '../../sdk/watch/branches.ts'
import type { HeadSummary, WatchedFault } from '../../sdk/watch/picture.ts'

/** Returns a title with the number of chains, the height of their fork, and its cause if a fault explains it. */
export function chainsTitle(branches: readonly HeadSummary[], faults: readonly WatchedFault[]): string {
  const chains = chainsOf(branches)
  if (chains.length === 0) return 'no node answers'
  const begun = faults.filter(({ state }) => state !== 'waiting')
  const partition = begun.find(({ state, sides }) => sides.length > 1 && state !== 'over' && state !== 'failed')
  if (chains.length === 1) return partition ? `one chain so far, in the partition ${partition.name}` : 'one chain'
  const title = `${chains.length} chains${forkText(chains)}`
  if (partition) return `${title}, in the partition ${partition.name}`
  if (begun.length === 0) return `${title}: a partition, or a fork`
  return `${title}, ${begun.every(({ state }) => state === 'over') ? 'not healed yet' : 'while faults are in force'}`
}

/** Returns the names of nodes with a list of ranges for each group, such as `boot-0 miner-0..3,5`. */
export function namesAsRanges(names: readonly string[]): string {
  // A name that does not end in a number is its own prefix.
  const byPrefix = Map.groupBy(names, name => /^(.*-)(?:0|[1-9]\d{0,8})$/.exec(name)?.[1] ?? name)
  return [...byPrefix]
    .map(([prefix, members]) => (prefix === members[0] ? prefix : prefix + rangesText(prefix, members)))
    .join(' ')
}

function rangesText(prefix: string, members: readonly string[]): string {
  const ranges: { first: number; last: number }[] = []
  for (const member of members) {
    const number = Number(member.slice(prefix.length))
    const range = ranges.at(-1)
    if (range?.last === number - 1) range.last = number
    else ranges.push({ first: number, last: number })
  }
  return ranges.map(({ first, last }) => (first === last ? first : `${first}..${last}`)).join(',')
}
