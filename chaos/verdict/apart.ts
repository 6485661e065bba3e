// Finding of experiments with `expect: apart`: the sides finalized different blocks and stayed apart to the end.

import type { Finding } from '../../api/verdict.ts'
import { span } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { headGroups } from '../convergence.ts'
import type { StatusDigest } from '../record.ts'
import { partitions } from './healing.ts'
import type { Observations, RunRound } from './observations.ts'
import { finding } from './wording.ts'

const { measured, unmeasured } = finding('apart', 'Two chains that stay apart')

export function checkApart(observations: Observations): Finding {
  const { faults, after, record } = observations
  const { withinMs } = record.experiment.heal
  const limit = `the sides finalized different blocks, and no node changed sides for ${span(withinMs)}`
  const last = after.at(-1)
  if (!faults || !last) return unmeasured('no samples from after the faults', { limit })
  const settled = settledChains(observations, last)
  const changed = [...changedSides(observations), ...brokenSides(observations, settled)]
  const evidence = [
    ...settled.map(({ members, height }) => `${listed(members)}: finalized up to height ${height}`),
    ...changed,
  ]
  const figures = { chains: settled.length, watchedMs: Math.round(last.at - faults.to) }
  const fields = { limit, figures, evidence }
  const one = after.find(round => headGroups(round.views).length === 1 && round.views.length > 1)
  if (changed.length > 0) return measured(false, { value: changed.join('; '), ...fields })
  if (settled.length < 2) {
    if (one) return measured(false, { value: `one chain again after ${span(one.at - faults.to)}`, ...fields })
    return unmeasured('the sides finalized nothing that keeps them apart', fields)
  }
  if (last.at - faults.to < withinMs) return unmeasured(`watched for ${span(last.at - faults.to)} only`, fields)
  return measured(true, { value: `${settled.length} chains, each with finalized blocks of its own`, ...fields })
}

/** Nodes that gave up a block which they had finalized. */
function changedSides({ after, blocks, names }: Observations): string[] {
  return names
    .filter(name => {
      const finalized = after.flatMap(({ digests }) => digests.get(name)?.finalized ?? [])
      return finalized.some((block, index) => {
        const before = finalized[index - 1]
        return before !== undefined && before.hash !== block.hash && !isAncestor(blocks.parents, before, block)
      })
    })
    .map(name => `${name} changed sides`)
}

/** Sides of a partition that finalized a block of their own in it, and later had nodes on a chain without that block. */
function brokenSides(observations: Observations, settled: readonly FinalizedGroup[]): string[] {
  const { blocks, rounds } = observations
  return partitions(observations).flatMap(({ compiled, from, to }) =>
    (compiled.sides ?? []).flatMap(side => {
      const own = rounds
        .filter(({ at }) => at >= from && at < to)
        .flatMap(({ digests }) => side.flatMap(name => digests.get(name)?.finalized ?? []))
        .filter(({ hash }) => (blocks.known.get(hash)?.madeAt ?? 0) > from)
        .reduce<FinalizedBlock | undefined>((a, b) => (a && a.height >= b.height ? a : b), undefined)
      if (own === undefined) return []
      const chains = settled.filter(({ members }) => members.some(name => side.includes(name)))
      if (chains.every(chain => isAncestor(blocks.parents, chain, own))) return []
      return [`${listed(side, 3)} were one side, and ended on ${chains.length} chains`]
    }),
  )
}

/** Groups of nodes whose finalized blocks are not on the chain of another such group. */
export function settledChains({ blocks }: Observations, { views, digests }: RunRound): readonly FinalizedGroup[] {
  const groups: (FinalizedBlock & { members: string[] })[] = []
  for (const { name } of views) {
    const { finalized } = digests.get(name)!
    const group = groups.find(other => isAncestor(blocks.parents, other, finalized))
    if (!group) groups.push({ ...finalized, members: [name] })
    else {
      group.members.push(name)
      if (finalized.height > group.height) Object.assign(group, finalized)
    }
  }
  return groups
}

type FinalizedBlock = StatusDigest['finalized']
/** The highest block that one of the nodes finalized. */
type FinalizedGroup = FinalizedBlock & { readonly members: readonly string[] }

/** True when one of the two blocks follows the other, or when the record does not reach back far enough. */
function isAncestor(parents: ReadonlyMap<string, string>, a: FinalizedBlock, b: FinalizedBlock): boolean {
  const [lower, upper] = a.height <= b.height ? [a, b] : [b, a]
  let ancestor: string | undefined = upper.hash
  for (let height = upper.height; height > lower.height && ancestor !== undefined; height--)
    ancestor = parents.get(ancestor)
  return ancestor === undefined || ancestor === lower.hash
}
