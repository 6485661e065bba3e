// Deletes a testnet from a cluster and waits until its pods are gone. Kubernetes deletes the objects that it owns.
import { setTimeout as delay } from 'node:timers/promises'
import { listed } from '../../foundation/listed.ts'
import { ConnectionError, isConflict, isNotFound } from '../../operator/runtime/api-error.ts'
import { objectPath } from '../../operator/runtime/resource.ts'
import { testnets } from '../../operator/testnet/stored-testnet.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import { InterruptedError, UsageError } from '../errors.ts'
import type { Cluster } from './connect.ts'
import { listTestnetPods } from './pods.ts'
import { findClusterTestnet } from './testnet-objects.ts'

export const DOWN_TIMEOUT_MS = 120_000
const POLL_EVERY_MS = 500

/** @throws UsageError when pods remain after the timeout, InterruptedError, ApiError */
export async function takeDownTestnet(
  cluster: Cluster,
  testnet: StoredTestnet,
  timeoutMs: number,
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const { namespace, name } = testnet.metadata
  onProgress(`deleting ${name}`)
  await deleteObject(cluster, testnet, signal)
  const deadline = performance.now() + timeoutMs
  for (;;) {
    const left = await poll(cluster, testnet, signal)
    if (left && !left.object && left.pods.length === 0) return
    const what = left?.pods.length
      ? `pods of ${name} remain: ${listed(left.pods)}`
      : left
        ? `the Testnet ${name} remains`
        : 'the API server does not answer'
    onProgress(what)
    if (signal.aborted)
      throw new InterruptedError(
        `${what}`,
        `the deletion continues without this command; \`kubectl get pods -n ${namespace}\` shows it`,
      )
    if (performance.now() > deadline)
      throw new UsageError(
        `${what} after ${timeoutMs / 1_000} s`,
        `\`kubectl describe pods -n ${namespace} -l trellis.dev/testnet=${name}\` says why`,
      )
    await delay(POLL_EVERY_MS, undefined, { signal }).catch(() => {})
  }
}

/** Deletes only this object, not a new one of the same name. */
async function deleteObject({ api }: Cluster, { metadata }: StoredTestnet, signal: AbortSignal): Promise<void> {
  const body = {
    apiVersion: 'v1',
    kind: 'DeleteOptions',
    propagationPolicy: 'Background',
    preconditions: { uid: metadata.uid },
  }
  try {
    await api.send({ method: 'DELETE', path: objectPath(testnets, metadata), body, signal })
  } catch (error) {
    if (!isNotFound(error) && !isConflict(error)) throw error
  }
}

/** Undefined when the server was not reached. */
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

const isTerminating = ({ metadata }: { metadata: { deletionTimestamp?: unknown } }): boolean =>
  metadata.deletionTimestamp !== undefined
