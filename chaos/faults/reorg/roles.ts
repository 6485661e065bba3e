// Assigns the roles in a `reorg`, which is a partition in which Trellis decides how many blocks each side produces. The
// losers give up their branch for that of the winners.

import { plural, span } from '../../../foundation/text/format.ts'
import { intervalWith, votingPower } from '../../model/chain/quorum.ts'
import { Reachability } from '../../model/network/connectivity.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import type { SelectableNode } from '../../model/select.ts'
import { heaviestNodes } from '../../model/select.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'

/**
 * The fault's duration must be this many times the mean time of its blocks. For six blocks, a lottery takes longer than
 * that in 2 % of the runs.
 */
const TIME_RESERVE = 2

export const producersAmong = <N extends SelectableNode>(nodes: readonly N[]): N[] =>
  nodes.filter(({ weight = 0 }) => weight > 0)

/**
 * Returns the nodes that give up their blocks. These are the selected ones. If none of them produces blocks, the
 * producer with the second most weight joins them, so that the heaviest is left to build the longer branch.
 */
export function losingSide<N extends SelectableNode>(selected: readonly N[], all: readonly N[]): N[] {
  if (producersAmong(selected).length > 0) return [...selected]
  const [first] = heaviestNodes(producersAmong(all))
  const [second] = heaviestNodes(producersAmong(all).filter(node => node !== first))
  return all.filter(node => node === second || selected.includes(node))
}

export interface ReorgRoles {
  readonly losers: readonly string[]
  /** Only this loser produces blocks, because two would fork their branch. It is undefined if no loser can. */
  readonly maker: string | undefined
  /** These are all other nodes. */
  readonly winners: readonly string[]
}

export function rolesIn(
  { sides: [losers = [], winners = []] = [] }: CompiledFault,
  { nodes }: TestnetFacts,
): ReorgRoles {
  const [maker] = heaviestNodes(producersAmong(nodes.filter(({ name }) => losers.includes(name))))
  return { losers, maker: maker?.name, winners }
}

/** Returns why the fault's reorg cannot be made on this testnet, with the fix; undefined when it can. */
export function whyNoReorg(compiled: CompiledFault<ReorgAction>, testnet: TestnetFacts): string | undefined {
  const size = compiled.fault.action
  if (!testnet.triggersBlocks)
    return 'Trellis decides when blocks are produced only on its own chain, with btcd, and in a lottery of clients that have `exec.produce`: use a `partition`, and a limit on `reorgDepth`'
  if (compiled.selected.size === testnet.nodes.length)
    return 'it selects every node: select those that shall give up their blocks'
  const { losers, maker, winners } = rolesIn(compiled, testnet)
  const power = (names: readonly string[]) => votingPower(new Set(names), testnet)
  if (maker === undefined || power(winners).weight === 0)
    return 'each side needs a producer of its own: add one to the testnet, or select fewer'
  if (testnet.finality !== 'none' && power(losers).hasQuorum)
    return 'the selected nodes have the quorum, so they would finalize the blocks that they must give up: select fewer'
  const network = new Reachability(testnet.nodes, [compiled])
  const unreached = losers.find(node => node !== maker && !network.heardBy(node).has(maker))
  if (unreached)
    return `${unreached} has no path to ${maker}, which produces its branch: also select the nodes between them, or another producer`
  const timeFor = (blocks: number, names: readonly string[]): number =>
    blocks * intervalWith(power(names).weight, testnet.blockIntervalMs, testnet)
  const usualMs = Math.max(timeFor(size.depth, [maker]), timeFor(size.newBlocks, winners))
  if (TIME_RESERVE * usualMs <= (compiled.fault.durationMs ?? 0)) return undefined
  return `branches of ${size.depth} and ${plural(size.newBlocks, 'block')} take about ${span(usualMs)}: allow at least twice as much in \`duration\``
}

export interface ReorgAction {
  readonly kind: 'reorg'
  /** The selected nodes give up this many blocks. */
  readonly depth: number
  /** The winning branch has at least this many blocks. */
  readonly newBlocks: number
}

export const isReorg = ({ fault }: CompiledFault): boolean => fault.action.kind === 'reorg'
