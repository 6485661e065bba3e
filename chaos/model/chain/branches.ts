// Names the branches that nodes follow, for all screens and for the metric of the partition map (ADR 46). A branch has the name
// of its first block after the fork, so observers agree without talking to each other. Pure.

import type { Branch } from '../../../api/observing/branch.ts'
import { shortHash } from '../../../api/values/hash.ts'
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { headGroups, highestOf, type NodeChain } from './convergence.ts'
import { ForkTree, lineageOf, type Root } from './fork-tree.ts'

/** The name of the blocks below all known forks. */
export const TRUNK = 'trunk'
/** Colours for branches that have a rival. Further branches share the last one. */
export const BRANCH_COLOURS = 7
/** Heads so many blocks apart report no common block, so the conditions of a testnet count them as two chains. */
export const FAR_APART_BLOCKS = 64

const NAME_CHARS = 4
/** Blocks that are remembered besides those of the latest answers. */
const KEPT_BLOCKS = 1_024
/** The latest branches, which `rivals` can list. */
const MAX_REMEMBERED = 16
/** A fork inside a branch renames it for good only against a rival of so many blocks: some observers miss a shorter one. */
const LASTING_BLOCKS = 3

/** Returns `branch 3fa2`, or `trunk`. */
export const branchLabel = (name: string): string => (name === TRUNK ? name : `branch ${name}`)

/** Returns the value of `trellis_testnet_node_branch`: 1 for the trunk, otherwise the name as a hexadecimal number, or a checksum of it. */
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

/** One observer of one testnet. It remembers earlier answers, so a name outlasts the blocks that nodes report. */
export class BranchNames {
  readonly #tree = new ForkTree()
  readonly #keptBlocks: number
  /** The head of each node in the answers before. */
  #heads = new Map<string, string>()
  /** The roots of the latest branches, with their colours: 0 for one that has had no rival. */
  readonly #colours = new Map<Root, number>()

  constructor(keptBlocks = KEPT_BLOCKS) {
    this.#keptBlocks = keptBlocks
  }

  /** Returns the branches of the nodes that answered in one round, in the order of their names. */
  of(views: readonly NodeChain[]): Branch[] {
    this.learn(views)
    const rootOf = (view: NodeChain) => (hasBlocks(view) ? this.#tree.rootOf(view.recent[0]!) : undefined)
    const tips = relations(views.flatMap(view => rootOf(view) ?? []))
    const namesakes = new Map([...tips.keys()].map(tip => [tip, this.#namesake(tip, tips)]))
    const groups = Map.groupBy(views, view => namesakes.get(rootOf(view)!))
    const related = relations([...groups.keys()].filter(root => root !== undefined))
    this.#colour(related)
    const branches = [...groups].map(([root, members]): Branch => {
      const lead = highestOf(members)
      const own = root && related.get(root)
      const lineage = tips.get(rootOf(lead)!)?.lineage ?? []
      return {
        name: root ? nameOf(root) : TRUNK,
        hash: lead.recent[0] ?? '',
        height: lead.height,
        members: members.map(({ name }) => name).sort(collator.compare),
        forkHeight: root?.forkHeight ?? null,
        isBehind: own ? own.isBehind : groups.size > 1,
        rivals: [...this.#colours.keys()].filter(other => conflict(lineageOf(other), lineage)).map(nameOf),
        colour: own?.hasRival ? this.#colours.get(root!)! : 0,
      }
    })
    dropOldest(this.#colours, MAX_REMEMBERED)
    return branches.sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  /** Adds the blocks of one round. A caller that has all rounds can add them first, and gets each name from its first block on. */
  learn(views: readonly NodeChain[]): void {
    // Each chain is read once, because thousands of nodes may share it.
    const byHead = Map.groupBy(views.filter(hasBlocks), ({ recent }) => recent[0]!)
    const chains = new Map([...byHead].map(([hash, [first]]) => [hash, { ...first!, name: hash }]))
    for (const { members } of headGroups([...chains.values()]).reverse()) {
      // When the answers leave a gap, nodes that all come from one branch are taken to be still on it.
      const heads = members.flatMap(hash => byHead.get(hash)!.flatMap(({ name }) => this.#heads.get(name) ?? []))
      const [before, other] = new Set(heads.flatMap(hash => this.#tree.rootOf(hash) ?? []))
      for (const hash of members.toReversed()) this.#tree.add(chains.get(hash)!, other ? undefined : before)
    }
    this.#tree.trim(chains.values().reduce((sum, { recent }) => sum + recent.length, this.#keptBlocks))
    this.#heads = new Map(views.map(({ name, recent }) => [name, recent[0]!]))
  }

  /** Returns the root that a chain is named after; undefined for the trunk. */
  #namesake(tip: Root, tips: ReadonlyMap<Root, Relation>): Root | undefined {
    const { lineage, hasRival, contested } = tips.get(tip)!
    if (!hasRival) return tip.fork || this.#colours.get(tip) ? tip : undefined
    const isLasting = (root: Root) => root.fork?.some(it => it !== root && it.top - it.height + 1 >= LASTING_BLOCKS)
    return lineage.find(root => root === contested || isLasting(root)) ?? lineage.at(-1)
  }

  /** A root keeps its colour; a new one gets the first that is free. */
  #colour(related: ReadonlyMap<Root, Relation>): void {
    for (const root of related.keys()) {
      const colour = this.#colours.get(root) ?? 0
      this.#colours.delete(root)
      this.#colours.set(root, colour)
    }
    const roots = [...related].flatMap(([root, { hasRival }]) => (hasRival ? [root] : []))
    const free = new Set(Array.from({ length: BRANCH_COLOURS }, (_, index) => index + 1))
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

const collator = new Intl.Collator('en', { numeric: true })

/** Leading zeros are skipped, because with proof of work all hashes have them. */
function nameOf({ hash, fork }: Root): string {
  const digits = hash.replace(/^(0x)?0*/, '')
  // Short hashes other than hex usually count up at their end.
  const name = /^\d*[a-f][0-9a-f]*$/i.test(digits)
    ? digits.slice(0, NAME_CHARS)
    : shortHash(digits, NAME_CHARS).slice(-NAME_CHARS)
  return `${fork ? '' : '~'}${name}`
}

interface Relation {
  readonly lineage: readonly Root[]
  /** Another of the roots descends from it. */
  readonly isBehind: boolean
  /** Another one is neither its ancestor nor its descendant. */
  readonly hasRival: boolean
  /** The newest root of its lineage at whose fork another one took a different way. */
  readonly contested: Root | undefined
}

function relations(roots: readonly Root[]): Map<Root, Relation> {
  const lineages = new Map([...new Set(roots)].map(root => [root, lineageOf(root)]))
  const followers = new Map<Root, number>()
  for (const root of [...lineages.values()].flat()) followers.set(root, (followers.get(root) ?? 0) + 1)
  return new Map(
    [...lineages].map(([root, lineage]) => {
      const descendants = followers.get(root)! - 1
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
  if (!oldestA || !oldestB) return false
  if (oldestA === oldestB) return !b.includes(a[0]!) && !a.includes(b[0]!)
  // Chains without a known common block differ wherever both are known.
  const lowest = Math.max(oldestA.height, oldestB.height, ...[...a, ...b].map(({ forgotten }) => forgotten + 1))
  return Math.min(oldestA.top, oldestB.top) > lowest
}
