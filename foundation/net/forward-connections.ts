import { connect, type Server, type Socket } from 'node:net'

/** One port has at most this many connections. Further ones are closed immediately. */
const MAX_CONNECTIONS = 1_024

/**
 * Makes the server a TCP proxy for this destination. If the destination refuses a connection, the client's connection
 * is reset.
 */
export function forwardConnections(server: Server, { host, port }: { readonly host: string; readonly port: number }) {
  server.maxConnections = MAX_CONNECTIONS
  server.on('error', () => {})
  server.on('connection', (outer: Socket) => {
    outer.allowHalfOpen = true
    outer.setNoDelay()
    const inner = connect({ host, port, allowHalfOpen: true, noDelay: true })
    outer.pipe(inner).pipe(outer)
    outer.on('error', () => inner.destroy())
    inner.on('error', () => outer.destroyed || outer.resetAndDestroy())
  })
}
