// Presents what the observer knows of a client through `NodeReader`, the interface through which a built-in node shows
// its status, blocks and peers.

import type { BlockRef, HeadRef, NodeStatus, PeerStatus } from '../../api/observing/observation.ts'
import { UNKNOWN_PID } from '../../api/observing/observation.ts'
import { BUILD_ID } from '../../foundation/programs/build-id.ts'
import { required } from '../../foundation/required.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import type { BlockDetail, BlockView, NodeReader } from '../../runtime/http/view.ts'
import { jumpFields } from '../../runtime/observe/jump-fields.ts'
import type { ChainApi, ClientBlock } from './chain-api.ts'
import type { ClientWatch } from './client-watch.ts'
import type { ObservedNode, ObservedProcess } from './observed-node.ts'
import type { ClientProblem } from './problem.ts'
import { servedBlocks } from './served-blocks.ts'

/** What is read from a client between its start and its end. */
export interface ClientReading {
  readonly process: ObservedProcess | undefined
  readonly api: ChainApi
  readonly watch: ClientWatch
  readonly problem: ClientProblem
  readonly startedAt: number
}

interface ClientViewParts {
  readonly config: ObservedNode
  readonly reading: () => ClientReading
  readonly lagMs: () => number
  readonly nameOf: (peerId: string) => string
}

export class ClientView implements NodeReader {
  readonly #ownParts: ClientViewParts
  readonly #merged = new WeakMap<ClientReading, ClientViewParts & ClientReading>()

  constructor(parts: ClientViewParts) {
    this.#ownParts = parts
  }

