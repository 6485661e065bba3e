// Leads a geth without a state through its snap sync. The node names a block that another geth shows as finalized, as a
// consensus client does after a checkpoint sync, and geth downloads blocks and state from its own peers (ADR 25). The
// *target* is that block, and the *pivot* is the block somewhat below it whose state geth downloads.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import type { ExecutionConfig } from '../../../api/configs/execution-config.ts'
import { HOST_FOLDER } from '../../../api/configs/host-folder.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { steadyNow } from '../../../runtime/clock.ts'
import type { Log } from '../../../runtime/observe/log.ts'
import { callRpc } from '../../observer/json-rpc.ts'
import { type EthereumRpc, ethereumBlock, ZERO_HASH } from '../rpc.ts'
import { GETH_PIVOT_BLOCKS } from '../spec.ts'

const RETRY_MS = 1_000
/**
 * The target moves forward in steps of at least this many blocks. It has to move, because peers serve only their last
 * 128 states, but each move interrupts the download.
 */
const RETARGET_BLOCKS = 16
/** A sync is reported as a problem after this time, which is the same as for CometBFT (cometbft/state-sync.ts). */
const OVERDUE_MS = 30_000
const limits = { withinMs: 1_500, maxBytes: 1_024 * 1_024 }

const answerSchema = z.object({ payloadStatus: z.object({ status: z.string() }) })
type Target = z.infer<typeof ethereumBlock>

export interface SnapSyncParts {
  readonly config: Pick<ExecutionConfig, 'name' | 'dataDir'>
  /** Returns the nodes that the testnet has now. */
  readonly nodes: () => ExecutionConfig['nodes']
  readonly rpc: EthereumRpc
  readonly log: Log
  readonly onSynced: (height: number) => void
}

export class SnapSync {
  readonly #parts: SnapSyncParts
  readonly #stopped = new AbortController()
  /** This file keeps `base` over restarts. No fault touches its folder. */
  readonly #file: string
  /** geth has the final blocks up to this height, and may lack the states below it. */
  base: number
  /** This says what the sync waits for, once it is overdue. */
  problem: string | undefined

  constructor(parts: SnapSyncParts) {
    this.#parts = parts
    this.#file = join(parts.config.dataDir, HOST_FOLDER, 'snap-sync')
    this.base = existsSync(this.#file) ? Number(readFileSync(this.#file, 'utf8')) : 0
  }

  /**
   * Resolves once geth has a state to go on from, however long that takes. Rejects after `stop`, and when
   * `askHeight` does.
   */
  async run(askHeight: () => Promise<number>): Promise<void> {
    const height = await askHeight()
    // geth has a state, so it needs no sync. After a crash it may be back at its pivot, below `base`. `base` is then
    // lowered, so that the node lets geth execute the blocks above the pivot again.
    if (height > 0) return this.#setBase(Math.min(this.base, height))
    try {
      this.#parts.onSynced(await this.#download(askHeight))
    } finally {
      this.problem = undefined
    }
  }

  stop(): void {
    this.#stopped.abort()
  }

  /** Announces targets to geth until it has reached one, and returns the height of that target. */
  async #download(askHeight: () => Promise<number>): Promise<number> {
    const { signal } = this.#stopped
    const overdueAt = steadyNow() + OVERDUE_MS
    for (let target: Target | undefined; ; await pause(RETRY_MS, signal)) {
      signal.throwIfAborted()
      const height = await askHeight()
      // The height stays 0 until geth has the state of its pivot.
      if (height === 0) target = await this.#nextTarget(target)
      const answer = target && (await this.#announce(target))
      if (target && answer === 'VALID' && height >= target.number) return target.number
      if (steadyNow() < overdueAt) continue
      this.problem = target
        ? `the snap sync of geth has not reached block ${target.number} (${answer}); it needs recent finality, and peers that serve states`
        : `the snap sync of geth cannot begin: no other geth shows a final block above height ${GETH_PIVOT_BLOCKS}`
    }
  }

  /**
   * Returns the highest finalized block of the other nodes if it is high enough to be a new target, and else `last`.
   */
  async #nextTarget(last: Target | undefined): Promise<Target | undefined> {
    const { config, nodes, log } = this.#parts
    const least = last ? last.number + RETARGET_BLOCKS : GETH_PIVOT_BLOCKS + 1
    const call = { jsonrpc: '2.0', method: 'eth_getBlockByNumber', params: ['finalized', false] } as const
    const answers = await Promise.allSettled(
      nodes()
        .filter(({ name }) => name !== config.name)
        .map(async ({ host, api }) =>
          ethereumBlock.parse(await callRpc({ url: `http://${host}:${api}` }, call, limits)),
        ),
    )
    const [next] = answers
      .flatMap(answer => (answer.status === 'fulfilled' ? answer.value : []))
      .sort((a, b) => b.number - a.number)
    if (!next || next.number < least) return last
    this.#setBase(next.number)
    log.info('snap sync', { target: next.number, hash: next.hash })
    return next
  }

  /**
   * Tells geth the target, and returns the status that it answers with, or the error. geth first asks its peers for the
   * header, so a slow answer is not its fault.
   */
  #announce({ hash }: Target): Promise<string> {
    const state = { headBlockHash: `0x${hash}`, safeBlockHash: ZERO_HASH, finalizedBlockHash: `0x${hash}` }
    return this.#parts.rpc.ask(answerSchema, 'engine_forkchoiceUpdatedV3', state, null).then(
      ({ payloadStatus }) => payloadStatus.status,
      (error: Error) => error.message,
    )
  }

  #setBase(height: number): void {
    this.base = height
    mkdirSync(dirname(this.#file), { recursive: true })
    writeFileSync(`${this.#file}.new`, `${height}`)
    renameSync(`${this.#file}.new`, this.#file)
  }
}
