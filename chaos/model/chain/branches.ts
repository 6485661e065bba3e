// Names the branches that nodes follow, for all screens and for the metric of the partition map (ADR 34). A branch has
// the name of its first block after the fork, so observers agree without talking to each other. That first block is the
// branch's *root* (fork-tree.ts). A *lineage* is a root with all the roots below it, and two branches are *rivals* if
// neither continues the other. A *view* is the chain that one node has reported. Pure.

import type { Branch } from '../../../api/observing/branch.ts'
import { shortHash } from '../../../api/values/hash.ts'
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { required } from '../../../foundation/required.ts'
import { headGroups, highestOf, type NodeChain } from './convergence.ts'
import { ForkTree, lineageOf, type Root } from './fork-tree.ts'

/** The name of the blocks below all known forks. */
export const TRUNK = 'trunk'
/** The number of colours for branches that have a rival. Further branches share the last colour. */
export const BRANCH_COLOURS = 7
/**
 * Nodes whose heads are this many blocks apart report no common block, so the conditions of a testnet count them as two
 * chains.
 */
export const FAR_APART_BLOCKS = 64

const NAME_CHARS = 4
/** This many blocks are remembered besides those in the latest answers. */
const KEPT_BLOCKS = 1_024
/** This many of the latest branches are remembered, so that `rivals` can list them. */
const MAX_REMEMBERED = 16
/**
 * A fork inside a branch renames the branch permanently only if its rival has this many blocks, because some observers
 * miss a shorter rival.
 */
const LASTING_BLOCKS = 3

/** Returns `branch 3fa2`, or `trunk`. */
export const branchLabel = (name: string): string => (name === TRUNK ? name : `branch ${name}`)

/**
 * Returns the value of `trellis_testnet_node_branch`: 1 for the trunk, otherwise the name as a hexadecimal number, or a
 * checksum of it.
 */
export function branchNumber(name: string): number {
  if (name === TRUNK) return 1
  const digits = name.replace('~', '')
  if (/^[0-9a-f]*$/i.test(digits)) return Number.parseInt(digits, 16) || 1
  return 2 + [...digits].reduce((sum, char) => (sum * 131 + char.charCodeAt(0)) % 0xfffd, 0)
}

/** Returns the branches that no other one continues. More than one is a split. */
export const chainsOf = <B extends Pick<Branch, 'isBehind'>>(branches: readonly B[]): B[] =>
  branches.filter(({ isBehind }) => !isBehind)

/** Returns ` after height 41` for the oldest fork of these chains; an empty text when a fork is not known. */
export function forkText(chains: readonly Pick<Branch, 'forkHeight'>[]): string {
  const heights = chains.map(({ forkHeight }) => forkHeight)
  return heights.every(height => height !== null) ? ` after height ${Math.min(...heights)}` : ''
}

/** Returns whether nodes answer, and all chains that they follow exclude the branch of this name. */
export function isExcluded(name: string, branches: readonly Pick<Branch, 'isBehind' | 'rivals'>[]): boolean {
  const chains = chainsOf(branches)
  return chains.length > 0 && chains.every(({ rivals }) => rivals.includes(name))
}

/** Returns the branch of each node that answered. */
export const branchByNode = <B extends Pick<Branch, 'members'>>(branches: readonly B[]): ReadonlyMap<string, B> =>
  new Map(branches.flatMap(branch => branch.members.map(name => [name, branch] as const)))

/**
 * Names the branches of one testnet for one observer. It remembers earlier answers, so a name outlasts the blocks that
 * nodes report.
 */
export class BranchNames {
  readonly #tree = new ForkTree()
  readonly #keptBlocks: number
  /** The head of each node in the previous answers. */
  #heads = new Map<string, string | undefined>()
  /** The roots of the latest branches, with their colours. A branch that never had a rival has the colour 0. */
  readonly #colours = new Map<Root, number>()

  constructor(keptBlocks = KEPT_BLOCKS) {
    this.#keptBlocks = keptBlocks
  }