  get #parts(): ClientViewParts & ClientReading {
    const reading = this.#ownParts.reading()
    return this.#merged.getOrInsertComputed(reading, () => ({ ...this.#ownParts, ...reading }))
  }

  get hasOwnNotation(): boolean {
    return this.#parts.api.hasOwnNotation === true
  }

  ready(): boolean {
    const { watch, problem, process } = this.#parts
    return watch.silence === undefined && problem.text === undefined && process?.isServing() !== false
  }

  problem(): string | undefined {
    return this.#parts.problem.lasting ?? this.#parts.watch.lastingMistake
  }

  /** Returns why the client counts as unable to run, once it has been silent for too long while no fault slows it. */
  storeFailure(): string | undefined {
    const { watch, process } = this.#parts
    if (process?.isSlowed()) return undefined
    if (watch.mistake || !process) return watch.failure
    return watch.failure && process.explainSilence(watch.failure)
  }

  /** Returns what keeps the node from being ready, for a command that waits for it. */
  waitsFor(): string | undefined {
    const { watch, process, problem } = this.#parts
    // Only a mistake that may pass is worth waiting for. Any other is soon reported by `problem`.
    if (watch.mistake) return watch.mistake.mayPass ? watch.mistake.message : undefined
    if (watch.silence === undefined) return problem.text
    if (!process) return watch.silence
    // A client without an open port is most likely still starting.
    return process.isListening() ? process.explainSilence(watch.silence) : undefined
  }

  refresh(): Promise<void> {
    return this.#parts.watch.refresh()
  }

  /**
   * Returns the status.
   * @throws HttpError while the client does not answer, because old figures would look like a chain that stands still
   */
  status(): NodeStatus {
    const { config, watch, startedAt, process, lagMs } = this.#parts
    if (watch.mistake) throw new HttpError('bad-answer', watch.mistake.message, watch.mistake.field)
    if (watch.silence !== undefined) throw new HttpError('busy', `${config.client.name}: ${watch.silence}`)
    const { name, testnet, role, group, region, peerId, client, genesisHash: genesis } = config
    const { peers } = watch
    const inbound = peers?.filter(({ direction }) => direction === 'inbound').length ?? 0
    const head = this.#head()
    const orGenesis = (block: BlockRef | undefined): BlockRef => (block ? refOf(block) : { hash: genesis, height: 0 })
    const finalized = orGenesis(watch.finalized)
    const { startedWith, parameters, consensus } = watch
    const problem = this.#parts.problem.text
    const validators = this.#parts.api.validators?.()
    return {
      name,
      build: BUILD_ID,
      testnet,
      role,
      group,
      region,
      version: watch.version,
      stack: client.name,
      peerId,
      ...(process?.status() ?? { pid: UNKNOWN_PID, lagMs: Math.round(lagMs()) }),
      startedAt: process ? startedAt : required(watch.firstAnsweredAt, 'the time of the first answer'),
      now: Date.now(),
      genesis,
      head,
      justified: finalized,
      finalized,
      recent: watch.recent,
      sync: { state: 'idle', target: head.height },
      ...(peers && { peers: { inbound, outbound: peers.length - inbound } }),
      mesh: {},
      pool: watch.pool,
      reorgs: watch.reorgs,
      ...(watch.state && { state: watch.state }),
      ...(startedWith && {
        startedWith: { head: orGenesis(startedWith.head), finalized: orGenesis(startedWith.finalized) },
      }),
      ...(validators && { validators }),
      ...(consensus && { consensus }),
      ...(watch.ageMs > 0 && { ageMs: watch.ageMs }),
      ...(problem !== undefined && { problem }),
      ...(parameters && { parameters }),
      ...jumpFields(process?.time(), watch.head?.chainTime),
    }
  }

  /**
   * Returns the peers.
   * @throws HttpError when they are unknown
   */
  peers(): PeerStatus[] {
    const { watch, nameOf } = this.#parts
    if (!watch.peers) throw new HttpError('refused', 'the client reports no peers, and those over UDP cannot be seen')
    return watch.peers.map(peer => ({ ...peer, name: nameOf(peer.id), score: 0, latencyMs: null, head: null }))
  }

  /**
   * Returns the blocks as the client serves them now.
   * @throws HttpError with the client's error
   */
  async blocks(from: number, limit: number): Promise<BlockView[]> {
    const { api, watch } = this.#parts
    const to = Math.min(from + limit - 1, watch.head?.height ?? 0)
    const blocks = await servedBlocks(api, from, to).catch((error: Error) => {
      throw error instanceof HttpError ? error : new HttpError('bad-answer', error.message)
    })
    return blocks.map(block => this.#viewOf(block))
  }

  /** Finds a block by its height or its hash. By hash it finds only recent blocks. */
  async block(id: string | number): Promise<BlockDetail | undefined> {
    const { api, watch } = this.#parts
    const height = typeof id === 'number' ? id : watch.recent.find(({ hash }) => hash === id)?.height
    if (height === undefined || height < 1 || height > (watch.head?.height ?? 0)) return undefined
    const [block] = await api.blocks(height, height)
    if (!block) return undefined
    const transactions = await api.transactions(block)
    return { ...this.#viewOf(block), canonical: true, stateRoot: '', bodyRoot: '', transactions }
  }

  async equivocations(): Promise<[]> {
    return []
  }

  async account(): Promise<undefined> {
    return undefined
  }

  async transaction(): Promise<never> {
    throw new HttpError('not-implemented', 'use the API of the client itself')
  }

  readonly submit = this.transaction

  #viewOf(block: ClientBlock): BlockView {
    const { hash, height, parent, headerTime: timestamp = block.timestamp ?? 0, producer, transactionCount } = block
    const finalized = height <= (this.#parts.watch.finalized?.height ?? 0)
    return { hash, height, parents: [parent], timestamp, producer, difficulty: 0, transactionCount, finalized }
  }

  #head(): HeadRef {
    const { head } = this.#parts.watch
    if (head) return { ...refOf(head), timestamp: head.timestamp, producer: head.producer, work: '0' }
    return { hash: this.#parts.config.genesisHash, height: 0, timestamp: 0, producer: '', work: '0' }
  }
}

const refOf = ({ hash, height }: BlockRef): BlockRef => ({ hash, height })
