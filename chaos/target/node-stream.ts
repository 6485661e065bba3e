// Follows one node across reconnects and restarts, for the runner, the operator and the dashboard. One connection
// carries the node's events and its statuses (api/observing/status-change.ts). Every message is validated, because the
// node may run any image.
import type { Duplex } from 'node:stream'
import { createParser, type EventSourceMessage } from 'eventsource-parser'
import type { NodeEvent } from '../../api/observing/observation.ts'
import { readNodeEvent } from '../../api/observing/read-node.ts'
import {
  applyStatusChange,
  type StreamedStatus,
  statusRefusalSchema,
  WATCH_PROTOCOL,
} from '../../api/observing/status-change.ts'
import { exponentialDelayMs } from '../../foundation/async/backoff.ts'
import { pause } from '../../foundation/async/pause.ts'
import { type BoundedRequest, requestText, startDeadline } from '../../foundation/net/http-request.ts'

const CONNECT_TIMEOUT_MS = 5_000
/** Nodes send a comment every ten seconds; a stream silent for longer is dead or its node is paused. */
const SILENCE_MS = 25_000
/** The largest message is a status with thousands of validators. */
const MAX_MESSAGE_CHARS = 1_048_576
const backoff = { baseMs: 500, maxMs: 4_000 }

interface StreamEndpoint {
  /** The stream reads this anew for each connection, because a replaced pod has another address. */
  readonly statusUrl: string
  readonly request?: ((url: string, options: BoundedRequest) => Promise<unknown>) | undefined
}

export interface NodeStreamOptions {
  readonly signal: AbortSignal
  readonly onEvent: (event: NodeEvent) => void
  /** Called when events may be missing since the last one. */
  readonly onGap?: () => void
  /** The stream asks only for these kinds of events, separated by commas. Default: all. */
  readonly kinds?: string
  /** If true, the stream begins with the earlier events that the node still stores. */
  readonly history?: boolean
  /** Resolves when it is time to connect again. By default the stream retries with backoff. */
  readonly untilRetry?: () => Promise<void>
  readonly maxMessageChars?: number
}

type StatusReply = { readonly value: StreamedStatus } | ReturnType<typeof statusRefusalSchema.parse>

export class NodeStream {
  /** Resolves once the signal has aborted. */
  readonly ended: Promise<void>
  readonly #endpoint: StreamEndpoint
  readonly #options: NodeStreamOptions
  #lastId: string | undefined
  #wasOpen = false
  /** True after an unreadable message. No further status is requested, so that none can interrupt the events again. */
  #wasGarbled = false
  /** Counts the connections that have ended or failed since the last one was opened. */
  #failures = 0
  /** Holds the current connection, if the node serves statuses on it. */
  #upgraded: { readonly url: string; readonly socket: Duplex } | undefined
  #status: StreamedStatus = { recent: [] }
  /** This is set until the node has answered the last request for a status, even if that request has timed out. */
  #onReply: ((reply: StatusReply | undefined) => void) | undefined

  constructor(endpoint: StreamEndpoint, options: NodeStreamOptions) {
    this.#endpoint = endpoint
    this.#options = options
    this.ended = this.#run()
  }

  /**
   * Requests a status that the node makes after this call. Resolves to undefined if the stream cannot deliver one,
   * which says nothing about the node's health.
   * @throws The signal's reason, or a `TimeoutError`.
   */
  async status(withinMs: number, signal: AbortSignal): Promise<StatusReply | undefined> {
    signal.throwIfAborted()
    // The stream is not used while the reply to an earlier request is overdue. That reply would be older than this
    // call, and the connection may be dead although the node is back. Nor is it used if the node's address has changed.
    if (this.#onReply || this.#wasGarbled || this.#upgraded?.url !== this.#endpoint.statusUrl) return undefined
    const { promise, resolve, reject } = Promise.withResolvers<StatusReply | undefined>()
    const onAbort = (): void => reject(signal.reason)
    const cancel = startDeadline(withinMs, reject)
    signal.addEventListener('abort', onAbort)
    this.#onReply = resolve
    this.#upgraded.socket.write('?')
    return await promise.finally(() => {
      cancel()
      signal.removeEventListener('abort', onAbort)
    })
  }

  /** Connects again and again, until the signal aborts. */
  async #run(): Promise<void> {
    const { signal, onGap, untilRetry } = this.#options
    while (!signal.aborted) {
      // The event ids of the next connection show whether anything was missed.
      await this.#connect().catch(() => {})
      this.#upgraded = undefined
      this.#reply(undefined)
      if (signal.aborted) break
      this.#failures++
      await (untilRetry?.() ?? pause(exponentialDelayMs(backoff, this.#failures), signal))
    }
    // A stream that was down at the end may have missed the last events.
    if (this.#failures > 0) onGap?.()
  }

  /** Opens one connection that resumes after the last known event, and reads it until it ends. */
  async #connect(): Promise<void> {
    const { signal, kinds, history, maxMessageChars: maxBytes = MAX_MESSAGE_CHARS } = this.#options
    const { statusUrl, request = requestText } = this.#endpoint
    const url = new URL('/v1/events', statusUrl)
    if (kinds) url.searchParams.set('kinds', kinds)
    // Without a known id, the node sends only future events, and with `after=0` all that it stores. That is also needed
    // if an earlier connection broke before its first event, because the events since then would be missed.
    const after = this.#lastId ?? (history || this.#wasOpen ? '0' : undefined)
    if (after) url.searchParams.set('after', after)
    const onOpen = (socket?: Duplex): void => {
      this.#wasOpen = true
      this.#failures = 0
      this.#status = { recent: [] }
      this.#upgraded = socket && { url: statusUrl, socket }
    }
    const parser = createParser({ maxBufferSize: maxBytes, onEvent: message => this.#receive(message) })
    const onText = (text: string): void => {
      try {
        parser.feed(text)
        // The parser throws for a message that is too long only when it is fed again.
        parser.feed('')
      } catch (error) {
        this.#wasGarbled = true
        throw error
      }
    }
    const headers = { accept: 'text/event-stream', connection: 'upgrade', upgrade: WATCH_PROTOCOL }
    const stream = { silenceMs: SILENCE_MS, onOpen, onText }
    await request(url.href, { signal, headers, withinMs: CONNECT_TIMEOUT_MS, maxBytes, stream })
  }

  /** Handles one message, which is a status, the refusal of one, an event or the notice of a gap. */
  #receive({ id, event: name, data }: EventSourceMessage): void {
    if (name === 'refusal') return void this.#reply(statusRefusalSchema.parse(JSON.parse(data)))
    if (name === 'status') {
      this.#status = applyStatusChange(this.#status, JSON.parse(data))
      return void this.#reply({ value: this.#status })
    }
    const { onEvent, onGap } = this.#options
    const known = this.#lastId
    // Ids are `<start of the process>-<number>`: when the process changed, the last events of the old one are lost.
    if (known !== undefined && id !== undefined && id.split('-')[0] !== known.split('-')[0]) onGap?.()
    // An unreadable event is a gap too. The node's notice that it has dropped old events counts only if this stream has
    // had an event before, because otherwise those are from before the stream.
    const event = name === 'gap' ? undefined : readNodeEvent(data)
    if (event) onEvent(event)
    else if (name !== 'gap' || known !== undefined) onGap?.()
    this.#lastId = id ?? known
  }

  /** Ends the open call of `status`, if there is one. */
  #reply(reply: StatusReply | undefined): void {
    this.#onReply?.(reply)
    this.#onReply = undefined
  }
}
