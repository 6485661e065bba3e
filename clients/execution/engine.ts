// The node's execution port over the engine API of Ethereum (execution-apis, engine/paris.md to osaka.md).
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { dropOldest } from '../../foundation/bounded-map.ts'
import type {
  ExecutionPort,
  Payload,
  PayloadChoice,
  PayloadOrGenesis,
  PayloadRequest,
} from '../../node/execution/port.ts'
import { feeRecipient, quantity } from '../presets/ethereum.ts'
import { EthereumError, ethereumBlock } from '../sidecar/ethereum-rpc.ts'
import type { PatientRpc } from './patient-rpc.ts'
import {
  builtPayloadSchema,
  decodePayload,
  type ExecutionPayload,
  encodePayload,
  hasBlobs,
  payloadTransactionIds,
} from './payload.ts'

const ZERO_HASH = `0x${'0'.repeat(64)}`
/** Executed blocks that are remembered, which saves two calls for each new block. */
const MAX_EXECUTED = 64

const statusSchema = z.object({
  status: z.enum(['VALID', 'INVALID', 'SYNCING', 'ACCEPTED']),
  validationError: z.string().nullish(),
})
const updatedSchema = z.object({ payloadStatus: statusSchema }).transform(answer => answer.payloadStatus)
type PayloadStatus = z.infer<typeof statusSchema>
type PayloadHeader = Pick<ExecutionPayload, 'blockHash' | 'timestamp'>

/** Block hashes with `0x`, by the tags under which the client shows these blocks. */
export type TaggedBlocks = Readonly<Record<'latest' | 'safe' | 'finalized', string>>

export class Engine implements ExecutionPort {
  readonly transactionIds = payloadTransactionIds
  readonly #rpc: PatientRpc
  readonly #onRefusal: (reason: string) => void
  readonly #executed = new Set<string>()
  #genesis: PayloadHeader | undefined
  /** The fork choice that the client has confirmed; undefined before the first, and while it changes. */
  chosen: TaggedBlocks | undefined
  /** Why the client did not build the last payload that it was asked for. */
  buildFailure: string | undefined

  /** `onRefusal`: the client refuses a block that a validator has signed. */
  constructor(rpc: PatientRpc, onRefusal: (reason: string) => void) {
    this.#rpc = rpc
    this.#onRefusal = onRefusal
  }

  /** Builds a payload without `engine_getPayload`, which returns an empty block unless the client was given enough time (ADR 22). */
  async build({ parent, producer, timestamp, maxBytes }: PayloadRequest): Promise<Payload | undefined> {
    const below = await this.#headerOf(parent)
    const attributes = {
      timestamp: quantity(Math.max(Number(below.timestamp) + 1, Math.floor(timestamp / 1_000))),
      // There is no beacon chain. Every node knows this value, and each block has another.
      prevRandao: below.blockHash,
      parentBeaconBlockRoot: below.blockHash,
      suggestedFeeRecipient: feeRecipient(producer),
      withdrawals: [],
    }
    /** `null`: the client selects them. */
    const buildWith = async (transactions: readonly string[] | null): Promise<Payload | undefined> => {
      const given = [below.blockHash, attributes, transactions, null]
      const built = await this.#rpc.attempt(builtPayloadSchema, 'testing_buildBlockV1', ...given)
      this.buildFailure = built instanceof EthereumError ? built.message : undefined
      if (built instanceof EthereumError) return undefined
      const payload = encodePayload(built)
      const taken = built.transactions
      if (payload.length <= maxBytes || taken.length === 0) return payload
      // The client limits gas, not bytes. It takes a transaction with blobs only from its pool, which has the blobs.
      return await buildWith(taken.slice(0, Math.floor(taken.length / 2)).filter(signed => !hasBlobs(signed)))
    }
    return await buildWith(null)
  }