  /** Returns the branches of the nodes that answered in one round, in the order of their names. */
  of(views: readonly NodeChain[]): Branch[] {
    this.learn(views)
    const rootOf = (view: NodeChain) => (hasBlocks(view) ? this.#tree.rootOf(headHashOf(view)) : undefined)
    // A *tip* is the newest root below a node's head. Nodes are grouped by the root that their tip is named after.
    const tips = relations(views.flatMap(view => rootOf(view) ?? []))
    const namesakes = new Map([...tips.keys()].map(tip => [tip, this.#namingRoot(tip, tips)]))
    const groups = Map.groupBy(views, view => {
      const tip = rootOf(view)
      return tip && namesakes.get(tip)
    })
    const related = relations([...groups.keys()].filter(root => root !== undefined))
    this.#assignColours(related)
    const branches = [...groups].map(([root, members]): Branch => {
      const lead = highestOf(members)
      const relation = root && related.get(root)
      const tip = rootOf(lead)
      const lineage = (tip && tips.get(tip)?.lineage) ?? []
      return {
        name: root ? nameOf(root) : TRUNK,
        hash: lead.recent[0] ?? '',
        height: lead.height,
        members: members.map(({ name }) => name).sort(collator.compare),
        forkHeight: root?.forkHeight ?? null,
        isBehind: relation ? relation.isBehind : groups.size > 1,
        rivals: [...this.#colours.keys()].filter(other => conflict(lineageOf(other), lineage)).map(nameOf),
        colour: root && relation?.hasRival ? required(this.#colours.get(root), 'the colour of root', root.hash) : 0,
      }
    })
    dropOldest(this.#colours, MAX_REMEMBERED)
    return branches.sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  /**
   * Adds the blocks of one round. A caller that already has all rounds can add them in advance, so that each branch has
   * its name from its first block on.
   */
  learn(views: readonly NodeChain[]): void {
    // Each chain is read once, because thousands of nodes may share it.
    const byHead = Map.groupBy(views.filter(hasBlocks), headHashOf)
    const viewsAt = (hash: string) => required(byHead.get(hash), 'the nodes with head', hash)
    const chainAt = (hash: string): NodeChain => ({
      ...required(viewsAt(hash)[0], 'a node with head', hash),
      name: hash,
    })
    const chains = new Map([...byHead.keys()].map(hash => [hash, chainAt(hash)]))
    for (const { members } of headGroups([...chains.values()]).reverse()) {
      // A node may have advanced so far that its listed blocks do not link to the known ones. If all nodes of a group
      // were on one root in the previous answers, their chain is assumed to continue that root.
      const heads = members.flatMap(hash => viewsAt(hash).flatMap(({ name }) => this.#heads.get(name) ?? []))
      const [before, other] = new Set(heads.flatMap(hash => this.#tree.rootOf(hash) ?? []))
      for (const hash of members.toReversed()) this.#tree.add(chainAt(hash), other ? undefined : before)
    }
    this.#tree.trim(chains.values().reduce((sum, { recent }) => sum + recent.length, this.#keptBlocks))
    this.#heads = new Map(views.map(({ name, recent }) => [name, recent[0]]))
  }

  /**
   * Returns the root that a chain is named after; undefined for the trunk. A chain without a rival is named after its
   * tip, unless that is only the oldest known block and never had a rival. A chain with a rival is named after its
   * newest fork at which other nodes now go a different way, or whose other side reached `LASTING_BLOCKS`.
   */
  #namingRoot(tip: Root, tips: ReadonlyMap<Root, Relation>): Root | undefined {
    const { lineage, hasRival, contested } = required(tips.get(tip), 'the relation of root', tip.hash)
    if (!hasRival) return tip.fork || this.#colours.get(tip) ? tip : undefined
    const isLasting = (root: Root) => root.fork?.some(it => it !== root && it.top - it.height + 1 >= LASTING_BLOCKS)
    return lineage.find(root => root === contested || isLasting(root)) ?? lineage.at(-1)
  }

  /** Gives a colour to each root that has a rival. A root keeps its colour, and a new root gets the first free one. */
  #assignColours(related: ReadonlyMap<Root, Relation>): void {
    // Each root moves to the end of the map, so that `dropOldest` drops those that no node has been on for longest.
    for (const root of related.keys()) {
      const colour = this.#colours.get(root) ?? 0
      this.#colours.delete(root)
      this.#colours.set(root, colour)
    }
    const roots = [...related].flatMap(([root, { hasRival }]) => (hasRival ? [root] : []))
    const free = new Set(Array.from({ length: BRANCH_COLOURS }, (_, index) => index + 1))
    // `delete` reserves the colour of a root that has one. It fails for 0, and for a colour that another root has
    // taken.
    const fresh = roots.filter(root => !free.delete(this.#colours.get(root) ?? 0))
    for (const root of fresh.sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1))) {
      const [colour = BRANCH_COLOURS] = free
      free.delete(colour)
      this.#colours.set(root, colour)
    }
  }
}

/** Height 0 may be a sidecar's placeholder for a genesis that the client does not name. */
const hasBlocks = ({ height, recent }: NodeChain): boolean => height > 0 && recent.length > 0

/** Returns the hash of the head of a chain for which `hasBlocks` holds. */
const headHashOf = ({ name, recent }: NodeChain): string => required(recent[0], 'the head of node', name)

const collator = new Intl.Collator('en', { numeric: true })

/**
 * Names a branch after the hash of its root. Leading zeros are skipped, because with proof of work all hashes have
 * them. A `~` marks a root whose fork is not known, so that other observers may name the branch differently.
 */
function nameOf({ hash, fork }: Root): string {
  const digits = hash.replace(/^(0x)?0*/, '')
  // A hex hash is named by its first digits. Other ids, such as plain numbers, often differ only at their end.
  const name = /^\d*[a-f][0-9a-f]*$/i.test(digits)
    ? digits.slice(0, NAME_CHARS)
    : shortHash(digits, NAME_CHARS).slice(-NAME_CHARS)
  return `${fork ? '' : '~'}${name}`
}

/** How one root is related to the other roots that nodes are on. */
interface Relation {
  readonly lineage: readonly Root[]
  /** Another root descends from this one. */
  readonly isBehind: boolean
  /** Another root is neither an ancestor nor a descendant of this one. */
  readonly hasRival: boolean
  /** The newest root in the lineage at whose fork another lineage went a different way. */
  readonly contested: Root | undefined
}

/** Returns how each of these roots is related to the others. */
function relations(roots: readonly Root[]): Map<Root, Relation> {
  const lineages = new Map([...new Set(roots)].map(root => [root, lineageOf(root)]))
  // For each root, this counts the lineages that contain it.
  const followers = new Map<Root, number>()
  for (const root of [...lineages.values()].flat()) followers.set(root, (followers.get(root) ?? 0) + 1)
  return new Map(
    [...lineages].map(([root, lineage]) => {
      const descendants = required(followers.get(root), 'the followers of root', root.hash) - 1
      // The root, its ancestors and its descendants are on one chain. Any root that is left over is a rival.
      const hasRival = descendants + lineage.filter(it => lineages.has(it)).length < lineages.size
      const contested = lineage.find(it => it.fork?.some(other => other !== it && followers.has(other)))
      return [root, { lineage, isBehind: descendants > 0, hasRival, contested }]
    }),
  )
}

/** Returns whether two lineages are known to have different blocks. */
function conflict(a: readonly Root[], b: readonly Root[]): boolean {
  const oldestA = a.at(-1)
  const oldestB = b.at(-1)
  const [newestA] = a
  const [newestB] = b
  if (!oldestA || !oldestB || !newestA || !newestB) return false
  if (oldestA === oldestB) return !b.includes(newestA) && !a.includes(newestB)
  // The lineages have no known block in common. If both have blocks at the same heights, those must differ. Heights at
  // which blocks were dropped from the tree do not count, because a common block may have been among them.
  const lowest = Math.max(oldestA.height, oldestB.height, ...[...a, ...b].map(({ forgotten }) => forgotten + 1))
  return Math.min(oldestA.top, oldestB.top) > lowest
}
