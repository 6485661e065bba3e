// Observes the kernel's rules in the pods of one testnet by their effects: when each pod is cut off from a peer, and
// how many packets of its peers still arrive.
import { $ } from 'zx'
import type { Pod } from '../../operator/runtime/resource.ts'
import type { ClusterPlan } from '../cluster/cluster-plan.ts'
import { insidePod } from '../cluster/pod-network.ts'
import { type CutWatch, takeInSilence, watchCut } from './cut-watch.ts'

export interface PodRules {
  readonly pod: Pod
  readonly inside: readonly string[]
  readonly watch: CutWatch
}

/** Watches the rules of each pod, on its path to the peer that `peerOf` names. */
export async function watchPods(
  plan: ClusterPlan,
  pods: readonly Pod[],
  peerOf: (pod: Pod) => Pod,
): Promise<PodRules[]> {
  const places = await Promise.all(
    pods.map(async pod => {
      const inside = await insidePod(plan, pod.metadata.uid!)
      if (!inside) throw new Error(`pod ${pod.metadata.name} runs nothing`)
      await takeInSilence(inside)
      return { pod, inside }
    }),
  )
  return await Promise.all(
    places.map(async ({ pod, inside }) => ({ pod, inside, watch: await watchCut(inside, peerOf(pod).status!.podIP!) })),
  )
}

/**
 * Starts to count the packets from these addresses that have passed all our rules and reach the pod. Resolves with a
 * function that returns the count so far.
 */
export async function countDelivered({ inside }: PodRules, from: readonly string[]): Promise<() => Promise<number>> {
  const run = $({ quiet: true })
  const rules = [
    'add table inet bench',
    'add chain inet bench in { type filter hook input priority 300; policy accept; }',
    'add counter inet bench crossed',
    `add rule inet bench in ip saddr { ${from.join(', ')} } counter name crossed`,
  ]
  await run`${inside} nft ${rules.join('; ')}`
  return async () => {
    const { stdout } = await run`${inside} nft list counter inet bench crossed`
    await run`${inside} nft delete table inet bench`
    return Number(/packets (\d+)/.exec(stdout)?.[1])
  }
}
