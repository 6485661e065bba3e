// Lets the built-in node build and execute its blocks in an execution client, over the engine API of Ethereum. Source:
// execution-apis, engine/paris.md to osaka.md.

import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { REFUSED_BLOCK } from '../../../api/observing/executed-block.ts'
import type { BlockRef } from '../../../api/observing/observation.ts'
import { firstWhere } from '../../../foundation/async/first-where.ts'
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { required } from '../../../foundation/required.ts'
import type {
  ExecutionPort,
  Payload,
  PayloadChoice,
  PayloadOrGenesis,
  PayloadRequest,
} from '../../../node/execution/port.ts'
import { BELOW_FINALIZED, ClientRestarted } from '../../../node/execution/port.ts'
import { feeRecipient, quantity } from '../preset/ethereum.ts'
import { EthereumError, ethereumBlock, ZERO_HASH } from '../rpc.ts'
import type { PatientRpc } from './patient-rpc.ts'
import {
  builtPayloadSchema,
  decodePayload,
  type ExecutionPayload,
  encodePayload,
  hasBlobs,
  payloadTransactionIds,
} from './payload.ts'
import type { SnapSync } from './snap-sync.ts'

/** This many executed blocks are remembered, which saves two calls for each new block. */
const MAX_EXECUTED = 64
/** geth moves its head back to an ancestor by at most this many blocks at a time (`--engine.maxreorgdepth`). */
const MAX_REWIND_BLOCKS = 32
const MAX_HEIGHT = 2 ** 32

const statusSchema = z.object({
  status: z.enum(['VALID', 'INVALID', 'SYNCING', 'ACCEPTED']),
  validationError: z.string().nullish(),
})
const updatedSchema = z.object({ payloadStatus: statusSchema }).transform(answer => answer.payloadStatus)
type PayloadStatus = z.infer<typeof statusSchema>
type PayloadHeader = Pick<ExecutionPayload, 'blockHash' | 'blockNumber' | 'timestamp'>

/** Block hashes with `0x`, by the tags under which the client shows these blocks. */
export type TaggedBlocks = Readonly<Record<'latest' | 'safe' | 'finalized', string>>

/** Builds and executes payloads in the client, and keeps the client's head at the block that the node has chosen. */
export class ExecutionEngine implements ExecutionPort {
  readonly transactionIds = payloadTransactionIds
  readonly #rpc: Pick<PatientRpc, 'ask' | 'attempt'>
  readonly #onRefusal: (reason: string) => void
  readonly #restart: () => Promise<void>
  readonly #snapSync: SnapSync | undefined
  readonly #lastForkHeight: number
  readonly #executed = new Set<string>()
  #genesis: PayloadHeader | undefined
  #started: Promise<void> | undefined
  #hasLostClient = false
  /** This is the fork choice that the client has confirmed. It is undefined before the first, and while it changes. */
  chosen: TaggedBlocks | undefined
  /**
   * On a *detour*, the client's head may differ from its node's. One is open from a start of the client, or a move of
   * its head to an old block, until the next fork choice. Each change replaces the object, so a caller can compare it
   * before and after a request.
   */
  detour = { isOpen: true }
  /** Whether the client has taken a fork choice, or has answered and cannot get one yet because of its snap sync. */
  hasStarted = false
  /** This says why the client did not build the last payload that it was asked for. */
  #buildFailure: string | undefined
  #mismatch: string | undefined

