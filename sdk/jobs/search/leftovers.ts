// Deletes the testnets and experiments that a lost pod of a search has left.

import { experiments, testnetOf } from '../../../operator/chaos/stored-experiment.ts'
import { testnets } from '../../../operator/testnet/stored-testnet.ts'
import type { Cluster } from '../../cluster/connect.ts'
import { deleteStored, listAll } from '../../cluster/testnet-objects.ts'
import { SEARCH_LABEL } from './objects.ts'

/** @throws ApiError, ConnectionError */
export async function removeSearchLeftovers(cluster: Cluster, search: string, signal: AbortSignal): Promise<void> {
  const { namespace } = cluster
  const left = await listAll(cluster, testnets, { namespace, labelSelector: `${SEARCH_LABEL}=${search}` }, signal)
  if (left.length === 0) return
  for (const experiment of await listAll(cluster, experiments, { namespace }, signal))
    if (left.some(({ metadata }) => metadata.name === testnetOf(experiment)))
      await deleteStored(cluster, experiments, experiment, signal)
  for (const testnet of left) await deleteStored(cluster, testnets, testnet, signal)
}
