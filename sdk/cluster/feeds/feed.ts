// Feeds the dashboard from a cluster. Testnets and experiments come from watches on the API server, and nodes from the
// operator's stream. A *picture* is the snapshot of a testnet that the dashboard draws.

import { linkedTestnets } from '../../../api/testnet/several-testnets.ts'
import { experiments, type StoredExperiment, testnetsOfRun } from '../../../operator/chaos/stored-experiment.ts'
import { testnets } from '../../../operator/testnet/stored-testnet.ts'
import { clusterReport } from '../../model/cluster-report.ts'
import { clusterRow, sortExperimentRows } from '../../model/experiment-rows.ts'
import { createFeed, type Feed, type FeedSource, type OnFeed } from '../../watch/feed.ts'
import { testnetNameOf } from '../../watch/state.ts'
import type { Cluster } from '../connect.ts'
import { tailPod } from '../pod-logs.ts'
import { ReadApiClient } from '../read-api.ts'
import { chooseClusterTestnet } from '../testnet-objects.ts'
import { ClusterTestnet } from './testnet-feed.ts'
import { WatchedObjects } from './watched-objects.ts'

/**
 * These are the shortest and the longest time between two pictures of a testnet. A picture is sent even if nothing has
 * changed, because faults count down.
 */
const MIN_EMIT_MS = 250
const EMIT_MS = 1_000
const LOG_MS = 3_000

/** Holds one testnet that the dashboard currently follows. */
interface Session {
  readonly key: string
  readonly testnet: ClusterTestnet
  readonly blockCount: () => number
  readonly emit: OnFeed
}

export function clusterFeed(cluster: Cluster, env: NodeJS.ProcessEnv, emitAll: OnFeed): Feed {
  const closed = new AbortController()
  const emit: OnFeed = event => {
    if (!closed.signal.aborted) emitAll(event)
  }
  const operator = new ReadApiClient(cluster, env)
  const { namespace } = cluster
  const sessions = new Set<Session>()
  let timer: NodeJS.Timeout | undefined
  const scheduleEmit = (): void => {
    timer ??= setTimeout(emitPictures, MIN_EMIT_MS)
  }
  const stored = new WatchedObjects(cluster, testnets, closed.signal, scheduleEmit)
  const chaos = new WatchedObjects(cluster, experiments, closed.signal, scheduleEmit)

  /** Emits the list of all testnets, and the picture of each one that is followed. */
  function emitPictures(): void {
    timer = undefined
    const at = Date.now()
    const { broken, known } = stored
    if (known && broken === undefined) {
      const reports = stored
        .list()
        .map(each => ({ ...clusterReport(each, undefined, cluster.context, at), conditions: [] }))
      const note = `no testnet runs ${cluster.place}; start one with ${cluster.suggest`up FILE`}`
      emit({ kind: 'testnets', at, reports, note })
    }
    const reason = broken === undefined ? undefined : `the API server: ${broken}`
    for (const session of sessions) emitSession(session, reason, at)
    if (sessions.size === 0 && reason !== undefined) emit({ kind: 'lost', at, reason })
  }

  /** Emits the picture of one testnet. `reason` is set while the API server does not answer, and says why. */
  function emitSession({ key, testnet, blockCount, emit }: Session, reason: string | undefined, at: number): void {
    const name = { namespace, name: testnetNameOf(key) }
    const object = stored.get(name)
    const isGone = stored.known && reason === undefined && object === undefined
    const lost = isGone ? `there is no testnet ${name.name} ${cluster.place}` : testnet.lost
    const picture = lost === undefined ? testnet.picture(object, experimentsOn(chaos.list(), name.name), at) : undefined
    if (!picture) {
      const why = lost ?? reason
      if (why !== undefined) emit({ kind: 'lost', at, reason: why })
      return
    }
    const linked = [key, ...linkedTestnets(stored.list(), name.name).map(it => `${namespace}/${it.metadata.name}`)]
    emit({ kind: 'testnet', picture: { ...picture, linked } })
    const blocks = blockCount() > 0 ? testnet.blocks(picture.report.finalized) : []
    if (blocks.length > 0) emit({ kind: 'blocks', at, testnet: key, blocks })
  }

  const source: FeedSource = {
    follow: ({ testnet: key, blocks: blockCount, ...scope }) => {
      const options = { ...scope, cluster, operator, namespace, onChange: scheduleEmit }
      if (!key) return
      const testnet = new ClusterTestnet({ ...options, name: testnetNameOf(key) })
      const session = { key, blockCount, testnet, emit: scope.emit }
      sessions.add(session)
      scope.signal.addEventListener('abort', () => sessions.delete(session))
    },
    peers: (key, node, signal) =>
      operator.peers({ namespace, name: testnetNameOf(key) }, node, signal).catch(error => {
        throw new Error(`the operator ${error.message}`)
      }),
    log: async (key, node, lines, signal) =>
      await tailPod(cluster, await chooseClusterTestnet(cluster, testnetNameOf(key), signal), node, lines, signal),
    logEveryMs: LOG_MS,
  }
  const feed = createFeed(source, emit)
  const ticks = setInterval(scheduleEmit, EMIT_MS)
  return {
    setFocus: next => {
      feed.setFocus(next)
      scheduleEmit()
    },
    close: () => {
      clearInterval(ticks)
      clearTimeout(timer)
      feed.close()
      closed.abort()
    },
  }
}

/** Returns the experiments of a testnet, the running ones first. */
function experimentsOn(all: readonly StoredExperiment[], testnet: string): StoredExperiment[] {
  const byName = new Map(
    all.filter(each => testnetsOfRun(each).includes(testnet)).map(each => [each.metadata.name, each]),
  )
  return sortExperimentRows([...byName.values()].map(each => clusterRow(each, Date.now()))).flatMap(
    ({ name }) => byName.get(name) ?? [],
  )
}
