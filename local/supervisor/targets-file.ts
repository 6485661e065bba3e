// prometheus-targets.json: the addresses of a testnet's metrics for Prometheus' file_sd. That supports no patterns for
// folders, so a scrape configuration has to name the file of each testnet. The targets have labels although most series
// have the same ones, so that `up` has them too; without `honor_labels: true` Prometheus would keep both.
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

/** The supervisor first, then all nodes and their clients, also those that do not run, so that Prometheus reports them as down. */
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

/** Throws LocalError. */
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
