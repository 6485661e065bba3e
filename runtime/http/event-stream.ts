// GET /v1/events: the node's events as server-sent events. The ring of recent events is the buffer of all clients: a
// client has a position in it and is closed when the ring overtakes it, so a slow client costs a number and a socket buffer.
import type { Request, RequestHandler, Response } from 'express'
import type { NodeEventKind } from '../../api/observation.ts'
import { streamPacker } from '../../foundation/packed-text.ts'
import type { Events } from '../observe/events.ts'
import { compactHeaderOf } from './compact.ts'
import { HttpError } from './errors.ts'
import { onlyQuery, textQuery } from './input.ts'

const MAX_EVENT_CLIENTS = 64
/** Comments keep proxies from closing an idle connection, and show the client that the node is alive. */
const HEARTBEAT_MS = 10_000

/** A record, so that a missing kind does not compile. */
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
  timeout: true,
  alarm: true,
  assertion: true,
}
const allKinds = Object.keys(kindTable)

export interface EventStreamOptions {
  readonly events: Events
  /** Milliseconds since the epoch. Part of every event id: the next process numbers its events from 1 again. */
  readonly startedAt: number
  readonly maxClients?: number
  readonly heartbeatMs?: number
  /** Called with the number of open streams whenever it changes. */
  readonly onClients?: (count: number) => void
}

/**
 * The handler. Query: `kinds` (comma-separated) and `after` (an event id, like the Last-Event-ID header; 0 is all that
 * is kept). Without an id the stream begins with the next event. Events that are no longer kept are announced by
 * an event `gap` with their number. If the query names `alarm`, the standing events of its kinds come first, without an id.
 */
export function eventStream(options: EventStreamOptions): RequestHandler {
  const { events, startedAt, maxClients = MAX_EVENT_CLIENTS, heartbeatMs = HEARTBEAT_MS } = options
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
    const pack = compactHeaderOf(request) === undefined ? undefined : streamPacker()
    const write = (text: string): void => void response.write(pack ? pack(text) : text)
    response.writeHead(200, {
      'content-type': pack ? 'text/plain' : 'text/event-stream',
      'cache-control': 'no-store',
      'x-accel-buffering': 'no',
    })
    write(': events\n\n')
    for (const event of kinds?.has('alarm') ? events.standing() : [])
      if (kinds?.has(event.kind)) write(frame(event.kind, undefined, event))

    let next = Math.min(from, events.last) + 1
    if (next < events.oldest) {
      write(frame('gap', `${startedAt}-${events.oldest - 1}`, { kind: 'gap', missed: events.oldest - next }))
      next = events.oldest
    }
    const pump = (): void => {
      if (next < events.oldest) {
        response.destroy()
        return
      }
      while (next <= events.last && !response.writableNeedDrain && !response.destroyed) {
        const numbered = events.at(next++)
        if (!numbered || (kinds && !kinds.has(numbered.event.kind))) continue
        write(frame(numbered.event.kind, `${startedAt}-${numbered.number}`, numbered.event))
      }
    }
    const heartbeat = setInterval(() => {
      if (!response.writableNeedDrain) write(': alive\n\n')
    }, heartbeatMs)
    const unsubscribe = events.subscribe(pump)
    response.on('drain', pump)
    onEnd(response, () => {
      clearInterval(heartbeat)
      unsubscribe()
      count(-1)
    })
    pump()
  }
}

function onEnd(response: Response, end: () => void): void {
  // A write to a socket the client has closed is an error of the response; 'close' follows.
  response.on('error', () => {})
  response.once('close', end)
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

/** Number of the event after which the stream begins. An id of another process's numbering means all that is kept. */
function startOf(request: Request, startedAt: number, last: number): number {
  const header = request.headers['last-event-id']
  const [field, text] = typeof header === 'string' ? ['Last-Event-ID', header] : ['after', textQuery(request, 'after')]
  if (text === undefined) return last
  if (/^\d{1,15}$/.test(text)) return Number(text)
  const [, process, number] = /^(\d{1,15})-(\d{1,15})$/.exec(text) ?? []
  if (number === undefined) throw new HttpError('bad-request', `${field}: expected the id of an event or 0`, field)
  return Number(process) === startedAt ? Number(number) : 0
}
