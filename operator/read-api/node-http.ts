// The read API's requests to nodes: for their peers, and for their events. Users choose the image of a node, so answers may
// be too long, slow or malformed.
import { createParser } from 'eventsource-parser'
import type { NodeEvent, PeerStatus } from '../../api/observation.ts'
import { readNodeEvent, readPeers } from '../../api/read-node.ts'
import { boundedText } from '../../foundation/bounded-text.ts'

export const NODE_DEADLINE_MS = 2_000
/** Four times the size of a thousand peers. */
const MAX_PEERS_BYTES = 1024 * 1024
/** A mesh event of a node with all the peers it may have takes a quarter of it. */
const MAX_EVENT_CHARS = 64 * 1024
/** A node sends something at least every 10 s. */
const SILENT_STREAM_MS = 30_000

/** @throws Error that says what the node did instead of answering */
export async function fetchPeers(url: string, signal: AbortSignal): Promise<PeerStatus[]> {
  const late = AbortSignal.timeout(NODE_DEADLINE_MS)
  const response = await fetch(`${url}/v1/peers`, { signal: AbortSignal.any([signal, late]), redirect: 'error' })
  const text = await boundedText(response, MAX_PEERS_BYTES)
  if (!response.ok) throw new Error(`it answered ${response.status}`)
  return readPeers(text)
}

/** Calls `onEvent` for each event until the node ends the stream or falls silent, or the signal aborts. Never throws. */
export async function followEvents(
  url: string,
  signal: AbortSignal,
  onEvent: (event: NodeEvent) => void,
): Promise<void> {
  const silent = new AbortController()
  const timer = setTimeout(() => silent.abort(), SILENT_STREAM_MS)
  const parser = createParser({
    maxBufferSize: MAX_EVENT_CHARS,
    onError: error => {
      if (error.type === 'max-buffer-size-exceeded') silent.abort()
    },
    onEvent: ({ data }) => {
      const event = readNodeEvent(data)
      if (event) onEvent(event)
    },
  })
  const decoder = new TextDecoder()
  try {
    const response = await fetch(`${url}/v1/events`, {
      signal: AbortSignal.any([signal, silent.signal]),
      redirect: 'error',
      headers: { Accept: 'text/event-stream' },
    })
    if (!response.ok) return await response.body?.cancel()
    for await (const chunk of response.body ?? []) {
      timer.refresh()
      parser.feed(decoder.decode(chunk, { stream: true }))
    }
  } catch {
    // The caller retries.
  } finally {
    clearTimeout(timer)
  }
}
