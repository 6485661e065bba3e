// Describes the state of the network for the findings `halt` and `healed`. It does not change the result. A *round* is
// one sample of every node.

import { shortHash } from '../../../api/values/hash.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { ancestry, headOfChain } from '../../history/chain/blocks.ts'
import { SPELL_MS } from '../../history/constants.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import { usualPeers } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { whySilent } from '../../history/nodes/process-lines.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { heightAt, problemTexts, type RunRound } from '../../history/rounds.ts'
import { healLimitText, outsiders } from '../../history/wording.ts'
import {
  chainOf,
  type HeadGroup,
  headGroups,
  highestHead,
  MAX_LAG_BLOCKS,
  type NodeChain,
  nodesBehind,
} from '../../model/chain/convergence.ts'
import { isLasting } from '../../model/network/link-rules.ts'

/**
 * Says which nodes are silent, on another branch or behind. The `troubled` ones are silent, or have lost most of
 * their peers.
 */
export function stateOf(history: RunHistory, round: RunRound) {
  const { silent, digests } = round
  const groups = chainGroups(history, round)
  const behind = nodesBehind(round)
  const problems = problemTexts(round)
  const lonely = [...digests].flatMap(([name, { peers = Infinity }]) => {
    const usual = usualPeers(history, name)
    return peers < usual / 2 ? { name, text: `${name} had ${peers} of ${plural(usual, 'peer')} left` } : []
  })
  const [why] = silent.flatMap(node => {
    const since = timelineOf(history, node).answers.findLast(({ at }) => at < round.at)?.at ?? 0
    return whySilent(history, node, since) ?? []
  })
  const heights = listed(
    behind.map(node => `${node} only at ${required(digests.get(node), 'the status of node', node).head.height}`),
    2,
  )
  const astray = groups.length > 1 ? outsiders(groups.map(({ members }) => members)) : behind
  const apart = astray.length < round.views.length ? `, with ${listed(astray, 2)} apart from the others` : ''
  const [first = `all nodes stood at height ${highestHead(round)}`, ...others] = [
    silent.length > 0 && `${listed(silent, 3)} gave no answer${why ? ` (${why})` : ''}`,
    groups.length > 1 && `the chain had ${groups.length} branches${apart}`,
    groups.length === 1 && behind.length > 0 && `the chain was at height ${highestHead(round)}, but ${heights}`,
    ...problems,
  ].flatMap(part => part || [])
  const areAlone = lonely.every(({ name }) => required(digests.get(name), 'the status of node', name).peers === 0)
  const lost =
    lonely.length > 1 ? `${lonely.length} nodes had lost ${areAlone ? 'all' : 'most'} of their peers` : lonely[0]?.text
  const heads = groups.map(
    ({ height, hash, members }) => `${listed(members, 3)} at height ${height} (${shortHash(hash)})`,
  )
  const troubled = [...silent, ...lonely.map(({ name }) => name)]
  return {
    text: lost ? `${first}, and ${lost}` : first,
    nodes: [...troubled, ...astray],
    evidence: [...(groups.length > 1 ? heads.slice(0, 3) : []), ...others, ...lonely.map(({ text }) => text)],
    limit: `\`heal.within\` is ${healLimitText(history.record.experiment)}`,
    troubled,
  }
}

/**
 * Returns the height at which a chain with instant finality stood still in the second half of the last fault, if
 * it did.
 */
export function haltedHeight({ record, rounds, faults, windows }: RunHistory): number | undefined {
  const lastGone = Math.max(...windows.flatMap(({ gone, compiled }) => (isLasting(compiled) ? [] : gone)))
  const { from, to } = windows.find(({ gone }) => gone === lastGone) ?? faultSpanOf({ faults })
  const since = Math.min((from + to) / 2, to - Math.max(SPELL_MS, MAX_LAG_BLOCKS * record.testnet.blockIntervalMs))
  const height = heightAt(rounds, to)
  return record.testnet.finality === 'instant' && height === heightAt(rounds, since) ? height : undefined
}

/** Groups nodes by their chain. A node that is far behind on the chain of the others is in their group. */
function chainGroups(history: RunHistory, { views }: RunRound): HeadGroup[] {
  const lowest = Math.min(...views.map(({ height }) => height)) - 1
  const deepened = new Map<string, NodeChain>()
  // A node at height 0 may show a placeholder instead of the hash of the genesis, which would look like another branch.
  // So it is added to the first group without a comparison.
  const empty = views.some(({ height }) => height > 0) ? views.filter(({ height }) => height === 0) : []
  // A sample has only a node's newest blocks. They are extended with the known ancestors, down to the lowest head, so
  // that the chains of all nodes overlap and can be compared.
  const deepen = (view: NodeChain): NodeChain => {
    const head = headOfChain(view)
    const chain = deepened.getOrInsertComputed(head.hash, () => chainOf('', ancestry(history, head, lowest)))
    return chain.recent.length > view.recent.length ? { ...chain, name: view.name } : view
  }
  const groups = headGroups(views.filter(view => !empty.includes(view)).map(deepen))
  return groups.map((group, index) =>
    index === 0 ? { ...group, members: [...group.members, ...empty.map(({ name }) => name)] } : group,
  )
}
