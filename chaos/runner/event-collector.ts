// Follows /v1/events of one node across reconnects and restarts, and records times in which events may be missing.
import { createParser } from 'eventsource-parser'
import { readNodeEvent } from '../../api/read-node.ts'
import { requestText } from '../../foundation/http-request.ts'
import type { NodeClient } from '../target/node-client.ts'
import type { Recorder } from './recorder.ts'
import { elapse } from './time.ts'

const KINDS = 'head,block,reorg,finalized,equivocation,peer,mesh,snapshot,start,exit,process,timeout,alarm,assertion'
/** No finding reads these. */
const TRIGGER_KINDS = 'sync,voted'
const RECONNECT_MS = 250
/** While a fault waits for an event, because a node may have synced a moment after its restart. */
const TRIGGER_RECONNECT_MS = 50
const CONNECT_TIMEOUT_MS = 5_000
/** Nodes send a comment every ten seconds; a stream silent for longer is dead or its node is paused. */
const SILENCE_MS = 25_000
/** One event's line; the largest are mesh events of some hundred peers. */
const MAX_EVENT_CHARS = 1_048_576

/** Receives the events; implemented by Recorder. */
export type EventSink = Pick<Recorder, 'event' | 'gap'> & Partial<Pick<Recorder, 'listeners'>>

/**
 * Resolves once the signal aborts. `history`: also request the events that the node still stores, which contain the current mesh.
 * `triggers`: also request the kinds for which only faults wait.
 */
export async function collectEvents(
  client: NodeClient,
  recorder: EventSink,
  options: Pick<FollowOptions, 'signal' | 'history' | 'triggers' | 'now'>,
): Promise<void> {
  const { signal, now } = options
  const place = { lastId: undefined as string | undefined, lastAt: now() }
  let lostAt: number | undefined
  let first = true
  while (!signal.aborted) {
    try {
      await follow(client, recorder, place, {
        ...options,
        first,
        onOpen: () => {
          first = false
          lostAt = undefined
        },
      })
    } catch {
      // The event ids of the next connection show whether anything was missed.
    }
    if (signal.aborted) break
    lostAt ??= now()
    const stepMs = options.triggers ? TRIGGER_RECONNECT_MS : RECONNECT_MS
    for (let ms = 0; ms < RECONNECT_MS && (ms === 0 || !recorder.listeners?.size); ms += stepMs)
      await elapse(stepMs, signal)
  }
  // A stream that was down at the end may have missed the last events.
  if (lostAt !== undefined) recorder.gap(client.name, place.lastAt, now())
}

interface FollowOptions {
  readonly signal: AbortSignal
  readonly now: () => number
  readonly history: boolean
  readonly triggers?: boolean
  readonly first: boolean
  readonly onOpen: () => void
}

async function follow(
  client: NodeClient,
  recorder: EventSink,
  place: { lastId: string | undefined; lastAt: number },
  options: FollowOptions,
): Promise<void> {
  const { signal, now } = options
  const { statusUrl, request = requestText } = client.endpoint
  const url = new URL('/v1/events', statusUrl)
  url.searchParams.set('kinds', options.triggers ? `${KINDS},${TRIGGER_KINDS}` : KINDS)
  // Without a last id, request all stored events if history is wanted or an earlier stream broke before its first event.
  if (place.lastId === undefined && (options.history || !options.first)) url.searchParams.set('after', '0')
  const parser = createParser({
    maxBufferSize: MAX_EVENT_CHARS,
    onEvent: ({ id, event, data }) => {
      const known = place.lastId
      // Ids are `<start of the process>-<number>`: when the process changed, the last events of the old one are lost.
      if (known !== undefined && id !== undefined && processOf(id) !== processOf(known))
        recorder.gap(client.name, place.lastAt, now())
      if (event === 'gap') {
        if (known !== undefined) recorder.gap(client.name, place.lastAt, now())
      } else {
        const read = readNodeEvent(data)
        if (read) {
          recorder.event(client.name, read)
          // An alarm may be older than the stream.
          if (read.kind !== 'alarm' && read.kind !== 'assertion') place.lastAt = read.at
        } else recorder.gap(client.name, place.lastAt, now())
      }
      if (id !== undefined) place.lastId = id
    },
  })
  await request(url.href, {
    signal,
    headers: { accept: 'text/event-stream', ...(place.lastId !== undefined && { 'last-event-id': place.lastId }) },
    withinMs: CONNECT_TIMEOUT_MS,
    maxBytes: MAX_EVENT_CHARS,
    stream: { silenceMs: SILENCE_MS, onOpen: options.onOpen, onText: parser.feed },
  })
}

const processOf = (id: string): string => id.split('-')[0] ?? ''
