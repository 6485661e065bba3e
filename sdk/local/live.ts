// Gives the dashboard and the page live access to the testnets of this machine.

import { type NodeConfig, nodeConfigSchema } from '../../api/configs/node-config.ts'
import { browserTransports } from '../../api/testnet/browser-transports.ts'
import { callNode, fetchPeers } from '../../chaos/target/node-client.ts'
import { requestText } from '../../foundation/net/http-request.ts'
import { readNodeConfig } from '../../local/state/node-config.ts'
import { chooseTestnet, listTestnets } from '../../local/state/testnets.ts'
import type { BrowserAccess, LiveDriver } from '../driver.ts'
import { runFiles } from '../run-folder/files.ts'
import { pastRuns, rootOfRunFolders } from '../run-folder/store.ts'
import { describeUnreadVerdict, readRunFile, readWhatOpens } from '../run-folder/stored-run.ts'
import { listLibraryEntries } from '../watch/library.ts'
import { startHere } from '../watch/start-experiment.ts'
import { abortHere } from './abort.ts'
import { localFeed } from './feed.ts'
import { localTestnetUnderTest } from './run.ts'

/** The size limit is twice that of the largest block in hex. */
const readLimits = { withinMs: 15_000, maxBytes: 16 * 1024 * 1024 }

export function localLiveDriver(root: string, env: NodeJS.ProcessEnv): LiveDriver {
  return {
    choose: async name => {
      const running = listTestnets(root).filter(({ standing }) => standing === 'running')
      return name !== undefined || running.length === 1 ? chooseTestnet(root, name).name : undefined
    },
    control: {
      abort: async testnet => `${(await abortHere(root, testnet)).name} is aborted, and its faults are lifted`,
      start: (testnet, file) => startHere(root, testnet, file, env),
      library: async testnet => listLibraryEntries(localTestnetUnderTest(testnet, env)),
    },
    feed: emit => localFeed(root, emit),
    peers: (_testnet, { url }, signal) => fetchPeers(url, signal),
    read: async ({ url }, path, signal) => {
      const { status, text } = await requestText(url + path, { signal, ...readLimits })
      return { status, text }
    },
    genesis: async testnet => firstConfig(root, testnet)?.genesis,
    finishedRun: async (testnet, experiment) => {
      const last = pastRuns(rootOfRunFolders(env)).find(({ folder, verdict }) => {
        const about = verdict ?? describeUnreadVerdict(folder)?.headline
        return about?.testnet.split(', ').includes(testnet) && about.experiment === experiment
      })
      const { record, verdict, logs, threads } = last ? readWhatOpens(last.folder) : {}
      if (record && verdict) return { record, verdict, logs, threads }
      const page = readRunFile(last?.folder, runFiles.report)
      if (page !== undefined) return { page }
      throw new Error('no folder has its record; `trellis chaos list` shows the runs that are kept')
    },
    browsers: browserAccess(root),
  }
}

/** Returns the configuration of the first node. Returns undefined for the clients of other projects. */
function firstConfig(root: string, testnet: string): NodeConfig | undefined {
  const { folder, record } = chooseTestnet(root, testnet)
  const node = record?.nodes.find(({ joins }) => joins === undefined)
  return node && nodeConfigSchema.safeParse(readNodeConfig(folder, node.name)).data
}

function browserAccess(root: string): BrowserAccess {
  const nodesOf = (testnet: string) => chooseTestnet(root, testnet).record?.nodes ?? []
  return {
    transports: testnet => {
      const config = firstConfig(root, testnet)
      // A browser cannot reach nodes in network namespaces, because each has its own loopback.
      const isReachable = nodesOf(testnet).every(({ inside }) => inside === undefined)
      return config && isReachable ? browserTransports[config.network.stack] : []
    },
    listen: async (testnet, node, transport, signal) => {
      const address = nodesOf(testnet).find(({ name }) => name === node)?.address
      if (!address) throw new Error(`there is no node ${node}`)
      const base = `http://${address.host}:${address.admin}`
      const token = firstConfig(root, testnet)?.adminToken
      const path = `/v1/browser-listeners/${transport}`
      return JSON.parse(
        await callNode({ base, token, method: 'PUT', path }, { signal, timeoutMs: readLimits.withinMs }),
      ).address
    },
  }
}
