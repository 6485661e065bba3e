// Accepts browsers in the websocket stack.
import { randomUUID } from 'node:crypto'
import { WebSocketServer } from 'ws'
import { listen } from '../../foundation/http-listener.ts'
import {
  BROWSER_HOST,
  type BrowserListener,
  type ListeningEnd,
  MAX_BROWSER_MESSAGE_BYTES,
  MAX_BROWSERS,
} from './connection.ts'
import { JsonConnection } from './json-connection.ts'

/** Browsers send the cookies of all other servers on loopback. */
const MAX_HEADER_BYTES = 64 * 1024

export async function listenWithJson(end: ListeningEnd): Promise<BrowserListener> {
  const server = await listen((_request, response) => response.writeHead(426).end(), {
    host: BROWSER_HOST,
    port: 0,
    maxConnections: MAX_BROWSERS,
    maxHeaderBytes: MAX_HEADER_BYTES,
  })
  // Any site in the browser can reach the port, but cannot guess the path.
  const path = `/${randomUUID()}`
  const sockets = new WebSocketServer({ server: server.listening, path, maxPayload: MAX_BROWSER_MESSAGE_BYTES })
  sockets.on('connection', socket => {
    JsonConnection.open(socket, randomUUID(), 'full', end).then(end.onConnection, () => socket.terminate())
  })
  return {
    address: `ws://${BROWSER_HOST}:${server.port}${path}`,
    close: async () => {
      for (const socket of sockets.clients) socket.terminate()
      await server.close()
    },
  }
}
