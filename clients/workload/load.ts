// Sends a node's share of `spec.load` to its client, and counts what becomes of it. What a transaction looks like is up to the
// client's `LoadSender`.

import { hashKey } from '../../api/hash.ts'
import type { BlockRef } from '../../api/observation.ts'
import type { SidecarConfig } from '../../api/sidecar-config.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { pause } from '../../foundation/pause.ts'
import type { Submission } from '../../runtime/http/view.ts'
import type { Log } from '../../runtime/observe/log.ts'
import type { Metrics } from '../../runtime/observe/metrics.ts'

/** The sender wakes when a whole batch is due, within these limits: a request costs both ends more than a transaction. */
const TICK_MS = { least: 50, most: 500, withSlowBlocks: 1_000 }
/** Transactions that are overdue by this and by two ticks are skipped, so that no burst follows a stall. */
const MAX_BACKLOG_MS = 1_000
/** Leaves most connections to the client for the questions on which the verdict rests (json-request.ts). */
const MAX_REQUESTS = 4
/** An account whose transaction was not taken rests, so that a full pool or a broken client is not hammered. */
const REST_MS = 1_000
const READ_BLOCKS_EVERY_MS = 1_000
/** Transactions that wait for a block, about 10 MB. Older ones are forgotten. */
const MAX_AWAITED = 100_000
const WARN_EVERY_MS = 30_000

export type ClientLoad = NonNullable<SidecarConfig['client']['load']>

export interface LoadSender {
  /** The number of its accounts. Default: all of the load. */
  readonly accounts?: number
  /** The most accounts of one call of `send`. Default: 1. */
  readonly batch?: number
  /**
   * Sends the next transaction of each of these accounts, given by index, and returns the answers. No account is in two calls at
   * once, so a sender can keep a sequence for each. Rejects when the client does not answer.
   */
  send(accounts: readonly number[]): Promise<readonly Submission[]>
  /** Returns the transactions of a block with the results of their execution. */
  results(block: BlockRef): Promise<readonly { readonly id: string; readonly succeeded: boolean }[]>
}

export interface ClientLoadParts {
  readonly load: ClientLoad
  readonly sender: LoadSender
  /** A tick may last as long, because each block then still gets its share. */
  readonly blockIntervalMs?: number
  /** Whether the client can take transactions now. */
  readonly isReady: () => boolean
  /** The newest blocks of the main chain. */
  readonly recent: () => readonly BlockRef[]
  readonly metrics: Pick<Metrics, 'get' | 'onScrape'>
  readonly log: Log
}

/** Reports success, for a chain in whose blocks no transaction can fail. */
export const allSucceeded = (ids: readonly string[]) => ids.map(id => ({ id, succeeded: true }))

/** Returns the sender for an API that makes a transaction from any text. */
export function textLoad(
  node: string,
  { payloadBytes }: ClientLoad,
  api: { submit(bytes: Uint8Array): Promise<Submission>; transactions(block: BlockRef): Promise<readonly string[]> },
): LoadSender {
  const prefix = `load-${node}-${Date.now()}`
  let count = 0
  return {
    send: async () => [await api.submit(Buffer.from(`${prefix}-${count++}`.padEnd(payloadBytes, '.')))],
    results: async block => allSucceeded(await api.transactions(block)),
  }
}

/** Resolves when the signal aborts. */
export async function runLoad(parts: ClientLoadParts, signal: AbortSignal): Promise<void> {
  const awaited = new Set<string>()
  await Promise.all([keepSending(parts, awaited, signal), keepCounting(parts, awaited, signal)])
}

async function keepSending(parts: ClientLoadParts, awaited: Set<string>, signal: AbortSignal): Promise<void> {
  const { load, sender, isReady, metrics, log, blockIntervalMs = 0 } = parts
  const { accounts = load.accounts.length, batch = 1 } = sender
  const idle = Array.from({ length: accounts }, (_, index) => index)
  const mostMs = Math.max(TICK_MS.most, Math.min(TICK_MS.withSlowBlocks, blockIntervalMs))
  const tickMs = Math.min(mostMs, Math.max(TICK_MS.least, (1_000 * Math.min(batch, accounts)) / load.rate))
  const maxDue = 1 + (load.rate * Math.max(MAX_BACKLOG_MS, 2 * tickMs)) / 1_000
  let [due, requests, warnedAt] = [0, 0, 0]

  function count(answer: Submission): void {
    metrics.get('trellis_node_transactions_received_total').inc({ source: 'load', outcome: answer.kind })
    if (answer.kind === 'accepted') awaited.add(hashKey(answer.id))
    if (!('reason' in answer) || Date.now() - warnedAt < WARN_EVERY_MS) return
    warnedAt = Date.now()
    log.warn('the client did not take a transaction of the load', { reason: answer.reason })
  }

  async function send(from: readonly number[]): Promise<void> {
    requests++
    const answers = await sender
      .send(from)
      .catch((error: Error) => from.map((): Submission => ({ kind: 'busy', reason: error.message })))
    requests--
    answers.forEach(count)
    dropOldest(awaited, MAX_AWAITED)
    if (answers.some(answer => 'reason' in answer)) setTimeout(() => idle.push(...from), REST_MS).unref()
    else idle.push(...from)
    sendDue()
  }

  function sendDue(): void {
    while (due >= 1 && idle.length > 0 && requests < MAX_REQUESTS && !signal.aborted) {
      const from = idle.splice(0, Math.min(batch, Math.floor(due)))
      due -= from.length
      void send(from)
    }
  }

  for (let last = performance.now(); !signal.aborted; await pause(tickMs, signal)) {
    const now = performance.now()
    due = isReady() ? due + ((now - last) * load.rate) / 1_000 : 0
    last = now
    const skipped = Math.max(0, Math.ceil(due - maxDue))
    if (skipped > 0) metrics.get('trellis_node_load_transactions_total').inc({ result: 'skipped' }, skipped)
    due -= skipped
    sendDue()
  }
}

/** A transaction counts once, with the first block that contains it. Blocks are read from the first scrape on, because that is costly. */
async function keepCounting({ sender, recent, metrics }: ClientLoadParts, awaited: Set<string>, signal: AbortSignal) {
  await new Promise<void>(resolve => {
    metrics.onScrape(resolve)
    signal.addEventListener('abort', () => resolve(), { once: true })
  })
  for (let read = new Set<string>(); !signal.aborted; await pause(READ_BLOCKS_EVERY_MS, signal)) {
    const blocks = recent()
    read = read.intersection(new Set(blocks.map(({ hash }) => hash)))
    for (const block of blocks.filter(({ hash }) => !read.has(hash))) {
      // A block that cannot be read is tried again in the next round.
      const results = awaited.size === 0 ? [] : await sender.results(block).catch(() => undefined)
      if (!results) break
      read.add(block.hash)
      for (const { id, succeeded } of results)
        if (awaited.delete(hashKey(id)))
          metrics.get('trellis_node_load_transactions_total').inc({ result: succeeded ? 'succeeded' : 'failed' })
    }
  }
}