  async has(payload: Payload): Promise<boolean> {
    const fields = decodePayload(payload)
    if (fields === undefined) return false
    if (this.#executed.has(fields.blockHash)) return true
    return (await this.#rpc.ask(ethereumBlock.nullable(), 'eth_getBlockByHash', fields.blockHash, false)) !== null
  }

  async execute(payload: Payload, parent: PayloadOrGenesis): Promise<string | undefined> {
    const fields = decodePayload(payload)
    if (fields === undefined) return 'the body is not an execution payload'
    const { blockHash } = await this.#headerOf(parent)
    const reason =
      fields.parentHash === blockHash
        ? reasonOf(await this.#newPayload(fields))
        : `its parent is not ${parent === 'genesis' ? 'the genesis block of this client, ' : ''}${blockHash}`
    if (reason === undefined) this.#executed.add(fields.blockHash)
    else this.#onRefusal(`refused block ${Number(fields.blockNumber)}: ${reason}`)
    dropOldest(this.#executed, MAX_EXECUTED)
    return reason
  }

  async choose({ head, justified, finalized }: PayloadChoice): Promise<void> {
    // After its start, geth does not move along its stored chain until its own head was confirmed (eth/catalyst/api.go).
    if (this.chosen === undefined) await this.#moveHead((await this.#headerAt('latest')).blockHash)
    await this.#choose({
      latest: (await this.#headerOf(head)).blockHash,
      safe: (await this.#headerOf(justified)).blockHash,
      finalized: (await this.#headerOf(finalized)).blockHash,
    })
  }

  async #choose(blocks: TaggedBlocks): Promise<void> {
    if (isDeepStrictEqual(blocks, this.chosen)) return
    const reason = reasonOf(await this.#forkchoiceUpdated(blocks))
    if (reason === undefined) this.chosen = blocks
    else this.#onRefusal(`refused ${blocks.latest} as its head: ${reason}`)
  }

  async #newPayload({ blobHashes, executionRequests, ...fields }: ExecutionPayload): Promise<PayloadStatus> {
    const given = [fields, blobHashes, fields.parentHash, executionRequests]
    const send = (): Promise<PayloadStatus> =>
      this.#rpc.attempt(statusSchema, 'engine_newPayloadV4', ...given).then(errorAsRefusal)
    const first = await send()
    if (first.status !== 'ACCEPTED') return first
    // The client has the parent but not its state, as after a crash. It computes the state when the parent becomes its head.
    const { chosen } = this
    await this.#moveHead(fields.parentHash)
    const second = await send()
    if (chosen) await this.#choose(chosen)
    return second
  }

  /** Leaves the checkpoints as they are. */
  async #moveHead(latest: string): Promise<void> {
    await this.#forkchoiceUpdated({ latest, safe: ZERO_HASH, finalized: ZERO_HASH })
  }

  async #forkchoiceUpdated({ latest, safe, finalized }: TaggedBlocks): Promise<PayloadStatus> {
    this.chosen = undefined
    const state = { headBlockHash: latest, safeBlockHash: safe, finalizedBlockHash: finalized }
    return errorAsRefusal(await this.#rpc.attempt(updatedSchema, 'engine_forkchoiceUpdatedV3', state, null))
  }

  /** Returns the header of a block that the client has. */
  async #headerOf(payload: PayloadOrGenesis): Promise<PayloadHeader> {
    if (payload !== 'genesis') return decodePayload(payload)!
    this.#genesis ??= await this.#headerAt(quantity(0))
    return this.#genesis
  }

  async #headerAt(numberOrTag: string): Promise<PayloadHeader> {
    const { hash, timestamp } = await this.#rpc.ask(ethereumBlock, 'eth_getBlockByNumber', numberOrTag, false)
    return { blockHash: `0x${hash}`, timestamp: quantity(timestamp) }
  }
}

const errorAsRefusal = (answer: PayloadStatus | EthereumError): PayloadStatus =>
  answer instanceof EthereumError ? { status: 'INVALID', validationError: `it ${answer.message}` } : answer

const reasonOf = ({ status, validationError }: PayloadStatus): string | undefined =>
  status === 'VALID' ? undefined : validationError || `it answered ${status}`
