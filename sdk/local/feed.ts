// Feeds the dashboard from this machine, with the records of supervisors and the status of nodes. Each *round* of
// polling gives a *picture*, which is the snapshot of a testnet that the dashboard draws.

import { statSync } from 'node:fs'
import type { NodeEvent } from '../../api/observing/observation.ts'
import { joinsText } from '../../api/testnet/join-time.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { BranchNames } from '../../chaos/model/chain/branches.ts'
import { fetchPeers } from '../../chaos/target/node-client.ts'
import { NodeWatcher } from '../../chaos/target/node-watcher.ts'
import { claimed } from '../../local/state/experiment-claim.ts'
import { tailLog } from '../../local/state/log-file.ts'
import { type NodeRecord, pendingJoins, type TestnetRecord } from '../../local/state/record.ts'
import { ListedRuns } from '../../local/state/runs.ts'
import { nodeLogFile, recordFile, testnetFolder } from '../../local/state/state-folder.ts'
import { findTestnet, type LocalTestnet, listTestnets } from '../../local/state/testnets.ts'
import { askNodes } from '../../local/supervisor/ask-nodes.ts'
import { localConditions, type Observation } from '../../testnet/state/convergence.ts'
import { nodeRows } from '../model/node-rows.ts'
import { summarizeTestnet, type TestnetReport } from '../model/testnet-summary.ts'
import { ChainFollower } from '../watch/chain-progress.ts'
import {
  createFeed,
  type Feed,
  type FeedScope,
  type FeedSource,
  MAX_FOLLOWED,
  type OnFeed,
  pollEvery,
} from '../watch/feed.ts'
import { watchedBlocks } from '../watch/node-reads.ts'
import { smallestMeshSize, type TestnetPicture, type WatchedNode } from '../watch/picture.ts'
import { localExperiments } from './watched-experiments.ts'

const ROUND_MS = 500
const LIST_MS = 2_000
const LOG_MS = 1_000
const JOURNAL_MS = 100

const urlOf = ({ address }: NodeRecord): string => `http://${address.host}:${address.http}`

export function localFeed(root: string, emit: OnFeed): Feed {
  let watched: WatchedTestnet | undefined
  const source: FeedSource = {
    follow: scope => {
      const testnet = scope.testnet === undefined ? undefined : new WatchedTestnet(root, scope.testnet)
      if (!scope.isBeside) watched = testnet
      follow(root, testnet, scope)
    },
    peers: async (_testnet, name, signal) => {
      const node = watched?.running().record.nodes.find(each => each.name === name)
      if (!node) throw new Error(`there is no node ${name}`)
      return await fetchPeers(urlOf(node), signal).catch(error => {
        throw new Error(`its peers are unknown: ${error.message}`)
      })
    },
    log: async (testnet, node, lines) => tailLog(nodeLogFile(testnetFolder(root, testnet), node), lines),
    logEveryMs: LOG_MS,
  }
  return createFeed(source, emit)
}

/** Starts the polling for one testnet, or for the list of all if none is given, until the scope's signal aborts. */
function follow(root: string, testnet: WatchedTestnet | undefined, scope: FeedScope): void {
  const { emit, signal } = scope
  const lost = (error: Error): void => emit({ kind: 'lost', at: Date.now(), reason: error.message })
  if (testnet === undefined) {
    void pollEvery(LIST_MS, signal, () => list(root, emit), lost)
    return
  }
  void pollEvery(
    ROUND_MS,
    signal,
    () => round(testnet, scope),
    error => {
      testnet.picture = undefined
      // The testnet may come back with another genesis.
      testnet.names = new BranchNames()
      testnet.follower = undefined
      lost(error)
    },
  )
  if (scope.isBeside) return
  void pollEvery(JOURNAL_MS, signal, async () => testnet.showFaultChanges(emit))
  void pollEvery(4 * LIST_MS, signal, () => list(root, emit, testnet))
}

/** Emits the list of all testnets. The nodes of `watched` are already being polled, so its last report is reused. */
async function list(root: string, emit: OnFeed, watched?: WatchedTestnet): Promise<void> {
  const found = listTestnets(root)
  const reports = await Promise.all(
    found.map(async (testnet): Promise<TestnetReport> => {
      if (testnet.name === watched?.name && watched.picture) return watched.picture.report
      const asked = testnet.standing === 'running' && testnet.record ? await askNodes(testnet.record) : undefined
      return { ...summarizeTestnet(testnet, asked, Date.now()), conditions: [] }
    }),
  )
  const note = 'no testnet runs on this machine; start one with `trellis up FILE`'
  emit({ kind: 'testnets', at: Date.now(), reports, note })
}

/** Holds what the feed keeps about a testnet between its rounds of polling. */
class WatchedTestnet {
  readonly root: string
  readonly name: string
  readonly runs: ListedRuns
  readonly followed = new Set<string>()
  readonly watcher = new NodeWatcher()
  names = new BranchNames()
  follower: ChainFollower | undefined
  /** Identifies the heads for which blocks were last read, so that the same blocks are not read again. */
  blocksRead = ''
  /** This is the picture from the last round, unless that round failed. */
  picture: TestnetPicture | undefined
  /** Whether no node answered in the last round. */
  silent = false
  #cached: { readonly stamp: string; readonly found: LocalTestnet | undefined } = { stamp: '', found: undefined }

