// Follows one testnet in a cluster through the operator's stream. If the operator does not answer, it reads the pods
// instead. feed.ts asks it for the *picture*, which is the snapshot of a testnet that the dashboard draws.

import type { Branch } from '../../../api/observing/branch.ts'
import { testnetDocument } from '../../../api/testnet/testnet.ts'
import { BranchNames } from '../../../chaos/model/chain/branches.ts'
import { exponentialDelayMs } from '../../../foundation/async/backoff.ts'
import { pause } from '../../../foundation/async/pause.ts'
import type { StoredExperiment } from '../../../operator/chaos/stored-experiment.ts'
import { checkStored, testnets } from '../../../operator/testnet/stored-testnet.ts'
import type { StoredTestnet } from '../../../operator/testnet/world.ts'
import { clusterReport } from '../../model/cluster-report.ts'
import { type NodeRow, podRows } from '../../model/node-rows.ts'
import { ChainFollower } from '../../watch/chain-progress.ts'
import { MAX_FOLLOWED, type OnFeed } from '../../watch/feed.ts'
import { smallestMeshSize, type TestnetPicture, type WatchedBlock, type WatchedNode } from '../../watch/picture.ts'
import type { Cluster } from '../connect.ts'
import { clusterExperiment } from '../experiments/watched-experiment.ts'
import { nodesFromPods, type PodsView } from '../nodes-from-pods.ts'
import { OperatorSilent, type ReadApiClient } from '../read-api.ts'
import { HeardBlocks } from './heard-blocks.ts'
import { frameOf, nothingStreamed, type StreamedTestnet, withFrame } from './streamed-testnet.ts'

const backoff = { baseMs: 500, maxMs: 5_000 }

export interface ClusterTestnetOptions {
  readonly cluster: Cluster
  readonly operator: ReadApiClient
  readonly namespace: string
  readonly name: string
  readonly signal: AbortSignal
  readonly emit: OnFeed
  /** This is called when `picture` would return something new. */
  readonly onChange: () => void
}

export class ClusterTestnet {
  readonly #options: ClusterTestnetOptions
  readonly #blocks = new HeardBlocks()
  readonly #names = new BranchNames()
  #streamed: StreamedTestnet = nothingStreamed
  #heads: readonly Branch[] | undefined
  #followed: { readonly version: string; readonly follower: ChainFollower | undefined } | undefined
  #isAskingHeads = false
  /** This view is used until the operator has answered. */
  #fromPods: PodsView | undefined
  /** The stream last delivered data at this time, in epoch milliseconds. */
  #heardAt: number | undefined
  /** Says why the operator does not answer. */
  #whySilent: string | undefined

  constructor(options: ClusterTestnetOptions) {
    this.#options = options
    void this.#streamWithRetry()
  }

  /** Says why the known data may be out of date. It is undefined while data arrives. */
  get lost(): string | undefined {
    return this.#whySilent !== undefined && this.#heardAt !== undefined ? `the operator ${this.#whySilent}` : undefined
  }

  /**
   * Returns the current picture of the testnet, or undefined until its nodes are known. `now` is in epoch milliseconds.
   */
  picture(
    stored: StoredTestnet | undefined,
    experiments: readonly StoredExperiment[],
    now: number,
  ): TestnetPicture | undefined {
    const { namespace, name, cluster } = this.#options
    const { testnet, nodes: views } = this.#streamed
    const rows = testnet ? podRows([...views.values()]) : this.#fromPods && podRows(this.#fromPods.nodes)
    if (rows === undefined) return undefined
    const nodes = rows.map(watchedNode)
    const created = testnet && new Date(testnet.createdAt).toISOString()
    const object = { metadata: { namespace, name, ...(created && { creationTimestamp: created }) }, ...stored }
    const status = testnet?.status ?? stored?.status
    const heads = this.#heads && this.#heads.length > 0 ? this.#heads : undefined
    const report = clusterReport({ ...object, ...(status && { status }) }, heads, cluster.context, now)
    const heights = nodes.flatMap(({ height }) => height ?? [])
    // The status of nodes is newer than that of the testnet, which is written less often.
    const height = heights.length === 0 ? report.height : { min: Math.min(...heights), max: Math.max(...heights) }
    const finals = nodes.flatMap(({ finalized }) => finalized ?? [])
    const finalized = finals.length === 0 ? report.finalized : Math.max(...finals)
    const picture = {
      at: this.#heardAt ?? now,
      report: { ...report, height, finalized, restarts: nodes.reduce((sum, { restarts }) => sum + restarts, 0) },
      nodes,
      experiments: experiments.map(each => clusterExperiment(each, nodes, name)),
      note: testnet
        ? ''
        : `the operator ${this.#whySilent ?? 'has not answered yet'}; this view comes from ${this.#fromPods?.source}`,
    }
    return this.#followerOf(stored)?.withProgress(picture) ?? picture
  }

