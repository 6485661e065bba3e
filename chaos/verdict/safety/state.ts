// The finding `state`: nodes that have executed the same block have the same state, including the same validator set.

import type { Gap } from '../../../api/results/verdict.ts'
import { shortHash } from '../../../api/values/hash.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { REPEATS } from '../../history/constants.ts'
import { groupByKey } from '../../history/groups.ts'
import { followsWithinMs, healOf } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { moment, outsiders } from '../../history/wording.ts'
import { type CheckResult, doubts, orPasses, proofsOf, type Violation } from '../answer.ts'

export function checkState(history: RunHistory): CheckResult {
  const reports = history.record.samples.flatMap(({ node, at, status }) =>
    status?.state ? [{ node, at, ...status.state }] : [],
  )
  const compared = [...groupByKey(reports, ({ hash }) => hash).values()].filter(ofBlock =>
    ofBlock.some(({ node }) => node !== ofBlock[0].node),
  )
  const otherSets = findOtherValidatorSets(history)
  const splits = compared
    .map(ofBlock => [...groupByKey(ofBlock, ({ root }) => root)].map(([root, its]) => ({ name: shortHash(root), its })))
    .filter(sides => sides.length > 1)
  // If only two nodes were sampled at a block, either may be the wrong one. So `odd` is the smallest minority at any
  // block that differs, which may be a later one at which more nodes were sampled.
  const [odd] = splits.map(sides => outsiders(sides.map(nodesOf))).sort((a, b) => a.length - b.length)
  const roots = splits.map(sides =>
    divergence(history, 'state roots', required(sides[1], 'the second side').its[0], sides, odd),
  )
  const failures = proofsOf([...roots, ...otherSets])
  const unseen = uncompared(history, reports, compared.flat())
  const text = `no state of ${listed(unseen, 3)} since the heal could be compared with that of another node`
  const open = unseen.length > 0 ? [doubts('too-short', text)] : []
  return {
    answers: orPasses([...failures, ...open], `the same after each of ${plural(compared.length, 'block')}`),
    limit: 'one state root and one validator set for each block',
    checked: { count: compared.length, unit: 'block' },
    gaps: gapsOf(history, reports, compared.length),
    figures: { blocks: compared.length, differing: failures.length },
  }
}

/**
 * Returns a gap if nodes report no state root, or if no two roots could be compared. Only the second can prevent a
 * pass, because a client that reports no root has promised nothing about it.
 */
function gapsOf({ full, expected }: RunHistory, reports: Reports, compared: number): Gap[] {
  const reporting = new Set(reports.map(({ node }) => node))
  const silent = full.filter(node => !reporting.has(node) && expected.includes(node))
  const who = reporting.size === 0 ? 'the clients' : listed(silent, 3)
  if (silent.length > 0)
    return [{ reason: `${who} reported no state root`, fix: 'report `stateRoot`', isPromised: false }]
  const reason = 'no two nodes reported the state of the same block'
  return compared > 0 ? [] : [{ reason, fix: 'keep two nodes running', isPromised: reporting.size > 1 }]
}

/** The nodes that reported the same value. `name` is that value as it is shown, and `its` are their reports. */
type Side = { readonly name: string; readonly its: Reports }
type Place = { readonly height: number; readonly at: number }

const nodesOf = ({ its }: Side): string[] => [...new Set(its.map(({ node }) => node))]

/**
 * Returns the violation of nodes that disagree on `what` at one height. It blames the nodes outside the largest side,
 * or only the `odd` ones if those are all among them.
 */
function divergence(
  history: RunHistory,
  what: string,
  { height, at }: Place,
  sides: Side[],
  odd?: string[],
): Violation {
  const suspects = outsiders(sides.map(nodesOf))
  const nodes = odd?.every(node => suspects.includes(node)) ? odd : suspects
  const text = `${listed(nodes, 3)} diverged ${moment(history, at)}: the nodes had ${sides.length} ${what} at height ${height}`
  return { at, nodes, text, evidence: sides.map(side => `${side.name} on ${listed(nodesOf(side))}`) }
}

/**
 * Returns a violation for each node that kept reporting another validator set than most nodes did at the same time and
 * on the same head. A node may report a new set shortly before or after the block that begins it. So a difference
 * counts only on `REPEATS` heads in a row, or if it lasts for long on one head, as when it has halted the chain.
 */
function findOtherValidatorSets(history: RunHistory): Violation[] {
  const sets = new Map<string, { readonly set: string; readonly fromHeight: number }>()
  const texts = new Map<unknown, string>()
  const reports = history.record.samples.flatMap(({ round, at, node, status }) => {
    if (status?.validators) {
      const { members, fromHeight } = status.validators
      const textOf = (): string => `${members.map(({ key, weight }) => [key, weight]).sort()}`
      sets.set(node, { set: texts.getOrInsertComputed(members, textOf), fromHeight })
    }
    const last = sets.get(node)
    if (!status || !last) return []
    return { round, at, node, set: last.set, isOfNextBlock: last.fromHeight > status.head.height, ...status.head }
  })
  if (new Set(reports.map(({ set }) => set)).size < 2) return []
  /**
   * Holds for each node the heads on which it has differed since it last agreed, each with the time at which
   * that began.
   */
  const streaks = new Map<string, { readonly first: Violation; readonly heads: Map<string, number> }>()
  const found = new Set<Violation>()
  for (const onOneHead of groupByKey(reports, ({ round, hash }) => `${round} ${hash}`).values()) {
    if (onOneHead.length < 2) continue
    const holders = Map.groupBy(onOneHead, ({ set }) => set)
    const sides = [...holders.values()].map((its, index) => ({ name: `set ${index + 1}`, its }))
    const here = divergence(history, 'validator sets', onOneHead[0], sides)
    for (const { node, set, hash, at, isOfNextBlock } of onOneHead) {
      if (2 * required(holders.get(set), 'the set of node', node).length > onOneHead.length) {
        streaks.delete(node)
        continue
      }
      const { first, heads } = streaks.getOrInsert(node, { first: here, heads: new Map() })
      const isLong = at - heads.getOrInsert(hash, at) > followsWithinMs(history.record.testnet)
      // A node that has just started may know only the set of its head, while the others report that of the next block.
      // So on one head, only reports about the same block contradict each other.
      const isContradicted =
        isLong && onOneHead.some(other => other.set !== set && other.isOfNextBlock === isOfNextBlock)
      if (heads.size >= REPEATS || isContradicted) found.add(first)
    }
  }
  return [...found]
}

type Reports = readonly { readonly node: string; readonly at: number }[]

/**
 * Returns the nodes that report states, but have reported none since the heal that could be compared with that of
 * another node.
 */
function uncompared(history: RunHistory, reports: Reports, compared: Reports): string[] {
  const healedAt = healOf(history)?.last.at
  const reporting = new Set(reports.map(({ node }) => node)).intersection(new Set(history.expected))
  if (healedAt === undefined || reporting.size < 2) return []
  return [...reporting.difference(new Set(compared.flatMap(({ node, at }) => (at >= healedAt ? [node] : []))))]
}