  constructor(root: string, name: string) {
    this.root = root
    this.name = name
    this.runs = new ListedRuns(this.folder)
  }

  get folder(): string {
    return testnetFolder(this.root, this.name)
  }

  show(picture: TestnetPicture, emit: OnFeed): void {
    this.picture = this.follower?.withProgress(picture) ?? picture
    emit({ kind: 'testnet', picture: this.picture })
  }

  /**
   * Shows immediately that a fault began or ended. The next round waits for silent nodes, so it can be seconds away.
   */
  showFaultChanges(emit: OnFeed): void {
    const { picture, runs, name } = this
    if (!picture || !claimed(this.folder)) return
    const experiments = localExperiments(runs, name)
    const statesOf = ([latest]: TestnetPicture['experiments']) => latest?.faults.map(({ state }) => state).join()
    if (statesOf(experiments) !== statesOf(picture.experiments)) this.show({ ...picture, experiments }, emit)
  }

  /**
   * Returns the testnet and its record, which is cached until its file changes.
   * @throws Error with the reason if the testnet is not running
   */
  running({ reread = false } = {}): { readonly testnet: LocalTestnet; readonly record: TestnetRecord } {
    const stat = statSync(recordFile(this.folder), { throwIfNoEntry: false })
    const stamp = `${stat?.mtimeMs} ${stat?.size} ${stat?.ino}`
    // A testnet whose supervisor was found dead is checked every time.
    const known = !reread && this.#cached?.stamp === stamp && this.#cached.found?.standing === 'running'
    if (!known || this.#calls++ % STANDING_ROUNDS === 0)
      this.#cached = { stamp, found: findTestnet(this.root, this.name) }
    const { found } = this.#cached
    if (!found) throw new Error(`there is no testnet ${this.name} on this machine`)
    if (found.standing === 'dead')
      throw new Error(`the supervisor of ${this.name} is gone: \`trellis up FILE\` restarts it with its data`)
    if (found.standing === 'stopped' || !found.record)
      throw new Error(`${this.name} is not running; start it with \`trellis up FILE\``)
    return { testnet: found, record: found.record }
  }
  #calls = 0
}
/** Even if the record has not changed, every fourth call checks whether the supervisor still runs. */
const STANDING_ROUNDS = 4

/** Polls the nodes once and emits the picture. It also emits the newest blocks if the heads have changed. */
async function round(watched: WatchedTestnet, { blocks: blockCount, emit, signal }: FeedScope): Promise<void> {
  const { testnet, record } = watched.running()
  const now = await askNodes(record, { watcher: watched.watcher })
  const wasSilent = watched.silent
  watched.silent = [...now.nodes.values()].every(status => status === null)
  if (watched.silent) {
    // This throws if the testnet has ended, and the last picture then stays on screen.
    watched.running({ reread: true })
    // A single silent round may be this process's fault, because it was stopped or got no CPU time.
    if (!wasSilent) return
  }
  const remark = joinsText(pendingJoins(record.nodes))
  const report = {
    ...summarizeTestnet(testnet, now, now.at, watched.names),
    conditions: localConditions(now, record.chain, remark),
  }
  const experiments = localExperiments(watched.runs, watched.name)
  // The cast is safe, because `up` wrote the record from a checked document.
  watched.follower ??= ChainFollower.of(record.testnet as Testnet)
  const document = record.testnet as Testnet | undefined
  const linked = document?.others ? testnetsIn(document).map(({ metadata }) => metadata.name) : [record.name]
  watched.show({ at: now.at, report, nodes: watchedNodes(record.nodes, now), experiments, linked }, emit)
  followNodes(watched, record, emit, signal)
  const count = blockCount()
  const heads = report.heads.flatMap(({ hash, members }) => {
    const node = record.nodes.find(({ name }) => name === members[0])
    return node ? [{ hash, url: urlOf(node) }] : []
  })
  const wanted = JSON.stringify([count, heads, report.finalized])
  if (count === 0 || wanted === watched.blocksRead) return
  const read = await watchedBlocks(heads, count, signal)
  if (read.length === 0) return
  watched.blocksRead = wanted
  const blocks = watched.follower?.withProducerNames(read) ?? read
  emit({ kind: 'blocks', at: Date.now(), testnet: watched.name, blocks })
}

function watchedNodes(records: readonly NodeRecord[], { nodes }: Observation): WatchedNode[] {
  return nodeRows(records, nodes).map(row => {
    const status = nodes.get(row.name)
    return {
      ...row,
      mesh: smallestMeshSize(row.meshes),
      stack: status?.stack ?? null,
      version: status?.version ?? null,
      justified: status?.justified ?? null,
    }
  })
}

/** Follows the events of new nodes. */
function followNodes(watched: WatchedTestnet, record: TestnetRecord, emit: OnFeed, signal: AbortSignal): void {
  for (const node of record.nodes.slice(0, MAX_FOLLOWED)) {
    if (signal.aborted || watched.followed.has(node.name)) continue
    watched.followed.add(node.name)
    const onEvent = (node: string, event: NodeEvent) => emit({ kind: 'node-event', testnet: watched.name, node, event })
    const stop = watched.watcher.listen(record.name, [node.name], () => urlOf(node), onEvent)
    if (stop) signal.addEventListener('abort', stop)
  }
}