  /** Returns the testnet's chain follower, and creates a new one whenever the spec has changed. */
  #followerOf(stored: StoredTestnet | undefined): ChainFollower | undefined {
    const version = `${stored?.metadata.uid} ${stored?.metadata.generation} ${stored?.status?.specDigest}`
    if (stored && version !== this.#followed?.version) {
      const { valid } = checkStored(stored)
      this.#followed = { version, follower: valid && ChainFollower.of(testnetDocument(valid)) }
    }
    return this.#followed?.follower
  }

  /** Returns the blocks that the nodes have announced in their events. */
  blocks(finalized: number | null): WatchedBlock[] {
    const blocks = this.#blocks.chains(this.#heads ?? [], finalized)
    return this.#followed?.follower?.withProducerNames(blocks) ?? blocks
  }

  /** Reads the operator's stream until the signal aborts, and reconnects with backoff whenever it ends. */
  async #streamWithRetry(): Promise<void> {
    const { operator, namespace, name, signal, onChange } = this.#options
    const testnet = { namespace, name }
    let failures = 0
    while (!signal.aborted) {
      try {
        const names = (await operator.nodes(testnet, signal)).slice(0, MAX_FOLLOWED).map(each => each.name)
        const ending = await this.#stream(names)
        failures = 0
        if (ending === 'ended') this.#whySilent = 'ended the stream'
      } catch (error) {
        if (signal.aborted) return
        this.#whySilent = error instanceof OperatorSilent ? error.message : (error as Error).message
        if (this.#heardAt === undefined) await this.#askPods()
      }
      onChange()
      await pause(exponentialDelayMs(backoff, ++failures), signal)
    }
  }

  /** Reads the stream until the operator ends it, or until the set of nodes changes. @throws OperatorSilent */
  async #stream(names: readonly string[]): Promise<'ended' | 'nodes-changed'> {
    const { operator, namespace, name, signal, emit, onChange } = this.#options
    const nodesChanged = new AbortController()
    const until = AbortSignal.any([signal, nodesChanged.signal])
    let streamed = nothingStreamed
    const onEvent = (kind: string, data: string): void => {
      const frame = frameOf(kind, data)
      if (!frame) return
      if (frame.kind === 'node') {
        this.#blocks.hear(frame.event)
        emit({ kind: 'node-event', testnet: `${namespace}/${name}`, node: frame.node, event: frame.event })
        return
      }
      streamed = withFrame(streamed, frame)
      // The nodes follow in the next message.
      if (frame.kind === 'testnet' && streamed.nodes.size === 0) return
      this.#streamed = streamed
      this.#whySilent = undefined
      const now = [...streamed.nodes.keys()].slice(0, MAX_FOLLOWED)
      if (frame.kind !== 'testnet' && now.join() !== names.join()) nodesChanged.abort()
      void this.#askHeads()
      onChange()
    }
    const onBytes = (): void => {
      this.#heardAt = Date.now()
    }
    await operator.follow({ namespace, name }, names, until, { onEvent, onBytes }).catch(error => {
      if (!nodesChanged.signal.aborted || signal.aborted) throw error
    })
    return nodesChanged.signal.aborted ? 'nodes-changed' : 'ended'
  }

  /**
   * Asks the operator for the branches. The stream has each node's head, but does not say which nodes share a chain.
   */
  async #askHeads(): Promise<void> {
    const { operator, namespace, name, signal, onChange } = this.#options
    if (this.#isAskingHeads) return
    this.#isAskingHeads = true
    try {
      this.#heads = await operator.heads({ namespace, name }, signal)
      onChange()
    } catch {
      // The stream reports the problem.
    } finally {
      this.#isAskingHeads = false
    }
  }

  /** Reads the nodes and heads from the pods, without the operator. */
  async #askPods(): Promise<void> {
    const { cluster, name, namespace, signal } = this.#options
    try {
      const stored = await cluster.api.get(testnets, { namespace, name }, signal)
      this.#fromPods = await nodesFromPods(cluster, stored, signal, this.#names)
      this.#heads = this.#fromPods.heads
    } catch {
      // The watch of the objects reports the problem.
    }
  }
}

/** Converts a row for the dashboard. The fields that the read API lacks are null. */
const watchedNode = (row: NodeRow): WatchedNode => ({
  ...row,
  mesh: smallestMeshSize(row.meshes),
  stack: null,
  version: null,
  justified: null,
})