  /**
   * `onRefusal` is called when the client refuses a block that a validator has signed. `restart` shuts the client down
   * and starts it again. `lastForkHeight` is the height of the calendar's last fork that is given as a height.
   */
  constructor(
    rpc: PatientRpc,
    onRefusal: (reason: string) => void,
    restart: () => Promise<void>,
    snapSync?: SnapSync,
    lastForkHeight = 0,
  ) {
    this.#lastForkHeight = lastForkHeight
    this.#snapSync = snapSync
    this.#restart = restart
    this.#rpc = {
      ask: (...call) => this.#fromSameClient(rpc.ask(...call)),
      attempt: (...call) => this.#fromSameClient(rpc.attempt(...call)),
    }
    this.#onRefusal = onRefusal
  }

  /** Returns what is wrong with the client at this moment, if anything. */
  get failure(): string | undefined {
    return this.#mismatch ?? this.#buildFailure
  }

  /**
   * Compares the blocks that the client shows with its confirmed fork choice, and sets `failure` if they differ. A
   * block without a hash is the genesis.
   */
  compare(shown: Record<'latest' | 'finalized', Partial<BlockRef> | undefined>): void {
    if (!this.chosen) return
    this.#mismatch = undefined
    for (const tag of ['latest', 'finalized'] as const) {
      const { height = 0, hash = this.#genesis?.blockHash ?? '(the genesis)' } = shown[tag] ?? {}
      if (hash !== this.chosen[tag])
        this.#mismatch ??= `shows block ${height} ${hash} as \`${tag}\` instead of ${this.chosen[tag]}`
    }
  }

  /** Notes that a fault has ended the client. The call that gets the next answer rejects with ClientRestarted. */
  loseClient(): void {
    this.#hasLostClient = true
    this.#forgetClient()
  }

  /** Returns the answer to a call. @throws ClientRestarted if a fault has ended the client since the last answer */
  async #fromSameClient<T>(call: Promise<T>): Promise<T> {
    const answer = await call
    if (!this.#hasLostClient) return answer
    this.#hasLostClient = false
    this.#forgetClient()
    throw new ClientRestarted()
  }

  #forgetClient(): void {
    this.#executed.clear()
    this.detour = { isOpen: true }
    this.#started = this.chosen = undefined
  }

  /**
   * Builds a payload without `engine_getPayload`, which returns an empty block unless the client was given enough time
   * (ADR 25).
   */
  async build({ parent, producer, timestamp, maxBytes }: PayloadRequest): Promise<Payload | undefined> {
    const below = await this.#headerOf(parent)
    // geth activates forks by time, so a fork at height H gets the time of the genesis plus H seconds (ADR 21). Each
    // block below the last such fork is dated one second after its parent, so that block H is the first to reach that
    // time.
    const isBeforeFork = Number(below.blockNumber) + 1 < this.#lastForkHeight
    const attributes = {
      timestamp: quantity(Math.max(Number(below.timestamp) + 1, isBeforeFork ? 0 : Math.floor(timestamp / 1_000))),
      // There is no beacon chain, so the parent's hash stands in. Every node knows it, and it differs for each block.
      prevRandao: below.blockHash,
      parentBeaconBlockRoot: below.blockHash,
      suggestedFeeRecipient: feeRecipient(producer),
      withdrawals: [],
    }
    /** Builds a payload with these transactions. With `null`, the client selects them. */
    const buildWith = async (transactions: readonly string[] | null): Promise<Payload | undefined> => {
      const params = [below.blockHash, attributes, transactions, null]
      const built = await this.#rpc.attempt(builtPayloadSchema, 'testing_buildBlockV1', ...params)
      this.#buildFailure = built instanceof EthereumError ? built.message : undefined
      if (built instanceof EthereumError) return undefined
      const payload = encodePayload(built)
      const taken = built.transactions
      if (payload.length <= maxBytes || taken.length === 0) return payload
      // The client limits gas, not bytes, so a payload that is too large is built again with the first half of its
      // transactions. Those with blobs are left out, because the client takes them only from its pool, which has the
      // blobs.
      return await buildWith(taken.slice(0, Math.floor(taken.length / 2)).filter(signed => !hasBlobs(signed)))
    }
    return await buildWith(null)
  }

  /** Returns whether the client has the block of this payload. */
  async has(payload: Payload): Promise<boolean> {
    const fields = decodePayload(payload)
    if (fields === undefined) return false
    if (this.#executed.has(fields.blockHash)) return true
    return (await this.#rpc.ask(ethereumBlock.nullable(), 'eth_getBlockByHash', fields.blockHash, false)) !== null
  }

  /** Lets the client execute a payload. Returns why it is refused, or undefined if it is valid. */
  async execute(payload: Payload, parent: PayloadOrGenesis): Promise<string | undefined> {
    const fields = decodePayload(payload)
    if (fields === undefined) return 'the body is not an execution payload'
    await this.#start()
    // The client got this height by snap sync, and may lack the state to execute it. It is enough that it has the same
    // block there.
    if (Number(fields.blockNumber) <= (this.#snapSync?.base ?? -1)) {
      this.hasStarted = true
      return (await this.#headerAt(fields.blockNumber)).blockHash === fields.blockHash ? undefined : BELOW_FINALIZED
    }
    const below = await this.#headerOf(parent)
    const { blockHash } = below
    const reason =
      fields.parentHash === blockHash
        ? reasonOf(await this.#newPayload(fields, below))
        : `its parent is not ${parent === 'genesis' ? 'the genesis block of this client, ' : ''}${blockHash}`
    if (reason === undefined) this.#executed.add(fields.blockHash)
    else this.#onRefusal(`${REFUSED_BLOCK} ${Number(fields.blockNumber)}: ${reason}`)
    dropOldest(this.#executed, MAX_EXECUTED)
    return reason
  }

  /** Sends the node's fork choice to the client, unless the client has confirmed that choice already. */
  async choose({ head, justified, finalized }: PayloadChoice): Promise<void> {
    await this.#start()
    const header = await this.#headerOf(head)
    // After a snap sync the client is ahead of the node, and may lack the state to move back to the node's head.
    if (Number(header.blockNumber) < (this.#snapSync?.base ?? 0)) {
      this.hasStarted = true
      return
    }
    const blocks = {
      latest: header.blockHash,
      safe: (await this.#headerOf(justified)).blockHash,
      finalized: (await this.#headerOf(finalized)).blockHash,
    }
    if (isDeepStrictEqual(blocks, this.chosen)) return
    // The node may have lost more blocks in a crash than the client.
    if (this.chosen === undefined) await this.#rewindTowards(header)
    const reason = reasonOf(await this.#forkchoiceUpdated(blocks))
    if (reason === undefined) this.chosen = blocks
    else this.#onRefusal(`refused ${blocks.latest} as its head: ${reason}`)
    this.hasStarted ||= reason === undefined
    if (this.chosen && this.detour.isOpen) this.detour = { isOpen: false }
  }

  /** Runs `#confirmHead` once for each start of the client. */
  #start(): Promise<void> {
    this.#started ??= this.#confirmHead()
    return this.#started
  }

  /**
   * Confirms the client's own head to it. After a start, geth does not move along its stored chain until that is done
   * (eth/catalyst/api.go).
   */
  async #confirmHead(): Promise<void> {
    await this.#snapSync?.run(async () => {
      const height = Number((await this.#headerAt('latest')).blockNumber)
      this.hasStarted ||= height === 0
      return height
    })
    const { blockHash, blockNumber } = await this.#headerAt('latest')
    await this.#moveHead(blockHash)
    if (Number(blockNumber) > 0) return
    const newest = await this.#newestStored()
    if (!newest) return
    // A crash has left geth with blocks and only the state of the genesis. It takes that for an unfinished snap sync,
    // and executes no new block until it has started with a later state (eth/downloader/syncmode.go, ADR 25). So its
    // head is moved to its newest block, which executes all stored blocks, and a restart then saves that state.
    await this.#moveHead(newest)
    await this.#restart()
    await this.#confirmHead()
  }

  /**
   * Returns the hash of the newest block of the chain that the client has stored, which may be above its head;
   * undefined if it has only the genesis.
   */
  async #newestStored(): Promise<string | undefined> {
    const isMissing = async (height: number): Promise<boolean> =>
      (await this.#rpc.ask(ethereumBlock.nullable(), 'eth_getBlockByNumber', quantity(height), false)) === null
    if (await isMissing(1)) return undefined
    return (await this.#headerAt(quantity((await firstWhere(2, MAX_HEIGHT, isMissing)) - 1))).blockHash
  }

  /** Calls `engine_newPayload`. If the client lacks a state for that, it makes the parent the head and calls again. */
  async #newPayload(
    { blobHashes, executionRequests, ...fields }: ExecutionPayload,
    parent: PayloadHeader,
  ): Promise<PayloadStatus> {
    const params = [fields, blobHashes, fields.parentHash, ...(executionRequests ? [executionRequests] : [])]
    // The client refuses a version that does not belong to the fork of the block.
    const method = executionRequests ? 'engine_newPayloadV4' : 'engine_newPayloadV3'
    const send = (): Promise<PayloadStatus> => this.#rpc.attempt(statusSchema, method, ...params).then(errorAsRefusal)
    const first = await send()
    if (first.status === 'VALID' || first.status === 'INVALID') return first
    // The client lacks the state of the parent, or that of its head, because geth keeps only its last 128 states. It
    // computes the state of a block that becomes its head, so the parent is made the head. If it is the head already,
    // the head first steps back by one block. Restoring the node's head is left to the next `choose`, because that may
    // execute a whole branch again.
    await this.#rewindTowards(parent)
    const isHead = (await this.#headerAt('latest')).blockHash === parent.blockHash
    const height = Number(parent.blockNumber)
    if (isHead && height > 0) await this.#moveHead((await this.#headerAt(quantity(height - 1))).blockHash)
    await this.#moveHead(parent.blockHash)
    return await send()
  }

  /**
   * If the block is an ancestor of the client's head, moves the head near enough to it that one more fork choice
   * reaches it.
   */
  async #rewindTowards({ blockHash, blockNumber }: PayloadHeader): Promise<void> {
    const from = Number((await this.#headerAt('latest')).blockNumber) - MAX_REWIND_BLOCKS
    if (from <= Number(blockNumber) || (await this.#headerAt(blockNumber)).blockHash !== blockHash) return
    for (let height = from; height > Number(blockNumber); height -= MAX_REWIND_BLOCKS)
      await this.#moveHead((await this.#headerAt(quantity(height))).blockHash)
  }

  /** Moves the client's head, and leaves its safe and finalized blocks as they are. */
  async #moveHead(latest: string): Promise<void> {
    this.detour = { isOpen: true }
    await this.#forkchoiceUpdated({ latest, safe: ZERO_HASH, finalized: ZERO_HASH })
  }

  async #forkchoiceUpdated({ latest, safe, finalized }: TaggedBlocks): Promise<PayloadStatus> {
    this.chosen = undefined
    const state = { headBlockHash: latest, safeBlockHash: safe, finalizedBlockHash: finalized }
    return errorAsRefusal(await this.#rpc.attempt(updatedSchema, 'engine_forkchoiceUpdatedV3', state, null))
  }

  /** Returns the header of a block that the client has. */
  async #headerOf(payload: PayloadOrGenesis): Promise<PayloadHeader> {
    if (payload !== 'genesis') return required(decodePayload(payload), 'the decoded payload of a stored block')
    this.#genesis ??= await this.#headerAt(quantity(0))
    return this.#genesis
  }

  async #headerAt(numberOrTag: string): Promise<PayloadHeader> {
    const { hash, number, timestamp } = await this.#rpc.ask(ethereumBlock, 'eth_getBlockByNumber', numberOrTag, false)
    return { blockHash: `0x${hash}`, blockNumber: quantity(number), timestamp: quantity(timestamp) }
  }
}

const errorAsRefusal = (answer: PayloadStatus | EthereumError): PayloadStatus =>
  answer instanceof EthereumError ? { status: 'INVALID', validationError: `it ${answer.message}` } : answer

const SNAP_SYNC = ', as geth does in snap sync, for which its group needs `sync: snapshot`'

/** Returns why the client has not accepted a block or a fork choice, or undefined if it has. */
const reasonOf = ({ status, validationError }: PayloadStatus): string | undefined =>
  status === 'VALID' ? undefined : validationError || `it answered ${status}${status === 'SYNCING' ? SNAP_SYNC : ''}`
