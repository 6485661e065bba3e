// Deletes a testnet from a cluster and waits until its pods are gone. Kubernetes deletes the objects that it owns.

import { pause } from '../../foundation/async/pause.ts'
import { listed } from '../../foundation/text/listed.ts'
import { ConnectionError } from '../../operator/runtime/api-error.ts'
import { isTerminating } from '../../operator/testnet/observing/pods.ts'
import { testnets } from '../../operator/testnet/stored-testnet.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import { InterruptedError, UsageError } from '../errors.ts'
import type { Cluster } from './connect.ts'
import { listTestnetPods } from './pods.ts'
import { deleteStored, findClusterTestnet } from './testnet-objects.ts'

export const DOWN_TIMEOUT_MS = 120_000
const POLL_EVERY_MS = 500

/**
 * Deletes the testnet, and waits until its pods are gone.
 * @throws UsageError if pods remain after the timeout; InterruptedError, ApiError
 */
export async function takeDownTestnet(
  cluster: Cluster,
  testnet: StoredTestnet,
  timeoutMs: number,
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const { namespace, name } = testnet.metadata
  onProgress(`deleting ${name}`)
  await deleteStored(cluster, testnets, testnet, signal)
  const deadline = performance.now() + timeoutMs
  for (;;) {
    const left = await poll(cluster, testnet, signal)
    if (left && !left.object && left.pods.length === 0) return
    let what = 'the API server does not answer'
    if (left)
      what = left.pods.length > 0 ? `pods of ${name} remain: ${listed(left.pods)}` : `the Testnet ${name} remains`
    onProgress(what)
    if (signal.aborted)
      throw new InterruptedError(
        `${what}`,
        `the deletion continues without this command; \`${cluster.kubectl`get pods -n ${namespace ?? cluster.namespace}`}\` shows it`,
      )
    if (performance.now() > deadline)
      throw new UsageError(
        `${what} after ${timeoutMs / 1_000} s`,
        `\`${cluster.kubectl`describe pods -n ${namespace ?? cluster.namespace} -l trellis.dev/testnet=${name}`}\` says why`,
      )
    await pause(POLL_EVERY_MS, signal)
  }
}

/** Returns what remains of the testnet, or undefined if the API server was not reached. */
async function poll(
  cluster: Cluster,
  testnet: StoredTestnet,
  signal: AbortSignal,
): Promise<{ object: boolean; pods: string[] } | undefined> {
  try {
    // After Ctrl-C one more poll, with its own deadline, finds what remains.
    const last = signal.aborted ? AbortSignal.timeout(2_000) : signal
    const found = await findClusterTestnet(cluster, testnet.metadata.name, last)
    const pods = await listTestnetPods(cluster, testnet, last)
    const ours = pods.filter(({ pod }) => !found || found.metadata.uid === testnet.metadata.uid || isTerminating(pod))
    return { object: found?.metadata.uid === testnet.metadata.uid, pods: ours.map(({ node }) => node) }
  } catch (error) {
    if (signal.aborted || error instanceof ConnectionError) return undefined
    throw error
  }
}
