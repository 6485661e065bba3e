// The interface between the node and an execution client (`chain.execution`), after Ethereum's engine API. The node
// orders payloads without reading them. clients/ethereum/execution/ implements it.
import type { Address, Hash, Millis } from '../chain/index.ts'

/** A block of the execution client. */
export type Payload = Uint8Array
/** The genesis block carries no payload: it stands for the first block of the client. */
export type PayloadOrGenesis = Payload | 'genesis'

export interface PayloadRequest {
  /** The head of the last `choose`. */
  readonly parent: PayloadOrGenesis
  readonly producer: Address
  readonly timestamp: Millis
  readonly maxBytes: number
}

export type PayloadChoice = Readonly<Record<'head' | 'justified' | 'finalized', PayloadOrGenesis>>

/** The client's process was restarted since the last call, so it may have lost blocks. */
export class ClientRestarted extends Error {}

/**
 * What `execute` returns for a payload that may be valid, but is not on the final chain that the client has downloaded.
 */
export const BELOW_FINALIZED = 'the execution client has another final block at this height'

/**
 * The node makes one call at a time. Calls wait while the client does not answer, or downloads its state. They reject
 * with ClientRestarted, or when the process stops.
 */
export interface ExecutionPort {
  /** Builds a payload with transactions from the client's pool. Returns undefined if the client cannot build one. */
  build(request: PayloadRequest): Promise<Payload | undefined>
  /** Tells whether the client has executed the payload, and has not lost it in a crash. */
  has(payload: Payload): Promise<boolean>
  /**
   * Executes a payload on a parent that the client has, which may become its head until the next `choose`. Returns why
   * it is invalid, or undefined.
   */
  execute(payload: Payload, parent: PayloadOrGenesis): Promise<string | undefined>
  /** Passes on the fork choice, among payloads that the client has. */
  choose(choice: PayloadChoice): Promise<void>
  transactionIds(payload: Payload): Hash[]
}
