// Reads the transactions of each block soon after a node reports it, because a client that prunes no longer serves them at the end.
// Their ids are too many for the journal. All else about the blocks comes from the history.

import type { BlockRef } from '../../api/observation.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { RunRecord } from '../journal/record.ts'
import { heightAtDepth } from '../model/convergence.ts'
import type { NodeClient, ServedBlock } from '../target/node-client.ts'
import type { Recorder } from './recorder.ts'
import { elapse } from './time.ts'

const READ_EVERY_MS = 500
/** The most requests for one block, each in another step. */
const MAX_REQUESTS = 3
/** Each may start a program beside the client. */
const MAX_IN_FLIGHT = 6
/** Blocks whose requests are counted. */
const MAX_COUNTED = 10_000
/** The most ids of blocks and their transactions together. The oldest blocks make room. */
const MAX_IDS = 200_000

export class BlockBodies {
  readonly #blocks = new Map<string, ServedBlock>()
  readonly #requests = new Map<string, number>()
  readonly #reading = new Set<string>()
  readonly #recorder: Recorder
  #ids = 0

  constructor(recorder: Recorder) {
    this.#recorder = recorder
  }

  /** Returns a block that was read, or that is empty. A client may show a block before it has the body. */
  get(hash: string): ServedBlock | undefined {
    const [read, known] = [this.#blocks.get(hash), this.#recorder.observations.blocks.known.get(hash)]
    if (read) return read.transactions.length === 0 && known?.transactions ? undefined : read
    return known?.isEmpty ? { hash, height: known.height, parents: [known.parent], transactions: [] } : undefined
  }

  /** Reads the blocks that the samples list from the injection on, until the signal aborts. */
  async follow(session: { readonly fullClients: ReadonlyMap<string, NodeClient> }, signal: AbortSignal): Promise<void> {
    const { record } = this.#recorder
    while (!signal.aborted && !record.phases.some(({ phase }) => phase === 'inject'))
      await elapse(READ_EVERY_MS, signal)
    const fromHeight = Math.max(1, firstCanaryHeight(record))
    for (; !signal.aborted; await elapse(READ_EVERY_MS, signal)) {
      const { rounds } = this.#recorder.observations.readAll()
      const clients = session.fullClients
      const holders = new Map<string, { readonly height: number; readonly nodes: NodeClient[] }>()
      for (const view of rounds.at(-1)?.views ?? [])
        for (const [depth, hash] of view.recent.entries()) {
          const [height, client] = [heightAtDepth(view, depth), clients.get(view.name)]
          if (!client || height < fromHeight) break
          if (!this.get(hash)) holders.getOrInsert(hash, { height, nodes: [] }).nodes.push(client)
        }
      // The oldest are pruned first. Not awaited, so that a paused node does not delay the blocks of others.
      for (const [hash, { height, nodes }] of [...holders].reverse()) void this.#read({ hash, height }, nodes, signal)
    }
  }

  async #read({ hash, height }: BlockRef, holders: readonly NodeClient[], signal: AbortSignal): Promise<void> {
    const requests = this.#requests.get(hash) ?? 0
    if (requests === MAX_REQUESTS || this.#reading.has(hash) || this.#reading.size === MAX_IN_FLIGHT) return
    dropOldest(this.#requests.set(hash, requests + 1), MAX_COUNTED)
    this.#reading.add(hash)
    // A node would take a short number for a height.
    const id = /^\d{1,15}$/.test(hash) ? height : hash
    const block = await holders[requests % holders.length]!.block(id, { signal }).catch(() => undefined)
    this.#reading.delete(hash)
    if (block) this.#keep(block)
  }

  #keep(block: ServedBlock): void {
    this.#forget(block.hash)
    this.#blocks.set(block.hash, block)
    this.#ids += 1 + block.transactions.length
    for (const hash of this.#blocks.keys()) {
      if (this.#ids <= MAX_IDS) return
      this.#forget(hash)
    }
  }

  #forget(hash: string): void {
    const block = this.#blocks.get(hash)
    if (block) this.#ids -= 1 + block.transactions.length
    this.#blocks.delete(hash)
  }
}

/** Height of the lowest head at the start of the injection, without nodes that join later: blocks below it contain no canary. */
export function firstCanaryHeight({ phases, testnet, samples }: RunRecord): number {
  const injecting = phases.find(({ phase }) => phase === 'inject')?.at ?? 0
  const late = new Set(testnet.nodes.filter(({ joins }) => joins).map(({ name }) => name))
  const before = samples.filter(({ at, status, node }) => at <= injecting && status !== null && !late.has(node))
  const last = before.at(-1)?.round
  const heights = before.filter(({ round }) => round === last).map(({ status }) => status!.head.height)
  return heights.length > 0 ? Math.min(...heights) : 0
}
