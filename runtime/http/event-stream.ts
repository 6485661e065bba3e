// Serves GET /v1/events, the node's events as server-sent events. All clients read from one ring buffer of recent
// events. Each has only a position in it, and is disconnected when the ring overtakes that position. A client that
// upgrades its connection can also request the node's status, by sending any byte.

import type { Writable } from 'node:stream'
import type { Request, RequestHandler, Response } from 'express'
import type { NodeEventKind } from '../../api/observing/observation.ts'
import { type StreamedStatus, statusEncoder, WATCH_PROTOCOL } from '../../api/observing/status-change.ts'
import { streamPacker } from '../../foundation/text/packed-text.ts'
import type { Events } from '../observe/events.ts'
import { wantsCompact } from './compact.ts'
import { asHttpError, HttpError } from './errors.ts'
import { onlyQuery, textQuery } from './input.ts'
import { isUpgraded } from './upgrade.ts'

const MAX_EVENT_CLIENTS = 64
/** Comments keep proxies from closing an idle connection, and show the client that the node is alive. */
const HEARTBEAT_MS = 10_000

/** This is a record and not a list, so that a missing kind does not compile. */
const kindTable: Record<NodeEventKind, true> = {
  head: true,
  block: true,
  reorg: true,
  voted: true,
  justified: true,
  finalized: true,
  equivocation: true,
  peer: true,
  mesh: true,
  sync: true,
  snapshot: true,
  faults: true,
  start: true,
  exit: true,
  process: true,
  failpoint: true,
  released: true,
  timeout: true,
  alarm: true,
  assertion: true,
}
const allKinds = Object.keys(kindTable)

export interface EventStreamOptions {
  readonly events: Events
  /**
   * When the process started, in milliseconds since the epoch. It is part of every event id, because the next process
   * numbers its events from 1 again.
   */
  readonly startedAt: number
  readonly maxClients?: number
  readonly heartbeatMs?: number
  /** Called with the number of open streams whenever it changes. */
  readonly onClients?: (count: number) => void
}

/** Where an upgraded stream gets its statuses (api/observing/status-change.ts). */
export interface StatusSource {
  /** Calls `send` as soon as the node is not paused, because a paused node must not answer with its status. */
  readonly whenRunning?: (send: () => void) => unknown
  readonly status: (request: Request) => StreamedStatus
  readonly onDefect: (error: unknown, path: string) => void
}

/**
 * Returns the handler. Its query parameters are:
 * - `kinds`: the kinds of events, separated by commas. If they include `alarm`, the stream begins with the *standing*
 * events of those kinds, which a client must get however late it connects. They have no id.
 * - `after`: an event id, like the header Last-Event-ID, or 0 for all events that are kept. Without it, the stream
 * begins with the next event.
 *
 * If some of the requested events are no longer kept, an event `gap` reports their number.
 */
export function eventStream(options: EventStreamOptions, source: StatusSource): RequestHandler {
  const { events, startedAt, maxClients = MAX_EVENT_CLIENTS, heartbeatMs = HEARTBEAT_MS } = options
  const { whenRunning = send => send() } = source
  let clients = 0
  const count = (change: number): void => {
    clients += change
    options.onClients?.(clients)
  }

  return (request, response) => {
    onlyQuery(request, 'kinds', 'after')
    const kinds = kindsOf(textQuery(request, 'kinds'))
    const from = startOf(request, startedAt, events.last)
    if (clients >= maxClients) throw new HttpError('busy', `${maxClients} event streams are open; no more are served`)
    count(1)
    const pack = wantsCompact(request) ? streamPacker() : undefined
    const out = openStream(request, response)
    const write = (text: string): void => void out.write(pack ? pack(text) : text)
    write(': events\n\n')
    for (const event of kinds?.has('alarm') ? events.standing() : [])
      if (kinds?.has(event.kind)) write(frame(event.kind, undefined, event))

    let next = Math.min(from, events.last) + 1
    if (next < events.oldest) {
      write(frame('gap', `${startedAt}-${events.oldest - 1}`, { kind: 'gap', missed: events.oldest - next }))
      next = events.oldest
    }
    const nextStatus = statusFrames(request, source)
    let isStatusDue = false
    // Writes a requested status and the pending events, for as long as the connection takes them.
    const pump = (): void => {
      if (next < events.oldest) return void out.destroy()
      if (isStatusDue && !out.writableNeedDrain) {
        isStatusDue = false
        write(nextStatus())
      }
      while (next <= events.last && !out.writableNeedDrain && !out.destroyed) {
        const numbered = events.at(next++)
        if (!numbered || (kinds && !kinds.has(numbered.event.kind))) continue
        write(frame(numbered.event.kind, `${startedAt}-${numbered.number}`, numbered.event))
      }
    }
    const sendStatus = (): void => {
      isStatusDue = true
      pump()
    }
    const heartbeat = setInterval(() => {
      if (!out.writableNeedDrain) write(': alive\n\n')
    }, heartbeatMs)
    const unsubscribe = events.subscribe(pump)
    if (isUpgraded(request)) request.socket.on('data', () => whenRunning(sendStatus))
    // A write to a socket that the client has closed is an error; 'close' follows.
    out.on('drain', pump).on('error', () => {})
    out.once('close', () => {
      clearInterval(heartbeat)
      unsubscribe()
      count(-1)
    })
    pump()
  }
}

/** Writes the head of the answer, and returns where the events go. */
function openStream(request: Request, response: Response): Writable {
  if (isUpgraded(request)) {
    response.writeHead(101, { connection: 'upgrade', upgrade: WATCH_PROTOCOL }).flushHeaders()
    return request.socket
  }
  const type = wantsCompact(request) ? 'text/plain' : 'text/event-stream'
  return response.writeHead(200, { 'content-type': type, 'cache-control': 'no-store', 'x-accel-buffering': 'no' })
}

/** Returns a function that makes the next status frame of one stream. */
function statusFrames(request: Request, source: StatusSource): () => string {
  const encode = statusEncoder()
  return () => {
    try {
      return frame('status', undefined, encode(source.status(request)))
    } catch (error) {
      const { code, status, message } = asHttpError(error)
      if (code === 'internal') source.onDefect(error, '/status')
      return frame('refusal', undefined, { status, message })
    }
  }
}

function frame(name: string, id: string | undefined, data: unknown): string {
  return `${id === undefined ? '' : `id: ${id}\n`}event: ${name}\ndata: ${JSON.stringify(data)}\n\n`
}

function kindsOf(text: string | undefined): ReadonlySet<NodeEventKind> | undefined {
  if (text === undefined) return undefined
  const kinds = text.split(',')
  for (const kind of kinds) {
    if (!Object.hasOwn(kindTable, kind)) {
      throw new HttpError('bad-request', `kinds: "${kind.slice(0, 32)}" is not one of ${allKinds.join(', ')}`, 'kinds')
    }
  }
  return new Set(kinds as NodeEventKind[])
}

/** Returns the number of the event after which the stream begins. For the id of an earlier process, that is 0. */
function startOf(request: Request, startedAt: number, last: number): number {
  const header = request.headers['last-event-id']
  const [field, text] = typeof header === 'string' ? ['Last-Event-ID', header] : ['after', textQuery(request, 'after')]
  if (text === undefined) return last
  if (/^\d{1,15}$/.test(text)) return Number(text)
  const [, process, number] = /^(\d{1,15})-(\d{1,15})$/.exec(text) ?? []
  if (number === undefined) throw new HttpError('bad-request', `${field}: expected the id of an event or 0`, field)
  return Number(process) === startedAt ? Number(number) : 0
}
