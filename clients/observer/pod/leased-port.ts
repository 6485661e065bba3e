// Forwards a port on loopback to the pod that an observer reads. It is the observer's only way to that pod. The
// operator or a runner must keep confirming the pod's address, which *leases* it, and the port closes when that stops
// (ADR 28).
import { connect, createServer, type Socket } from 'node:net'

const MAX_CONNECTIONS = 64
/**
 * A connection attempt ends after this time. The kernel would wait for minutes for a pod that is gone, or behind a
 * policy that drops packets.
 */
const CONNECT_WITHIN_MS = 5_000

interface HostPort {
  readonly host: string
  readonly port: number
}

export class LeasedPort {
  /** This says why the last connection to the pod could not be opened. */
  failure: 'refused' | 'unanswered' | undefined

  /** Forwards connections until the signal aborts, which also ends the open ones. */
  constructor(own: HostPort, pod: HostPort, onRefused: () => void, signal: AbortSignal) {
    const open = new Set<Socket>()
    const server = createServer({ noDelay: true }, outer => {
      const inner = connect({ ...pod, noDelay: true, timeout: CONNECT_WITHIN_MS })
      open.add(outer)
      inner.on('connect', () => {
        inner.setTimeout(0)
        this.failure = undefined
      })
      inner.on('timeout', () => outer.resetAndDestroy())
      inner.on('error', ({ code, syscall }: NodeJS.ErrnoException) => {
        if (syscall === 'connect') this.failure = code === 'ECONNREFUSED' ? 'refused' : 'unanswered'
        if (code === 'ECONNREFUSED') onRefused()
        if (!outer.destroyed) outer.resetAndDestroy()
      })
      outer.on('error', () => {})
      outer.on('close', () => {
        if (inner.connecting) this.failure = 'unanswered'
        open.delete(outer)
        inner.destroy()
      })
      outer.pipe(inner).pipe(outer)
    })
    server.maxConnections = MAX_CONNECTIONS
    server.listen({ ...own, signal })
    signal.addEventListener('abort', () => {
      for (const socket of open) socket.destroy()
    })
  }
}
