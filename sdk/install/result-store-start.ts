// Lets `trellis install` wait for the store of results, the service that keeps the folders of finished runs in a
// cluster, and says how long it keeps them.

import { tryParseJson } from '../../foundation/json/json.ts'
import { storeFactsSchema, whyNotLasting } from '../../operator/results/protocol.ts'
import type { Cluster } from '../cluster/connect.ts'
import { waitForOperator } from './operator-start.ts'

/**
 * Waits for the store. Returns a sentence that says where results are kept, or that they do not last. It throws like
 * `waitForOperator`.
 */
export async function waitForResultStore(
  cluster: Cluster,
  release: { readonly namespace: string; readonly release: string; readonly timeoutMs: number },
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<string> {
  const deployment = await waitForOperator(cluster, { ...release, program: 'the store of results' }, onProgress, signal)
  const config = deployment?.spec?.template.spec?.containers.find(({ name }) => name === 'results')?.args?.[0]
  const facts = storeFactsSchema.parse(tryParseJson(config ?? ''))
  return (
    whyNotLasting(facts) ?? `records, reports and logs are kept in a ${facts.keptIn} for ${facts.retentionDays} days`
  )
}
