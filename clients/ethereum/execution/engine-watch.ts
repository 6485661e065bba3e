// Checks every second that the execution client shows the blocks that the node chose, and reads its state root and the size of its pool.
import { z } from 'zod'
import type { NodeStatus } from '../../../api/observation.ts'
import { pause } from '../../../foundation/pause.ts'
import { prefixedHash } from '../beacon-requests.ts'
import { EthereumError, ethereumBlock, ethereumNumber } from '../rpc.ts'
import type { Engine } from './engine.ts'
import type { PatientRpc } from './patient-rpc.ts'

const POLL_EVERY_MS = 1_000
/** Until the first poll, which a start waits for. */
const START_POLL_EVERY_MS = 100
/** The limit is the same as for other clients (client-watch.ts). */
const SILENT_AFTER_MS = 4_000
/** The engine API allows a call so long (execution-apis, engine/paris.md). */
const FAILED_AFTER_MS = 8_000

const taggedSchema = ethereumBlock.extend({ stateRoot: prefixedHash })
const poolSchema = z.object({ pending: ethereumNumber, queued: ethereumNumber })

export class EngineWatch {
  readonly #rpc: PatientRpc
  readonly #engine: Pick<Engine, 'chosen' | 'hasStarted' | 'buildFailure'>
  readonly #startTimeoutMs: number
  #mismatch: string | undefined
  #hasStarted = false
  /** Transactions in its pool. */
  pooled = 0
  /** The state root that the client shows for its latest block. */
  state: NodeStatus['state']

  constructor(rpc: PatientRpc, engine: Pick<Engine, 'chosen' | 'hasStarted' | 'buildFailure'>, startTimeoutMs: number) {
    this.#startTimeoutMs = startTimeoutMs
    this.#rpc = rpc
    this.#engine = engine
  }

  /** False while the client starts or is slow to answer. */
  get answers(): boolean {
    return this.#hasStarted && this.#rpc.silence(SILENT_AFTER_MS) === undefined
  }

  /** What is wrong with the client at this moment. */
  get failure(): string | undefined {
    return (
      this.#rpc.silence(this.#hasStarted ? FAILED_AFTER_MS : this.#startTimeoutMs) ??
      this.#mismatch ??
      this.#engine.buildFailure
    )
  }

  /** Resolves when the signal has aborted. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted && !this.#engine.hasStarted) await pause(START_POLL_EVERY_MS, signal)
    if (signal.aborted) return
    this.#hasStarted = true
    this.#rpc.started()
    while (!signal.aborted) {
      // Calls reject only when the process stops.
      await this.#poll().catch(() => undefined)
      await pause(POLL_EVERY_MS, signal)
    }
  }

  async #poll(): Promise<void> {
    const pool = await this.#rpc.attempt(poolSchema, 'txpool_status')
    // Not every client has this method, and no verdict depends on it.
    this.pooled = pool instanceof EthereumError ? 0 : pool.pending + pool.queued
    const { chosen } = this.#engine
    if (chosen === undefined) return
    const mismatch =
      (await this.#compare('latest', chosen.latest)) ?? (await this.#compare('finalized', chosen.finalized))
    if (chosen === this.#engine.chosen) this.#mismatch = mismatch
  }

  async #compare(tag: string, chosen: string): Promise<string | undefined> {
    const block = await this.#rpc.attempt(taggedSchema, 'eth_getBlockByNumber', tag, false)
    if (block instanceof EthereumError) return block.message
    const { hash, number, stateRoot: root } = block
    if (tag === 'latest') this.state = { hash, height: number, root }
    return `0x${hash}` === chosen ? undefined : `shows block ${number} 0x${hash} as \`${tag}\` instead of ${chosen}`
  }
}
