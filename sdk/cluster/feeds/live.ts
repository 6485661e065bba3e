// Gives the dashboard and the page live access to the testnets of a namespace. Every request goes to the API server
// with the user's permissions.

import { judge } from '../../../chaos/verdict/judge.ts'
import { genesisIn, TESTNET_FILE } from '../../../operator/build/configuration.ts'
import { testnetObject } from '../../../operator/build/names.ts'
import { testnetsOfRun } from '../../../operator/chaos/stored-experiment.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import type { LiveDriver } from '../../driver.ts'
import { listLibraryEntries } from '../../watch/library.ts'
import { requestAbort, startInCluster } from '../../watch/start-experiment.ts'
import { testnetNameOf } from '../../watch/state.ts'
import type { Cluster } from '../connect.ts'
import { findExperiment } from '../experiments/objects.ts'
import { fetchRecord } from '../experiments/record.ts'
import { nodeText } from '../node-text.ts'
import type { ReadApiClient } from '../read-api.ts'
import { chooseClusterTestnet, clusterTestnetUnderTest, listClusterTestnets } from '../testnet-objects.ts'
import { clusterFeed } from './feed.ts'

/** The API server has this long to answer before the dashboard opens. */
const FIRST_ANSWER_MS = 30_000

export function clusterLiveDriver(cluster: Cluster, operator: ReadApiClient, env: NodeJS.ProcessEnv): LiveDriver {
  const { namespace, api } = cluster
  return {
    choose: async name => {
      const limit = AbortSignal.timeout(FIRST_ANSWER_MS)
      const found =
        name === undefined
          ? await listClusterTestnets(cluster, namespace, limit)
          : [await chooseClusterTestnet(cluster, name, limit)]
      const [only, ...others] = found.map(({ metadata }) => `${namespace}/${metadata.name}`)
      return others.length === 0 ? only : undefined
    },
    control: {
      abort: (_testnet, experiment) => requestAbort(cluster, experiment),
      start: (testnet, file) => startInCluster(cluster, testnetNameOf(testnet), file),
      library: async testnet =>
        listLibraryEntries(
          await clusterTestnetUnderTest(cluster, testnetNameOf(testnet), AbortSignal.timeout(FIRST_ANSWER_MS)),
        ),
    },
    finishedRun: async (testnet, experiment, signal) => {
      const found = await findExperiment(cluster, experiment, signal)
      if (!found || !testnetsOfRun(found).includes(testnetNameOf(testnet)))
        throw new Error('the testnet has no such experiment')
      const stored = await fetchRecord(cluster, found, signal)
      if ('none' in stored) throw new Error(stored.none)
      if (!stored.record) throw new Error('a soak has no record of its own; `trellis chaos report` shows its result')
      const verdict = judge(stored.record)
      const { record, logs, threads } = stored
      return { record, verdict, threads, logs: verdict.result === 'passed' ? undefined : logs }
    },
    feed: emit => clusterFeed(cluster, env, emit),
    peers: (testnet, node, signal) => operator.peers({ namespace, name: testnetNameOf(testnet) }, node.name, signal),
    read: async (node, path, signal) => {
      const response = await nodeText(cluster, node.pod, path, signal)
      if (response.status === 403)
        throw new Error(`the API server requires permission to \`get\` pods/portforward or pods/proxy in ${namespace}`)
      return response
    },
    genesis: async (testnet, signal) => {
      const { data } = await api.get(
        resources.configMaps,
        { namespace, name: testnetObject(testnetNameOf(testnet)) },
        signal,
      )
      return genesisIn(data?.[TESTNET_FILE])
    },
  }
}
