// The transports of connection.ts that browsers have too.
import { tryParseJson } from '../json/json.ts'
import type { RpcChannel, RpcMessage } from './connection.ts'

/** A reader that falls behind by so many bytes loses its connection. */
const MAX_UNSENT_BYTES = 64 * 1_024 * 1_024

interface MessageSource {
  addEventListener(type: 'message' | 'close', listener: (event: { type: string; data?: unknown }) => void): void
}

interface AnyWebSocket extends MessageSource {
  readonly bufferedAmount: number
  send(text: string): void
  close(): void
}

/**
 * Returns a channel that sends each message as one frame. The server limits their size. When the socket closes, calls
 * reject with `lost`.
 */
export const webSocketChannel = (socket: AnyWebSocket, lost?: Error): RpcChannel => ({
  send: message => (socket.bufferedAmount > MAX_UNSENT_BYTES ? socket.close() : socket.send(JSON.stringify(message))),
  listen(onMessage, onClose) {
    socket.addEventListener('message', ({ data }) => onMessage(tryParseJson(String(data)) as RpcMessage))
    socket.addEventListener('close', () => onClose(lost))
  },
  close: () => socket.close(),
})

/** Returns the channel to a web worker, which ends with it, or to the page if `worker` is `self`. */
export const webWorkerChannel = (
  worker: MessageSource & { postMessage(message: unknown): void; terminate?(): void },
): RpcChannel => ({
  send: message => worker.postMessage(message),
  listen: onMessage => worker.addEventListener('message', ({ data }) => onMessage(data as RpcMessage)),
  close: () => worker.terminate?.(),
})
