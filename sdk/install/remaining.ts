// Tells the user what stays in a cluster after the operator is removed, and how to delete it.

import { shellLine } from '../../foundation/text/command-line.ts'
import { isRefusal } from '../../operator/runtime/api-error.ts'
import type { Cluster } from '../cluster/connect.ts'
import { listClusterTestnets } from '../cluster/testnet-objects.ts'
import { UsageError } from '../errors.ts'

const definitions = ['testnets.trellis.dev', 'chaosexperiments.trellis.dev']

/** Returns a sentence about the testnets and CRDs that remain. @throws ApiError, ConnectionError */
export async function remainingTestnets(cluster: Cluster, signal: AbortSignal): Promise<string> {
  try {
    return remainingText((await listClusterTestnets(cluster, undefined, signal)).length, cluster.context)
  } catch (error) {
    // The cluster does not know Testnets.
    if (error instanceof UsageError) return 'its custom resource definitions are deleted'
    if (isRefusal(error)) return 'its custom resource definitions stay, and any testnets keep running'
    throw error
  }
}

export function remainingText(testnets: number, context: string): string {
  const command = shellLine('kubectl', '--context', context, 'delete', 'crd', ...definitions)
  if (testnets === 0) return `its custom resource definitions stay: \`${command}\` deletes them`
  const running = testnets === 1 ? '1 testnet keeps running' : `${testnets} testnets keep running`
  return `${running}: \`${command}\` deletes all testnets and experiments with their data`
}
