// Lets the routes of a server take over a connection, as the stream of a node does (api/observing/status-change.ts).
import { type IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { RunningServer } from '../../foundation/net/http-listener.ts'

/** Passes the requests for this protocol to the server's usual handler. Others that offer an upgrade stay with HTTP. */
export function routeUpgrades(server: RunningServer, protocol: string): RunningServer {
  const { listening } = server
  // Node no longer closes a connection once it is upgraded.
  const sockets = new Set<Socket>()
  const closeOthers = listening.closeAllConnections.bind(listening)
  listening.closeAllConnections = () => {
    closeOthers()
    for (const socket of sockets) socket.destroy()
  }
  Object.assign(listening, { shouldUpgradeCallback: ({ headers }: IncomingMessage) => headers.upgrade === protocol })
  listening.on('upgrade', (request: IncomingMessage) => {
    const { socket } = request
    sockets.add(socket.once('close', () => sockets.delete(socket)))
    for (const event of ['error', 'end', 'timeout']) socket.on(event, () => socket.destroy())
    const response = new ServerResponse(request)
    response.shouldKeepAlive = false
    try {
      response.once('finish', () => socket.destroySoon()).assignSocket(socket)
    } catch {
      // The client did not wait for the answer to its previous request.
      return void socket.destroy()
    }
    listening.emit('request', request, response)
  })
  return server
}

export const isUpgraded = (request: IncomingMessage): boolean => 'upgrade' in request && request.upgrade === true
