// Serves GET .../events of the operator's read API to one client, as server-sent events. A *view* is the state of a
// testnet or a node as that API shows it. A client that reads too slowly is disconnected, and gets the full state when
// it connects again.
import type { Response } from 'express'
import type { NodeWatcher } from '../../chaos/target/node-watcher.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import { eventFrame, heartbeat } from './frames.ts'
import type { LiveViews } from './live-views.ts'
import type { ReadSource, TestnetName } from './source.ts'

export const MAX_READERS = 256
/**
 * A comment is sent at this interval. It keeps proxies from closing an idle stream, and shows the client that the
 * stream is alive.
 */
export const READER_HEARTBEAT_MS = 15_000
/** At most this many bytes are queued for one client, which is twice the full state of the largest testnet. */
export const MAX_READER_BACKLOG_BYTES = 8 * 1024 * 1024

export interface StreamParts {
  readonly views: LiveViews
  readonly source: ReadSource
  readonly watcher: NodeWatcher
  readonly heartbeatMs: number
}

/**
 * Streams the testnet's views, and the events of `nodes`, into the response. Returns false if there is no such testnet.
 * @throws HttpError if too many nodes are being followed.
 */
export function stream(
  response: Response,
  testnet: TestnetName,
  nodes: readonly string[],
  { views, source, watcher, heartbeatMs }: StreamParts,
): boolean {
  let stalled = false
  const send = (bytes: Buffer): void => {
    if (response.destroyed || response.writableEnded) return
    if (response.writableLength + bytes.length > MAX_READER_BACKLOG_BYTES) return void response.destroy()
    response.write(bytes)
  }
  // The headers are sent with the first frame, because the request may still be refused until then.
  const first: Buffer[] = []
  let open = false
  const stopViews = views.listen(testnet, {
    frames: bytes => (open ? send(bytes) : void first.push(bytes)),
    gone: () => {
      send(eventFrame('deleted', JSON.stringify(testnet)))
      response.end()
    },
  })
  if (!stopViews) return false
  const urlOf = (node: string): string => source.nodes(testnet)?.find(({ name }) => name === node)?.url ?? ''
  const stopEvents = watcher.listen(`${testnet.namespace}/${testnet.name}`, nodes, urlOf, (node, event) =>
    send(eventFrame('node', JSON.stringify({ ...event, node }))),
  )
  if (!stopEvents) {
    stopViews()
    throw new HttpError('busy', 'the events of too many nodes are being followed; ask for fewer nodes')
  }
  response.writeHead(200, {
    'Content-Type': 'text/event-stream',
    'Cache-Control': 'no-store, no-transform',
    'X-Accel-Buffering': 'no',
  })
  open = true
  for (const bytes of first) send(bytes)
  const timer = setInterval(() => {
    // The client has read nothing for two heartbeats.
    if (response.writableNeedDrain && stalled) return void response.destroy()
    stalled = response.writableNeedDrain
    if (!stalled) send(heartbeat)
  }, heartbeatMs)
  // A write to a socket the reader has closed is an error of the response; 'close' follows.
  response.on('error', () => {})
  response.once('close', () => {
    stopViews()
    stopEvents()
    clearInterval(timer)
  })
  return true
}
