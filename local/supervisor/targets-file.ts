// Writes prometheus-targets.json, which lists the addresses of a testnet's metrics for Prometheus' `file_sd`. That has
// no patterns for folders, so a scrape configuration must name the file of each testnet.
// The targets repeat labels that most series already have, so that the series `up` gets them too. Without
// `honor_labels: true`, Prometheus would keep both copies.
import { isService } from '../../api/testnet/roles.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { metricsEndpoint } from '../../clients/presets/endpoints.ts'
import { groupClient } from '../../testnet/network/endpoints.ts'
import type { TestnetRecord } from '../state/record.ts'
import { targetsFile, writeFileWhole } from '../state/state-folder.ts'
import { LOCAL_NAMESPACE } from './outside-view.ts'

export interface TargetGroup {
  readonly targets: readonly string[]
  readonly labels: Readonly<Record<string, string>>
}

/**
 * Returns the targets: first the testnet supervisor, then all nodes and their clients. Nodes that do not run are
 * included, so that Prometheus reports them as down.
 */
export function scrapeTargets(
  { name, nodes, testnet }: Pick<TestnetRecord, 'name' | 'nodes' | 'testnet'>,
  supervisorPort: number,
): TargetGroup[] {
  const labels = { namespace: LOCAL_NAMESPACE, testnet: name }
  return [
    { targets: [`127.0.0.1:${supervisorPort}`], labels },
    // The sidecar of a service has no chain, and would look like a node that has stalled.
    ...nodes
      .filter(node => !isService(node))
      .map(({ name: node, group, address: { host, http } }) => ({
        targets: [`${host}:${http}`],
        labels: { ...labels, group, node },
      })),
    ...nodes.flatMap(({ name: node, group, role, address: { host, client: ports } }) => {
      const client = ports && role !== 'twin' && groupClient(testnet as Testnet, { group })
      const metrics = client && metricsEndpoint(client)
      if (!metrics) return []
      const own = { group, node, component: 'client', __metrics_path__: metrics.path }
      return [{ targets: [`${host}:${ports[metrics.port]}`], labels: { ...labels, ...own } }]
    }),
  ]
}

/**
 * Writes the file atomically.
 * @throws LocalError
 */
export function writeTargets(folder: string, groups: readonly TargetGroup[]): void {
  writeFileWhole(targetsFile(folder), `${JSON.stringify(groups, null, 2)}\n`)
}

/** Removes all targets. Never throws, so that a testnet can be stopped when the disk is full. */
export function emptyTargets(folder: string): void {
  try {
    writeTargets(folder, [])
  } catch {
    // The old file stays, with addresses that do not answer.
  }
}
