// Applies the Testnets of a file to a cluster. The operator starts them in their order.

import { joinTestnets, testnetsIn } from '../../api/testnet/several-testnets.ts'
import { required } from '../../foundation/required.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import type { StartedTestnet, StepListener, UpRequest } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { documentsForCluster } from '../scripts.ts'
import { applyTestnet, waitReady } from './bring-up.ts'
import type { Cluster } from './connect.ts'
import { withoutSelectedPods, withSelectedPods } from './selected-pods.ts'
import { DOWN_TIMEOUT_MS, takeDownTestnet } from './take-down.ts'
import { findClusterTestnet, linkedInCluster } from './testnet-objects.ts'

/**
 * If a file has several Testnets, each gets this annotation with the names of all. Links alone would not identify them,
 * because another team's Testnet may be linked to them too.
 */
const TOGETHER_ANNOTATION = 'trellis.dev/applied-with'

/**
 * Applies the Testnets. `stop` ends the waits, and `closed` also ends the cleanup.
 * @throws UsageError, ApiError, ConnectionError
 */
export async function upInCluster(
  cluster: Cluster,
  { testnet, written, file, lifetime, timeoutMs, forceConflicts: force = false }: UpRequest,
  progress: StepListener,
  { stop, closed }: { readonly stop: AbortSignal; readonly closed: AbortSignal },
): Promise<StartedTestnet> {
  const documents = documentsForCluster(
    { testnet, written: written ?? joinTestnets(testnetsIn(testnet).map(withoutSelectedPods)) },
    file,
  )
  for (const each of documents) {
    const { name } = each.written.metadata
    if (lifetime === 'private' && (await findClusterTestnet(cluster, name, stop)))
      throw new UsageError(
        `testnet ${name} already exists ${cluster.place}`,
        `use it with \`--on ${name}\`, or choose another namespace with -n`,
      )
    if (!each.testnet.spec.suspend) await withSelectedPods(cluster, each.testnet, stop, { mayGrow: true })
    // A dry run comes first, so that no Testnet is applied if the server refuses one of them.
    if (testnet.others) await applyTestnet(cluster, each.written, { force, dryRun: true }, stop)
  }
  const names = documents.map(each => each.testnet.metadata.name)
  const all: Awaited<ReturnType<typeof applyTestnet>>[] = []
  async function deleteCreated(): Promise<void> {
    const created = all.filter(({ applied }) => applied === 'created')
    await Promise.all(created.map(each => takeDownTestnet(cluster, each.testnet, DOWN_TIMEOUT_MS, () => {}, closed)))
  }
  try {
    for (const { metadata, spec } of documents.map(each => each.written)) {
      const together = testnet.others && {
        annotations: { ...metadata.annotations, [TOGETHER_ANNOTATION]: names.join() },
      }
      // For a temporary testnet, `stop` must not interrupt this call. That could leave a testnet that nothing deletes.
      const signal = lifetime === 'detached' ? stop : closed
      const result = await applyTestnet(cluster, { metadata: { ...metadata, ...together }, spec }, { force }, signal)
      all.push(result)
      progress.line(`${metadata.name} ${result.applied} ${cluster.place}`)
    }
  } catch (error) {
    await deleteCreated()
    throw error
  }
  return {
    ready: async () => {
      const ready = await Array.fromAsync(all, (each, index) =>
        waitReady(
          cluster,
          each.testnet,
          timeoutMs,
          text => progress.update(testnet.others ? `${names[index]}: ${text}` : text),
          stop,
        ),
      )
      const { name } = testnet.metadata
      const { spec, status } = required(ready[names.indexOf(name)], 'the applied testnet', name)
      return { isSuspended: (spec as { suspend?: unknown }).suspend === true, ...(status && { status }) }
    },
    stop: deleteCreated,
  }
}

/** Returns the other Testnets that `up` has applied from the same file. */
export async function appliedWith(
  cluster: Cluster,
  { metadata }: StoredTestnet,
  signal: AbortSignal,
): Promise<StoredTestnet[]> {
  const names = metadata.annotations?.[TOGETHER_ANNOTATION]
  const linked = names ? await linkedInCluster(cluster, metadata.name, signal) : []
  return linked.filter(other => other.metadata.annotations?.[TOGETHER_ANNOTATION] === names)
}
