// A *dialect* hides what differs between the APIs of Bitcoin's clients.
import { z } from 'zod'
import type { Mark } from './preset/blocks.ts'

export const bitcoinHash = z.string().regex(/^[0-9a-f]{64}$/)

export interface BitcoinDialect {
  /**
   * Makes a call, and parses its result.
   * @throws RpcError for an error that the client answers with, Error when it does not answer
   */
  ask<S extends z.ZodType>(schema: S, method: string, ...params: readonly unknown[]): Promise<z.infer<S>>
  /** Returns the client's head. */
  best(): Promise<{ readonly hash: string; readonly height: number }>
  version(): Promise<string>
  /** Calls `onBlock` soon after each new block, until the signal aborts. */
  follow(onBlock: () => void, signal: AbortSignal): void
  /**
   * Submits those of the starting blocks that the client lacks. They are the first blocks of a chain, which Trellis
   * makes itself (preset/blocks.ts).
   */
  begin(): Promise<void>
  /** Adds a block on top of the client's head. It is absent where `exec.produce` makes the blocks. */
  produce?(mark: Mark): Promise<undefined>
}
