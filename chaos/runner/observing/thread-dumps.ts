// Asks the nodes what their threads are doing, once a run has failed because something stood still (ADR 15).

import { can } from '../../../api/abilities.ts'
import { dumpNote, type ThreadDump, type ThreadDumpOrder } from '../../../api/observing/thread-dump.ts'
import type { Finding, Verdict } from '../../../api/results/verdict.ts'
import { NodeClient } from '../../target/node-client.ts'
import { reasonOf } from '../../target/reason.ts'
import type { ChaosTarget } from '../../target/target.ts'

/** These findings fail for a halt, a hang or a stuck node. */
const STANDSTILLS: readonly Finding['id'][] = ['halt', 'responsive', 'healed', 'finalizing', 'validators']
/** At most this many nodes are dumped. Those that the verdict names come first, and the others show what is normal. */
const MAX_DUMPED_NODES = 12
const DUMPS_WITHIN_MS = 90_000

/** Returns the nodes whose threads may explain the verdict. The list is empty unless something stood still. */
export function nodesToDump(verdict: Pick<Verdict, 'findings' | 'cause'>, nodes: readonly string[]): string[] {
  const failed = verdict.findings.filter(({ id, passed }) => passed === false && STANDSTILLS.includes(id))
  // A standstill after a crash follows from the crash, and the process that would explain it is gone.
  if (failed.length === 0 || verdict.cause?.finding === 'crash') return []
  const named = failed.flatMap(finding => finding.nodes ?? []).filter(node => nodes.includes(node))
  return [...new Set([...named, ...nodes])].slice(0, MAX_DUMPED_NODES)
}

/**
 * Returns a dump without the arguments and registers that Go prints, because a key may be among them and CI uploads
 * the dump.
 */
export const withoutValues = (dump: string): string =>
  dump.replace(/\([\da-fx{}?_., ]+\)$/gm, '(...)').replace(/^\w+ +0x[\da-f]+\n/gm, '')

/**
 * Returns the dumps, with the nodes named as in the logs. A node that gives none has a note with the reason.
 * Never rejects.
 */
export async function takeThreadDumps(
  targets: readonly Pick<ChaosTarget, 'testnet' | 'nodes'>[],
  verdict: Verdict,
  order: ThreadDumpOrder,
  signal: AbortSignal,
): Promise<ThreadDump[]> {
  const endpoints = new Map(
    targets.flatMap(({ testnet, nodes }, index) => {
      const able = can(testnet, 'threads') ? nodes.filter(({ name }) => testnet.nodes.some(it => it.name === name)) : []
      return able.map(node => [index > 0 ? `${testnet.name}/${node.name}` : node.name, node] as const)
    }),
  )
  const chosen = nodesToDump(verdict, [...endpoints.keys()])
  // All nodes are asked at the same time, because a node that ends changes what its peers do.
  const dumps = [...endpoints]
    .filter(([node]) => chosen.includes(node))
    .map(async ([node, target]) => {
      const ask = async () =>
        withoutValues(await new NodeClient(target.endpoint).threads(order, { signal, timeoutMs: DUMPS_WITHIN_MS }))
      return { node, text: await ask().catch(error => dumpNote(`it gave no stacks: ${reasonOf(error)}`)) }
    })
  return await Promise.all(dumps)
}
