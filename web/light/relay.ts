// Connects the page's light node to a full node that a browser cannot reach directly (ADR 34). Each request goes to the
// command `trellis open`, which relays it to the node's HTTP port.
import type { BrowserConnection } from '../../node/browsers/connection.ts'
import { RequestFailed } from '../../node/port/stack.ts'
import { type MethodLimits, methodLimits } from '../../node/stacks/limits.ts'
import type { AskCommand } from '../command/socket.ts'

export function relayedConnection(ask: AskCommand, node: string, maxBlockBytes: number): BrowserConnection {
  const { promise: closed, resolve: close } = Promise.withResolvers<void>()
  return {
    id: node,
    closed,
    close,
    async *request(method, bytes, { timeoutMs }) {
      const path = `/v1/sync/${method}/${bytes.toHex()}`
      const { status, text } = await inTime(ask({ kind: 'read', node, path }), timeoutMs)
      if (status !== 200) throw new RequestFailed('refused', `it answered with status ${status}`)
      yield* framesOf(text, methodLimits(maxBlockBytes)[method])
    },
  }
}

function inTime<T>(answer: Promise<T>, timeoutMs: number): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new RequestFailed('timeout', 'it did not answer in time')), timeoutMs)
    answer.then(resolve, reject).finally(() => clearTimeout(timer))
  })
}

/** Reads the answer of node/syncer/http-requests.ts. @throws RequestFailed */
function framesOf(text: string, { maxFrames, maxFrameBytes }: MethodLimits): Uint8Array[] {
  try {
    const { frames } = JSON.parse(text) as { frames: string[] }
    if (frames.length <= maxFrames && frames.every(hex => hex.length <= 2 * maxFrameBytes))
      return frames.map(hex => Uint8Array.fromHex(hex))
  } catch {
    throw new RequestFailed('malformed', 'its answer is not a list of frames')
  }
  throw new RequestFailed('oversized', 'its answer is too long')
}
