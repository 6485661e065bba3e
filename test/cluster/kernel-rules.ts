// Reads the nftables rules of a pod from its machine. This works only in a cluster that the tests started themselves.
import { $ } from 'zx'
import { resources } from '../../operator/runtime/resource.ts'
import { get, remove } from './cluster-api.ts'
import { insidePod } from './pod-network.ts'
import type { RunningTestnet } from './testnets.ts'
import { given } from './under-test.ts'

/** Returns the output of `nft -j list ruleset` in the pod. */
export async function readRuleset(namespace: string, name: string): Promise<string> {
  const pod = await get(resources.pods, { namespace, name })
  const inside = pod && (await insidePod(given.machines!, pod.metadata.uid!))
  if (!inside) throw new Error(`pod ${name} has no process`)
  return (await $({ quiet: true })`${inside} nft -j list ruleset`).stdout
}

/** Counts the members of the kernel's maps in the pod: the addresses that rules act on. */
export async function countRuleMembers(namespace: string, pod: string): Promise<number> {
  const { nftables } = JSON.parse(await readRuleset(namespace, pod)) as { nftables: { map?: { elem?: unknown[] } }[] }
  return nftables.reduce((sum, { map }) => sum + (map?.elem?.length ?? 0), 0)
}

/**
 * Deletes the pod of a node during a partition, and waits until the new one has rules for the `across` peers on the other side.
 * Returns its address, and the time from the address to the rules.
 */
export async function recreateUnderCut(
  testnet: RunningTestnet,
  node: string,
  across: number,
): Promise<{ ip: string; tookMs: number }> {
  const { metadata } = (await testnet.pod(node))!
  await remove(resources.pods, metadata, { gracePeriodSeconds: 0 })
  const ip = await testnet.until('its pod is back', 60_000, async () => {
    const pod = await testnet.pod(node)
    return pod?.metadata.uid === metadata.uid ? undefined : pod?.status?.podIP
  })
  const addressedAt = performance.now()
  const members = () => countRuleMembers(metadata.namespace!, metadata.name).catch(() => 0)
  await testnet.until('it has its rules', 30_000, async () => (await members()) >= across)
  return { ip, tookMs: performance.now() - addressedAt }
}
