// Works out which release each node runs from fault to fault, and refuses the changes of release that the Testnet does
// not promise to survive (ADR 21). Pure.

import type { OtherBuild } from '../../../api/control/node-action.ts'
import type { ReleaseName } from '../../../api/testnet/releases.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { type CompiledFault, isLasting } from '../../model/network/link-rules.ts'
import { matchingNodes, type SelectableNode } from '../../model/select.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import type { FaultRule, FaultSetting } from '../fault-type.ts'

/** Returns whether `later` begins only after `earlier` is over or has reached all its targets. */
export function comesAfter(later: CompiledFault, earlier: CompiledFault, all: readonly CompiledFault[]): boolean {
  if ((later.fault.stage?.number ?? 1) > (earlier.fault.stage?.number ?? 1)) return true
  const awaited = all.find(({ fault }) => fault.name === later.fault.when?.after?.fault)
  return awaited !== undefined && (awaited === earlier || comesAfter(awaited, earlier, all))
}

/**
 * Returns whether the fault's targets stay on the release that it gives them. That is so for a fault without an end,
 * and for a wipe, after which they start with that release.
 */
const keepsRelease = (compiled: CompiledFault): boolean =>
  compiled.traits.release !== undefined && (isLasting(compiled) || compiled.traits.loses === 'chain')

/** Returns the targets of the fault that are known to run this release when it begins. */
export function targetsOn(
  release: ReleaseName,
  compiled: CompiledFault,
  all: readonly CompiledFault[],
  { nodes }: TestnetFacts,
): string[] {
  const earlier = all.filter(other => keepsRelease(other) && comesAfter(compiled, other, all))
  return compiled.targets.filter(node => {
    const own = earlier.filter(({ targets }) => targets.includes(node))
    // The last change of this node's release is the one that no other change follows.
    const last = own.find(each => own.every(other => !comesAfter(other, each, all)))
    return (last?.traits.release ?? nodes.find(({ name }) => name === node)?.release ?? 'previous') === release
  })
}

/**
 * Returns whether the build can apply to the node. A change to the next release leaves out the nodes that start with
 * it.
 */
export const canGetRelease = (node: SelectableNode, { release }: OtherBuild): boolean =>
  release !== 'next' || node.release !== 'next'

/** Returns the rule that refuses a change to the next release if all selected nodes already run that release. */
export const hasNodesToChange = (
  { fault: { action, select }, selected }: CompiledFault<OtherBuild>,
  { nodes }: FaultSetting,
): FaultRule => [
  selected.size === 0 && matchingNodes(nodes, select).some(node => !canGetRelease(node, action)),
  '',
  'its nodes already run the next release',
  'select other nodes, or start a new testnet',
]

/** Returns why the releases of the testnet rule out the fault, with the fix. */
export function whyNotWithReleases(
  compiled: CompiledFault,
  all: readonly CompiledFault[],
  testnet: TestnetFacts,
): string | undefined {
  const { releases } = testnet
  const { release, halt, loses } = compiled.traits
  if (loses === 'chain') return release ? undefined : whyNoWipe(compiled, all, testnet)
  if (!release) return undefined
  if (!releases) return 'the testnet names no releases: add `spec.releases`'
  if (compiled.isOnServices) return 'a service has no releases: write its `command` or `image`'
  if (compiled.fault.select.pick)
    return 'the nodes that change their release must be known before the run: remove `pick`'
  if (halt && releases.sideBySide) return 'the releases run side by side, and neither halts: use `replace`'
  if (!halt && !releases.sideBySide) return 'the releases cannot run side by side: use `upgrade`'
  const unchanged = targetsOn(release, compiled, all, testnet)
  if (unchanged.length > 0)
    return `${listed(unchanged)} would already run the ${release} release: select other nodes, or start a new testnet`
  // A change to the next release with a `duration` is a downgrade too, because the nodes return when it ends.
  if ((release === 'previous' || (!isLasting(compiled) && release === 'next')) && !releases.downgrade)
    return 'the releases do not promise a downgrade: add `downgrade: true` to `spec.releases`'
  const isFirstStage = compiled.fault.stage === undefined
  if (releases.halt?.height && !isFirstStage && !compiled.fault.isImplied)
    return `the previous release halts at height ${releases.halt.height} in any case: move the upgrade to the first stage`
  return undefined
}

/**
 * Returns why a wipe cannot be combined with an upgrade of the same nodes. The caller skips this for a wipe after which
 * Trellis upgrades the targets by itself (testnet/experiments/implied-upgrades.ts).
 */
function whyNoWipe(wipe: CompiledFault, all: readonly CompiledFault[], { releases }: TestnetFacts): string | undefined {
  const upgrade = all.find(
    other =>
      other.traits.halt &&
      other.traits.release &&
      !comesAfter(other, wipe, all) &&
      (wipe.isTentative || other.targets.some(node => wipe.targets.includes(node))),
  )
  if (!upgrade) return undefined
  if (!comesAfter(wipe, upgrade, all))
    return `it is not known which release a node needs that is wiped during ${upgrade.fault.name}: wipe it in another stage`
  if (releases?.syncsOldBlocks) return undefined
  return 'after the upgrade, Trellis takes a wiped node through both releases only if it syncs all blocks and is wiped once: remove `repeat` and `pick`, and select nodes without `sync: snapshot`'
}
